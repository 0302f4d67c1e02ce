// Package timerqueue keeps the event-clock timers of one ordered stage that are never cleared or replaced, with the
// events that they carry.
//
// A window or a join may set a timer for each event. The simple way, a row in the timer's cell and one in an
// index, would cost four writes each time. But a timer that nobody clears need not be found by its key. So it
// is only appended to the list for its time, and lists are deleted whole.
//
// Event time is divided into buckets of about a quarter of a second. Each is a [blocklist.List] in the group
// shard, in the order of arrival. Only the first bucket is read and sorted, when its first timer is due or by [Load].
// It is then called open. Firing a timer does not rewrite its bucket: the list's due time moves on, and
// the stored timers that are due before it count as fired.
//
// # Invariants
//
// Only the first bucket holds timers that have fired, and it is then open. A new timer that is due no later than
// one of those would move the list's due time back, and they would fire again. So the bucket is first stored anew
// without them.
//
// All timers with one due time fire in one entry. Otherwise the list's due time could not say which have.
//
// No row depends on whether a bucket without fired timers is open, which differs on a replica that has restarted.
//
// The group shard holds only timers of served shards. A shard that moves gets buckets in its own rows, which
// move with it. Otherwise its timers would fire while it is frozen, and stay behind.
//
// The package fires nothing and reads no clock. Nothing in memory is rolled back: after a rollback, [Load] again.
// Start at [Queue.Add], [Queue.PeekDue] and [Queue.DropFirst].
package timerqueue
