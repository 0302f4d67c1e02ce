// Package httpapi serves a node's HTTP API over [connectors.Cluster]. By itself it serves what any plan
// needs: events, the live feed, the lookups, lists and queries that the plan declares, dead letters, the
// administration of the cluster, and the console. A [Feature] adds routes, each with its access rule.
// Those of retail are in the package retailapi, which this package does not know.
//
// It decides nothing and keeps no cluster state. connectors/wire decodes event bodies, so
// identifiers are pseudonyms before they reach the cluster. A person can be looked up by a raw
// identifier, but no response, log or metric repeats it. Errors are RFC 9457 problem documents
// with a stable code. Responses carry the log index they reflect in the header Anabranch-Index.
//
// If tokens are configured, everything below /v1 and /debug requires one, with the role and the
// locations that its rule names. A route without a rule does not start, and an event, record or answer
// that no feature knows needs all rights. Every request has a
// deadline and a body limit. A slow reader of the live feed loses records and is told how many;
// it never blocks the node. An unknown outcome is reported as unknown (504), never as a
// failure.
//
// The live feed runs one goroutine while it has readers; the last to leave waits for it.
// [Serve] owns the server's goroutines and returns after they have ended.
//
// The names of body types become schema names in the OpenAPI document, so they must not change.
//
// Start at [New] and [Feature]. Each resource has a file that begins with its routes. The children are:
//
//   - route: how a route is stated, and what happens to each of its requests
//   - access: tokens, rules and the audit
//   - backend: how a handler asks stages and takes events in
//   - problem: errors
//   - clusterapi and retailapi: the routes about the cluster and about retail
package httpapi
