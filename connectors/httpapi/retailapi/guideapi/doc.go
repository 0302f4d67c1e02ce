// Package guideapi holds the routes below /v1/guide: a store's open orders and alerts with the most urgent
// first, a customer's card and consent, and an employee's own credit. All need the role guide, and refuse
// a token that is limited to brands.
//
// A guide reads no profile. Whatever is said here of a person has passed the one check in customeraccess.go, which
// is linearizable and fails closed, and is audited before it is answered. The answers are built field by
// field, so that a new field of a profile or an alert is not shown by accident.
//
// Start at customeraccess.go, then card.go.
package guideapi
