package action

import (
	"cmp"
	"crypto/sha256"
	"math/bits"
	"slices"
	"strconv"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/rates"
	"anabranch.dev/state"
)

// candidate is one thing that could be done now.
type candidate struct {
	rule    *policy.ActionRule
	to      event.Addressee
	item    *item // that it is about, if any
	cause   string
	score   event.ActionScore
	learned rates.Counts
	fate    string // why it can't be; empty: it can
}

// Fates of candidates that are not right for the moment, beside the reasons of
// [event.ActionSuppressed].
const (
	fateOffered = "offered"
	fateWeaker  = "weaker"       // than what is offered
	fateNothing = "not_worth_it" // weaker than doing nothing
	fateNobody  = "nobody"       // there is no one to tell
	fateUnfit   = "unfit"        // no item suits, or none is known
	fateTold    = "told"         // of the same cause, before
)

// weigh lists the candidates, best first: service before marketing, then by
// priority, then as the policy lists them.
func (m *moment) weigh() {
	for _, r := range m.applies {
		c := candidate{rule: r}
		m.fit(&c)
		m.score(&c)
		m.candidates = append(m.candidates, c)
	}
	slices.SortStableFunc(m.candidates, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(rank(&a), rank(&b)), cmp.Compare(b.score.Priority, a.score.Priority))
	})
}

func rank(c *candidate) int {
	if c.rule.Purpose == event.PurposeService {
		return 0
	}
	return 1
}

// fit finds whom to tell and what about, or why not.
func (m *moment) fit(c *candidate) {
	r, found := c.rule, true
	if c.to, found = m.addressee(r); !found {
		c.fate = fateNobody
		return
	}
	if r.About != "" {
		c.item = m.suited(c)
	}
	switch {
	case r.About == "" || c.item != nil:
	case m.onlyBought(r):
		c.fate = ReasonCoolDown
	case r.Suits != "":
		c.fate = fateUnfit
		return
	}
	c.cause = m.causeOf(c)
	if told, known := m.o.causes.Get(m.r, c.cause); known && told.Stopped == "" && (r.Again == 0 || m.now < told.Time+r.Again) {
		c.fate = fateTold
	}
}

// suited is the first item that suits a rule, or nil. One of a brand that he wants to hear
// nothing of is taken only where there is no other: then he is told nothing, and that is
// said.
func (m *moment) suited(c *candidate) (unwelcome *item) {
	r := c.rule
	for i := range m.items {
		it := &m.items[i]
		if !it.Known || it.Exchange != (r.About == event.AboutExchange) || it.New != (r.About == event.AboutNew) ||
			it.cooled && r.Purpose == event.PurposeMarketing {
			continue
		}
		if r.Suits != "" {
			if m.itemFacts(it); !r.Fits(m.facts) {
				continue
			}
		}
		if r.To == event.ToCustomer {
			c.to.Medium = m.medium(m.o.brandOf(m.r, it.SKU, it.interest))
		}
		if m.speaksOf(c, it.SKU, it.interest) {
			return it
		}
		if unwelcome == nil {
			unwelcome = it
		}
	}
	return unwelcome
}

// onlyBought says whether all that a rule could speak of was bought lately.
func (m *moment) onlyBought(r *policy.ActionRule) bool {
	if r.Purpose != event.PurposeMarketing {
		return false
	}
	bought := false
	for i := range m.person.Interests {
		if x := &m.person.Interests[i]; interested(x) {
			if !m.cooled(x.SKU, x) {
				return false
			}
			bought = true
		}
	}
	return bought
}

// Weights of what is known before something is learned, and of where goods are.
const (
	priorWeight    = 20
	fitElsewhere   = state.One * 3 / 4
	fitNowhere     = state.One / 4
	defaultSegment = "-"
	maxSegment     = 100
)

func (m *moment) segment() string {
	if tier := m.person.Value.Tier; len(tier) > maxSegment || !canBeKey(tier) {
		return defaultSegment
	}
	return m.person.Value.Tier
}

// score works out the priority. All terms are above 0 and at most 2.
func (m *moment) score(c *candidate) {
	r := c.rule
	if p := m.o.Propensities.Get(m.r, rates.PropensityKey(r.Action, m.segment())); p != nil {
		c.learned = rates.Counts{For: p.For, Against: p.Against}
	}
	s := event.ActionScore{
		Propensity: c.learned.Mean(rates.Counts{For: r.Propensity * priorWeight, Against: (state.One - r.Propensity) * priorWeight}),
		Context:    r.Context,
		Value:      state.One + share(m.person.Value.Index, m.p.HalfValue),
		Lever:      r.Lever,
	}
	if c.item != nil {
		at, _, _ := m.position()
		switch f := &c.item.Found; {
		case f.Here > 0 || at == "" && f.Elsewhere > 0:
		case f.Elsewhere > 0:
			s.Context = times(s.Context, fitElsewhere)
		default:
			s.Context = times(s.Context, fitNowhere)
		}
	}
	s.Priority = times(times(s.Propensity, s.Context), times(s.Value, s.Lever))
	c.score = s
}

// times is a product of two numbers up to some thousands.
func times(a, b state.Decimal) state.Decimal { return a * b / state.One }

// share is x / (x + half), which is a half at half and never reaches 1.
func share(x, half state.Decimal) state.Decimal {
	if x <= 0 {
		return 0
	}
	high, low := bits.Mul64(uint64(x), uint64(state.One))
	quotient, _ := bits.Div64(high, low, uint64(x)+uint64(half))
	return state.Decimal(quotient)
}

// maxCause is how long the row of a cause may be before it is one of its hash.
const maxCause = 200

// causeOf names what an alert is told of once.
func (m *moment) causeOf(c *candidate) string {
	t, r := m.trigger, c.rule
	parts := append(make([]string, 0, 6), r.Action, r.Once)
	switch r.Once {
	case event.OncePerVisit:
		since := t.Time
		if p := m.person.Presence; p != nil && p.Since != 0 {
			since = p.Since
		}
		parts = append(parts, t.Kind, t.Location, t.District, strconv.FormatInt(int64(since), 36))
	case event.OncePerItem:
		sku := t.SKU
		if c.item != nil {
			sku = c.item.SKU
		}
		parts = append(parts, sku, t.Location)
	case event.OncePerCase:
		parts = append(parts, t.Case)
	case event.OncePerOrder:
		parts = append(parts, t.Order)
	case event.OncePerTrigger:
		parts = append(parts, t.Kind, t.Source, t.ID, t.Location, strconv.FormatInt(int64(t.Time), 36))
	}
	return rowOf(parts...)
}

// rowOf is a row for what may have long names.
func rowOf(parts ...string) string {
	key := hold.Key(parts...)
	if len(key) > maxCause {
		sum := sha256.Sum256([]byte(key))
		return "#" + string(sum[:])
	}
	return key
}
