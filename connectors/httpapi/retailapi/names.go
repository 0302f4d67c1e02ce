package retailapi

import (
	"context"
	"errors"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/report"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/reference"
)

const (
	// namesTimeout is short, because an answer that is ready waits for it.
	namesTimeout = 2 * time.Second
	// namesPerQuestion, of each kind, keeps events from waiting for a long list.
	namesPerQuestion = 250
)

// addNames lets answers say what their products, locations and employees are called.
func addNames(r *route.Router, parts backend.Parts) {
	if findShipped(parts.Plan, referenceStage, "names") == nil {
		return
	}
	r.Names = route.Names{ExceptPaths: []string{"/v1/products", "/v1/reports/{measure}"},
		Read: func(ctx context.Context, ids route.Mentions) (route.NamedProducts, route.DisplayNames, error) {
			found, err := queryNames(ctx, parts.Stages, ids)
			caller := access.CallerOf(ctx)
			return showProductNames(caller, found.Products), showDisplayNames(caller, &found), err
		}}
}

// queryNames reads stale, so that it needs no leader.
func queryNames(ctx context.Context, stages *backend.Stages, ids route.Mentions) (all reference.NamesAnswer, _ error) {
	if !stages.HasLevel(feature.ProductNames) {
		return all, nil
	}
	if !stages.HasLevel(feature.DisplayNames) {
		ids.Locations, ids.Staff = nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, namesTimeout)
	defer cancel()
	for from := 0; from < max(len(ids.SKUs), len(ids.Locations), len(ids.Staff)); from += namesPerQuestion {
		part := func(list []string) []string { return list[min(from, len(list)):min(from+namesPerQuestion, len(list))] }
		question := &reference.NamesQuestion{SKUs: part(ids.SKUs), Locations: part(ids.Locations), Staff: part(ids.Staff)}
		answer, _, err := backend.Query[reference.NamesAnswer](ctx, stages, referenceStage, "names", "products", question, connectors.Stale)
		if errors.Is(err, connectors.ErrNotFound) {
			continue
		}
		if err != nil {
			return reference.NamesAnswer{}, fmt.Errorf("read names from master data: %w", err)
		}
		all.Products = append(all.Products, answer.Products...)
		all.Locations = append(all.Locations, answer.Locations...)
		all.Staff = append(all.Staff, answer.Staff...)
	}
	return all, nil
}

func showProductNames(caller *access.Caller, products []reference.NamedProduct) route.NamedProducts {
	names := map[string]route.ProductName{}
	for _, p := range products {
		if !caller.HasBrand(p.Brand) { // an answer may repeat any SKU that its request has named
			continue
		}
		name := route.ProductName{Name: p.Name, Style: p.Style}
		for _, option := range p.Variant {
			name.Variant = append(name.Variant, route.ProductOption(option))
		}
		names[p.SKU] = name
	}
	return route.NamedProducts{Products: names}
}

// showDisplayNames shows a location's name to whoever sees its id.
func showDisplayNames(caller *access.Caller, found *reference.NamesAnswer) route.DisplayNames {
	names := route.DisplayNames{LocationNames: map[string]string{}, StaffNames: map[string]string{}}
	for _, l := range found.Locations {
		names.LocationNames[l.Location] = l.Name
	}
	for _, employee := range found.Staff {
		if maySeeName(caller, employee) {
			names.StaffNames[employee.Staff] = employee.Name
		}
	}
	return names
}

// maySeeName reports whether a caller may learn an employee's name, which is personal data. It is not enough that the
// answer has the id: a caller can put any id into an order of its own, and read that order.
func maySeeName(caller *access.Caller, employee reference.NamedEmployee) bool {
	switch {
	case employee.Staff == caller.Staff:
		return true
	case caller.IsTenant(): // another company, which knows only the staff of its own stores
		return caller.IsLimited() && caller.HasLocation(employee.Location)
	}
	// Area managers and service agents work for all locations.
	return employee.Location == "" || caller.HasLocation(employee.Location)
}

// findReportMentions returns the locations and employees in a report's rows, which are lists without member names.
func findReportMentions(answer *report.Answer) (ids route.Mentions) {
	for i, column := range answer.Columns {
		for _, cells := range answer.Rows {
			id, _ := cells[i].(string)
			if id == "" {
				continue
			}
			switch column.Name {
			case "place", "origin", "fulfiller":
				ids.Locations = append(ids.Locations, id)
			case "agent":
				ids.Staff = append(ids.Staff, id)
			case "account":
				ids.AddAccount(id)
			}
		}
	}
	return ids
}
