// Package livesegment publishes who enters and leaves the live segments of the segments policy.
//
// It judges nobody. A customer's home does that, in package customer, and sends the list of their
// segments to [Memberships]. The records of one customer id and one segment alternate between entered
// and left, whichever homes the lists come from. After a new policy a [Walker] has every home judge
// its customers again, at a pace that leaves most of a group's time to decisions.
//
// Start at [Memberships].
package livesegment

//go:generate go run anabranch.dev/internal/visitgen .
