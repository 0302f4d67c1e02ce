// Package journal keeps what the reports of trade are counted from: each line that is sold, returned, decided,
// rejected or due, from feature.TradeJournal on.
//
// The simple way is a row of sums for each combination of day, place and SKU. But in a chain nearly every line is a
// combination of its own. Each would cost its order a row, and a year's report would read millions of them. So lines
// are packed into bytes and appended to pages, and reports do the summing. The engine joins what one entry of the log
// has counted into one message, which writes one page.
//
// No report needs both sales and fulfilment. So each has a stage of its own, which halves what a report reads.
//
// Nothing is bounded but time, so no brand can crowd out another. Nothing is decided from the journal, and it names no
// person and no order.
//
// Start at [Entry]. A [Writer] sends entries to the [Operator], and a [Reader] unpacks its pages.
package journal

//go:generate go run anabranch.dev/internal/visitgen .
