// Package rpc takes a request to the node that can answer it, which may be this one.
//
//   - [Transport] calls one node, and never retries.
//   - [Router] finds the leader of the group that has a shard, and waits out elections and moves.
//   - [Suppliers] finds any voting replica of a group, for reads that need no leader.
//
// A request that may have taken effect is never repeated, but reported as unknown. The errors that callers act on
// still match [errors.Is] after the trip (errors.go).
//
// The package never looks into a request. Each part declares its own messages, and lists the calls that it answers as
// [Handlers]. Released builds must go on understanding the names of calls, the order of a message's fields and the
// codes of errors. The names of Go types are not sent.
//
// The peer port owns the goroutines that answer calls. [CallWhileFresh] and a slow forwarded request each start
// one, and wait for it.
//
// Start at [RouteToShard].
package rpc

//go:generate go run anabranch.dev/internal/visitgen .
