package action

import (
	"cmp"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Some rules are asked later than what calls for them: has he bought what he liked a
// day ago, is all well with what was shipped. What counts then is what is known of him
// then, so that his last portrait is kept while there are reminders, and no longer. Others
// are asked when something is in stock again: its SKU tells of that; or some time before a
// warranty ends, unless the goods came back.

// remindLater sets timers for the rules that are asked later.
func (o *Operator) remindLater(c operators.Context, m *moment) {
	for _, r := range m.later {
		due, known := m.due(r)
		if !known || m.now > due+r.Valid {
			continue
		}
		e := &event.Reminder{Rule: r.Rule, Trigger: brief(m.trigger), Causes: m.causes, Due: due, Owned: r.Warranty}
		if r.Restocked {
			if !canBeKey(e.Trigger.SKU) {
				continue
			}
			e.Awaits = e.Trigger.SKU
		}
		if o.addReminder(c, e) && e.Awaits != "" {
			o.Await.Emit(c, e.Awaits, &event.StockAwaited{Customer: c.Key()})
		}
		m.completePortrait()
		o.keep(c, m.person)
	}
}

// due is when a rule is to be asked about a trigger. It is not known where a product has
// no warranty.
func (m *moment) due(r *policy.ActionRule) (at state.Time, known bool) {
	if !r.Warranty {
		return m.since() + r.After, true
	}
	p := m.o.Products.Get(m.r, m.trigger.SKU)
	if p == nil || p.WarrantyDays == 0 {
		return 0, false
	}
	return m.trigger.Time + state.Time(p.WarrantyDays)*state.Day - r.After, true
}

// maxTogether is how much room the goods of one reminder take, in bytes.
const maxTogether = 12 << 10

// addReminder adds one. What is to be asked about an order at the same time is one
// reminder, or a few: an order has 20 lines, and may have a thousand. It says whether it is
// one more.
func (o *Operator) addReminder(c operators.Context, r *event.Reminder) (another bool) {
	for part := int64(0); ; part++ {
		t := &r.Trigger
		row := rowOf(r.Rule, t.Source, cmp.Or(t.Order, t.ID), r.Awaits, strconv.FormatInt(int64(r.Due), 36), strconv.FormatInt(part, 36))
		before, known := o.reminders.Get(c, row)
		if !known {
			if o.reminders.Count(c) >= maxReminders && !o.displace(c, r.Due) {
				return false
			}
			o.reminders.Set(c, row, *r)
			o.remind.Set(c, row, r.Due)
			return true
		}
		items := goods(&before.Trigger)
		more := slices.DeleteFunc(goods(t), func(x event.FactItem) bool { return names(items, x.SKU) })
		if sizeOf(items)+sizeOf(more) <= maxTogether {
			before.Trigger.Items = slices.Concat(items, more)
			o.reminders.Set(c, row, before)
			return false
		}
	}
}

// goods are what a reminder is about, each once.
func goods(f *event.Fact) []event.FactItem { return slices.Collect(f.Goods) }

func names(items []event.FactItem, sku string) bool {
	return slices.ContainsFunc(items, func(x event.FactItem) bool { return x.SKU == sku })
}

// displace makes room for a reminder: the one goes that is due last, if that is not the
// new one. An SKU that it has awaited finds nobody then.
func (o *Operator) displace(c operators.Context, due state.Time) bool {
	last := ""
	o.reminders.Scan(c, "", func(row string, r *event.Reminder) bool {
		if r.Due > due {
			last, due = row, r.Due
		}
		return true
	})
	if last == "" {
		return false
	}
	o.remind.Clear(c, last)
	o.dropReminder(c, last)
	return true
}

// keep keeps the last portrait for them. One of a former id takes the place of none.
func (o *Operator) keep(c operators.Context, p *event.Portrait) {
	if small(p, nil) && (isOf(p, c.Key()) || o.portraits.Count(c) == 0) {
		o.portraits.Set(c, "", *p)
	}
}

// reminded asks a rule about what has become of it, or drops one that has waited long
// enough for stock. An alias has handed its reminders over.
func (o *Operator) reminded(c operators.Context, row string) error {
	r, known := o.reminders.Get(c, row)
	if !known {
		return nil
	}
	portrait, seen := o.dropReminder(c, row)
	if head, _ := o.heads.Get(c, ""); seen && head.Heir == "" && r.Awaits == "" {
		o.remindOf(c, &r, &portrait)
	}
	return nil
}

// dropReminder drops one and returns his last portrait, which goes with the last one.
func (o *Operator) dropReminder(c operators.Context, row string) (p event.Portrait, seen bool) {
	p, seen = o.portraits.Get(c, "")
	o.reminders.Delete(c, row)
	if o.reminders.Count(c) == 0 {
		o.portraits.Delete(c, "")
	}
	return p, seen
}

// remindOf asks a rule now, or when he may be told something again: who likes something late in
// the evening would never hear of it a day later.
func (o *Operator) remindOf(c operators.Context, r *event.Reminder, p *event.Portrait) {
	if wait := o.sleeps(c, r, p); wait > 0 {
		later := *r
		later.Awaits, later.Due = "", c.LogTime()+wait
		o.addReminder(c, &later)
		o.keep(c, p)
		return
	}
	r.Trigger.Until = c.LogTime()
	o.Pass.Emit(c, c.Key(), &event.ActionAsked{Trigger: r.Trigger, Causes: r.Causes, Portrait: *p, Rule: r.Rule})
}

// sleeps is how long it is quiet where a customer is whom a rule has something for, 0 if it always is.
func (o *Operator) sleeps(c operators.Context, r *event.Reminder, p *event.Portrait) state.Time {
	m := operators.Scratch[moment](c)
	m.consult(o, c)
	m.head, _ = o.heads.Get(c, "")
	m.asked = event.ActionAsked{Trigger: r.Trigger, Portrait: *p, Rule: r.Rule}
	m.open(o, c)
	own := slices.ContainsFunc(m.rules.On(r.Trigger.Kind), func(x *policy.ActionRule) bool { return x.ActionRule.Rule == r.Rule && x.To == event.ToCustomer })
	if wait := m.quietFor(); own && wait < state.Day {
		return wait
	}
	return 0
}

// returned asks the rules that have waited for an SKU. If it was there all the time they
// are dropped: others speak of what is in stock.
func (o *Operator) returned(c operators.Context, e *event.StockReturned) error {
	if head, _ := o.heads.Get(c, ""); head.Heir != "" && head.Heir != e.Via { // else he has not heard yet who he is
		o.TellHeir.Emit(c, head.Heir, &event.StockReturned{SKU: e.SKU, Already: e.Already, Via: c.Key()})
		return nil
	}
	portrait, seen := o.portraits.Get(c, "")
	for _, r := range o.takeReminders(c, func(r *event.Reminder) bool { return r.Awaits == e.SKU }) {
		if seen && !e.Already {
			o.remindOf(c, &r, &portrait)
		}
	}
	return nil
}

// stopAwaiting drops what has waited for some SKUs, and tells them.
func (o *Operator) stopAwaiting(c operators.Context, some func(sku string) bool) {
	for _, r := range o.takeReminders(c, func(r *event.Reminder) bool { return r.Awaits != "" && some(r.Awaits) }) {
		o.Await.Emit(c, r.Awaits, &event.StockAwaited{Customer: c.Key(), Gone: true})
	}
}

// givenBack drops what was to be asked about goods that he has no more.
func (o *Operator) givenBack(c operators.Context, order, sku string) {
	for _, r := range o.takeReminders(c, func(r *event.Reminder) bool {
		return r.Owned && r.Trigger.Order == order && names(goods(&r.Trigger), sku)
	}) {
		r.Trigger.Items = slices.DeleteFunc(slices.Clone(r.Trigger.Items), func(x event.FactItem) bool { return x.SKU == sku })
		if len(r.Trigger.Items) > 0 {
			o.addReminder(c, &r)
		}
	}
}

func (o *Operator) takeReminders(c operators.Context, some func(*event.Reminder) bool) (list []event.Reminder) {
	var rows []string
	o.reminders.Scan(c, "", func(row string, r *event.Reminder) bool {
		if some(r) {
			rows, list = append(rows, row), append(list, *r)
		}
		return true
	})
	for _, row := range rows {
		o.remind.Clear(c, row)
		o.dropReminder(c, row)
	}
	return list
}
