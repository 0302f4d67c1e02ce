package httpapi

import (
	"context"
	"net/http"
	"regexp"
	"slices"
)

// AuditFunc records that a token is about to read customers by a route, such as "GET /v1/alerts/{id}".
// It returns nil only when the records are durable.
type AuditFunc func(ctx context.Context, token, route string, customers []string) error

// routeKey is the context key of a request's method and path pattern. The path itself may hold a raw identifier.
type routeKey struct{}

// auditCustomers records the customer ids that an answer reveals, if the audit is on. A handler calls it
// before it answers, and returns its error instead of the answer. Empty and repeated ids are dropped.
func (a *api) auditCustomers(ctx context.Context, customers ...string) error {
	if a.cfg.Audit == nil {
		return nil
	}
	customers = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(customers))), func(id string) bool { return id == "" })
	if len(customers) == 0 {
		return nil
	}
	route, _ := ctx.Value(routeKey{}).(string)
	if err := a.cfg.Audit(ctx, callerOf(ctx).name, route, customers); err != nil {
		return newProblem(http.StatusServiceUnavailable, codeAuditFailed, "customers are not shown while the audit can't be written: "+err.Error())
	}
	return nil
}

// allCustomers stands in the audit for a read of everybody.
const allCustomers = "*"

// customerID matches what identity.CustomerID returns.
var customerID = regexp.MustCompile(`c-[0-9a-f]{24}\b`)

// auditTexts audits the customer ids in encoded answers. It needs no knowledge of their fields, so
// it also serves dead letters and a user's own types.
func (a *api) auditTexts(ctx context.Context, texts ...[]byte) error {
	if a.cfg.Audit == nil {
		return nil
	}
	var customers []string
	for _, text := range texts {
		for _, id := range customerID.FindAll(text, -1) {
			customers = append(customers, string(id))
		}
	}
	return a.auditCustomers(ctx, customers...)
}
