package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// purchases are the kinds of facts after which offers are out of date.
var purchases = []string{"sale.completed", "order.placed"}

// remote are the kinds of places that no customer is in.
var remote = []string{"web", "warehouse"}

// undone are the kinds of facts after which he has no more what he bought.
var undone = []string{"return.received", "order.cancelled"}

// asked takes a trigger. What an alias is asked goes on to who he is.
func (o *Operator) asked(c operators.Context, e *event.ActionAsked) error {
	m := operators.Scratch[moment](c)
	m.head, _ = o.heads.Get(c, "")
	m.asked = *e
	own := &m.asked
	if m.head.Heir != "" {
		o.pass(c, m.head.Heir, own)
		return nil
	}
	if e.Rule == "" {
		o.learn(c, &m.head, own)
	}
	if m.head.Awaits > 0 {
		o.park(c, own)
		return nil
	}
	m.consult(o, c)
	if len(m.rules.On(e.Trigger.Kind)) == 0 {
		return nil
	}
	for item := range e.Trigger.Goods {
		own.Trigger.NarrowTo(item)
		m.open(o, c)
		o.remindLater(c, m)
		if !m.choose() || !o.seek(c, m) {
			o.decide(c, m)
		}
	}
	return nil
}

// pass sends a trigger on to who he is. One who has sent it here has not heard yet that it
// is he: it waits until he has.
func (o *Operator) pass(c operators.Context, heir string, e *event.ActionAsked) {
	if slices.Contains(e.Via, heir) {
		if row := o.park(c, e); row != "" {
			o.goes.Set(c, row, c.LogTime()+state.Second)
		}
		return
	}
	passed := *e
	passed.Via = append(slices.Clip(e.Via), c.Key())
	o.Pass.Emit(c, heir, &passed)
}

// learn takes from a trigger what is good to know whatever it leads to.
func (o *Operator) learn(c operators.Context, head *Head, e *event.ActionAsked) {
	if zone := o.zoneOf(c, e); zone != "" && zone != head.Zone {
		head.Zone = zone
		o.heads.Set(c, "", *head)
	}
	if o.waiting.Count(c) > 0 && isOf(&e.Portrait, c.Key()) {
		o.refresh(c, e)
	}
	if slices.Contains(purchases, e.Trigger.Kind) && !e.Again {
		for item := range e.Trigger.Goods {
			o.sold(c, &item)
		}
	}
	o.endBy(c, e)
	if slices.Contains(undone, e.Trigger.Kind) {
		for item := range e.Trigger.Goods {
			o.givenBack(c, e.Trigger.Order, item.SKU)
		}
	}
	if o.reminders.Count(c) > 0 {
		e.CompletePortrait()
		o.keep(c, &e.Portrait)
	}
}

// zoneOf is the time zone that a customer is in, as far as a trigger shows it. He is in a
// store that serves him, but not where his parcel leaves.
func (o *Operator) zoneOf(r operators.Reader, e *event.ActionAsked) string {
	if zone := e.Portrait.Timezone; zone != "" {
		return zone
	}
	at := ""
	if e.Trigger.Kind != "order.shipped" {
		at = e.Trigger.Location
	}
	if p := e.Portrait.Presence; p != nil && p.Location != "" {
		at = p.Location
	}
	if l := o.Locations.Get(r, at); at != "" && l != nil && !slices.Contains(remote, l.Kind) {
		return l.Timezone
	}
	return ""
}

// sold lets others hear of what sells.
func (o *Operator) sold(c operators.Context, f *event.FactItem) {
	category := f.Category
	if p := o.Products.Get(c, f.SKU); p != nil && category == "" {
		category = p.Category
	}
	if canBeKey(f.SKU) && canBeKey(category) {
		o.Sold.Emit(c, category, &event.ItemSold{SKU: f.SKU, Units: f.Quantity})
	}
}

// refresh lets triggers that wait know what has become known of the customer: he may
// have withdrawn his consent meanwhile.
func (o *Operator) refresh(c operators.Context, e *event.ActionAsked) {
	var rows []string
	o.waiting.Scan(c, "", func(row string, w *Waiting) bool {
		if w.Asked.Portrait.Last <= e.Portrait.Last {
			rows = append(rows, row)
		}
		return true
	})
	for _, row := range rows {
		w, _ := o.waiting.Get(c, row)
		e.CompletePortrait()
		w.Asked.Portrait = e.Portrait
		o.waiting.Put(c, row, &w)
	}
}

// park keeps a trigger until all contacts have come, and returns its row. One too many is
// dropped: it is one of a storm.
func (o *Operator) park(c operators.Context, e *event.ActionAsked) (row string) {
	e.CompletePortrait()
	row, free := o.free(c)
	if !free || !small(&e.Portrait, e.Trigger.Items) {
		return ""
	}
	o.waiting.Put(c, row, &Waiting{Asked: *e})
	return row
}

// maxPortrait is how large a portrait may be that is kept, in bytes: what else is in
// its row needs room too. Each thing in it takes fixed, beside its texts.
const (
	maxPortrait = 40 << 10
	fixed       = 64
)

// small says whether a portrait can be kept, with what was bought. One is too large only if somebody gives
// goods names of hundreds of letters.
func small(p *event.Portrait, items []event.FactItem) bool {
	size := sizeOf(items)
	for _, list := range [][]event.Interest{p.Interests, p.Bought} {
		for i := range list {
			size += fixed + len(list[i].SKU) + len(list[i].Brand) + len(list[i].Category)
		}
	}
	return size <= maxPortrait
}

// sizeOf is how much room goods take in a row, in bytes.
func sizeOf(items []event.FactItem) (size int) {
	for i := range items {
		size += fixed + len(items[i].SKU) + len(items[i].Brand) + len(items[i].Category)
	}
	return size
}

// free is the first number that no waiting trigger has, as a row.
func (o *Operator) free(c operators.Context) (row string, free bool) {
	if o.waiting.Count(c) == 0 {
		return hold.Number(0), true
	}
	for n := range uint64(maxWaiting) {
		row := hold.Number(n)
		if o.waiting.Stored(c, row) == nil {
			return row, true
		}
	}
	return "", false
}

// resume goes on with what was parked, soon. It is a timer, due at once: many who turn out
// to be one, one after the other, must not become a chain of causes as long as they are.
func (o *Operator) resume(c operators.Context) {
	var rows []string
	o.waiting.Scan(c, "", func(row string, w *Waiting) bool {
		if len(w.Items) == 0 {
			rows = append(rows, row)
		}
		return true
	})
	for _, row := range rows {
		o.goes.Set(c, row, c.LogTime())
	}
}

// resumed goes on with one trigger, unless contacts are missing again.
func (o *Operator) resumed(c operators.Context, row string) error {
	w, known := o.waiting.Get(c, row)
	if head, _ := o.heads.Get(c, ""); !known || len(w.Items) > 0 || head.Awaits > 0 && head.Heir == "" {
		return nil
	}
	o.waiting.Delete(c, row)
	w.Asked.Again, w.Asked.Via = true, nil
	return o.asked(c, &w.Asked)
}
