// Package retailapi holds the HTTP routes of the shipped operators, and says who may use them.
// A program serves them by giving [Features] to httpapi.
//
// Each feature has a file that begins with its routes and their access rules. It adds a route
// only if the plan has the operator that answers it. Nothing here keeps state between requests, except
// for reports, which the server owns while they run. A raw identifier is never repeated in an answer.
//
// What a route's rule can't decide is in one [accessEntry] for each type, beside its feature's routes: who may send
// or follow the type, which locations own a value, and how much of it a location or a brand sees. [accessPolicy]
// applies the entries. A type without an entry, such as a user's own, needs all rights, whatever its name is.
// testdata/mentions.txt and testdata/brands.txt are written by hand, as an independent check.
//
// The names of body types become schema names in the OpenAPI document, so they must not change.
//
// Start at [Features], and at orders.go for a whole feature.
package retailapi
