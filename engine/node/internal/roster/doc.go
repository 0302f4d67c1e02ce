// Package roster is what a node knows of its cluster: whether it is a member ([Gate]), and what each of the
// others last said of itself ([Peers], [Hello]), and which links work ([Links]).
//
// A report is trusted only while it is fresh, and the list of members is only ever replaced by a higher version.
//
// The package calls no other node and starts no goroutine. Package cluster fills it in, which is why the packages
// between the two can route by what the peers report.
//
// Start at [Peers].
package roster

//go:generate go run anabranch.dev/internal/visitgen .
