// Package customerstats counts across customers: how many are in each lifecycle stage of a brand, what
// they are worth to it, and how many of a location's orders are anonymous.
//
// Its stages only add up the changes that they are sent, so the order of arrival does not matter. They
// keep no customer id and no identifier, and never ask a home. Whoever has sent a change must
// send its correction, as homes do after a merge, a split or an erasure.
//
// Start at [StageCounts] and [OrderCounts].
package customerstats

//go:generate go run anabranch.dev/internal/visitgen .
