package retail_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/erasuretest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

const deadLetterTable = "!dead/letter"

// erasureShop sends the samples of package erasuretest to a rig.
type erasureShop struct {
	t          *testing.T
	plan       *topology.Plan
	rig        *operatortest.Rig
	pseudonyms *wire.Pseudonymiser
	decoder    *wire.Decoder
	audit      *erasuretest.Audit
	random     *rand.Rand // if set, it delivers some of the messages between groups after each event

	events  int
	named   map[string]bool // types that have named the person from their erasure on
	records []*operators.Record
}

func newErasureShop(t *testing.T, level uint64, groups int) *erasureShop {
	s := &erasureShop{t: t, plan: planWith(t, nil), named: map[string]bool{}}
	key, err := wire.ParseKey(strings.Repeat("5a", 32))
	s.must(nil, err)
	s.pseudonyms, err = wire.NewPseudonymiser(wire.Privacy{Key: key})
	s.must(nil, err)
	s.decoder, s.audit = wire.NewDecoder(s.pseudonyms, retailwire.Formats()...), erasuretest.NewAudit(t, filepath.Join("..", ".."), s.pseudonyms)
	s.rig, err = operatortest.NewRigAt(level, groups, s.plan, 1_780_308_000*state.Second)
	s.must(nil, err)
	s.rig.LetIdle()
	s.rig.Emitted = func(r *operators.Record) { s.records = append(s.records, r) }
	for _, sample := range erasuretest.Setup {
		isTooNew := level < feature.Deadlines && strings.Contains(sample.Fields, `"name":"deadlines"`) ||
			level < feature.BrandCustomers && strings.Contains(sample.Fields, `"brand_customers"`) ||
			level < feature.HoldOuts && strings.Contains(sample.Fields, `"hold_outs"`)
		if !isTooNew {
			s.send(sample)
		}
	}
	s.requireNoLetters()
	return s
}

func (s *erasureShop) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *erasureShop) wait(d state.Time) { s.must(s.rig.Step(d)) }

func (s *erasureShop) decodeSample(sample erasuretest.Sample) operators.Event {
	s.events++
	text := sample.FormatEvent(fmt.Sprint("e", s.events), s.rig.Now())
	e := s.decoder.Unmarshal("", []byte(text))
	if e.Reject != nil {
		s.t.Fatalf("decode %s: %+v", text, e.Reject)
	}
	return e
}

// tellEvent applies an event whose time is so much after the present.
func (s *erasureShop) tellEvent(e operators.Event, shift state.Time) {
	if e.Type == erasuretest.Erasure.Type {
		clear(s.named)
	}
	stored := string(s.encodeValue(e.Payload.Value))
	if slices.ContainsFunc(s.audit.Names(), func(name string) bool { return strings.Contains(stored, name) }) {
		s.named[e.Type] = true
	}
	effects, err := s.rig.Tell(e.Type, e.Payload.Value, operatortest.Envelope{Source: e.Source, ID: e.ID, Time: s.rig.Now() + shift})
	s.must(nil, err)
	if at := slices.IndexFunc(effects.Replies, func(r core.Reply) bool { return r.Outcome == core.OutcomeRefused }); at >= 0 {
		s.t.Fatalf("%s: %+v", e.Type, effects.Replies[at])
	}
	if s.random != nil {
		s.deliverMessages(s.random.IntN(12))
	}
}

func (s *erasureShop) deliverMessages(most int) {
	for more := true; more && most > 0; most-- {
		var err error
		_, more, err = s.rig.Deliver(s.random.IntN)
		s.must(nil, err)
	}
}

func (s *erasureShop) send(samples ...erasuretest.Sample) {
	for _, sample := range samples {
		s.tellEvent(s.decodeSample(sample), 0)
		s.wait(state.Second)
	}
}

// sendRound sends all samples, and a sale and an order as imports too.
func (s *erasureShop) sendRound(cast erasuretest.Cast) {
	s.send(erasuretest.ListSamples(cast)...)
	cast.Round += "-imported"
	past := cast.Fill(erasuretest.Sale, erasuretest.Order)
	sale, order := s.decodeSample(past[0]), s.decodeSample(past[1])
	placed := order.Payload.Value.(*event.OrderPlaced)
	sale.Type, sale.Payload.Value = "sale.imported", &event.SaleImported{Sold: sale.Payload.Value.(*event.SaleCompleted)}
	order.Type, order.Payload.Value = "order.imported", &event.OrderImported{Order: placed.Order, Placed: placed}
	for _, e := range []operators.Event{sale, order} {
		e.Source = operators.ImportSource
		s.tellEvent(e, 0)
	}
}

func (s *erasureShop) encodeValue(v state.Visitable) []byte {
	b, err := codec.New().Append(nil, core.Level, v)
	s.must(nil, err)
	return b
}

// auditState searches all that is stored, but for records on their way to Kafka: a rig never delivers them.
func (s *erasureShop) auditState(age state.Time) (tables, faults []string) {
	names := map[state.TableID]string{}
	for _, t := range core.Tables(s.plan) {
		names[t.ID] = t.String()
	}
	var cells []state.StoredRow
	s.must(nil, s.rig.Stored(func(r state.StoredRow) {
		switch table := names[r.Table]; {
		case strings.HasPrefix(table, "!outbox/"):
		case table == erasuretest.CellTable:
			r.Value = slices.Clone(r.Value)
			cells = append(cells, r)
		default:
			s.audit.AddRow(table, r.Cell, r.Row, r.Value)
		}
	}))
	for _, r := range cells { // each holds the inline rows of its key, and the timers
		if at := slices.IndexFunc(s.plan.Stages, func(stage *topology.Stage) bool { return stage.ID == r.Cell.Stage }); at >= 0 {
			s.must(nil, s.rig.Rows(s.plan.Stages[at].Name, r.Cell.Key, func(table *state.Table, row string, v state.Visitable) {
				if table.Inline && s.audit.AddRow(table.String(), r.Cell, row, s.encodeValue(v)) {
					r.Value = nil // the table is to blame
				}
			}))
		}
		s.audit.AddRow(erasuretest.CellTable, r.Cell, r.Row, r.Value)
	}
	return s.audit.Finish(age)
}

// requireListed returns the tables that hold the person.
func (s *erasureShop) requireListed(when string, age state.Time) []string {
	s.t.Helper()
	tables, faults := s.auditState(age)
	if _, unfinished := s.rig.Erasure(); unfinished {
		faults = append(faults, "an erasure is unfinished, so no sweep could begin")
	}
	for _, fault := range faults {
		s.t.Errorf("%s: %s", when, fault)
	}
	return tables
}

func (s *erasureShop) requireNoLetters() {
	s.t.Helper()
	for _, r := range s.records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			s.t.Errorf("dead letter %s of %s at %s: %v", d.Code, d.Type, d.Stage, d.Fields)
		}
	}
}

// countLetters returns how many dead letters are stored.
func (s *erasureShop) countLetters() (n int) {
	tables := core.Tables(s.plan)
	letters := tables[slices.IndexFunc(tables, func(t *state.Table) bool { return t.String() == deadLetterTable })]
	s.must(nil, s.rig.Stored(func(r state.StoredRow) {
		if r.Table == letters.ID {
			n++
		}
	}))
	return n
}

// readTimeline returns the facts of the customer who has the person's loyalty card.
func (s *erasureShop) readTimeline() []event.Fact {
	pseudonym, _ := s.pseudonyms.Pseudonym("loyalty", erasuretest.Gone)
	key := "loyalty:" + pseudonym
	status, err := s.rig.Query(customers.StageIdentifier, "place", key, &operators.NoQuestion{})
	s.must(nil, err)
	view, err := s.rig.Query(customers.StageCustomer, "customer", status.(*identity.Status).Home, &customer.Question{Identifier: key})
	s.must(nil, err)
	return view.(*customer.View).Timeline
}

// canNamePerson reports whether an empty event has a field for a pseudonym or a customer id.
func canNamePerson(e state.Visitable) bool { return markPerson(reflect.ValueOf(e), nil) != "" }
