// Package intergroup does what takes more than one group, since a group knows only its own log.
//
//   - [Lanes] carries messages and their acknowledgements from group to group.
//   - The [Mover] moves a shard's rows to another group.
//   - The [Pacer] keeps the groups in step under the wall clock, and the [Merger] under the replay clock.
//
// Nothing here is stored. A group resends what is not acknowledged and has a move's progress in its rows, so a
// call may be lost and a new leader continues where the last one stopped. The package changes a group's state only
// through its log.
//
// Each part has a Run that waits for the goroutines that it starts: one for each other member in Lanes, and one
// for each side of a move in the Mover.
//
// Start at [Lanes.SendMessages] and [Mover.MoveShard].
package intergroup

//go:generate go run anabranch.dev/internal/visitgen .
