package simload

import (
	"fmt"
	"math/rand/v2"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// persons is how many people the shop of [People] has.
const persons = 6

// People is a shop that nobody orders from: persons buy with one identifier or the
// other, which are linked, rightly or not, and some links are withdrawn.
type People struct {
	Load
	// Cookies, if set, is how many one person has, to whom most things happen.
	Cookies  int
	happened []operators.Event // each once
}

// NewPeople makes one in which this many things happen.
func NewPeople(things int) (*People, error) {
	l, err := New(things)
	if err != nil {
		return nil, err
	}
	return &People{Load: *l}, nil
}

// Topics implements sim.Workload.
func (p *People) Topics() []sim.Topic {
	return append(p.Load.Topics(), sim.Topic{Alias: retail.TopicIdentities, Partitions: identities})
}

// Produce implements sim.Workload.
func (p *People) Produce(r *rand.Rand, now state.Time, emit func(sim.Input)) bool {
	if !p.opened {
		p.opened = true
		p.open(r, now, emit)
	}
	for range min(1+r.IntN(4), p.left) {
		p.left--
		p.live(r, now-state.Time(r.Int64N(int64(2*state.Day))), emit)
	}
	return p.left > 0
}

// live lets one thing happen. It may be long ago, and come twice.
func (p *People) live(r *rand.Rand, at state.Time, emit func(sim.Input)) {
	who := r.IntN(persons)
	one, other := anIdentifier(r, who), anIdentifier(r, who)
	if p.Cookies > 0 && r.IntN(4) > 0 {
		one, other = event.Identifier{Type: "cookie", Value: fmt.Sprint(r.IntN(p.Cookies), "-of-0")}, anIdentifier(r, 0)
	}
	switch n := r.IntN(10); {
	case n < 4:
		p.tell(r, retail.TopicSales, "sale.completed", at, &event.SaleCompleted{Receipt: fmt.Sprint("p-", p.n), Channel: "own_store", Location: place(0),
			Currency: "EUR", Customer: []event.Identifier{one}, Lines: []event.Line{{Line: 1, SKU: sku(r.IntN(skus)), Quantity: 1, UnitPrice: state.One}}}, emit)
		return
	case n == 4: // somebody else's
		other = anIdentifier(r, r.IntN(persons))
	}
	if one == other {
		return
	}
	both, rule := []event.Identifier{one, other}, []string{"qr_scan", "login", "matched"}[r.IntN(3)]
	if r.IntN(6) == 0 {
		p.tell(r, retail.TopicIdentities, "identity.split", at, &event.IdentitySplit{Identifiers: both, Rule: rule}, emit)
		return
	}
	p.tell(r, retail.TopicIdentities, "identity.linked", at, &event.IdentityLinked{Identifiers: both, Rule: rule, Authenticated: r.IntN(3) == 0}, emit)
}

func anIdentifier(r *rand.Rand, who int) event.Identifier {
	typ := []string{"loyalty", "phone", "device", "cookie"}[r.IntN(4)]
	return event.Identifier{Type: typ, Value: fmt.Sprintf("%s-of-%d", typ, who)}
}

// tell brings in what happened, now and then twice.
func (p *People) tell(r *rand.Rand, topic, kind string, at state.Time, payload state.Visitable, emit func(sim.Input)) {
	p.send(emit, topic, kind, at, payload, later(r))
	again := p.repeat[len(p.repeat)-1]
	p.happened = append(p.happened, again.Events[0])
	if r.IntN(5) == 0 {
		again.After = later(r)
		emit(again)
	}
}

// Delivered implements sim.Workload: persons take no notice.
func (p *People) Delivered(*operators.Record, *rand.Rand, state.Time, func(sim.Input)) {}

// keys lists the identifiers that anything was said of.
func (p *People) keys() (keys []string) {
	seen := map[string]bool{}
	for i := range p.happened {
		for _, id := range identifiers(&p.happened[i]) {
			if key := event.IdentifierKey(id); !seen[key] {
				seen[key] = true
				keys = append(keys, key)
			}
		}
	}
	return keys
}

func identifiers(e *operators.Event) []event.Identifier {
	switch p := e.Payload.Value.(type) {
	case *event.SaleCompleted:
		return p.Customer
	case *event.IdentityLinked:
		return p.Identifiers
	case *event.IdentitySplit:
		return p.Identifiers
	}
	return nil
}

// pairOf is two identifiers by their keys, the one that keeps their links first.
func pairOf(ids []event.Identifier) [2]string {
	a, b := event.IdentifierKey(ids[0]), event.IdentifierKey(ids[1])
	if identity.Keeps(b, a) {
		a, b = b, a
	}
	return [2]string{a, b}
}
