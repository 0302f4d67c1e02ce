package httpapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer"
	"anabranch.dev/state"
)

// pageInput has the parameters that all lists share.
type pageInput struct {
	ReadInput
	Prefix string `query:"prefix" doc:"only items whose id begins with this, in upper or lower case"`
	From   string `query:"from" doc:"only items of this time or later: RFC 3339, or a date for its start in UTC" example:"2026-11-20"`
	Until  string `query:"until" doc:"only items before this time"`
	After  string `query:"after" doc:"the next of the page before"`
	Limit  int    `query:"limit" minimum:"1" maximum:"1000" default:"50" doc:"items on a page"`

	query string
}

// Resolve implements huma.Resolver.
func (in *pageInput) Resolve(ctx huma.Context) []error {
	in.query = ctx.URL().RawQuery
	return nil
}

// maxFilterValues bounds how often a request may repeat a filter.
const maxFilterValues = 100

// readPageQuestion also narrows the question to what the caller may see. customers are those that it names.
func (a *api) readPageQuestion(ctx context.Context, l *operators.List, s scope, in *pageInput) (q connectors.PageQuestion, customers []string, err error) {
	q = connectors.PageQuestion{List: l.Name, Filters: map[string][]string{}, Prefix: in.Prefix, After: in.After, Limit: in.Limit, Consistency: in.Consistency}
	if err := cmp.Or(readBound("from", in.From, &q.From), readBound("until", in.Until, &q.Until), readFilters(l, in.query, q.Filters)); err != nil {
		return q, nil, newProblem(http.StatusUnprocessableEntity, codeBadParameter, err.Error())
	}
	if q.Until != 0 && q.Until <= q.From {
		return q, nil, newProblem(http.StatusUnprocessableEntity, codeBadParameter, "until must be after from; it is the first time that is left out")
	}
	if err := callerOf(ctx).narrowFilters(l, s, q.Filters); err != nil {
		return q, nil, err
	}
	if !isShipped(l.NewItem()) {
		return q, nil, nil
	}
	for _, id := range q.Filters[operators.FilterCustomer] {
		names, err := a.listCustomerNames(ctx, id, in.Consistency)
		if err != nil {
			return q, nil, err
		}
		customers, q.Filters[operators.FilterCustomer] = append(customers, names[0]), append(q.Filters[operators.FilterCustomer], names...)
	}
	return q, customers, nil
}

func readBound(name, text string, bound *state.Time) error {
	if text == "" {
		return nil
	}
	for _, layout := range []string{time.RFC3339, time.DateOnly} {
		// The + of an offset that was not escaped arrives as a space.
		if at, err := time.Parse(layout, strings.Replace(text, " ", "+", 1)); err == nil {
			*bound = cmp.Or(state.TimeOf(at), -1) // 0 would be no bound
			return nil
		}
	}
	return fmt.Errorf("%s must be a date, or a time with its zone such as 2026-11-20T18:30:00Z; got %q", name, text)
}

// readFilters takes an empty value as absent, as the other routes do.
func readFilters(l *operators.List, query string, filters map[string][]string) error {
	given, err := url.ParseQuery(query)
	if err != nil {
		return fmt.Errorf("the query is not escaped as that of a URL: %w", err)
	}
	for _, f := range l.Filters {
		if len(given[f.Name]) > maxFilterValues {
			return fmt.Errorf("%s has more than %d values", f.Name, maxFilterValues)
		}
		for _, value := range given[f.Name] {
			if value == "" {
				continue
			}
			if f.Values != nil && !slices.Contains(f.Values, value) {
				return fmt.Errorf("%s is %q; want one of %s", f.Name, value, strings.Join(f.Values, ", "))
			}
			filters[f.Name] = append(filters[f.Name], value)
		}
	}
	return nil
}

// narrowFilters refuses a filter that asks for what the caller may not see, and adds those that hide it.
func (c *caller) narrowFilters(l *operators.List, s scope, filters map[string][]string) error {
	if s == scopeOwn && c.isLimited() {
		for _, location := range filters[operators.FilterLocation] {
			if err := c.requireLocation("this list of "+l.Name, location); err != nil {
				return err
			}
		}
		if filters[operators.FilterLocation] == nil {
			filters[operators.FilterLocation] = c.locations
		}
	}
	if _, ofAlerts := l.NewItem().(*action.AlertItem); ofAlerts && !c.hasRole(RoleCustomers) {
		if slices.Contains(filters["about"], action.AboutCustomer) {
			return c.requireRole("a list of alerts about customers", RoleCustomers)
		}
		if filters["about"] == nil {
			filters["about"] = []string{action.AboutStock, action.AboutStore}
		}
	}
	if filters[operators.FilterCustomer] != nil {
		return c.requireRole("a list of one customer's "+l.Name, RoleCustomers)
	}
	return nil
}

// listCustomerNames returns a customer's id, the ids that were merged into it, and the keys of their identifiers.
func (a *api) listCustomerNames(ctx context.Context, id string, consistency connectors.Consistency) ([]string, error) {
	key, err := a.keyOfCustomer(ctx, id, consistency)
	if err != nil {
		return nil, err
	}
	p, err := a.findByKey(ctx, key, profileOnly, consistency)
	if err != nil {
		return nil, err
	}
	members, _, err := queryStage[customer.Members](ctx, a, "customer", "members", p.home, &customer.Question{Identifier: key}, consistency)
	if errors.Is(err, connectors.ErrNotFound) {
		err = fmt.Errorf("%w: the customer is just being moved; ask again", connectors.ErrUnavailable)
	}
	if err != nil {
		return nil, problemOf("customer", err)
	}
	return slices.Concat([]string{p.Profile.Customer}, p.Aliases, members.Keys), nil
}
