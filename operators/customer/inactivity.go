package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Faded is how far a customer has faded who does nothing, and when he is looked at next:
// never, if nothing can change any more.
type Faded struct {
	Since state.Time `v:"since"` // as of when he is valued, if that is after his newest fact,
	Tier  string     `v:"tier"`  // and the tier that he had when he fell silent
	Look  state.Time `v:"look"`  // log time of the next look, 0 for none
	Late  bool       `v:"late"`  // which was due while nothing ran, and has been put off for that
}

// patience is how long after its time a look is taken: what happened before that is mostly
// known then. What comes later yet is counted when it comes.
const patience = state.Hour

// silence is a customer as of the last change that his silence has brought him, as far as
// the event clock has come. Of who was there lately that is his newest fact.
func (h *home) silence(id string, list []resident, parts []*Partial, newest state.Time) *Silence {
	faded, _ := h.o.faded.Get(h.c, id)
	before, tier := faded, faded.Tier
	if i := named(list, id); i >= 0 && newest >= faded.Since { // he was not silent, or is so no more
		tier = list[i].Tier
	}
	s := &h.valued
	s.begin(id, parts, tier, h.rules)
	if newest == 0 || s.Value.Stage == "" && tier == "" { // he has done nothing yet
		return s
	}
	s.Until(h.c.Watermark())
	if faded.Since, faded.Tier = 0, ""; s.At > newest {
		faded.Since, faded.Tier = s.At, tier
	}
	if at := newest + SilenceStep; faded.Look == 0 || faded.Look > max(at, h.c.LogTime())+patience {
		h.lookAt(id, &faded, at)
	}
	if faded != before {
		h.keep(id, &faded)
	}
	return s
}

// named finds the identifier that a customer is named after.
func named(list []resident, id string) int {
	return slices.IndexFunc(list, func(r resident) bool { return r.Name == id })
}

// lookAt sets the one timer of a customer. Who is busy has it set once in a while: it finds
// out by itself that he is there.
func (h *home) lookAt(id string, faded *Faded, at state.Time) {
	faded.Look, faded.Late = max(at, h.c.LogTime())+patience, false
	h.o.looking.Set(h.c, id, faded.Look)
}

func (h *home) keep(id string, faded *Faded) {
	if *faded == (Faded{}) {
		h.o.faded.Delete(h.c, id)
		return
	}
	h.o.faded.Set(h.c, id, *faded)
}

// look looks at a customer who may be silent, and again when that may change something.
func (o *Operator) look(c operators.Context, id string) error {
	h := o.open(c)
	if h.putOff(id) {
		return nil
	}
	if h.busy() {
		o.looking.Set(c, id, c.LogTime()+state.Second)
		h.close()
		return nil
	}
	list := h.representatives(id)
	_, newest := h.brought(id, list)
	if newest == 0 || named(list, id) < 0 { // he has gone, or is another's alias by now
		o.faded.Delete(c, id)
		return nil
	}
	next := newest + SilenceStep
	if c.Watermark() >= next {
		next = h.tell(id, false, nil).Next()
	}
	faded, _ := o.faded.Get(c, id)
	if faded.Look, faded.Late = 0, false; next != 0 {
		h.lookAt(id, &faded, next)
	} else {
		o.looking.Clear(c, id)
	}
	h.keep(id, &faded)
	return nil
}

// putOff spreads the looks that fell due while nothing ran over some time, so that orders do
// not wait for all of them. Each is put off once.
func (h *home) putOff(id string) bool {
	faded, _ := h.o.faded.Get(h.c, id)
	if faded.Look == 0 || faded.Late || h.c.LogTime() <= faded.Look+patience {
		return false
	}
	faded.Look, faded.Late = h.c.LogTime()+faded.Look%patience, true
	h.o.looking.Set(h.c, id, faded.Look)
	h.keep(id, &faded)
	return true
}

// forget leaves nothing of how a customer has faded who is named after an identifier.
func (h *home) forget(name string) {
	if _, known := h.o.faded.Get(h.c, name); known {
		h.o.faded.Delete(h.c, name)
		h.o.looking.Clear(h.c, name)
	}
}

// arrived looks at once at who has come from another home, now that all of him is here: how
// far he had faded has stayed there.
func (h *home) arrived() {
	h.o.members.Scan(h.c, "", func(_ string, m *Member) bool {
		if m.Name == m.Customer && !m.Erased {
			h.resumeFading(m)
		}
		return true
	})
}

func (h *home) resumeFading(head *Member) {
	if _, known := h.o.faded.Get(h.c, head.Name); !known && head.Tier != "" {
		h.o.looking.Set(h.c, head.Name, h.c.LogTime())
	}
}

// SilenceStep is how often it is looked at what has become of a customer who does nothing.
const SilenceStep = 7 * state.Day

// Silence is a customer after his newest fact, as he fades: his value and his stages as of
// the last moment at which he came to be treated otherwise, or to stand otherwise with a
// brand. These moments lie whole steps after the newest fact. So they follow from what he
// did alone, not from when somebody looks or in which order it was heard of.
type Silence struct {
	At     state.Time
	Before string // tier that he had before
	Value  event.CustomerValue
	Stages []event.BrandStage

	customer string
	p        *Partial
	r        *ValueRules
	steps    state.Time
}

// NewSilence begins with the newest fact of a customer who had a tier until then.
func NewSilence(customer string, parts []*Partial, tier string, r *ValueRules) *Silence {
	s := &Silence{}
	s.begin(customer, parts, tier, r)
	return s
}

func (s *Silence) begin(customer string, parts []*Partial, tier string, r *ValueRules) {
	p := fold(parts).once().lasting()
	*s = Silence{At: p.Newest, Before: tier, customer: customer, p: p, r: r}
	s.work()
}

func (s *Silence) work() { s.Value, s.Stages = s.r.valueOf(s.customer, s.Before, s.p, s.At) }

// Until goes on to the last change up to a time.
func (s *Silence) Until(t state.Time) {
	for next := s.change(t); next != nil; next = s.change(t) {
		*s = *next
	}
}

// Next is when something changes again, 0 if nothing does any more.
func (s *Silence) Next() state.Time {
	if next := s.change(s.p.Newest + s.r.fades()*SilenceStep); next != nil {
		return next.At
	}
	return 0
}

// change finds the first change that is left up to a time.
func (s *Silence) change(until state.Time) *Silence {
	last := min(s.r.fades(), (until-s.p.Newest)/SilenceStep)
	if s.steps >= last { // as with all who are busy
		return nil
	}
	next := *s
	for next.steps < last {
		next.steps++
		next.At, next.Before = s.p.Newest+next.steps*SilenceStep, s.Value.Tier
		next.work()
		if ValueChanged(&s.Value, &next.Value) || !slices.Equal(s.Stages, next.Stages) {
			return &next
		}
	}
	return nil
}

// fades is after how many steps nothing is left that could change: all that he did is
// worth nothing then, and no window holds any of it.
func (r *ValueRules) fades() state.Time {
	days := max(WeeksKept*daysOfWeek, r.ChannelDays, 2*r.TrendDays+daysOfWeek,
		r.StageDays.Aware, r.StageDays.Interested, r.StageDays.Purchased, r.StageDays.Loyal)
	return state.Time(days/daysOfWeek + 1)
}
