// Package ingest reads Kafka for the groups that are led on this node.
//
//   - [Topics] knows which topics are read and how, and the [TopicEditor] changes that on command.
//   - [Inputs] decides which partitions each group reads, and from where.
//   - The [Poller] fetches their records and hands them to the groups.
//   - The [SideFetcher] does what must not hold the poller up.
//   - [Summaries] knows how far the groups on other nodes have read, and [KafkaHealth] whether Kafka answers.
//   - The [Switcher] moves the cluster to a mirror of its Kafka, with the [OutputMover] and the [InputMover].
//
// A partition is read from where its group's log says, never from an offset that was committed to Kafka. The topics
// that hold reference data are read before the others. The package never writes a record to Kafka.
//
// [Inputs.Run] owns the connections and the goroutines that use them, and [Summaries.Run] those that ask other
// nodes. Inputs.mu is held while slots, groups and KafkaHealth are called, so no callback of a group may take it.
//
// Start at [Inputs].
package ingest

//go:generate go run anabranch.dev/internal/visitgen .
