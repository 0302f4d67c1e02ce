package sample

import (
	"context"
	"errors"
	"maps"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid/epc"
)

// rig runs a shop on a clock of its own and keeps what it sends.
type rig struct {
	*Shop
	t    *testing.T
	now  time.Time
	sent []operators.Event
	old  bool // the feature level has no stock policy
}

func (r *rig) SendEvent(_ context.Context, _, _ string, e *operators.Event) error {
	r.sent = append(r.sent, *e)
	return nil
}

func (r *rig) AwaitStock(context.Context, string) error { return nil }

func (r *rig) ReadLevel(context.Context) (int, error) {
	if r.old {
		return 1, nil
	}
	return specialLevel, nil
}

func (r *rig) ReplaceDefault(ctx context.Context, p *event.PolicyPublished) (bool, error) {
	return !r.old, r.sendEvents(ctx, []plannedEvent{{id: "policy", typ: "policy.published", payload: p}})
}

func newRig(t *testing.T, file string) *rig {
	t.Helper()
	r := &rig{t: t, now: time.Unix(1_800_000_000, 0)}
	s, err := New(r, file)
	if err != nil {
		t.Fatal(err)
	}
	s.now = func() time.Time { return r.now }
	r.Shop = s
	return r
}

func (r *rig) ticks(n int) {
	r.t.Helper()
	for range n {
		if err := r.runTick(context.Background()); err != nil {
			r.t.Fatal(err)
		}
		r.now = r.now.Add(tick)
	}
}

// Everything but the planned typing errors is a good event, and every channel
// class sells.
func TestEventsAreGood(t *testing.T) {
	key, err := wire.ParseKey(strings.Repeat("ab", wire.MinKeyBytes))
	if err != nil {
		t.Fatal(err)
	}
	pseudonyms, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	decoder := wire.NewDecoder(pseudonyms, retailwire.Formats()...)
	r := newRig(t, filepath.Join(t.TempDir(), "sample.json"))
	if err := r.openStores(context.Background()); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(r.beginSpecials(t.Context()), r.openClub(t.Context())); err != nil {
		t.Fatal(err)
	}
	r.HandlePickup(FirstPickup, 1)
	r.ticks(1000)
	types, channels, rejected := map[string]int{}, map[string]int{}, map[string]int{}
	for _, e := range r.sent {
		b := wire.MarshalEvent(&e)
		got := decoder.Unmarshal("", b)
		if got.Reject != nil {
			rejected[got.Reject.Code]++
			continue
		}
		types[got.Type]++
		if o, ok := got.Payload.Value.(*event.OrderPlaced); ok {
			channels[o.Channel]++
		}
	}
	if len(rejected) != 1 || rejected[wire.CodeChannelUnknown] == 0 || rejected[wire.CodeChannelUnknown] > 5 {
		t.Errorf("rejected = %v; want a few of %s only", rejected, wire.CodeChannelUnknown)
	}
	for _, typ := range []string{"location", "product", "neighbours", "stock.counted", "stock.received", "order.placed", "order.cancelled", "sale.completed", "order.ready", "order.collected",
		"staff", "beacon", "reader", "consent.changed", "identity.linked", "product.viewed", "beacon.ping", "tag.read"} {
		if types[typ] == 0 {
			t.Errorf("no %s among %v", typ, types)
		}
	}
	for _, class := range event.ChannelClasses {
		if channels[class] == 0 {
			t.Errorf("no order from %s among %v", class, channels)
		}
	}
}

// A stretch that is sent again has the same ids and payloads.
func TestSameAgain(t *testing.T) {
	file := filepath.Join(t.TempDir(), "sample.json")
	first := newRig(t, file)
	first.ticks(200)
	again := newRig(t, file) // nothing was saved
	again.ticks(200)
	if len(first.sent) != len(again.sent) || len(first.sent) == 0 {
		t.Fatalf("sent %d, again %d", len(first.sent), len(again.sent))
	}
	for i := range first.sent {
		if a, b := wire.MarshalEvent(&first.sent[i]), wire.MarshalEvent(&again.sent[i]); string(a) != string(b) {
			t.Fatalf("event %d = %s; again %s", i, a, b)
		}
	}
}

// A second start goes on behind what was saved.
func TestGoesOn(t *testing.T) {
	file := filepath.Join(t.TempDir(), "sample.json")
	first := newRig(t, file)
	first.ticks(200)
	if err := first.progress.saveIfDue(); err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, e := range first.sent {
		seen[e.ID] = true
	}
	next := newRig(t, file)
	next.ticks(200)
	for _, e := range next.sent {
		if seen[e.ID] {
			t.Errorf("%s is sent again", e.ID)
		}
	}
}

func TestShips(t *testing.T) {
	r := newRig(t, filepath.Join(t.TempDir(), "sample.json"))
	r.HandleDecision("A-1", 1, []event.DecidedLine{{Line: 1, SKU: "mug-1", Outcome: event.Allocated, Parts: []event.Part{{Location: "jingan", Quantity: 1}}}})
	r.HandleDecision("A-2", 1, []event.DecidedLine{{Line: 1, SKU: "mug-1", Outcome: event.Failed}})
	if early := r.takeDueEvents(); len(early) > 0 {
		t.Errorf("due at once: %+v", early)
	}
	r.HandleDecision("A-3", 1, []event.DecidedLine{{Line: 1, SKU: "mug-1", Outcome: event.Allocated, Parts: []event.Part{{Location: "jingan", Quantity: 1}}}})
	r.HandleRelease("A-3")
	r.now = r.now.Add(shipAfter)
	due := r.takeDueEvents()
	if len(due) != 1 || due[0].typ != "order.shipped" || due[0].payload.(*event.OrderShipped).Order != "A-1" {
		t.Errorf("due = %+v; want the shipment of A-1", due)
	}
}

func TestOldLevelGetsNoSpecialsAndNoClub(t *testing.T) {
	r := newRig(t, filepath.Join(t.TempDir(), "sample.json"))
	r.old = true
	if err := errors.Join(r.beginSpecials(t.Context()), r.openClub(t.Context())); err != nil {
		t.Fatal(err)
	}
	r.ticks(specialEvery)
	for _, e := range r.sent {
		if e.ID == FirstPickup || e.Type == "policy.published" || strings.HasPrefix(e.ID, "M-") || e.ID == "open-"+giftSet.SKU {
			t.Errorf("%s is sent to a cluster that would refuse it", e.ID)
		}
	}
}

// A guide answers alerts about the sample's own shoppers, who then buy or do not.
func TestGuideAnswers(t *testing.T) {
	r := newRig(t, filepath.Join(t.TempDir(), "sample.json"))
	r.HandleOffer("d-1", "lin", []string{"V-000000-scan"})
	r.HandleOffer("d-2", "lin", []string{"V-000002-scan"})
	r.HandleOffer("d-3", "lin", []string{"k-1"})         // not ours
	r.HandleOffer("d-4", "", []string{"V-000000-ping9"}) // to the shopper himself
	r.now = r.now.Add(buyAfter)
	got := map[string]int{}
	for _, e := range r.takeDueEvents() {
		got[e.typ]++
	}
	if want := map[string]int{"alert.acknowledged": 2, "alert.outcome": 2, "sale.completed": 1}; !maps.Equal(got, want) {
		t.Errorf("due = %v; want %v", got, want)
	}
}

// The code on a tag is that of its product.
func TestTags(t *testing.T) {
	for i := range products {
		code, err := epc.Parse(makeEPC(&products[i], 7))
		if err != nil || code.GTIN() != "0"+products[i].GTIN {
			t.Errorf("tag of %s = %+v, %v; want GTIN %s", products[i].SKU, code, err, products[i].GTIN)
		}
	}
}
