// Package core is the deterministic state machine of one group: a log entry goes in, a
// state change and an [Output] come out.
//
// The same entries give the same state, bit for bit, on every replica: the package uses no
// clock, goroutine, random source or I/O, and never depends on map order. Each outside
// event runs to completion, with all its local effects, before the next. All state is rows
// of the store, so snapshots and shard moves need no extra code; the rest is caches.
//
// There are three kinds of fault. An operator's error rolls back its call and dead-letters
// the message. A broken invariant of the core halts the group: the entry is rolled back and
// held, with all later ones, until a replicated skip names the message. A fault of the
// store unwinds as a [state.Fault] and stops the replica.
//
// # Parts
//
// [Core] wires parts together and hands each item of an entry to one of them. Each part
// declares its tables and alone writes them; only expiry and shard moves treat rows of all
// tables alike. All parts share the [txn], and a part holds only parts listed above it:
//
//	featureLevel  level.go       the feature level in force
//	membership    membership.go  the cluster's nodes
//	topicList     topics.go      topics that were added, and mappings
//	placement     placement.go   which group owns a shard; moves in progress
//	outcomes      outcome.go     counts of applied, duplicate and dead-lettered events
//	inputs        input.go       positions in Kafka partitions
//	lanes         lane.go        messages to other shards, until acknowledged
//	outbox        outbox.go      records for Kafka, until acknowledged
//	watermarks    watermark.go   event clocks
//	agenda        internal/      when to look into which cell
//	timerqueue    internal/      an ordered stage's timers that are never cleared
//	keymeta       internal/      a cell's expiry, inline timers, record numbers and inline rows
//	timers        timer.go       timers, their index, row expiry
//	dedup         dedup.go       (source, id) of applied events
//	decisions     decision.go    record numbers, decision ids and their index
//	conflater     conflate.go    the latest record per key of conflated sinks
//	changelog     internal/      the order and identity of a database's changes
//	triage        internal/      which dead letter a full shard gives up
//	deadLetters   deadletter.go  messages that failed
//	letterSearch  deadletter_search.go  the search of dead letters for erased names
//	erasures      erasure.go     the last erasure and unfinished ones
//	broadcasts    broadcast.go   tables copied to every group
//	router        router.go      sends a message to the local queue or a lane
//	invoker       invoke.go      makes one atomic operator call
//	dispatcher    dispatch.go    runs a message to completion
//	scheduler     scheduler.go   fires due timers between messages
//	warmer        warm.go        loads the next events' rows into the processor's cache
//	ingester      ingest.go      takes in events from Kafka and the API
//	redriver      redrive.go     retries dead letters
//	republisher   republish.go   makes a state topic equal to the rows again
//	importer      import.go      takes in a shard from another group
//	mover         move.go        gives a shard up
//	inbox         inbox.go       takes in messages from lanes
//	prefetcher    prefetch.go    names the cells that the store should read ahead
//
// [Regrouping] deals a saved cluster's shards to another number of groups. It writes the tables of all parts.
//
// Start at [Core.Apply]. An event passes ingest.go, dispatch.go, invoke.go and call.go, and
// its effects leave through outbox.go or lane.go. Package internal/work counts its work. timer.go explains how timers are stored and found, and block.go
// how queues are stored. lane_rows.go has the rows of lanes and the inbox. The layouts of packed bytes are written in the
// words of package state/packing.
package core

//go:generate go run anabranch.dev/internal/visitgen .
