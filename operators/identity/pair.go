package identity

import (
	"slices"

	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Partner is an identifier that was seen with this one. The stronger of both keeps
// what links them. What is kept are first and last times, so that neither the order
// in which they are told matters, nor how often.
type Partner struct {
	Met    state.Time          `v:"met"` // event time of the first that links them; 0: they were only split, or are described alike
	Ways   []Way               `v:"ways"`
	Splits []Split             `v:"splits"`
	Alike  []Alike             `v:"alike"` // by what they are described alike
	Told   *event.LinkEvidence `v:"told"`  // what the home knows
	Since  state.Time          `v:"since"` // and since when it knows both to be linked
}

// Way is how two identifiers are linked.
type Way struct {
	First event.LinkEvidence `v:"first"`
	Last  state.Time         `v:"last"`
}

// Split takes back what has linked two identifiers up to a time.
type Split struct {
	Rule string     `v:"rule"` // "": whatever it was
	Time state.Time `v:"time"`
}

// maxWays bounds the rules by which two identifiers are linked.
const maxWays = 32

// CodeWays is the code of a link by too many rules.
const CodeWays = "too_many_rules"

// pair says something of two identifiers to the one that keeps it.
func (d *desk) pair(a, b string, ev *event.LinkEvidence, split bool) {
	switch {
	case a == b:
		return
	case Keeps(b, a):
		a, b = b, a
	}
	if a == d.c.Key() {
		d.learn(b, ev, split)
		return
	}
	d.o.Pair.Emit(d.c, a, &event.PairTold{Other: b, Evidence: *ev, Split: split})
}

func (o *Operator) pairTold(c operators.Context, e *event.PairTold) error {
	d := o.open(c)
	switch {
	case e.Forget:
		d.forget(e)
	case e.Parted:
		d.part(e.Other)
	case e.Met:
		d.met(e.Other, &e.Evidence)
	default:
		d.learn(e.Other, &e.Evidence, e.Split)
	}
	return d.close()
}

// learn takes in a link that is kept here, or that one is withdrawn, and tells the
// home if that changes the best evidence.
func (d *desk) learn(other string, ev *event.LinkEvidence, split bool) {
	d.renew(ev.Time, ev.Authenticated && !split)
	if d.place.Barred == "" && d.place.past(ev.Time) {
		return
	}
	if d.place.Barred != "" {
		if !split && d.place.Barred != Erased {
			d.o.Pair.Emit(d.c, other, &event.PairTold{Other: d.c.Key(), Met: true, Evidence: event.LinkEvidence{Time: ev.Time}})
		}
		return
	}
	p, known := d.o.partners.Get(d.c, other)
	if !known && !d.room() {
		return
	}
	met := p.Met
	if split {
		p.withdraw(ev)
	} else if !p.add(ev) {
		d.err = operators.Rejectf(CodeWays, "%d rules link two identifiers", maxWays)
		return
	}
	d.weigh(other, &p)
	d.o.partners.Set(d.c, other, p)
	if !known || p.Met != met {
		d.o.Pair.Emit(d.c, other, &event.PairTold{Other: d.c.Key(), Met: true,
			Evidence: event.LinkEvidence{Time: p.Met, Authenticated: ev.Authenticated}})
		d.judge(other)
	}
}

// weigh tells the home what links two identifiers best, if that is new.
func (d *desk) weigh(other string, p *Partner) {
	best, since := p.best(&d.guards)
	if same(best, p.Told) && since == p.Since || best != nil && p.Told != nil && planted.Is("identity: the first evidence told stays") {
		return
	}
	link := &event.MemberLink{Other: other, Evidence: best, Since: since}
	if best == nil {
		link.Because = p.Told
	}
	p.Told, p.Since = best, since
	d.send(&event.MemberTold{Link: link})
}

// met notes that a stronger identifier was seen with this one. Who was erased begins anew
// if that was proved.
func (d *desk) met(other string, ev *event.LinkEvidence) {
	t := ev.Time
	d.renew(t, ev.Authenticated)
	p, known := d.o.partners.Get(d.c, other)
	switch {
	case d.leaves() && !known && d.room(): // and tells the other one when he has left
		d.o.partners.Set(d.c, other, Partner{Met: t})
		return
	case d.leaves():
		return
	case d.place.Barred == Erased, d.place.past(t):
		d.tellErased(other)
		return
	case d.place.Barred == Staff:
		d.partStaff(other)
		return
	case d.place.Barred != "":
		return
	case !known && d.place.Erased != 0: // the other one may have heard that he was nobody
		d.tellErased(other)
	}
	if !known && d.room() || known && earlier(t, p.Met) {
		p.Met = t
		d.o.partners.Set(d.c, other, p)
		d.judge(other)
	}
}

// add takes evidence in. It is false if there are too many rules.
func (p *Partner) add(ev *event.LinkEvidence) bool {
	if earlier(ev.Time, p.Met) {
		p.Met = ev.Time
	}
	i := slices.IndexFunc(p.Ways, func(w Way) bool {
		return w.First.Rule == ev.Rule && w.First.Authenticated == ev.Authenticated
	})
	p.Ways = slices.Clone(p.Ways)
	if i < 0 {
		p.Ways = append(p.Ways, Way{First: *ev, Last: ev.Time})
		return len(p.Ways) <= maxWays
	}
	w := &p.Ways[i]
	w.Last = max(w.Last, ev.Time)
	if f := &w.First; ev.Time < f.Time || ev.Time == f.Time && (ev.Source < f.Source || ev.Source == f.Source && ev.ID < f.ID) {
		*f = *ev
	}
	return true
}

func (p *Partner) withdraw(ev *event.LinkEvidence) {
	p.Splits = slices.Clone(p.Splits)
	for i := range p.Splits {
		if s := &p.Splits[i]; s.Rule == ev.Rule {
			s.Time = max(s.Time, ev.Time)
			return
		}
	}
	p.Splits = append(p.Splits, Split{Rule: ev.Rule, Time: ev.Time})
}

// best is the best evidence that stands, and since when there is any. What was withdrawn and
// came up again counts from when it was withdrawn.
func (p *Partner) best(g *Guards) (best *event.LinkEvidence, since state.Time) {
	consider := func(first *event.LinkEvidence, last state.Time) {
		cut := p.cut(first.Rule)
		if cut != 0 && last <= cut {
			return
		}
		ev := *first
		ev.Time = max(ev.Time, cut)
		if earlier(ev.Time, since) {
			since = ev.Time
		}
		if best == nil || g.Compare(&ev, best) < 0 {
			best = &ev
		}
	}
	for i := range p.Ways {
		consider(&p.Ways[i].First, p.Ways[i].Last)
	}
	for i := range p.Alike {
		if a := &p.Alike[i]; a.Certain {
			consider(&a.Evidence, a.Evidence.Time)
		}
	}
	return best, since
}

// cut is up to when what a rule says was withdrawn.
func (p *Partner) cut(rule string) (cut state.Time) {
	for _, s := range p.Splits {
		if s.Rule == "" || s.Rule == rule {
			cut = max(cut, s.Time)
		}
	}
	return cut
}

func same(a, b *event.LinkEvidence) bool {
	if a == nil || b == nil {
		return a == b
	}
	return *a == *b
}
