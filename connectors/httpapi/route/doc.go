// Package route registers the HTTP API's operations, each together with its access rule, and builds the
// OpenAPI document from them.
//
// [Add] is the only way to get an operation, and it takes none without a rule. Requests are checked against
// the very rule that the document shows. Before a handler runs, its caller is admitted, a dry run is refused,
// and the request has a deadline. Its answer names the fields and parameters that were ignored.
//
// The package knows no route of its own, never asks the cluster, and starts no goroutine.
//
// Start at [Route] and [Add]. What happens to each request is in gate.go.
package route
