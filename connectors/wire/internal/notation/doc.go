// Package notation reads numbers, times, names and tags in the many ways that senders write them,
// and gives each one spelling.
//
// All its functions are pure. They never guess: text that could mean two things, such as a time
// without a zone, is refused, and a hint says what the sender probably did.
//
// Start at [ParseDecimal], [ParseTime] or [NormalizeName].
package notation
