// Package serviceapi holds the routes with which agents and supervisors work: an agent's own contacts, a contact
// with its customer, and resolving, transferring and setting a status. All refuse a token that is limited to
// locations or brands, since one desk serves them all.
//
// Neither role sends events or names a customer. Each write makes its event here, and a customer is reached only
// through a contact that has passed the linearizable check in contactaccess.go. The answers are built field by
// field, so that a new field of a profile is not shown by accident, and are audited before they are given.
//
// Start at routes.go, then contactaccess.go.
package serviceapi
