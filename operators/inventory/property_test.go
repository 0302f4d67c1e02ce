package inventory_test

import (
	"fmt"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

const (
	sku   = "glasses-7"
	start = state.Time(1_780_308_000_000_000)
)

// told is one event that was sent.
type told struct {
	kind string
	e    state.Visitable
	at   state.Time
}

// machine sends random events and checks after each what must always hold.
type machine struct {
	t      *rapid.T
	rig    *operatortest.Rig
	sent   []told
	number int
	// claims is what is open as the answers say: by order.
	claims map[string]*claim
	orders []string
	moved  []*event.StockMoved // as published
}

type claim struct {
	parts   []event.HoldPart
	round   int64
	granted bool
	decided bool
}

func newMachine(t *rapid.T, plan *topology.Plan) *machine {
	rig, err := operatortest.NewRig(plan, start)
	if err != nil {
		t.Fatal(err)
	}
	return &machine{t: t, rig: rig, claims: map[string]*claim{}}
}

func (m *machine) int(name string, from, to int64) int64 {
	return rapid.Int64Range(from, to).Draw(m.t, name)
}

func (m *machine) location() string {
	return rapid.SampledFrom([]string{"a", "b", "c"}).Draw(m.t, "location")
}

func (m *machine) document() string {
	m.number++
	return fmt.Sprintf("d%d", m.number)
}

// send applies an event and checks everything.
func (m *machine) send(kind string, e state.Visitable) {
	at := m.rig.Now() - state.Time(m.int("late", 0, 20))*state.Minute
	if m.apply(told{kind, e, at}) {
		m.sent = append(m.sent, told{kind, e, at})
	}
}

// apply reports whether the event was applied, and not refused.
func (m *machine) apply(what told) bool {
	effects, err := m.rig.Tell(what.kind, what.e, operatortest.Envelope{Time: what.at})
	if err != nil {
		m.t.Fatal(err)
	}
	refused := m.effects(effects)
	m.check()
	return !refused
}

func (m *machine) stock() map[string]inventory.StockPlace {
	places := map[string]inventory.StockPlace{}
	if a := m.ask("stock", &inventory.StockQuestion{}); a != nil {
		for _, p := range a.(*inventory.StockAnswer).Places {
			places[p.Location] = p
		}
	}
	return places
}

func (m *machine) ledger() inventory.LedgerAnswer {
	if a := m.ask("ledger", &inventory.LedgerQuestion{Holds: 1000}); a != nil {
		return *a.(*inventory.LedgerAnswer)
	}
	return inventory.LedgerAnswer{}
}

func (m *machine) ask(query string, q state.Visitable) state.Visitable {
	a, err := m.rig.Query("inventory", query, sku, q)
	if err != nil {
		m.t.Fatal(err)
	}
	return a
}

// effects follows what the answers say is held, and reports a dead letter.
func (m *machine) effects(effects *operatortest.Effects) (refused bool) {
	places := m.stock()
	for _, r := range effects.Records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			refused = true
			if d.Code == operators.CodeOperatorPanic {
				m.t.Fatalf("dead letter: %s at %s of %s", d.Code, d.Stage, d.Type)
			}
		}
		switch e := r.Payload.Value.(type) {
		case *event.HoldAnswered:
			c := m.claims[e.Order]
			if c == nil || c.round != e.Round {
				continue
			}
			if !e.Granted {
				delete(m.claims, e.Order)
				continue
			}
			if c.granted {
				continue // said again
			}
			c.granted = true
			for _, p := range c.parts {
				at := places[p.Location]
				if at.Reserved > at.OnHand-at.Withheld-at.SafetyStock {
					m.t.Fatalf("order %s was granted more than %s can promise: %+v", e.Order, p.Location, at)
				}
			}
		case *event.StockMoved:
			m.moved = append(m.moved, e)
		case *event.StockAlert:
			m.alert(e, places)
		case *event.ShortfallFound:
			m.take(e.Order, e.Parts)
		}
	}
	return refused
}

// alert checks that what is said to be elsewhere is there. No other event came in
// between.
func (m *machine) alert(e *event.StockAlert, places map[string]inventory.StockPlace) {
	if e.Kind != event.AlertOutOfStock {
		return
	}
	if places[e.Location].ATP > 0 || e.Elsewhere == 0 {
		m.t.Fatalf("%+v, but the place has %+v", e, places[e.Location])
	}
	for _, p := range e.Places {
		if places[p.Location].ATP != p.ATP {
			m.t.Fatalf("%+v, but there is %+v", e, places[p.Location])
		}
	}
}

// take lowers what is held by parts, as far as it is.
func (m *machine) take(order string, parts []event.HoldPart) {
	c := m.claims[order]
	if c == nil {
		return
	}
	for _, p := range parts {
		for i := range c.parts {
			if h := &c.parts[i]; h.Line == p.Line && h.Location == p.Location {
				units := min(h.Quantity, p.Quantity)
				h.Quantity -= units
				p.Quantity -= units
			}
		}
	}
	for _, p := range c.parts {
		if p.Quantity > 0 {
			return
		}
	}
	delete(m.claims, order)
}

// check compares the books with the answers given and with each other.
func (m *machine) check() {
	books, places := m.ledger(), m.stock()
	if books.Sum != 0 || books.Accounts.Sum() != 0 {
		m.t.Fatalf("accounts = %+v; want a sum of 0", books.Accounts)
	}
	held, undecided := map[string]int64{}, map[string]int64{}
	for _, c := range m.claims {
		for _, p := range c.parts {
			if c.granted {
				held[p.Location] += p.Quantity
			}
			if c.granted && !c.decided {
				undecided[p.Location] += p.Quantity
			}
		}
	}
	onHand, inTransit := int64(0), int64(0)
	for name, p := range places {
		onHand += p.OnHand
		inTransit += p.InTransit
		if p.Reserved != held[name] {
			m.t.Fatalf("%s has %d reserved; by the answers it is %d", name, p.Reserved, held[name])
		}
		if p.OnHand < 0 || p.Reserved > p.OnHand && p.Reserved > undecided[name] {
			m.t.Fatalf("%s = %+v; want decided reservations only on what is there", name, p)
		}
	}
	if onHand != books.Accounts.OnHand || inTransit != books.Accounts.InTransit {
		m.t.Fatalf("places have %d on hand and %d in transit, the accounts say %+v", onHand, inTransit, books.Accounts)
	}
}

func (m *machine) actions() map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){
		"count": func(*rapid.T) {
			m.send("stock.counted", &event.StockCounted{SKU: sku, Location: m.location(), Quantity: m.int("quantity", 0, 6), Document: m.document()})
		},
		"receive": func(*rapid.T) {
			m.send("stock.received", &event.StockReceived{SKU: sku, Location: m.location(), Quantity: m.int("quantity", 1, 5), Document: m.document()})
		},
		"transfer": func(*rapid.T) {
			d, to, q := m.document(), m.location(), m.int("quantity", 1, 3)
			send := func() {
				m.send("stock.transferred", &event.StockTransferred{SKU: sku, Location: m.location(), To: to, Quantity: q, Document: d})
			}
			first := rapid.Bool().Draw(m.t, "receipt first")
			if !first {
				send()
			}
			if rapid.Bool().Draw(m.t, "arrives") {
				m.send("stock.received", &event.StockReceived{SKU: sku, Location: to, Quantity: m.int("arrived", 1, 4), Document: d, Transfer: d})
			}
			if first {
				send()
			}
		},
		"adjust": func(*rapid.T) {
			if q := m.int("quantity", -3, 3); q != 0 {
				m.send("stock.adjusted", &event.StockAdjusted{SKU: sku, Location: m.location(), Quantity: q, Document: m.document()})
			}
		},
		"withhold": func(*rapid.T) {
			m.send("stock.withheld", &event.StockWithheld{SKU: sku, Location: m.location(), Quantity: 1, Document: m.document()})
		},
		"unwithhold": func(*rapid.T) {
			m.send("stock.released", &event.StockReleased{SKU: sku, Location: m.location(), Quantity: 1, Document: m.document()})
		},
		"move": func(*rapid.T) {
			m.send("goods.moved", &event.GoodsMoved{SKU: sku, Kind: rapid.SampledFrom([]string{"sale", "sale", "return"}).Draw(m.t, "kind"),
				Location: m.location(), Quantity: m.int("quantity", 1, 3), Document: m.document(), Line: 1})
		},
		"clock": func(*rapid.T) {
			effects, err := m.rig.Step(state.Time(m.int("minutes", 1, 200)) * state.Minute)
			if err != nil {
				m.t.Fatal(err)
			}
			m.effects(effects)
			m.check()
		},
		"backorder": func(*rapid.T) {
			m.send("backorder.asked", &event.BackorderRequested{Order: fmt.Sprintf("w%d", m.int("order", 1, 5)), SKU: sku, Line: 1, Quantity: m.int("quantity", 0, 3)})
		},
		"wish": func(*rapid.T) {
			m.send("stock.asked", &event.StockAsked{SKU: sku, Location: m.location(), Quantity: m.int("quantity", 0, 3)})
		},
		"hold":    func(*rapid.T) { m.hold() },
		"decide":  func(*rapid.T) { m.decide() },
		"release": func(*rapid.T) { m.release() },
		"settle":  func(*rapid.T) { m.settle() },
		"again":   func(*rapid.T) { m.again() },
	}
}

func (m *machine) hold() {
	m.number++
	order := fmt.Sprintf("o%d", m.number)
	c := &claim{round: m.int("round", 1, 2)}
	for line := range m.int("lines", 1, 3) {
		c.parts = append(c.parts, event.HoldPart{Line: line + 1, Location: m.location(), Pool: "store", Quantity: m.int("quantity", 1, 3)})
	}
	m.claims[order] = c
	m.orders = append(m.orders, order)
	m.send("hold.asked", &event.HoldRequested{Order: order, Attempt: 1, Round: c.round, Resource: sku,
		Parts: append([]event.HoldPart(nil), c.parts...)})
}

// open picks an order whose claim is open.
func (m *machine) open(granted bool) (string, *claim) {
	var open []string
	for _, o := range m.orders {
		if c := m.claims[o]; c != nil && (c.granted || !granted) {
			open = append(open, o)
		}
	}
	if len(open) == 0 {
		return "", nil
	}
	order := rapid.SampledFrom(open).Draw(m.t, "order")
	return order, m.claims[order]
}

func (m *machine) decide() {
	if order, c := m.open(true); c != nil {
		c.decided = true
		m.send("hold.decided", &event.HoldDecided{Order: order, Attempt: 1, Round: c.round, Resource: sku})
	}
}

func (m *machine) release() {
	order, c := m.open(false)
	if c == nil {
		return
	}
	e := &event.HoldReleased{Order: order, Attempt: 1, Round: c.round, Resource: sku,
		Reason: rapid.SampledFrom([]string{"replan", "cancelled", "rejected"}).Draw(m.t, "reason")}
	delete(m.claims, order)
	m.send("hold.released", e)
}

func (m *machine) settle() {
	order, c := m.open(true)
	if c == nil {
		return
	}
	part := rapid.SampledFrom(c.parts).Draw(m.t, "part")
	part.Quantity = m.int("quantity", 1, 3)
	m.take(order, []event.HoldPart{part})
	m.send("hold.settled", &event.HoldSettled{Order: order, Attempt: 1, Resource: sku, Document: m.document(), Parts: []event.HoldPart{part}})
}

// again sends an earlier event once more under a new id: nothing may change.
func (m *machine) again() {
	if len(m.sent) == 0 {
		return
	}
	what := rapid.SampledFrom(m.sent).Draw(m.t, "again")
	if what.kind == "backorder.asked" {
		return // says how things are, not what happened
	}
	stock, books := m.stock(), m.ledger()
	m.apply(what)
	if now := m.stock(); !reflect.DeepEqual(now, stock) {
		m.t.Fatalf("%s again: stock = %+v; want %+v", what.kind, now, stock)
	}
	if now := m.ledger(); !reflect.DeepEqual(now, books) {
		m.t.Fatalf("%s again: ledger = %+v; want %+v", what.kind, now, books)
	}
}

// Whatever happens in whatever order: the books balance, nothing is granted
// that is not there, decided reservations stand on real goods, and nothing
// counts twice.
func TestHostileOrders(t *testing.T) {
	p := plan(t)
	rapid.Check(t, func(t *rapid.T) {
		m := newMachine(t, p)
		t.Repeat(m.actions())
	})
}
