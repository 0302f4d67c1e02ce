// Package retention has every home and identifier check, from time to time, whether its data has expired.
//
// A timer for each customer would cost a write for every new visitor, and a new policy would need a walk anyway. So the
// walk is the only mechanism, and events pay nothing for it. This package deletes nothing itself: see expiry.go in
// packages customer and identity.
//
// Start at [Walker].
package retention

//go:generate go run anabranch.dev/internal/visitgen .
