package httpapi

import (
	"context"
	"fmt"
	"time"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Feature is a group of routes that a program links in and names in [Config]. It keeps no state, so
// several servers may share it.
type Feature struct {
	// AddRoutes is called once for each server, and adds those routes that the server's plan can answer.
	// It also states the rules of the lookups and lists that the feature's operators declare. It may be nil.
	AddRoutes func(r *route.Router, parts backend.Parts)
	// Domain is what the features know together. At most one of a server's features has it.
	Domain *Domain
}

// Domain is what the API must be told about a family of operators, such as those of retail, to give a
// restricted token any of their events, records and answers. Only Codes, Tags, Forecast and LiveExample
// are optional.
type Domain struct {
	// Declares tells the family's types from a user's, whose ports may have the same names. A feature's
	// rule for a lookup or a list holds only if the answer or the item is of such a type.
	Declares func(v state.Visitable) bool
	// NewPolicy returns the policy of one server.
	NewPolicy func(plan *topology.Plan, stages *backend.Stages) access.Policy
	// Codes are the features' problem codes, by status, in the order of the OpenAPI document.
	Codes map[int][]string
	// Tags group the features' operations in the OpenAPI document.
	Tags []route.Tag
	// Forecast is called with an event and its variants just before /v1/events submits them. It must return by the
	// deadline, which is earlier than that of ctx.
	Forecast func(ctx context.Context, stages *backend.Stages, events []operators.Event, deadline time.Time) Forecast

	// Matches reports whether a plan is the family's own, perhaps with additions, and does not just borrow from it.
	// Such a plan gets the texts below, and the family's queries get no routes below /v1/queries.
	Matches func(plan *topology.Plan) bool
	// Title and Description introduce the OpenAPI document. By the title the console chooses its pages.
	Title, Description string
	// LiveExample is an example of the live feed's parameter types.
	LiveExample string
}

// Forecast says what an event will leave undone although the cluster accepts it. The zero value says nothing.
type Forecast struct {
	Detail  string // for the response
	Refusal string // the response's code, if the event will achieve nothing

	SparesDuplicate bool // the event may have had its effect when it was first sent
}

// noDomain is the domain of a server whose features have none. It knows no type, so it fails closed.
var noDomain = &Domain{
	Declares:  func(state.Visitable) bool { return false },
	NewPolicy: func(*topology.Plan, *backend.Stages) access.Policy { return access.Closed{} },
	Matches:   func(*topology.Plan) bool { return false },
}

func findDomain(features []Feature) *Domain {
	for _, f := range features {
		if f.Domain != nil {
			return f.Domain
		}
	}
	return noDomain
}

// checkFeatures refuses a second domain, whose policy would never be asked.
func checkFeatures(features []Feature) error {
	domain := findDomain(features)
	for i, f := range features {
		if f.Domain != nil && f.Domain != domain {
			return fmt.Errorf("httpapi: Features[%d] has a second Domain, "+
				"but all features that set Domain must use the same value", i)
		}
	}
	return nil
}
