package activity

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Cases remembers the customer of a service case, an order or a receipt, so that later events without
// identifiers become their facts. Its key is the case number or the [event.OrderKey].
type Cases struct {
	Opened   operators.In[event.ActivityRecorded] `name:"case.opened" call:"openCase"`
	Resolved operators.In[event.ServiceResolved]  `call:"resolveCase" topic:"interactions" key:"e.Case"`
	Happened operators.In[event.ActivityRecorded] `name:"order.happened" call:"attributeOrderFact"`                             // a fact about an order, without identifiers
	Refunded operators.In[event.ActivityRecorded] `name:"receipt.refunded" call:"attributeRefund" since:"feature.TillReceipts"` // the same about a receipt
	Forget   operators.In[event.IdentifierErased] `name:"case.forgotten" call:"forgetCase" erases:"case"`                       // the customer was erased

	Activity operators.Out[event.ActivityRecorded] `name:"person.told"` // to the person's identifier

	ResolveContact operators.Out[event.ServiceResolved] `name:"contact.resolved" since:"feature.ServiceRouting" shared:"true"` // to the contact
	Policies       operators.Broadcast[event.Policy]    `name:"policies"`

	cases  operators.Table[Case] `name:"cases" rows:"1" lifetime:"caseRetention" erase:"case"`
	orders operators.Table[Case] `name:"orders" lifetime:"orderRetention" opts:"main" erase:"case"`
	expiry operators.Timer       `name:"expiry" call:"expireCase"`
}

// Case holds the customer, or the facts that arrived before the customer was known.
type Case struct {
	Who     []event.Identifier `v:"who"`
	Waiting []event.Fact       `v:"waiting"`
}

const (
	rowCase        = "case"
	caseRetention  = 365 * state.Day
	orderRetention = event.BuyerRetention

	// Limit (customers): Shipment lines, return lines and case resolutions buffered per order, receipt or service case
	// until its customer is identified. The buffer is also limited to 60 KiB.
	// Beyond (forgets unattributed_lines): Further entries are not added to the customer profile.
	maxWaiting = 100
)

func (o *Cases) attributeOrderFact(c operators.Context, e *event.ActivityRecorded) error {
	o.attributeFact(c, o.orders, nil, &e.Fact)
	return nil
}

// attributeRefund passes a return on to the buyer of its receipt. Without one the sale was anonymous, its buyer
// is erased, or the case is still on its way. The fact then waits in both tables, of which openCase reads one.
func (o *Cases) attributeRefund(c operators.Context, e *event.ActivityRecorded) error {
	tables := []operators.Table[Case]{o.orders, o.cases}
	for _, table := range tables {
		if known := table.Stored(c, rowCase); known != nil && len(known.Who) > 0 {
			o.emitFact(c, known.Who, &e.Fact)
			return nil
		}
	}
	for _, table := range tables {
		o.attributeFact(c, table, nil, &e.Fact)
	}
	o.expiry.Set(c, "", c.LogTime()+state.Day)
	return nil
}

func (o *Cases) forgetCase(c operators.Context, _ *event.IdentifierErased) error {
	o.Forget.EraseRows(c)
	return nil
}

// openCase records the customer, once, and emits the waiting facts.
func (o *Cases) openCase(c operators.Context, e *event.ActivityRecorded) error {
	if e.Fact.Kind == kindCaseDropped {
		o.dropCase(c, e.Identifiers[0])
		return nil
	}
	table := o.cases
	if e.Fact.Case == "" || c.Level() >= feature.ShortCases && e.Fact.Until != 0 && e.Fact.Until <= c.LogTime()+orderRetention {
		table = o.orders // also for most receipts, since its row costs less
	}
	known, _ := table.Get(c, rowCase)
	if len(known.Who) > 0 {
		return nil
	}
	// Keep only the strongest identifier: only its erasure reaches this row.
	who := e.Identifiers[:1:1]
	for i := range known.Waiting {
		o.emitFact(c, who, &known.Waiting[i])
	}
	table.Set(c, rowCase, Case{Who: who})
	if e.Fact.Until != 0 {
		o.expiry.Set(c, "", e.Fact.Until)
	}
	return nil
}

func (o *Cases) resolveCase(c operators.Context, e *event.ServiceResolved) error {
	o.attributeFact(c, o.cases, e.Customer, &event.Fact{Kind: "service.resolved", Time: c.EventTime(), Source: c.Cause().Source, ID: c.Cause().ID,
		Case: e.Case, Staff: e.Staff, Order: e.Order, Reason: joinReason(e.Outcome, e.Reason)})
	o.resolveContact(c, e)
	return nil
}

// attributeFact emits a fact for who, or else for the case's customer. Without either it
// waits.
func (o *Cases) attributeFact(c operators.Context, table operators.Table[Case], who []event.Identifier, f *event.Fact) {
	known, _ := table.Get(c, rowCase)
	if len(who) == 0 {
		who = known.Who
	}
	switch {
	case len(who) > 0:
		o.emitFact(c, who, f)
	case len(known.Waiting) < maxWaiting:
		before, all := len(known.Waiting), slices.AppendSeq(slices.Clip(known.Waiting), f.Lines)
		known.Waiting = all[:min(len(all), maxWaiting)]
		if c.Level() >= feature.LargeShipments {
			known.Waiting = trimWaiting(known.Waiting)
		}
		operators.CountForgotten(c, "unattributed_lines", len(all)-max(before, len(known.Waiting)))
		if c.Level() >= feature.LargeShipments && len(known.Waiting) <= before {
			return
		}
		table.Set(c, rowCase, known)
	default:
		operators.CountForgotten(c, "unattributed_lines", f.CountLines())
	}
}

// trimWaiting keeps the first facts that fit into a row. With long names those are fewer than [maxWaiting].
func trimWaiting(facts []event.Fact) []event.Fact {
	room := state.MaxRowBytes - 4<<10
	for i := range facts {
		f := &facts[i]
		room -= 128 + len(f.Source) + len(f.ID) + len(f.Location) + len(f.SKU) + len(f.Brand) + len(f.Category) +
			len(f.Staff) + len(f.Order) + len(f.Receipt) + len(f.Case) + len(f.Reason)
		if room < 0 {
			return facts[:i]
		}
	}
	return facts
}

func (o *Cases) emitFact(c operators.Context, who []event.Identifier, f *event.Fact) {
	who = identity.StrongestFirst(who)
	o.Activity.Emit(c, event.IdentifierKey(who[0]), &event.ActivityRecorded{Identifiers: who, Fact: *f})
}

// openReceiptCase keeps the buyer of a receipt as a case, so that their erasure reaches
// it. Below feature.KeptInterests receipts take at most half of a person's cases, which leaves room for service.
func (o *Interactions) openReceiptCase(c operators.Context, e *event.ActivityRecorded) error {
	if o.isIgnored(c, e.Identifiers, e.Fact.Time) {
		o.passCase(c, e.Identifiers, &e.Fact)
		return nil
	}
	if o.cases.Count(c) < maxCases/2 || o.makeRoomForCase(c, o.cases, e.Fact.Case) {
		o.cases.Set(c, e.Fact.Case, CaseRef{Time: e.Fact.Time})
		o.CaseOpen.Emit(c, e.Fact.Case, e)
	}
	return nil
}

// expireCase forgets the buyer of a receipt when its return period ends.
func (o *Cases) expireCase(c operators.Context, _ string) error {
	o.cases.Delete(c, rowCase)
	o.orders.Delete(c, rowCase)
	return nil
}
