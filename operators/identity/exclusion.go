package identity

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// judge says whether this identifier is shared by many persons, now that it was seen
// with another one.
func (d *desk) judge(other string) {
	if slices.Contains(d.guards.Persons, TypeOf(other)) && d.meetsMany(TypeOf(other)) {
		d.bar(Shared)
		shown := Short(d.c.Key())
		d.o.Alert.Emit(d.c, shown, &event.IdentityAlert{Kind: Shared, Identifier: shown})
	}
}

// room says whether one more identifier can be linked with this one. Whoever takes the
// last place is told of.
func (d *desk) room() bool {
	left := MaxPartners - d.o.partners.Count(d.c)
	if left == 1 {
		shown := Short(d.c.Key())
		d.o.Alert.Emit(d.c, shown, &event.IdentityAlert{Kind: "large", Identifier: shown, Size: MaxPartners})
	}
	return left > 0
}

func (d *desk) meetsMany(typ string) bool {
	var times []state.Time
	d.o.partners.Scan(d.c, typ+":", func(_ string, p *Partner) bool {
		if p.Met != 0 {
			times = append(times, p.Met)
		}
		return true
	})
	slices.Sort(times)
	return crowded(times, int(d.guards.SharedAbove), d.guards.SharedWithin)
}

// bar takes the identifier out of all that it was taken for.
func (d *desk) bar(reason string) {
	d.place.Barred = reason
	if reason != Erased {
		for _, other := range rowsOf(d.c, d.o.partners) {
			d.o.partners.Delete(d.c, other)
			if reason == Staff {
				d.partStaff(other)
			}
		}
	}
	if before, known := d.o.descriptions.Get(d.c, rowDescription); known {
		d.leaveBlocks(&before, nil, reason == Erased)
		d.o.descriptions.Delete(d.c, rowDescription)
	}
	if d.place.Home != "" {
		if reason == Staff { // what is said of him when he is back is news, under another id
			d.place.Erasures++
		}
		d.send(&event.MemberTold{Leave: reason, Erased: d.place.Erased})
	} else if reason == Erased {
		d.partErased()
	}
}

// partStaff has another identifier forget what links it with an employee's. Else it would take
// them for linked when he has left and both are his.
func (d *desk) partStaff(other string) {
	d.o.Pair.Emit(d.c, other, &event.PairTold{Other: d.c.Key(), Parted: true})
}

// part drops what is known of this identifier and another one.
func (d *desk) part(other string) {
	p, known := d.o.partners.Get(d.c, other)
	if !known {
		return
	}
	d.o.partners.Delete(d.c, other)
	if p.Told != nil && d.place.Barred == "" {
		d.send(&event.MemberTold{Link: &event.MemberLink{Other: other}})
	}
}

// erased erases all named identifiers. The home names those that belong to the same
// person.
func (o *Operator) erased(c operators.Context, e *event.SubjectErased) error {
	if err := check(e.Identifiers, 1); err != nil {
		return err
	}
	for _, i := range e.Identifiers {
		o.Erase.Emit(c, event.IdentifierKey(i), &event.IdentifierErased{Time: c.EventTime()})
	}
	return nil
}

// eraseAsked leaves nothing of the identifier but that it was erased, and when: what
// happened before and comes late is nobody's.
func (o *Operator) eraseAsked(c operators.Context, e *event.IdentifierErased) error {
	d := o.open(c)
	if d.place.past(e.Time) { // he is back since, or it was said before
		return nil
	}
	d.place.Erased = max(d.place.Erased, e.Time)
	switch d.place.Barred {
	case "":
		d.place.Erasures++
		d.bar(Erased)
	case Staff: // and is no customer when he leaves, until he proves who he is
		d.place.Erasures++
		d.place.Barred = Erased
	}
	return d.close()
}

// An erasure may come late: what has linked an identifier since it was erased holds, and what
// did before does not, whichever is heard of first. The others are told once his home has let
// him go. Before that it must know who is linked with him: they are erased too.

// partErased has an erased identifier and its partners forget what linked them up to then. If
// something since then proves whose it is, it begins anew with that.
func (d *desk) partErased() {
	all := rowsOf(d.c, d.o.partners)
	for _, other := range all {
		p, _ := d.o.partners.Get(d.c, other)
		p.since(d.place.Erased)
		d.renew(p.Met, p.proved())
	}
	for _, other := range all {
		p, _ := d.o.partners.Get(d.c, other)
		d.tellErased(other)
		p.Alike = nil // he is to be described anew
		if p.since(d.place.Erased) && d.place.Barred == "" {
			d.again(other, &p, len(p.Ways) > 0)
		} else {
			d.o.partners.Delete(d.c, other)
		}
	}
}

// tellErased tells a partner up to when this identifier was erased, and whether it is back.
func (d *desk) tellErased(other string) {
	d.o.Pair.Emit(d.c, other, &event.PairTold{Other: d.c.Key(), Forget: true, Back: d.place.Barred == "",
		Evidence: event.LinkEvidence{Time: d.place.Erased}})
}

// forget hears that a partner was erased.
func (d *desk) forget(e *event.PairTold) {
	p, known := d.o.partners.Get(d.c, e.Other)
	if !known {
		return
	}
	met := p.Met
	switch left := p.since(e.Evidence.Time); {
	case left && d.leaves():
		d.o.partners.Set(d.c, e.Other, p)
	case left && d.place.Barred == "" && (e.Back || p.proved()):
		d.again(e.Other, &p, !e.Back || p.Met != met)
	default:
		d.part(e.Other)
	}
}

// leaves says whether this identifier was erased and its home has not let it go yet.
func (d *desk) leaves() bool { return d.place.Barred == Erased && d.place.Following }

// again tells the home of a link with somebody who has left it, and the partner if he is to know.
func (d *desk) again(other string, p *Partner, tell bool) {
	if best, _ := p.best(&d.guards); best != nil {
		p.Told = nil
	}
	d.weigh(other, p)
	d.o.partners.Set(d.c, other, *p)
	if tell {
		d.o.Pair.Emit(d.c, other, &event.PairTold{Other: d.c.Key(), Met: true,
			Evidence: event.LinkEvidence{Time: p.Met, Authenticated: p.proved()}})
	}
}

// since leaves out what was up to a time, and says whether anything is left. It is not always
// known which event was the first of that.
func (p *Partner) since(t state.Time) bool {
	p.Ways = slices.DeleteFunc(slices.Clone(p.Ways), func(w Way) bool { return w.Last <= t })
	p.Splits = slices.DeleteFunc(slices.Clone(p.Splits), func(s Split) bool { return s.Time <= t })
	if p.Met <= t {
		p.Met = 0
	}
	for i := range p.Ways {
		w := &p.Ways[i]
		if w.First.Time <= t {
			w.First = event.LinkEvidence{Rule: w.First.Rule, Authenticated: w.First.Authenticated, Time: w.Last}
		}
		if earlier(w.First.Time, p.Met) {
			p.Met = w.First.Time
		}
	}
	return p.Met != 0 || len(p.Splits)+len(p.Alike) > 0
}

// proved says whether something proves that both are one person's.
func (p *Partner) proved() bool {
	return slices.ContainsFunc(p.Ways, func(w Way) bool { return w.First.Authenticated })
}
