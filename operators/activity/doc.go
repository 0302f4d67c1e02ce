// Package activity turns what persons do into facts about them.
//
// [Visits] says from the pings of beacons when a device was in a store, one of its zones
// or a district. [Interactions] takes clicks, purchases and contacts with staff, and
// groups clicks into sessions. Both group events into stretches of event time; see
// [Span].
//
// The machine that a beacon's signal goes through is in machine.go; which event gives
// which fact is in facts.go.
package activity

//go:generate go run anabranch.dev/internal/visitgen .
