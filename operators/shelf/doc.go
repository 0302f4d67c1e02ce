// Package shelf keeps what belongs to a location rather than to an SKU: the index of its SKUs, the
// tags seen there by GTIN, its count sessions, and the differences to walk along.
//
// It judges no SKU. [Operator] joins tags to SKUs and tells package inventory, which compares them
// with the book and answers with the item as it is to be listed.
//
// A [Session] collects each tag once. After its end it sends its tallies to the location, which
// goes through its index so that unseen SKUs hear of the count too. [Census] fills the indexes with
// stock that was stored before they existed. All three work in steps of bounded size.
//
// From the SKUs' answers a session estimates its read rate (rating.go), and finds the zones that it has skipped
// (doubt.go).
//
// Start at [Operator], then session.go.
package shelf

//go:generate go run anabranch.dev/internal/visitgen .
