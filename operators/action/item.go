package action

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// maxInterests is how many of his interests an action speaks of.
const maxInterests = 3

// maxCategories is in how many of his categories something new is looked for.
const maxCategories = 4

// choose lists the SKUs that the rules at hand speak of, and says whether there are
// any.
func (m *moment) choose() bool {
	for _, r := range m.applies {
		switch r.About {
		case event.AboutTrigger:
			m.add(m.trigger.SKU, false)
		case event.AboutExchange:
			m.add(m.trigger.SKU, true)
		case event.AboutInterests:
			m.addInterests()
			if m.head.newDue(len(m.items), m.p.NewShare) {
				m.addNew()
			}
		case event.AboutNew:
			m.addNew()
		}
	}
	return len(m.items) > 0
}

// newDue says whether one of what is offered next should be new to him, so that the
// share of such items comes out as the policy wants it.
func (h *Head) newDue(others int, share state.Decimal) bool {
	if others == 0 {
		return false
	}
	return state.Decimal(h.New+1)*state.One <= share*state.Decimal(h.Items+int64(others)+1)+state.One/2
}

// addNew adds what sells best in the categories of his interests and purchases, and he
// has neither bought nor seen.
func (m *moment) addNew() {
	if m.buysMuch() || slices.ContainsFunc(m.items, func(it item) bool { return it.New }) {
		return
	}
	var looked []string
	for _, list := range [][]event.Interest{m.person.Interests, m.person.Bought} {
		for i := range list {
			category := list[i].Category
			if p := m.o.Products.Get(m.r, list[i].SKU); p != nil && category == "" {
				category = p.Category
			}
			if category == "" || slices.Contains(looked, category) {
				continue
			}
			if sku := m.unseen(category); sku != "" {
				m.items = append(m.items, item{Looked: Looked{SKU: sku, New: true}})
				return
			}
			if looked = append(looked, category); len(looked) == maxCategories {
				return
			}
		}
	}
}

// buysMuch says whether he has bought more lately than is known by name: a shop of his own
// may order a hundred things at once. Then nothing is sure to be new to him.
func (m *moment) buysMuch() bool {
	n := len(m.person.Bought)
	return n >= event.MaxInterests && m.person.Bought[n-1].LastBought > m.now-m.p.CoolDown
}

// unseen is the best seller of a category that is new to him, or "".
func (m *moment) unseen(category string) string {
	best := m.o.Bestsellers.Get(m.r, category)
	if best == nil {
		return ""
	}
	for i := range best.Items {
		sku := best.Items[i].SKU
		seen := func(x event.Interest) bool { return x.SKU == sku }
		if !slices.ContainsFunc(m.person.Interests, seen) && !slices.ContainsFunc(m.person.Bought, seen) {
			return sku
		}
	}
	return ""
}

// canBeKey says whether something can be asked under a name.
func canBeKey(name string) bool { return event.CheckName("", name) == nil }

func (m *moment) add(sku string, exchange bool) {
	if !canBeKey(sku) ||
		slices.ContainsFunc(m.items, func(it item) bool { return it.SKU == sku && it.Exchange == exchange }) {
		return
	}
	m.items = append(m.items, m.itemOf(Looked{SKU: sku, Exchange: exchange}))
}

// itemOf finds what he did about an SKU.
func (m *moment) itemOf(l Looked) item {
	it := item{Looked: l}
	for i := range m.person.Interests {
		if x := &m.person.Interests[i]; x.SKU == l.SKU {
			it.interest = x
			break
		}
	}
	it.cooled = m.cooled(l.SKU, it.interest)
	return it
}

// cooled says whether he has bought an SKU so lately that it is not offered again.
func (m *moment) cooled(sku string, x *event.Interest) bool {
	after := m.now - m.p.CoolDown
	if x != nil && x.LastBought > after {
		return true
	}
	return slices.ContainsFunc(m.person.Bought, func(b event.Interest) bool { return b.SKU == sku && b.LastBought > after })
}

// addInterests adds what he is interested in most and has not just bought, and what
// lies in his cart or is a favourite even if it is not among that.
func (m *moment) addInterests() {
	added, chosen := 0, false
	for i := range m.person.Interests {
		x := &m.person.Interests[i]
		decided := x.Favourite || x.InCart > 0
		if !interested(x) || added >= maxInterests && (chosen || !decided) || m.cooled(x.SKU, x) {
			continue
		}
		m.add(x.SKU, false)
		added, chosen = added+1, chosen || decided
	}
}

// seek asks the SKUs for their stock and keeps the trigger until they have answered.
// It fails if too many triggers wait already: then nothing is said of stock.
func (o *Operator) seek(c operators.Context, m *moment) bool {
	row, free := o.free(c)
	if !free || !small(m.person, nil) {
		return false
	}
	w := &Waiting{Asked: event.ActionAsked{Trigger: *m.trigger, Causes: m.causes, Portrait: *m.person, Rule: m.only},
		Items: make([]Looked, len(m.items)), Left: int64(len(m.items))}
	at, lat, lon := m.position()
	for i := range m.items {
		it := &m.items[i]
		w.Items[i] = it.Looked
		ask := it.question(c.Key(), numberOf(row, i), at, lat, lon)
		o.Sought.Emit(c, it.SKU, &ask)
	}
	o.waiting.Put(c, row, w)
	return true
}

// question asks for an item's stock, from where he is. Where he would exchange it is
// another matter: nothing is here then.
func (it *item) question(customer string, number int64, at string, lat, lon state.Decimal) event.StockSought {
	ask := event.StockSought{Customer: customer, Number: number, SKU: it.SKU, Location: at, Returns: it.Exchange}
	if it.Exchange {
		ask.Location, ask.Lat, ask.Lon = "", lat, lon
	}
	return ask
}

// position is the place where he is, and where he would exchange something: near
// where his order went.
func (m *moment) position() (location string, lat, lon state.Decimal) {
	location = m.trigger.Location
	if location == "" && m.person.Presence != nil {
		location = m.person.Presence.Location
	}
	if l := m.o.Locations.Get(m.r, location); l != nil {
		lat, lon = l.Lat, l.Lon
	}
	for _, d := range []*event.Destination{m.person.Destination, m.trigger.Destination} {
		if d != nil {
			lat, lon = d.Lat, d.Lon
		}
	}
	return location, lat, lon
}

// numberOf names an item of a waiting trigger.
func numberOf(row string, item int) int64 {
	n := int64(0)
	for i := range len(row) {
		digit := int64(row[i] - '0')
		if row[i] >= 'a' {
			digit = int64(row[i]-'a') + 10
		}
		n = n<<4 | digit
	}
	return n<<8 | int64(item)
}

// found takes an SKU's answer. After the last one it is decided.
func (o *Operator) found(c operators.Context, e *event.StockFound) error {
	row, i := hold.Number(uint64(e.Number)>>8), int(e.Number&0xff)
	w, known := o.waiting.Get(c, row)
	if !known || i >= len(w.Items) || w.Items[i].SKU != e.SKU || w.Items[i].Known {
		return nil
	}
	w.Items = slices.Clone(w.Items)
	w.Items[i].Known, w.Items[i].Found = e.Fault == "", *e
	if w.Left--; w.Left > 0 {
		o.waiting.Set(c, row, w)
		return nil
	}
	o.waiting.Delete(c, row)
	head, _ := o.heads.Get(c, "")
	if head.Heir != "" || head.Awaits > 0 {
		w.Asked.Again = true
		o.Pass.Emit(c, c.Key(), new(w.Asked)) // from the beginning, by who he is now
		return nil
	}
	m := operators.Scratch[moment](c)
	m.consult(o, c)
	m.head, m.asked = head, w.Asked
	m.open(o, c)
	for _, l := range w.Items {
		m.items = append(m.items, m.itemOf(l))
	}
	o.decide(c, m)
	return nil
}
