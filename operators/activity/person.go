package activity

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// person is one call about an identifier.
type person struct {
	o  *Visits
	c  operators.Context
	id event.Identifier
}

func identifierOf(key string) event.Identifier {
	kind, value, _ := strings.Cut(key, ":")
	return event.Identifier{Type: kind, Value: value}
}

func (p *person) isStaff() bool { return reference.IsStaff(p.c, p.o.Owners, p.id) }

// What becomes of a reading, the best for the sender last.
const (
	repeated = iota // it changes nothing
	late            // it could have changed what is decided
	applied
)

// hear takes what was heard of a beacon at a place, of which t is a track that begins.
func (p *person) hear(t *Track, beacon string, b *event.Beacon, rssi state.Decimal) int {
	o, c := p.o, p.c
	row, at := placeRow(t.District, t.Place), c.EventTime()-c.EventTime()%state.Second
	before, known := o.tracks.Get(c, row)
	if known {
		*t = before
	} else if p.isErased() || p.isStaff() {
		return applied
	} else if p.repeats(row, at) {
		return repeated
	}
	r := Reading{At: at, Beacon: t.beacon(beacon, b), RSSI: max(rssi, -weakest)}
	if r.Beacon < 0 {
		return applied
	}
	if known && at <= t.Machine.Last {
		return p.hearLate(row, t, &r)
	}
	if !t.add(r) {
		return repeated
	}
	t.Heard = c.LogTime()
	place := p.place(t)
	p.settle(t, t.settle(place, c.Watermark()))
	if t.Told == 0 {
		if since, ok := t.present(place); ok && !p.remembers(t, since, t.newest()) {
			p.welcome(t, since)
		}
	} else if t.mistaken(place) {
		p.withdraw(t)
	}
	o.tracks.Put(c, row, t)
	if !known {
		o.silence.Set(c, "", c.LogTime()+SpanPatience)
	}
	return applied
}

// weakest is below every signal, in dBm.
const weakest = 200 * state.One

// place is a track's place with the survey of its zones.
func (p *person) place(t *Track) *place {
	if t.District {
		return t.at(nil)
	}
	return t.at(p.o.Surveys.Get(p.c, t.Place))
}

// hearLate takes a reading older than what is decided. Inside a known stay it changes
// nothing, nor does one that is too weak to begin one.
func (p *person) hearLate(row string, t *Track, r *Reading) int {
	if t.at(nil).strength(r) < state.One || p.knows(row, t, r.At) {
		return repeated
	}
	return late
}

// knows says whether a time belongs to a stay that is known already. Who comes in is heard
// well for a while before he counts as in.
func (p *person) knows(row string, t *Track, at state.Time) bool {
	before := max(window, t.silence())
	if m := &t.Machine; (m.State == in || m.State == leaving) && at >= m.Entered-before {
		return true
	}
	past, _ := p.o.stays.Get(p.c, row)
	return slices.ContainsFunc(past.Stays, func(s Stay) bool {
		return at >= s.From-before && at <= s.Until+t.silence()
	})
}

// repeats says whether a reading that would begin a track is of a known stay and means
// nothing for what follows. The last readings of a stay do: what comes next is smoothed
// with them.
func (p *person) repeats(row string, at state.Time) bool {
	past, _ := p.o.stays.Get(p.c, row)
	return slices.ContainsFunc(past.Stays, func(s Stay) bool { return at >= s.From && at <= s.Until-window })
}

// remembers says whether a stay, as far as it goes until a time, is a known one whose pings
// have come again. It may seem to have begun earlier, because those that repeat are left out.
func (p *person) remembers(t *Track, from, until state.Time) bool {
	past, _ := p.o.stays.Get(p.c, placeRow(t.District, t.Place))
	return slices.ContainsFunc(past.Stays, func(s Stay) bool { return from >= s.From-window && until <= s.Until+quiet })
}

// leave ends a stay if nothing more is to be heard in it; otherwise it says how long
// to wait.
func (p *person) leave(t *Track) (wait state.Time) {
	last := t.newest()
	if wait = SpanWait(p.c, last+state.Second, t.Heard, t.silence()); wait > 0 {
		return wait
	}
	p.settle(t, t.Machine.end(t.Machine.feed(p.place(t), t.Readings, last, nil)))
	if t.Told != 0 {
		p.withdraw(t)
	}
	p.o.tracks.Delete(p.c, placeRow(t.District, t.Place))
	return 0
}

// settle tells of stays that are certain.
func (p *person) settle(t *Track, said []Stay) {
	for i := range said {
		s := &said[i]
		switch {
		case p.remembers(t, s.From, max(s.From, s.Until)):
		case s.InZone:
			p.tellZone(t, s)
		case s.Until == 0:
			p.present(t, &event.Fact{Kind: event.FactVisitStarted, Time: s.From})
			if t.Told == 0 {
				p.welcome(t, s.From)
			}
		default:
			t.Told = 0
			p.remember(t, s)
			p.farewell(t, s)
		}
	}
}

// remember keeps a stay, and forgets the one that was found longest ago.
func (p *person) remember(t *Track, s *Stay) {
	row := placeRow(t.District, t.Place)
	past, _ := p.o.stays.Get(p.c, row)
	stays := append(slices.Clip(past.Stays), *s)
	p.o.stays.Set(p.c, row, Stays{Stays: stays[max(0, len(stays)-maxStays):]})
}

// source is the source of facts that follow from many events.
const source = "visit"

// welcome tells at once that somebody has come. The event at hand is what shows it.
func (p *person) welcome(t *Track, since state.Time) {
	t.Told = since
	if s := p.evidenceAt(t, since); s != nil && s.Told {
		return
	}
	f := event.Fact{Kind: event.FactVisitStarted, Time: since, Source: p.c.Cause().Source, ID: p.c.Cause().ID}
	if t.District {
		f.Kind = event.FactDistrictEntered
	}
	p.tell(t, &f)
}

// withdraw takes back that somebody has come. If something else shows that he is there, he
// is gone when that is over.
func (p *person) withdraw(t *Track) {
	since := t.Told
	t.Told = 0
	if p.evidenceAt(t, since) != nil {
		return
	}
	f := event.Fact{Kind: event.FactVisitWithdrawn, Time: since, Until: since, Source: source, ID: t.Place + "@" + since.String()}
	if t.District {
		f.Kind = event.FactDistrictWithdrawn
	}
	p.tell(t, &f)
}

// farewell tells what lasts of a stay.
func (p *person) farewell(t *Track, s *Stay) {
	f := event.Fact{Kind: event.FactVisitEnded, Time: s.From, Until: s.Until, Source: source, ID: t.Place + "@" + s.From.String()}
	if t.District {
		f.Kind = event.FactDistrictLeft
	}
	p.tell(t, &f)
	p.present(t, &f)
	if !t.District && !p.isStaff() {
		channel := cmp.Or(p.of(t, &f).Fact.Channel, "own_store") // whoever was seen in a place was in a store
		p.o.Counted.Emit(p.c, t.Place, &event.OrdersCounted{Location: t.Place, Channel: channel, Time: s.From, Visits: 1})
	}
}

// tellZone tells that somebody has come to a zone that has a name, or left it.
func (p *person) tellZone(t *Track, s *Stay) {
	if t.District || s.Zone == "" {
		return
	}
	f := event.Fact{Kind: event.FactZoneEntered, Time: s.From, Until: s.Until, Zone: s.Zone,
		Source: source, ID: t.Place + "/" + s.Zone + "@" + s.From.String()}
	if s.Until != 0 {
		f.Kind = event.FactZoneLeft
	}
	p.tell(t, &f)
	p.present(t, &f)
}

// tell sends a fact to the identifier, unless it is an employee's.
func (p *person) tell(t *Track, f *event.Fact) {
	if p.isStaff() {
		return
	}
	p.o.Told.Emit(p.c, event.IdentifierKey(p.id), p.of(t, f))
}

// present sends a fact to the location, which has to know who is there.
func (p *person) present(t *Track, f *event.Fact) {
	if t.District || p.isStaff() {
		return
	}
	p.o.Present.Emit(p.c, t.Place, p.of(t, f))
}

func (p *person) of(t *Track, f *event.Fact) *event.PersonTold {
	told := &event.PersonTold{Identifiers: []event.Identifier{p.id}, Fact: *f}
	if t.District {
		told.Fact.District = t.Place
		return told
	}
	told.Fact.Location = t.Place
	if l := p.o.Locations.Get(p.c, t.Place); l != nil {
		told.Fact.Channel = l.Channel
	}
	return told
}
