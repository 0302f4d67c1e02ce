// Package admin carries out an administrator's commands on the data of a running cluster.
//
//   - [DeadLetters] finds, lists, redrives and dismisses dead letters.
//   - [Snapshots] takes and serves consistent cuts of all groups.
//   - The [Repairer] skips a message that halts a group, rebuilds delivery progress, accepts a clock and pauses.
//   - [Erasures] reports how far each replica has got in removing erased data.
//
// Any node takes any command, and never repeats a repair or a redrive that may have taken effect.
// The parts have no state and no lock, and a command waits for the goroutines that it starts.
//
// The commands on members are in package cluster, those on topics in package ingest, and the move of a shard is in
// package intergroup.
//
// Start at the part of the command.
package admin

//go:generate go run anabranch.dev/internal/visitgen .
