package retailapi

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

const typeErasure = "subject.erased"

// API error (of one event): An erasure erases nobody, because other people use its identifiers too. Specify an
// identifier that only the person uses.
const codeNothingErased = "nothing_erased"

// ErasurePreview says what an erasure would do now.
type ErasurePreview struct {
	Customers []ErasedCustomer `json:"customers" doc:"the customers that would be erased"`
	Left      []LeftIdentifier `json:"left" doc:"the request's identifiers that would not be erased"`
	Refused   bool             `json:"refused" doc:"whether the request would erase no customer, because its identifiers would be left"`

	OtherUsers []OtherUser `json:"other_users" doc:"customers who would stay, although they gave an erased identifier too"`
}

// OtherUser is a customer whose link with an erased identifier was rejected.
type OtherUser struct {
	Customer   string `json:"customer" doc:"the customer id"`
	Identifier string `json:"identifier" doc:"the erased identifier's type and the first six digits of its pseudonym"`
}

// ErasedCustomer is a customer that an erasure would take.
type ErasedCustomer struct {
	Customer    string   `json:"customer" doc:"the customer id"`
	Identifiers []string `json:"identifiers" doc:"each identifier's type and the first six digits of its pseudonym"`
	Purchases   int64    `json:"purchases" doc:"days with a purchase"`
}

// LeftIdentifier is an identifier that an erasure names but does not take.
type LeftIdentifier struct {
	Identifier string `json:"identifier" doc:"the type and the first six digits of the pseudonym"`
	Reason     string `json:"reason" doc:"shared, contested or other_customer"`
	Detail     string `json:"detail" doc:"human-readable explanation of the reason"`
}

var reasonsToLeave = map[string]string{
	identity.Shared:        "shared by too many people",
	identity.Contested:     "used by several customers",
	identity.OtherCustomer: "belongs to another customer",
}

func (a *customerAPI) addErasurePreview(r *route.Router) {
	rule := access.OperatorsOnly
	rule.Also = []access.Role{access.RoleCustomers}
	route.Add(r, route.Route{Pattern: "POST /v1/erasure-previews", Rule: rule, ReadsOnly: true,
		ID: "preview-erasure", Summary: "Get what an erasure would erase and leave now, without erasing anything",
		Request: r.Schemas.DescribeEvent(typeErasure)}, a.previewErasure)
}

func (a *customerAPI) previewErasure(
	ctx context.Context, in *backend.EventBody,
) (*route.Response[ErasurePreview], error) {
	const what = "preview the erasure"
	defaults := backend.EnvelopeDefaults{ID: "preview", Type: typeErasure}
	e, variants, err := a.Intake.DecodeEvent(in.RawBody, in.Headers, defaults)
	if err != nil {
		return nil, err
	}
	if e.Type != typeErasure {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeWrongType,
			"the body's type is "+e.Type+", but this endpoint accepts only "+typeErasure)
	}
	plan, err := a.people.homes.planErasure(ctx, append([]operators.Event{e}, variants...))
	if err != nil {
		return nil, problem.Of(what, err)
	}
	people, err := backend.ReadFound(ctx, plan.taken, func(ctx context.Context, s event.Standing) (*person, error) {
		return a.people.homes.findIfKnown(ctx, s.Identifier)
	})
	if err != nil {
		return nil, problem.Of(what, err)
	}
	preview := ErasurePreview{Customers: []ErasedCustomer{}, Left: plan.left, OtherUsers: plan.listOtherUsers()}
	preview.Refused = len(people) == 0 && plan.leavesAll()
	var revealed []string
	for _, p := range people {
		if id := p.Profile.Customer; !slices.Contains(revealed, id) {
			revealed = append(revealed, id)
			preview.Customers = append(preview.Customers, ErasedCustomer{id, p.Identifiers, p.Profile.Purchases})
		}
	}
	for _, u := range preview.OtherUsers {
		revealed = append(revealed, u.Customer)
	}
	if err := a.Audit.RecordCustomers(ctx, revealed...); err != nil {
		return nil, err
	}
	return backend.RespondWithIndex(ctx, a.Cluster, what, preview)
}

// erasurePlan divides the pseudonyms that an erasure names.
type erasurePlan struct {
	taken []event.Standing
	left  []LeftIdentifier
}

// planErasure decides about an erasure and its variants as the cluster would now.
func (h *homeFinder) planErasure(ctx context.Context, events []operators.Event) (*erasurePlan, error) {
	decide := planLegacyErasure
	if h.stages.HasLevel(feature.Subjects) {
		guards, err := h.readGuards(ctx)
		if err != nil {
			return nil, err
		}
		decide = guards.PlanErasure
	}
	plan := &erasurePlan{left: []LeftIdentifier{}}
	for _, e := range events {
		request, ok := e.Payload.Value.(*event.SubjectErased)
		if !ok {
			continue
		}
		keys := route.MapBodies(request.Identifiers, event.IdentifierKey)
		slices.Sort(keys)
		named, bare := identity.SplitBareNumbers(slices.Compact(keys))
		standings, err := h.readWithBareNumbers(ctx, named, bare)
		if err != nil {
			return nil, err
		}
		standings = identity.DropUnusedNumbers(standings, bare)
		for i, reason := range decide(standings) {
			plan.addIdentifier(standings[i], reason)
		}
	}
	return plan, nil
}

// planLegacyErasure is for levels below feature.Subjects, which erase the customer of every named identifier.
func planLegacyErasure(named []event.Standing) (reasons []string) {
	reasons = make([]string, len(named))
	for i := range named {
		if named[i].Excluded == identity.Shared {
			reasons[i] = identity.Shared
		}
	}
	return reasons
}

func (p *erasurePlan) addIdentifier(s event.Standing, reason string) {
	if reason == "" {
		p.taken = append(p.taken, s)
		return
	}
	p.left = append(p.left, LeftIdentifier{identity.ShortKey(s.Identifier), reason, reasonsToLeave[reason]})
}

func (p *erasurePlan) listOtherUsers() []OtherUser {
	users := []OtherUser{}
	for i := range p.taken {
		for _, id := range identity.ListOtherUsers(&p.taken[i], p.taken) {
			users = append(users, OtherUser{Customer: id, Identifier: identity.ShortKey(p.taken[i].Identifier)})
		}
	}
	return users
}

// leavesAll reports whether the erasure takes nobody. The decoder adds other spellings of each identifier, so a
// pseudonym without a customer does not count if an identifier of its type is left.
func (p *erasurePlan) leavesAll() bool {
	isLeft := map[string]bool{} // by type
	for _, l := range p.left {
		isLeft[identity.TypeOf(l.Identifier)] = true
	}
	return !slices.ContainsFunc(p.taken, func(s event.Standing) bool {
		return s.Customer != "" || !isLeft[identity.TypeOf(s.Identifier)]
	})
}

// forecastErasure says what an erasure will leave.
func (h *homeFinder) forecastErasure(ctx context.Context, events []operators.Event) httpapi.Forecast {
	plan, err := h.planErasure(ctx, events)
	if err != nil { // the cause could name a pseudonym
		return httpapi.Forecast{Detail: "the identifiers can't be checked now; " +
			"an identity.alert of the kind not_erased reports each identifier that is left"}
	}
	left := route.MapBodies(plan.left, func(l LeftIdentifier) string { return l.Identifier + " (" + l.Detail + ")" })
	for _, u := range plan.listOtherUsers() {
		left = append(left, "any other customer who gave "+u.Identifier)
	}
	left = slices.Compact(left)
	if len(left) == 0 {
		return httpapi.Forecast{}
	}
	forecast := httpapi.Forecast{Detail: "not erased: " + strings.Join(left, ", ")}
	if plan.leavesAll() {
		forecast.Refusal = codeNothingErased
		forecast.Detail += adviceOwnIdentifier
	}
	return forecast
}
