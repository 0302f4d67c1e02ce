package sample

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	retailstores "anabranch.dev/topology/retail/stores"
)

// Each round raises its alerts once, within a minute, and the rest of the time is quiet.
func TestBoutiqueAlerts(t *testing.T) {
	const rounds = 2
	r := newRig(t, filepath.Join(t.TempDir(), "sample.json"))
	if err := r.openStores(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.ticks(int(rounds * roundSeconds * ticksPerSecond))
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	opened := r.sent[0].Time
	cluster, err := operatortest.NewRig(plan, opened)
	if err != nil {
		t.Fatal(err)
	}
	var got, want []string
	cluster.Emitted = func(record *operators.Record) {
		if text := summariseRecord(record); text != "" {
			got = append(got, fmt.Sprintf("minute %d: %s", (cluster.Now()-opened)/state.Minute, text))
		}
	}
	for _, e := range r.sent {
		if strings.HasPrefix(e.Type, "order.") { // they move no tags
			continue
		}
		if _, err := cluster.Step(e.Time - cluster.Now()); err != nil {
			t.Fatal(err)
		}
		if _, err := cluster.Tell(e.Type, e.Payload.Value, operatortest.Envelope{ID: e.ID}); err != nil {
			t.Fatal(err)
		}
	}
	for round := range rounds {
		for _, text := range []string{"4 units delivered", "unsold_exit of 2 tags at -48 dBm",
			"discrepancy of sunglasses-0 in wall", "misplaced of sunglasses-2 in window"} {
			want = append(want, fmt.Sprintf("minute %d: %s", round*roundSeconds/60, text))
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("records:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	for round := range rounds {
		checkBoutiqueCount(t, cluster, fmt.Sprintf("count-%d", round+1))
	}
}

// checkBoutiqueCount checks that a count is complete, and shows the stolen pairs as missing rather than as unconfirmed.
func checkBoutiqueCount(t *testing.T, cluster *operatortest.Rig, session string) {
	t.Helper()
	answer, err := cluster.Query(retailstores.StageCount, "count", session, &shelf.Question{Differences: true})
	if err != nil {
		t.Fatal(err)
	}
	a := answer.(*shelf.CountAnswer)
	var got []string
	for _, d := range a.Page.Differences {
		got = append(got, fmt.Sprintf("%d %s %s, %d unconfirmed", d.Units, d.SKU, d.Kind, d.Unconfirmed))
	}
	want := []string{"2 sunglasses-0 missing, 0 unconfirmed", "1 sunglasses-2 misplaced, 0 unconfirmed"}
	if a.Count.IsIncomplete || !slices.Equal(got, want) {
		t.Errorf("%s = %q, incomplete %t; want %q of a complete count", session, got, a.Count.IsIncomplete, want)
	}
}

// summariseRecord returns "" for what is neither a dead letter nor about tags.
func summariseRecord(r *operators.Record) string {
	switch p := r.Payload.Value.(type) {
	case *operators.DeadLetter:
		return p.Code + " of " + p.Type
	case *event.AlertRevised:
		return r.Type
	case *event.DeliveryConfirmed:
		return fmt.Sprintf("%d units delivered", p.Units)
	case *event.StockAlert:
		if p.Gate != nil && p.Gate.Evidence != nil {
			return fmt.Sprintf("%s of %d tags at %d dBm", p.Kind, len(p.Gate.Tags), int64(p.Gate.Evidence.RSSI/state.One))
		}
		if p.Gate != nil {
			return fmt.Sprintf("%s of %d tags", p.Kind, len(p.Gate.Tags))
		}
		if p.Kind == event.AlertDiscrepancy || p.Kind == event.AlertMisplaced {
			return fmt.Sprintf("%s of %s in %s", p.Kind, p.SKU, p.Zone)
		}
	}
	return ""
}

func TestBoutiqueStaysClosedOnOldCluster(t *testing.T) {
	r := newRig(t, filepath.Join(t.TempDir(), "sample.json"))
	r.old = true
	if err := r.openStores(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.ticks(100)
	for _, e := range r.sent {
		if text := string(wire.MarshalEvent(&e)); strings.Contains(text, Boutique) {
			t.Fatalf("sent %s", text)
		}
	}
}
