package access

import (
	"context"
	"net/http"
	"regexp"
	"slices"

	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
)

// AuditFunc records that a token is about to read customers by a route, such as "GET /v1/alerts/{id}".
// It returns nil only when the records are durable. A nil AuditFunc means that the audit is off.
type AuditFunc func(ctx context.Context, token, route string, customers []string) error

// routeKey is the context key of a request's method and path pattern. The path itself may hold a raw identifier.
type routeKey struct{}

// WithRoute returns the context of a request whose reads are audited under a route, such as "GET /v1/alerts/{id}".
func WithRoute(ctx context.Context, route string) context.Context {
	return context.WithValue(ctx, routeKey{}, route)
}

// RecordCustomers records the customer ids that an answer reveals, if the audit is on. A handler calls it
// before it answers, and returns its error instead of the answer. Empty and repeated ids are dropped.
func (record AuditFunc) RecordCustomers(ctx context.Context, customers ...string) error {
	if record == nil {
		return nil
	}
	customers = slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(customers))), func(id string) bool { return id == "" })
	if len(customers) == 0 {
		return nil
	}
	route, _ := ctx.Value(routeKey{}).(string)
	if err := record(ctx, CallerOf(ctx).Name, route, customers); err != nil {
		return problem.New(http.StatusServiceUnavailable, problem.CodeAuditFailed,
			"customer data is not returned while the audit log can't be written: "+err.Error())
	}
	return nil
}

// AllCustomers stands in the audit for a read of everybody.
const AllCustomers = "*"

// customerID matches what identity.CustomerID returns.
var customerID = regexp.MustCompile(`c-[0-9a-f]{24}\b`)

// RecordTexts audits the customer ids in encoded answers. It needs no knowledge of their fields, so
// it also serves dead letters and a user's own types.
func (record AuditFunc) RecordTexts(ctx context.Context, texts ...[]byte) error {
	if record == nil {
		return nil
	}
	var customers []string
	for _, text := range texts {
		for _, id := range customerID.FindAll(text, -1) {
			customers = append(customers, string(id))
		}
	}
	return record.RecordCustomers(ctx, customers...)
}

// HideCustomers replaces the customer ids in an encoded answer.
func HideCustomers(text []byte) []byte {
	return customerID.ReplaceAllLiteral(text, []byte(wire.Hidden))
}
