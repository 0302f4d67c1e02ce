// Package agenda keeps a group's reminders: notes that something may be due in a cell at some log time.
//
// The simple way is a sorted table with a row for each due time. Then each timer costs two more
// writes, one to set that row and one to delete it, even if it is cleared before it fires. A reminder instead is
// appended to a list and never moved or withdrawn. It may come when nothing is due any more, so
// whoever takes it looks into the cell. Lists are deleted whole.
//
// Log time is divided into buckets of about 17 s. Each is a [blocklist.List] in the group shard, unsorted:
//
//	bucket 0       overdue: reminders that were due when they were added
//	bucket 1       parked: reminders that came while their shard was moving
//	bucket 2 + n   reminders whose due time, shifted right by 24 bits, is n
//
// # Invariants
//
// A reminder is returned once, by the first [Agenda.TakeDue] at or after its time. Otherwise a timer would
// fire late, or never. Only [Agenda.RewindTo] repeats some, which is harmless.
//
// What is in memory between entries follows from the rows. Otherwise a replica that has restarted
// would differ from one that has not. Nothing in memory is rolled back: after a rollback, [Load] again.
//
// # Speed
//
// Only the bucket that log time is in gets sorted, into a heap in memory. Of the later ones the agenda knows just the
// first due time, so its memory does not grow with them.
//
// Taking a reminder does not rewrite its bucket. One row says up to which time reminders have been taken, and those
// up to it are skipped when the bucket is read again. A new reminder for such a time would be skipped too. That is why
// there is an overdue bucket.
//
// An entry's reminders are gathered by bucket and appended together, at the latest by [Agenda.FlushEntry].
//
// The package never opens the cells that reminders name. Start at [Agenda.Add] and [Agenda.TakeDue].
package agenda

//go:generate go run anabranch.dev/internal/visitgen .
