// Package supervision keeps a healthy replica of every group that lives on this node.
//
// The [Opener] opens a replica and connects its callbacks to the other parts of the node. The [Supervisor] runs it,
// has it admitted to its group, replaces it when it is damaged, and deletes it when the group moves away. The
// [DigestChecker] stops a replica whose state differs from that of the others.
//
// A damaged or diverged replica is replaced only if a healthy majority remains. Otherwise its files are left alone
// (replace.go). A replica that has lost its files never returns under its old id. The package never decides where a
// group lives: it follows the layout of package cluster.
//
// [Supervisor.RunSlot] owns the goroutines of a slot's replica, and one more that keeps it admitted.
//
// Start at [Supervisor.RunSlot].
package supervision

//go:generate go run anabranch.dev/internal/visitgen .
