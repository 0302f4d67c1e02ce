package rfid

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// Fitting says whose the try-ons at a location are; its key is the location.
type Fitting struct {
	Present operators.In[event.PersonTold] // who is there, and in which zone
	Named   operators.In[event.PersonTold] // a guide has helped somebody
	Tried   operators.In[event.PersonTold] // something was tried on

	Told operators.Out[event.PersonTold] // to the person's identifier

	Tally operators.Query[TriedAsked, Tally]

	persons operators.Table[Person]
	helped  operators.Table[Helped]
	waiting operators.Table[Waiting]
	tallies operators.Table[Tally]
	decide  operators.Timer
}

// Person is somebody who is at the location, or was a while ago. When days are replayed
// at once, he was there several times.
type Person struct {
	Who   event.Identifier `v:"who"`
	Stays []ZoneStay       `v:"stays"` // at the location, the newest last
	Zones []ZoneStay       `v:"zones"` // those that are known, the newest last
	Heard state.Time       `v:"heard"` // log time of what was told last
}

// ZoneStay is a person's time in a zone, or in all of the location.
type ZoneStay struct {
	Zone  string     `v:"zone"`
	From  state.Time `v:"from"`
	Until state.Time `v:"until"` // 0: he is there
}

// Helped is a person whom a guide has helped.
type Helped struct {
	Who  []event.Identifier `v:"who"`
	Time state.Time         `v:"time"`
	SKU  string             `v:"sku"` // empty: with what he tried on
}

// Waiting is a try-on until it is known who was there.
type Waiting struct {
	Fact  event.Fact `v:"fact"`
	Heard state.Time `v:"heard"`
}

// Tally counts the try-ons of an SKU.
type Tally struct {
	Known     int64 `v:"known"`     // by whom is known
	Anonymous int64 `v:"anonymous"` // by nobody we know
}

// TriedAsked asks for the tally of an SKU.
type TriedAsked struct {
	SKU string `v:"sku"`
}

const (
	maxVisit      = 12 * state.Hour   // log time for which a person is kept who never leaves
	gone          = 15 * state.Minute // log time for which one is kept who has left
	near          = 15 * state.Minute // between a guide's help and a try-on
	settled       = state.Minute      // event time until all who were there are known
	maxWaiting    = 10_000
	decidedAtOnce = 1_000 // one call can't say more than so much
	maxRemember   = 16    // stays, and zones, of one person
)

// Declare implements operators.Operator.
func (o *Fitting) Declare(d *operators.Declaration) {
	o.persons = operators.Keeps[Person](d, "persons", operators.Lifetime(maxVisit))
	o.helped = operators.Keeps[Helped](d, "helped", operators.Lifetime(2*state.Hour))
	o.waiting = operators.Keeps[Waiting](d, "waiting", operators.MaxRows(maxWaiting))
	o.tallies = operators.Keeps[Tally](d, "tallies", operators.Lifetime(remembered))
	o.Told = operators.Emits[event.PersonTold](d, "person.told")
	o.Present = operators.On(d, "person.present", o.present)
	o.Named = operators.On(d, "person.named", o.named)
	o.Tried = operators.On(d, "tag.tried", o.tried)
	o.decide = operators.OnTimer(d, "decide", operators.LogClock, o.review)
	operators.ReadsWatermark(d)
	o.Tally = operators.Answers(d, "tried", o.tally)
}

func (o *Fitting) tally(r operators.Reader, q *TriedAsked) (*Tally, error) {
	if t, ok := o.tallies.Get(r, q.SKU); ok {
		return &t, nil
	}
	return nil, nil
}

// present keeps who is there. What ended is told with its begin.
func (o *Fitting) present(c operators.Context, e *event.PersonTold) error {
	row, f := event.IdentifierKey(e.Identifiers[0]), &e.Fact
	p, _ := o.persons.Get(c, row)
	p.Who, p.Heard = e.Identifiers[0], c.LogTime()
	switch f.Kind {
	case event.FactVisitStarted, event.FactVisitEnded:
		p.stay(ZoneStay{From: f.Time, Until: f.Until})
	case event.FactZoneEntered, event.FactZoneLeft:
		zones := slices.DeleteFunc(slices.Clone(p.Zones), func(z ZoneStay) bool { return z.From == f.Time })
		zones = append(zones, ZoneStay{Zone: f.Zone, From: f.Time, Until: f.Until})
		p.Zones = zones[max(0, len(zones)-maxRemember):]
	}
	o.persons.Set(c, row, p)
	return nil
}

// named keeps whom a guide has helped, with these goods or with trying on.
func (o *Fitting) named(c operators.Context, e *event.PersonTold) error {
	h := Helped{Who: e.Identifiers, Time: e.Fact.Time, SKU: e.Fact.SKU}
	if h.SKU != "" {
		o.helped.Set(c, hold.Key(e.Fact.Source, e.Fact.ID), h)
	}
	if strings.HasPrefix(e.Fact.Reason, "fitting") {
		h.SKU = "" // who tries one thing on takes others along
		o.helped.Set(c, hold.Key(e.Fact.Source, e.Fact.ID, "fitting"), h)
	}
	return nil
}

func (o *Fitting) tried(c operators.Context, e *event.PersonTold) error {
	if o.waiting.Count(c) == 0 { // else it is set, and would be put off as long as things are tried on
		o.decide.Set(c, "", c.LogTime()+activity.SpanPatience)
	}
	o.waiting.Set(c, e.Fact.ID, Waiting{Fact: e.Fact, Heard: c.LogTime()})
	return nil
}

// review decides whose the try-ons are that all is known of.
func (o *Fitting) review(c operators.Context, _ string) error {
	var ready []event.Fact
	next := state.Time(0)
	o.waiting.Scan(c, "", func(_ string, w *Waiting) bool {
		if len(ready) == decidedAtOnce {
			next = 1 // the others at once
			return false
		}
		// A visit that is replayed takes as long to be known as the try-on itself.
		if wait := activity.SpanWait(c, w.Fact.Time, w.Heard+activity.SpanPatience, settled); wait == 0 {
			ready = append(ready, w.Fact)
		} else if next == 0 || wait < next {
			next = wait
		}
		return true
	})
	for i := range ready {
		f := &ready[i]
		o.waiting.Delete(c, f.ID)
		t, _ := o.tallies.Get(c, f.SKU)
		if who := o.whose(c, f); who != nil {
			t.Known++
			o.Told.Emit(c, event.IdentifierKey(who[0]), &event.PersonTold{Identifiers: who, Fact: *f})
		} else {
			t.Anonymous++
		}
		o.tallies.Set(c, f.SKU, t)
	}
	if next != 0 {
		o.decide.Set(c, "", c.LogTime()+next)
	}
	return nil
}

// whose is the person who has tried something on, or nil: whom a guide has helped with
// these goods, else who was alone in the zone, else whom a guide has helped with trying on,
// else who was alone at the location.
func (o *Fitting) whose(c operators.Context, f *event.Fact) []event.Identifier {
	inside, maybe := o.there(c, f)
	if who := o.whomHelped(c, f, f.SKU); who != nil {
		return who
	}
	if len(inside) == 1 {
		return inside
	}
	if who := o.whomHelped(c, f, ""); who != nil {
		return who
	}
	if len(inside) == 0 && len(maybe) == 1 {
		return maybe
	}
	return nil
}

// there lists who was known to be in the zone when something was tried on there, and who
// was somewhere at the location. It forgets who has left long ago.
func (o *Fitting) there(c operators.Context, f *event.Fact) (inside, maybe []event.Identifier) {
	var left []string
	o.persons.Scan(c, "", func(row string, p *Person) bool {
		if n := len(p.Stays); n > 0 && p.Stays[n-1].Until != 0 && p.Heard+gone < c.LogTime() {
			left = append(left, row)
		}
		stay := p.stayAt(f.Time)
		if stay == nil {
			return true
		}
		switch p.zoneAt(f.Time, stay) {
		case f.Zone:
			inside = append(inside, p.Who)
		case "":
			maybe = append(maybe, p.Who)
		}
		return true
	})
	for _, row := range left {
		o.persons.Delete(c, row)
	}
	return inside, maybe
}

// stay notes a time at the location, in place of what was known of the same one.
func (p *Person) stay(s ZoneStay) {
	stays := slices.DeleteFunc(slices.Clone(p.Stays), func(o ZoneStay) bool { return o.From <= s.end() && s.From <= o.end() })
	at, _ := slices.BinarySearchFunc(stays, s.From, func(o ZoneStay, t state.Time) int { return cmp.Compare(o.From, t) })
	stays = slices.Insert(stays, at, s)
	p.Stays = stays[max(0, len(stays)-maxRemember):]
}

// end is when a stay was over, or would be at the latest.
func (s *ZoneStay) end() state.Time {
	if s.Until == 0 {
		return s.From + maxVisit
	}
	return s.Until
}

// stayAt is the stay at the location that a time lies in, or nil.
func (p *Person) stayAt(t state.Time) *ZoneStay {
	for i := range p.Stays {
		if s := &p.Stays[i]; s.From <= t && t <= s.end() {
			return s
		}
	}
	return nil
}

// zoneAt is the zone that a person was in during a stay, empty where that is not known.
func (p *Person) zoneAt(t state.Time, stay *ZoneStay) string {
	for i := len(p.Zones) - 1; i >= 0; i-- {
		if z := &p.Zones[i]; z.From >= stay.From && z.From <= t && (z.Until == 0 || t < z.Until) {
			return z.Zone
		}
	}
	return ""
}

// whomHelped is the person whom a guide has helped with an SKU when something was tried on,
// the one nearest in time; without one, whom he has helped with trying on.
func (o *Fitting) whomHelped(c operators.Context, f *event.Fact, sku string) (who []event.Identifier) {
	best := near + 1
	o.helped.Scan(c, "", func(_ string, h *Helped) bool {
		if away := max(h.Time-f.Time, f.Time-h.Time); away < best && h.SKU == sku {
			best, who = away, h.Who
		}
		return true
	})
	return who
}
