package customer

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/headcount"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/profile"
)

// countStages tells the brands with which a customer has another stage now, and says
// whether there are any.
func (h *home) countStages(m *resident, now []event.BrandStage) bool {
	if slices.Equal(m.Stages, now) {
		return false
	}
	h.move(m.Stages, now)
	m.Stages = now
	return true
}

func (h *home) move(before, now []event.BrandStage) {
	for _, m := range profile.Moves(before, now) {
		h.o.StageMoved.Emit(h.c, headcount.BrandKey(m.Brand), &m)
	}
}

// payment is the type of identifiers that name nobody.
const payment = "payment_token"

// identifiesPerson says whether there is more than payments among some identifiers.
func identifiesPerson(keys []string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return identity.TypeOf(key) != payment })
}

// name notes of an identifier whether anything else is known of whose it is. Orders that
// named nobody but a payment are found or lost by that.
func (h *home) name(r *resident, known bool) {
	if identity.TypeOf(r.key) != payment || r.Found == known {
		return
	}
	r.Found = known
	part, _ := h.o.partials.Get(h.c, r.key)
	h.found(&part, !known)
}

// found tells the places where orders were taken. Those that name none are counted nowhere.
func (h *home) found(part *profile.Partial, lost bool) {
	for _, n := range part.Found(lost) {
		if n.Location != "" {
			h.o.Counted.Emit(h.c, n.Location, &n)
		}
	}
}

// unnamed takes in that an order named nobody but the payment.
func (h *home) unnamed(key string, m Member, f *event.Fact) {
	if f.Location == "" {
		return
	}
	h.addFact(key, &m, f)
	if m.Found {
		var one profile.Partial
		one.Add(f, h.rules)
		h.found(&one, false)
	}
}
