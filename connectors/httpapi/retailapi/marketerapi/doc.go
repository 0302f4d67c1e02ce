// Package marketerapi holds what only the role marketer needs: the routes that help to write a condition, and the
// bounds within which that role may change policies. Nothing here answers with a single customer.
//
// Start at policyrights.go.
package marketerapi
