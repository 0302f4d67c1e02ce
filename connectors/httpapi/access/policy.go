package access

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Policy decides what a route's rule can't, because it takes knowledge of the plan's types: who may send
// an event, and to which locations a record or an answer belongs. Its methods are called concurrently.
//
// A type that a policy does not know may hold anything, so it must treat that type as [Closed] does.
type Policy interface {
	// FindEventRule says who may send an event type.
	FindEventRule(input *topology.Input) Rule
	// IsDerived reports whether the decoder has added a variant to an event by itself, so that it needs no rights of its own.
	IsDerived(variant, of *operators.Event) bool
	// NewEventCheck returns the check of one body's events for a caller that is limited to locations or to brands.
	NewEventCheck(c *Caller) EventCheck

	// FindRecordRule says who may follow a sink's records on the live feed.
	FindRecordRule(sink *topology.SinkLink) Rule
	// ListRecordOwners returns the locations that a record is about. A limited caller must have one of them.
	ListRecordOwners(payload state.Visitable) []string
	// NarrowRecord returns a record without what it says of other locations than a limited caller's.
	// Like NarrowAnswer and NarrowPage, it does not change what it is given, which others may be reading.
	NarrowRecord(c *Caller, payload state.Visitable) state.Visitable

	// DivideRecord finds which parts of a record belong to which brand. It may ask the cluster.
	DivideRecord(ctx context.Context, payload state.Visitable) (RecordParts, error)

	// CheckOwner refuses an answer that the request's caller may not see. what names it in the refusal.
	CheckOwner(ctx context.Context, what string, answer state.Visitable) error
	// NarrowAnswer returns the part of an admitted answer that the request's caller may see.
	NarrowAnswer(ctx context.Context, answer state.Visitable) (state.Visitable, error)
	// NarrowPage does the same for the items that answer a question.
	NarrowPage(ctx context.Context, q *connectors.PageQuestion, items []state.Visitable) ([]state.Visitable, error)
	// NarrowList changes a question's filters so that they select only what the request's caller may see,
	// or refuses it. It returns the customers that the question names, for the audit.
	NarrowList(ctx context.Context, list *operators.List, q *connectors.PageQuestion) (customers []string, err error)
}

// RecordParts returns a tenant's part of a record, or nil if it has none. It is given the record, or what
// [Policy.NarrowRecord] has left of it.
type RecordParts func(c *Caller, payload state.Visitable) state.Visitable

// EventCheck refuses an event that is not of its caller's locations and brands. It gets a body's events in
// order, each after its type's rule has admitted the caller. Where an event must not be lost for something
// that it mentions, the check takes that out of the event, and returns the fields that have lost a value.
type EventCheck func(ctx context.Context, e *operators.Event) (dropped []string, err error)

// Closed is the policy that knows no type: every event, record and answer needs all rights.
type Closed struct{}

// FindEventRule implements [Policy].
func (Closed) FindEventRule(*topology.Input) Rule { return AllRightsOnly }

// IsDerived implements [Policy].
func (Closed) IsDerived(_, _ *operators.Event) bool { return false }

// NewEventCheck implements [Policy].
func (Closed) NewEventCheck(c *Caller) EventCheck {
	return func(_ context.Context, e *operators.Event) ([]string, error) {
		return nil, c.CheckRule(e.Type, AllRightsOnly)
	}
}

// FindRecordRule implements [Policy].
func (Closed) FindRecordRule(*topology.SinkLink) Rule { return AllRightsOnly }

// ListRecordOwners implements [Policy].
func (Closed) ListRecordOwners(state.Visitable) []string { return nil }

// DivideRecord implements [Policy].
func (Closed) DivideRecord(context.Context, state.Visitable) (RecordParts, error) {
	return func(*Caller, state.Visitable) state.Visitable { return nil }, nil
}

// CheckOwner implements [Policy].
func (Closed) CheckOwner(ctx context.Context, what string, _ state.Visitable) error {
	return CallerOf(ctx).CheckRule(what, AllRightsOnly)
}

// NarrowList implements [Policy].
func (Closed) NarrowList(ctx context.Context, list *operators.List, q *connectors.PageQuestion) ([]string, error) {
	return q.Filters[operators.FilterCustomer], CallerOf(ctx).CheckRule("list "+list.Name, AllRightsOnly)
}

// NarrowRecord implements [Policy]. No limited caller gets this far, so it and the next two hide nothing.
func (Closed) NarrowRecord(_ *Caller, payload state.Visitable) state.Visitable { return payload }

// NarrowAnswer implements [Policy].
func (Closed) NarrowAnswer(_ context.Context, answer state.Visitable) (state.Visitable, error) {
	return answer, nil
}

// NarrowPage implements [Policy].
func (Closed) NarrowPage(_ context.Context, _ *connectors.PageQuestion, items []state.Visitable) ([]state.Visitable, error) {
	return items, nil
}
