// Package importfile reads the files of an import, CSV or JSON, into events in the order in which they must be sent.
//
// Only a restore undoes an import, so [Read] takes in everything before anything is sent, and tells three things apart:
//
//   - A [Refusal] is a fault of one event, which is left out and can be imported later.
//   - A [Doubt] is an assumption that the files disprove or leave open. Nothing may be sent while there is one.
//   - An error is a file that cannot be read.
//
// It checks only what it needs for that; nodes check the fields. Rows wait in sorters that spill to disk.
//
// A CSV file is read twice. survey.go learns how it writes numbers and dates. table.go then drops totals, joins rows
// to records, and applies a mapping: the user's, a shipped one (mappingfile.go), or the one that the flags stand for
// (shortform.go). record.go reads cells for it. From event.go on, CSV and JSON go the same way: subject.go compares
// the events of each order, receipt and shelf, and puts them into their final order.
package importfile
