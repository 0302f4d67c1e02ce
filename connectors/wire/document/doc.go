// Package document parses JSON and MessagePack into one form, so that whoever reads a record need
// not know in which of the two it came.
//
// A [Document] that has parsed is exactly one value in valid UTF-8, within the limits of a record.
// One that has not says why and at which byte. The parsers are our own because a general one needs
// three passes (validity, depth, fields) and reports neither the kind nor the offset of a fault.
//
// The package knows nothing of events. It copies nothing from the source, and never allocates for
// a length that the input merely claims. A Document is for one goroutine.
//
// Start at [Document]. [Loose] reads a third party's document forgivingly, and [Builder] writes JSON.
package document
