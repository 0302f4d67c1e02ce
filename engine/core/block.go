package core

// This file is the account of the core's blocks.
//
// The core has five queues: records for Kafka, conflated records, the index of decisions, reminders, and the timers of
// ordered stages. The simple way to store one is a row for each item, in the item's shard. Such a row is deleted with
// its item, and moves with its shard. Below feature.Blocks the core stores the first three so, and lacks the
// other two. legacy.go writes those rows, and drains them afterwards.
//
// But a row costs as much as a few operator calls, and each item would write one twice. So from feature.Blocks on an
// entry gathers its items in memory, and stores them in blocks: rows of many items, of all shards, in the group shard.
//
//	queue              file                 a block holds                    its form
//	outbox             outbox.go            the records of one entry         encoded by the codec
//	conflated records  conflate.go          those that one entry has added   encoded by the codec
//	decision index     decision_index.go    ids of one hour                  packed, in a blocklist.List
//	reminders          internal/agenda      those of 17 s of log time        packed, in a blocklist.List
//	queued timers      internal/timerqueue  those of 0.26 s of event time    packed, in a blocklist.List
//
// Invariants:
//
//   - Where a block ends depends only on the log. Blocks are rows and count in the digests, so otherwise
//     replicas with the same items would differ.
//   - Nothing stays gathered after [Core.commitEntry]. Otherwise a restart or a snapshot would lose it.
//   - Nothing is gathered during an operator's call, because a failed call rolls back only rows. Its effects wait for
//     its success; see [invoker]. After a halt rolls back a whole entry, [Core.loadParts] drops what that had gathered.
//   - Only a shard's own rows travel, so a move must leave nothing in the blocks that the shard still needs; see
//     [shardCaches.prepareMove]. Its outgoing and conflated records are delivered first, and its decision ids and
//     queued timers get blocks of the shard's own. The new group makes its own reminders.
//   - A group that has begun to use blocks never stops; see [outbox.beginBlocks]. Otherwise an item in a row of
//     its own could be newer than its shard's items in blocks, and draining those rows first would break the order.
//
// The price is that an item is seldom deleted alone. An outbox block stays until its last record is acknowledged, and
// a bucket of reminders or timers until all have come. So each of these keeps a mark of how far it is done, and a
// reader skips the items before that.

// maxBlockBytes ends a block of records, by their estimated size.
const maxBlockBytes = 256 << 10
