// Package gateway serves the queries and events that applications send, on whichever node they arrive.
//
// An event that may have taken effect is never sent again, but reported as unknown. A linearizable query is answered
// by the leader, and a stale one by any voting replica. The package never decides anything about an event: it only
// finds its shard. It has no goroutine and no lock.
//
// Start at [Requests.SubmitEvent] and [Requests.AskQuery].
package gateway

//go:generate go run anabranch.dev/internal/visitgen .
