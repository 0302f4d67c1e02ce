package retailapi

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"reflect"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

func addActionRoutes(r *route.Router, parts backend.Parts) {
	if !hasActions(parts.Plan) {
		return
	}
	a := newCustomerAPI(parts)
	route.Add(r, route.Route{Pattern: "POST /v1/actions", Rule: access.Allow(access.ScopeNone, access.RoleCustomers), ReadsOnly: true,
		ID: "next-actions", Summary: "Rank a customer's next best actions, with the reasons against each; nobody is notified",
		Request: r.Schemas.DescribeType(reflect.TypeFor[actionsBody]()), Response: r.Schemas.RegisterSchema("Actions", r.Schemas.DescribeOutput(&Actions{}))}, a.postActions)
}

// Actions is the response of /v1/actions: the next best actions for a customer, best first,
// including doing nothing.
type Actions struct {
	Customer string          `v:"customer"`
	Trigger  string          `v:"trigger"`  // the kind of fact they are ranked for
	Location string          `v:"location"` // where the trigger happened
	Policy   event.PolicyRef `v:"policy"`
	Awaits   bool            `v:"awaits"` // the contact history has not arrived yet, so nothing is allowed
	Ranked   []Ranked        `v:"ranked"` // the actions, best first
}

// Ranked is one candidate action.
type Ranked struct {
	Action  string            `v:"action"`
	Allowed bool              `v:"allowed"` // whether the action may be taken now
	Reason  string            `v:"reason"`  // why it is not allowed
	Rule    string            `v:"rule"`
	SKU     string            `v:"sku"`
	To      event.Addressee   `v:"to"`      // who should act
	Message string            `v:"message"` // the action as a human-readable sentence
	Facts   event.ActionFacts `v:"facts"`   // the data behind the message
	Score   event.ActionScore `v:"score"`   // the terms by which the action was ranked
}

// actionsBody asks for the actions of a customer.
type actionsBody struct {
	// An identifier of the customer.
	Customer struct {
		Type  string `json:"type" doc:"identifier type, such as phone or loyalty; use customer to look up a customer id"`
		Value string `json:"value" doc:"the identifier in plain text; the node stores only its pseudonym"`
	} `json:"customer"`
	Context *occasion `json:"context,omitempty"` // the situation in which the actions are requested
}

// occasion is the real or assumed trigger of a request for actions.
type occasion struct {
	Trigger  string `json:"trigger,omitempty" doc:"profile event type, such as visit.started; default: inferred from the other fields"`
	Channel  string `json:"channel,omitempty"`
	Location string `json:"location,omitempty" doc:"where the customer is"`
	Zone     string `json:"zone,omitempty"`
	District string `json:"district,omitempty"`
	SKU      string `json:"sku,omitempty" doc:"the SKU that the trigger concerns"`
	Case     string `json:"case,omitempty"`
	Order    string `json:"order,omitempty"`
	Reason   string `json:"reason,omitempty"` // the reason for the request
}

// postActions ranks actions for a customer. It only reads, and alerts nobody.
func (a *customerAPI) postActions(ctx context.Context, in *backend.EventBody) (*route.RawResponse, error) {
	var q actionsBody
	d := json.NewDecoder(bytes.NewReader(in.RawBody))
	d.DisallowUnknownFields()
	if err := d.Decode(&q); err != nil {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, describeJSONError(err))
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter,
			"the body can't be read: unexpected data after the JSON object")
	}
	if q.Context != nil {
		if err := q.Context.respellTrigger(); err != nil {
			return nil, err
		}
	}
	p, err := a.people.findPerson(ctx, q.Customer.Type, q.Customer.Value, profileOnly, connectors.Linearizable)
	if err != nil {
		return nil, err
	}
	if err := a.Audit.RecordCustomers(ctx, p.Profile.Customer); err != nil {
		return nil, err
	}
	trigger := defaultTrigger(&p.Profile)
	if q.Context != nil {
		trigger = q.Context.toFact(&p.Profile)
	}
	next, err := a.rankActions(ctx, &p.Profile, p.Timeline, trigger, connectors.Linearizable)
	return route.EncodeAnswer("answer", next, p.index, err)
}

// describeJSONError describes a JSON error without quoting the body, which holds an identifier.
func describeJSONError(err error) string {
	var typ *json.UnmarshalTypeError
	if errors.As(err, &typ) && typ.Field != "" {
		return "the body can't be read: " + typ.Field + " must be of type " + typ.Type.Kind().String()
	}
	return `the body can't be read: want {"customer":{"type":…,"value":…},"context":{…}} with the fields of /openapi.json`
}

// respellTrigger gives the trigger its usual spelling. The channel stays as it is, since conditions can test any text.
func (o *occasion) respellTrigger() error {
	trigger, isKnown := vocabulary.Find(event.Triggers, o.Trigger)
	if trigger != "" && !isKnown {
		return problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, "context.trigger: want one of "+strings.Join(event.Triggers, ", "))
	}
	o.Trigger = trigger
	return nil
}

// toFact converts the occasion to a fact. A given location overrides the presence in p.
func (o *occasion) toFact(p *event.CustomerProfile) *event.Fact {
	if o.Location != "" && (p.Presence == nil || p.Presence.Location != o.Location) {
		p.Presence, p.Timezone = &event.Presence{Location: o.Location, Zone: o.Zone, District: o.District}, ""
	}
	f := defaultTrigger(p)
	switch {
	case o.Trigger != "":
		f = &event.Fact{Kind: o.Trigger}
	case o.Case != "":
		f.Kind = "service.contacted"
	case o.SKU != "":
		f.Kind = "stock.asked"
	}
	f.Channel, f.Location, f.Zone, f.District = o.Channel, cmp.Or(o.Location, f.Location), cmp.Or(o.Zone, f.Zone), o.District
	f.SKU, f.Case, f.Order, f.Reason = o.SKU, cmp.Or(o.Case, f.Case), o.Order, o.Reason
	return f
}

// defaultTrigger is the trigger when a request gives none: the customer's open case, else their
// store visit, else an online session.
func defaultTrigger(p *event.CustomerProfile) *event.Fact {
	f := &event.Fact{Kind: event.FactSessionEnded}
	if p.Presence != nil && p.Presence.Location != "" {
		f.Kind, f.Location, f.Zone = event.FactVisitStarted, p.Presence.Location, p.Presence.Zone
	}
	if len(p.Cases) > 0 {
		f.Kind, f.Case = "service.contacted", p.Cases[0]
	}
	return f
}

const (
	// maxAliases bounds the ids of one customer that are asked in turn.
	maxAliases = 5
	// maxQuestions bounds the queries for one ranking: aliases and stock lookups each need another.
	maxQuestions = maxAliases + action.MaxStockRounds
)

// rankActions queries a customer's actions. It follows aliases, and looks up the stock that the action
// stage asks for.
func (a *customerAPI) rankActions(ctx context.Context, p *event.CustomerProfile, timeline []event.Fact, trigger *event.Fact,
	consistency connectors.Consistency) (*Actions, error) {
	q := &action.NextQuestion{Asked: event.ActionTriggered{Trigger: *trigger, Portrait: *p}}
	if profile.NeedsComplaint(trigger) {
		contact := *trigger
		contact.Time = p.Last
		q.Asked.Complaint = profile.FindComplaint(timeline, &contact)
	}
	customer := p.Customer
	var answer *action.NextAnswer
	for range maxQuestions {
		var err error
		if answer, _, err = backend.Query[action.NextAnswer](ctx, a.Stages, "action", "next", customer, q, consistency); err != nil {
			return nil, problem.Of("actions of "+customer, err)
		}
		if answer.SurvivorID != "" {
			customer = answer.SurvivorID
			continue
		}
		if len(answer.Wants) == 0 {
			break
		}
		for i := range answer.Wants {
			want := &answer.Wants[i]
			found, _, err := backend.Query[event.StockFound](ctx, a.Stages, "inventory", "near", want.SKU, want, consistency)
			if err != nil {
				return nil, problem.Of("stock of "+want.SKU, err)
			}
			q.Stock = append(q.Stock, action.StockLookup{SKU: want.SKU, Exchange: want.Returns, Found: *found})
		}
	}
	next := &Actions{Customer: p.Customer, Trigger: trigger.Kind, Location: trigger.Location, Policy: answer.Policy, Awaits: answer.Awaits}
	for i := range answer.Ranked {
		r := &answer.Ranked[i]
		next.Ranked = append(next.Ranked, Ranked{Action: r.Candidate.Action, Allowed: r.Allowed, Reason: r.Candidate.Fate, Rule: r.Candidate.Rule,
			SKU: r.Candidate.SKU, To: r.To, Message: r.Message, Facts: r.Facts, Score: r.Candidate.Score})
	}
	return next, nil
}
