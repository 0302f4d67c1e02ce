// Package httpapi serves a node's HTTP API over [connectors.Cluster]: queries, synchronous
// commands, dead letters, status, the live feed and the console page.
//
// It decides nothing and keeps no cluster state. connectors/wire decodes event bodies, so
// identifiers are pseudonyms before they reach the cluster. A person can be looked up by a raw
// identifier, but no response, log or metric repeats it. Errors are RFC 9457 problem documents
// with a stable code. Responses carry the log index they reflect in the header Anabranch-Index.
//
// If tokens are configured, everything below /v1 and /debug requires one, with the role and the
// locations that its rule names. Every request has a
// deadline and a body limit. A slow reader of the live feed loses records and is told how many;
// it never blocks the node. An unknown outcome is reported as unknown (504), never as a
// failure.
//
// The live feed runs one goroutine while it has readers; the last to leave waits for it.
// [Serve] owns the server's goroutines and returns after they have ended.
//
// The names of body types become schema names in the OpenAPI document, so they must not change.
//
// Start at [New] and route.go. Each resource has a file that begins with its routes; those that
// queries declare are derived in lookup.go. Access control begins in guard.go and access.go; who may
// do what is in rules.go and typerules.go.
package httpapi
