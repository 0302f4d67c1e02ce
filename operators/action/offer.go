package action

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// decideAction offers the chosen candidate, if there is one.
// It stores the alert, its cause and the contact.
func (o *Operator) decideAction(c operators.Context, tx *txn) {
	if len(tx.matched) == 0 {
		if tx.late {
			tx.head.Late++
			o.heads.Set(c, "", tx.head)
		}
		return
	}
	tx.rankCandidates()
	var chosen *candidate
	var probability state.Decimal
	if tx.level >= feature.ResponseModels {
		chosen, probability = o.chooseAction(c, tx)
	} else {
		chosen = o.chooseLegacyAction(c, tx)
	}
	if chosen != nil {
		o.offerAction(c, tx, chosen, probability)
		o.heads.Set(c, "", tx.head)
	}
}

// isBelowThreshold reports whether doing nothing is better. For service it never is.
func (tx *txn) isBelowThreshold(x *candidate) bool {
	return x.rule.Purpose == event.PurposeMarketing && x.score.Priority < tx.actions.Nothing
}

func (tx *txn) policyRef() event.PolicyRef {
	return event.PolicyRef{Name: policy.NameActions, Version: tx.policy.Version}
}

// suppressAction reports a suppression, once a day per cause and reason.
func (o *Operator) suppressAction(c operators.Context, tx *txn, x *candidate, deferredUntil state.Time) {
	if before, known := o.causes.Get(c, x.cause); known && before.Suppressed == x.fate && tx.now < before.Time+state.Day {
		return
	}
	o.storeCause(c, x.cause, HandledCause{Time: tx.now, Suppressed: x.fate})
	e := &event.ActionSuppressed{Customer: c.Key(), Action: x.rule.Action, Trigger: tx.trigger.Kind,
		Reason: x.fate, Rule: x.rule.Rule, Policy: tx.policyRef(), Causes: tx.causes, DeferredUntil: deferredUntil}
	if x.fate == ReasonHeldOut {
		e.HoldOut = x.limit
	} else {
		e.Cap = x.limit
	}
	o.Suppressed.Emit(c, c.Key(), e)
}

func (o *Operator) offerAction(c operators.Context, tx *txn, x *candidate, probability state.Decimal) {
	o.recordOffer(c, tx, x)
	facts := tx.factsFor(x)
	e := &event.ActionOffered{Customer: c.Key(), Action: x.rule.Action, To: x.to, Trigger: tx.trigger.Kind,
		Message: tx.composeMessage(x, &facts), Facts: facts, Score: x.score, Rule: x.rule.Rule, Policy: tx.policyRef(),
		Valid: tx.triggerTime() + x.rule.Valid, Causes: tx.causes, Probability: probability}
	id := o.Offered.Emit(c, c.Key(), addRecipients(e, tx.profile))
	o.RegisterAlert.Emit(c, id, &event.AlertRegistered{Alert: id, Customer: c.Key(), First: id})
	tx.recordContact(id, x.rule)
	if x.rule.Purpose == event.PurposeMarketing {
		tx.countItems(x, &facts)
	}
	if x.item != nil && (x.item.New || x.rule.Purpose == event.PurposeMarketing) && c.Level() >= feature.Recommendations {
		o.restOfferedItems(c, tx.now, x.item, facts.Others)
	}
	a := &Alert{ID: id, Time: tx.now, State: StateOpen, Offer: *e, Trigger: trimTrigger(tx.trigger), Purpose: x.rule.Purpose, Segment: tx.propensitySegment(),
		Candidates: tx.explainCandidates(), Escalation: x.rule.Escalation}
	o.makeRoomForAlert(c)
	o.alerts.Put(c, id, a)
	if tx.level >= feature.ResponseModels {
		o.openFeedback().awaitFeedback(c, tx, x, id, e)
	}
	if len(a.Escalation) > 0 {
		o.escalateTimer.Set(c, id, tx.now+a.Escalation[0].After)
	}
}

// addRecipients returns an offer as it is published. The stored offer has no recipients, and neither has one to an
// employee.
func addRecipients(e *event.ActionOffered, p *event.CustomerProfile) *event.ActionOffered {
	if len(p.Recipients) == 0 || e.To.Role != "" || !isProfileOf(p, e.Customer) {
		return e
	}
	addressed := *e
	addressed.Recipients = p.Recipients
	return &addressed
}

// trimTrigger keeps the fields that rules and addressing need.
func trimTrigger(f *event.Fact) event.Fact {
	return event.Fact{Kind: dropOverlong(f.Kind), Time: f.Time, Until: f.Until, Source: dropOverlong(f.Source), ID: dropOverlong(f.ID), Channel: dropOverlong(f.Channel),
		Location: dropOverlong(f.Location), Zone: dropOverlong(f.Zone), District: dropOverlong(f.District), SKU: dropOverlong(f.SKU), Brand: dropOverlong(f.Brand),
		Category: dropOverlong(f.Category), Quantity: f.Quantity, Staff: dropOverlong(f.Staff), Order: dropOverlong(f.Order), Case: dropOverlong(f.Case),
		Medium: dropOverlong(f.Medium), Reason: dropOverlong(f.Reason)}
}

func dropOverlong(text string) string {
	if len(text) > maxText {
		return ""
	}
	return text
}

// countItems tracks the share of new items.
func (tx *txn) countItems(x *candidate, f *event.ActionFacts) {
	if x.item == nil {
		return
	}
	count := func(isNew bool) {
		tx.head.Items++
		if isNew {
			tx.head.New++
		}
	}
	count(x.item.New)
	for i := range f.Others {
		count(f.Others[i].New)
	}
}

func (tx *txn) explainCandidates() []Candidate {
	list := make([]Candidate, 0, min(len(tx.candidates), MaxCandidates))
	for i := range tx.candidates[:cap(list)] {
		list = append(list, tx.candidates[i].asExplanation())
	}
	return list
}

func (c *candidate) asExplanation() Candidate {
	e := Candidate{Rule: c.rule.Rule, Action: c.rule.Action, Score: c.score, For: c.learned.For, Against: c.learned.Against, Fate: c.fate}
	if c.item != nil {
		e.SKU = c.item.SKU
	}
	return e
}

// maxNamed is how many SKUs a message names as viewed, and as tried.
const maxNamed = 8

// factsFor are the facts that an action rests on.
func (tx *txn) factsFor(x *candidate) event.ActionFacts {
	f := event.ActionFacts{Reason: dropOverlong(tx.trigger.Reason), Order: dropOverlong(tx.trigger.Order), Case: dropOverlong(tx.trigger.Case)}
	for i := range tx.profile.Interests {
		n := &tx.profile.Interests[i]
		if tx.inCoolDown(n.SKU, n) || !tx.mayMention(x, n.SKU, n) {
			continue
		}
		if n.Viewed > 0 && len(f.Viewed) < maxNamed {
			f.Viewed = append(f.Viewed, n.SKU)
		}
		if n.Tried > 0 && len(f.Tried) < maxNamed {
			f.Tried = append(f.Tried, n.SKU)
		}
	}
	if x.item == nil {
		return f
	}
	found := &x.item.Found
	f.SKU, f.StockHere, f.Elsewhere = x.item.SKU, found.Here, found.Places
	f.Nearest, f.Style = nearestStock(found), x.item.Style
	for i := range tx.items {
		it := &tx.items[i]
		if it != x.item && x.rule.About == event.AboutInterests && !it.Exchange && it.Known && !it.inCoolDown && tx.mayMention(x, it.SKU, it.interest) &&
			(!it.New || it.Found.Here+it.Found.Elsewhere > 0) {
			f.Others = append(f.Others, event.ActionItem{SKU: it.SKU, New: it.New, StockHere: it.Found.Here,
				Nearest: nearestStock(&it.Found), Style: it.Style})
		}
	}
	for _, it := range tx.listFurtherExchanges(x) {
		f.Others = append(f.Others, event.ActionItem{SKU: it.SKU, Nearest: nearestStock(&it.Found)})
	}
	if x.rule.To == event.ToCustomer && found.Here+found.Elsewhere > 0 {
		f.Promise = tx.deliveryPromise(x.item)
	}
	return f
}

func nearestStock(f *event.StockFound) *event.StockNear {
	if len(f.Places) == 0 {
		return nil
	}
	return &f.Places[0]
}

// deliveryPromise returns the terms for ordering an item now.
func (tx *txn) deliveryPromise(it *item) *event.Promise {
	p := &event.Promise{By: tx.now + tx.actions.Delivery, ReturnDays: policy.Allocation(tx.r, tx.o.Policies).Allocation.ReturnDays}
	if x := openStyles(tx.o).findProduct(tx.r, it.SKU); x != nil {
		if x.ReturnDays > 0 {
			p.ReturnDays = x.ReturnDays
		}
		p.WarrantyDays = x.WarrantyDays
	}
	for i := range it.Found.Places {
		at := it.Found.Places[i].Location
		if l := tx.o.Locations.Get(tx.r, at); l != nil && l.TakesReturns {
			p.Returns = at
			break
		}
	}
	return p
}

// composeMessage puts an offer's facts into words. The text is stored and published, so a
// change of wording needs a feature level.
func (tx *txn) composeMessage(x *candidate, f *event.ActionFacts) string {
	var parts []string
	if x.rule.Warranty {
		parts = append(parts, tx.o.nameProduct(tx.r, tx.trigger.SKU))
	}
	if x.rule.Say != "" {
		parts = append(parts, x.rule.Say)
	}
	if tx.trigger.Reason == event.ReasonTierGained {
		parts = append(parts, tx.profile.Value.Entitlements...)
	}
	for _, sku := range f.Viewed[:min(len(f.Viewed), maxInterests)] {
		parts = append(parts, "looked at "+tx.o.nameProduct(tx.r, sku)+tx.timesViewed(sku))
	}
	for _, sku := range f.Tried[:min(len(f.Tried), maxInterests)] {
		parts = append(parts, "tried "+tx.o.nameProduct(tx.r, sku))
	}
	switch {
	case f.SKU == "":
	case x.rule.About == event.AboutExchange:
		return strings.Join(append(parts, tx.describeExchanges(x)...), "; ")
	default:
		parts = append(parts, tx.describeStock(f.SKU, x.item.New, f.StockHere, f.Nearest)+tx.describeNearestStore(x, f))
	}
	for i := range f.Others {
		o := &f.Others[i]
		parts = append(parts, tx.describeStock(o.SKU, o.New, o.StockHere, o.Nearest))
	}
	return strings.Join(parts, "; ")
}

// nameProduct returns how a message names an SKU.
func (o *Operator) nameProduct(r operators.Reader, sku string) string {
	p := cmp.Or(openStyles(o).findProduct(r, sku), noProduct)
	return event.FormatProduct(sku, p.Name, p.Variant)
}

func (tx *txn) timesViewed(sku string) string {
	for i := range tx.profile.Interests {
		if x := &tx.profile.Interests[i]; x.SKU == sku && x.Viewed > 1 {
			return " " + strconv.FormatInt(x.Viewed, 10) + " times"
		}
	}
	return ""
}

func (tx *txn) noveltyLabel() string {
	if c, stored := tx.r.(operators.Context); stored && c.Level() < feature.NeutralWording {
		return "new to him: "
	}
	return "new to them: "
}

// describeStock leaves out "here" for a customer who is not in a store.
func (tx *txn) describeStock(sku string, isNew bool, here int64, near *event.StockNear) string {
	p := cmp.Or(openStyles(tx.o).findProduct(tx.r, sku), noProduct)
	name, decimals := event.FormatProduct(sku, p.Name, p.Variant), p.Decimals
	text := name + ": "
	if isNew {
		text = tx.noveltyLabel() + name + tx.explainNewItem() + ": "
	}
	at, _, _ := tx.customerPosition()
	if at != "" {
		text += event.FormatUnits(here, decimals) + " here"
	}
	switch {
	case near == nil && at == "":
		text += "sold out"
	case near != nil && at != "":
		text += ", "
		fallthrough
	case near != nil:
		text += event.FormatUnits(near.ATP, decimals) + " at " + near.Location + tx.noteIfClosed(near.Location)
	}
	return text + tx.describeVariants(sku)
}

// describeNearestStore tells a guide who lacks a variant where the customer can try it on, if the nearest place that has it is no store.
func (tx *txn) describeNearestStore(x *candidate, f *event.ActionFacts) string {
	if x.rule.To != event.ToGuide || f.StockHere > 0 || len(f.Elsewhere) < 2 {
		return ""
	}
	p := cmp.Or(tx.o.Products.Get(tx.r, f.SKU), noProduct)
	if p.Style == "" { // as it is below feature.ProductNames
		return ""
	}
	at := slices.IndexFunc(f.Elsewhere, func(place event.StockNear) bool {
		l := tx.o.Locations.Get(tx.r, place.Location)
		return l != nil && !l.IsRemote(tx.r)
	})
	if at < 1 {
		return ""
	}
	store := &f.Elsewhere[at]
	return ", " + event.FormatUnits(store.ATP, p.Decimals) + " at " + store.Location + tx.noteIfClosed(store.Location)
}

// noteIfClosed warns of a location that is closed, if the policy minds opening hours.
func (tx *txn) noteIfClosed(location string) string {
	if !tx.actions.OpenStoresFirst {
		return ""
	}
	if l := tx.o.Locations.Get(tx.r, location); l != nil && !tx.zones.IsOpen(l, tx.r.LogTime()) {
		return " (closed now)"
	}
	return ""
}

// describeExchange names the two nearest locations with stock.
func describeExchange(places []event.StockNear) string {
	if len(places) == 0 {
		return "no place has it for an exchange"
	}
	text := "exchange at " + describeLocation(&places[0])
	if len(places) > 1 {
		text += ", next " + describeLocation(&places[1])
	}
	return text
}

func describeLocation(p *event.StockNear) string {
	if p.Metres == 0 {
		return p.Location
	}
	return p.Location + " (" + strconv.FormatInt(p.Metres, 10) + " m)"
}
