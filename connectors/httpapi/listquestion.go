package httpapi

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
)

// pageInput has the parameters that all lists share.
type pageInput struct {
	route.ReadInput
	Prefix string `query:"prefix" doc:"only items whose id has this prefix, ignoring case"`
	From   string `query:"from" doc:"only items at or after this time: RFC 3339, or a date, which means 00:00 UTC" example:"2026-11-20"`
	Until  string `query:"until" doc:"only items before this time"`
	After  string `query:"after" doc:"cursor: the value of next from the previous page"`
	Limit  int    `query:"limit" minimum:"1" maximum:"1000" default:"50" doc:"maximum page size"`

	query string
	sort  string // only lists with a ranking have this parameter
}

// Resolve implements huma.Resolver.
func (in *pageInput) Resolve(ctx huma.Context) []error {
	in.query, in.sort = ctx.URL().RawQuery, ctx.Query(operators.SortParameter)
	return nil
}

// maxFilterValues bounds how often a request may repeat a filter.
//
// Limit (api): Values per filter in a list request.
// Beyond (refusal): The request gets 422 `bad_parameter`.
const maxFilterValues = 100

// readPageQuestion also narrows the question to what the caller may see. customers are those that it names.
func (a *listAPI) readPageQuestion(ctx context.Context, l *operators.List, s access.Scope, in *pageInput) (q connectors.PageQuestion, customers []string, err error) {
	q = connectors.PageQuestion{List: l.Name, Filters: map[string][]string{}, Prefix: in.Prefix, After: in.After, Limit: in.Limit, Consistency: in.Consistency}
	if err := cmp.Or(route.ReadTimeBound("from", in.From, &q.From), route.ReadTimeBound("until", in.Until, &q.Until), readFilters(l, in.query, q.Filters)); err != nil {
		return q, nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, err.Error())
	}
	if q.Until != 0 && q.Until <= q.From {
		return q, nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter,
			"until must be after from, because until is exclusive")
	}
	if l.Ranking.Name != "" && in.sort != "" {
		if err := a.checkSort(l, in.sort); err != nil {
			return q, nil, err
		}
		q.ByRank = true
	}
	if s == access.ScopeOwn {
		if err := narrowToLocations(access.CallerOf(ctx), l, q.Filters); err != nil {
			return q, nil, err
		}
	}
	customers, err = a.policy.NarrowList(ctx, l, &q)
	if err != nil {
		return q, nil, problem.Of("list "+l.Name, err)
	}
	return q, customers, nil
}

// checkSort refuses an unknown sort order, and a ranking that some nodes would ignore.
func (a *listAPI) checkSort(l *operators.List, sort string) error {
	if _, isKnown := vocabulary.Find([]string{l.Ranking.Name}, sort); !isKnown {
		return problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter,
			fmt.Sprintf("sort is %q; want %s, or omit it for the default order", sort, l.Ranking.Name))
	}
	if !a.Stages.HasLevel(feature.RankedLists) {
		return problem.New(http.StatusUnprocessableEntity, operators.CodeLevelNeeded,
			"sort needs a newer feature level: run cluster upgrade first")
	}
	return nil
}

// readFilters takes an empty value as absent, as the other routes do.
func readFilters(l *operators.List, query string, filters map[string][]string) error {
	given, err := url.ParseQuery(query)
	if err != nil {
		return fmt.Errorf("the query string is not correctly URL-encoded: %w", err)
	}
	for _, f := range l.Filters {
		if len(given[f.Name]) > maxFilterValues {
			return fmt.Errorf("%s has more than %d values", f.Name, maxFilterValues)
		}
		for _, value := range given[f.Name] {
			if value == "" {
				continue
			}
			if f.SplitTerms != nil {
				if err := addTerms(&f, value, filters); err != nil {
					return err
				}
				continue
			}
			value, isKnown := vocabulary.Find(f.Values, value)
			if f.Values != nil && !isKnown {
				return fmt.Errorf("%s is %q; want one of %s", f.Name, value, strings.Join(f.Values, ", "))
			}
			filters[f.Name] = append(filters[f.Name], value)
		}
	}
	return nil
}

// addTerms asks for each term of a search.
func addTerms(f *operators.Filter, search string, filters map[string][]string) error {
	terms := f.SplitTerms(search)
	if len(terms) == 0 || len(terms) > maxFilterValues {
		return fmt.Errorf("%s has %d search terms (words or character pairs); use 1 to %d", f.Name, len(terms), maxFilterValues)
	}
	for _, term := range terms {
		filters[operators.NameTerm(f.Name, term)] = []string{operators.FilterOn}
	}
	return nil
}

// narrowToLocations refuses a filter that asks for a location which the caller lacks. Without such a filter it adds the caller's.
func narrowToLocations(c *access.Caller, l *operators.List, filters map[string][]string) error {
	if !c.IsLimited() {
		return nil
	}
	for _, location := range filters[operators.FilterLocation] {
		if err := c.RequireLocation("this list of "+l.Name, location); err != nil {
			return err
		}
	}
	if filters[operators.FilterLocation] == nil {
		filters[operators.FilterLocation] = c.Locations
	}
	return nil
}
