// Package tagreport reads the reports of RFID readers, whoever made the reader, and folds them into
// events of the type tags.read.
//
// The simple way would be a translation for each vendor, and an event for each read. But there are many
// vendors, and a reader repeats each tag many times a second. So one table says what the vendors' names
// mean (meaning.go), one walk finds the reads at any depth (walk.go), and repeats are counted instead
// of passed on (fold.go).
//
// A bad read is refused alone, and never costs the others. An unreadable strength, count or time is dropped and
// told as an unknown field, and never costs its tag (read.go).
//
// A message without tags is counted and ignored,
// unless it may hold tags under a name that is not known (status.go). The package keeps nothing from
// one record for the next but memory, so all nodes make the same events of a record.
//
// Start at [Format], then folder.go.
package tagreport
