// Package leader holds what only the leader of a group does, as state machines without
// clock, goroutine or I/O, so that production and the simulator run the same code. A driver
// hands in the time, fetched records, applied entries and results, and polls for work.
//
// A [Leadership] consists of
//
//   - an [Intake], with one [Source] per input partition, which offers ranges of records;
//   - a [Proposer], which batches ranges, commands and other items into entries;
//   - a [Delivery], which sends the outbox to Kafka exactly once;
//   - [Lanes], which sends messages to other groups until they are acknowledged.
//
// Beside one of the leaderships runs a [Pacer], which keeps all groups in step with a backlog.
// Beside each leadership runs a [Republisher] for each state topic.
//
// Each leadership starts from the core's state after an entry of its term; no machine
// survives from the one before. A leader that does not know yet that it was deposed does no
// harm: its entries are not committed, its ranges no longer fit, and its sink is fenced.
//
// The time that a driver hands in must not go back. If the wall clock is set, the driver ends the
// leadership and begins another.
//
// A driver repeats these steps in any order, at the latest at [Leadership.WakeAt]:
//
//   - pass [Intake.TakeActions] to the fetcher, and its batches to [Intake.AddBatch];
//   - propose [Proposer.NextEntry], and pass every applied entry to [Leadership.HandleApplied];
//   - run [Delivery.NextOp] on the sink, and report the result as its [OpKind] says;
//   - send [Lanes.NextBatches] and the core's lane acknowledgements to other groups, and pass
//     theirs to [Proposer.QueueLane] and [Leadership.HandleLaneAck];
//   - pass the Pacer's requests to [Leadership.AnswerPace].
//
// The machines are not safe for concurrent use; [DecodeFetch] is. Start at [New].
package leader
