// Package rates learns from what was counted: how likely a place serves an order
// ([Acceptance]), how likely customers take an action ([Propensity]), and what they buy
// most ([Bestsellers]). A probability is the mean of a Beta distribution, in whole
// numbers.
//
// Counts are kept per day and fade with a half-life of [HalfLife]: what happened long
// ago says little. They add up the same in any order of arrival.
//
// Start at [Counts].
package rates

//go:generate go run anabranch.dev/internal/visitgen .
