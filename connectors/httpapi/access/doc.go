// Package access says who may do what in the HTTP API: the roles and locations of a token, the rules
// that routes and event types state, and the audit of who has read about which customer.
//
// Whatever is not stated is refused. The zero [Rule] admits nobody, a context that is no request's has
// no rights, and [Closed] is the policy of a server that knows nothing about its plan's types.
// The package never asks the cluster, and keeps no token in the clear.
//
// Start at [Caller] and [Rule]. A [Policy] decides what a route's rule can't: single events, records and answers.
package access
