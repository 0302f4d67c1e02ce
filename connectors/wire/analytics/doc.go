// Package analytics reads what web analytics tools send: the calls of Segment and RudderStack, the events
// of Snowplow, and the rows of REES46's clickstream.
//
// It only translates. Each becomes one of our events in JSON, which package wire then validates and
// pseudonymises like any other. A call that is of no use here is counted and ignored, and so is
// a crawler's.
//
// What a tracker in a browser sends never becomes an order or a return, because anybody can forge it.
// Dead letters show the sender's name of an event only if that cannot be a person's.
//
// Start at [Segment], [Snowplow] or [REES46]; analytics.go has what the first two share.
package analytics
