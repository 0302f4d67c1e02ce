package docs_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// An event that waits for its order, reader or alert counts as applied, and becomes a dead
// letter up to a week later. No example does, also years after its date.
func TestExamplesLeaveNoDeadLetters(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	rig, err := operatortest.NewRig(plan, state.TimeOf(time.Date(2036, 2, 29, 12, 0, 0, 0, time.UTC)))
	if err != nil {
		t.Fatal(err)
	}
	rig.LetIdle()
	var alert string
	rig.Emitted = func(r *operators.Record) {
		if d := operatortest.DeadLetterOf(r); d != nil {
			t.Errorf("%s becomes the dead letter %s", d.Type, d.Code)
		} else if r.Type == "stock.alert" || r.Type == "action.offered" {
			alert = r.ID
		}
	}
	var examples []block
	setup := blocks(t, topicsPage, "sh")[0]
	for line := range strings.Lines(setup.text) {
		if fields, ok := strings.CutPrefix(line, "{"); ok {
			examples = append(examples, block{at: setup.at, text: `{"source": "api", "time": "2036-02-29T12:00:00Z", ` + fields})
		}
	}
	alertID := regexp.MustCompile(`d-[0-9a-f]{30}`)
	for _, b := range append(examples, topicBlocks(t, "json", "input")...) {
		b.text = alertID.ReplaceAllString(b.text, alert)
		e, _ := decode(t, b)
		if r, ok := e.Payload.Value.(*event.ReservationPlaced); ok { // as event send --now does
			r.Expires += rig.Now() - e.Time
		}
		if _, err := rig.Tell(e.Type, e.Payload.Value, operatortest.Envelope{ID: e.ID}); err != nil {
			t.Fatal(err)
		}
		if _, err := rig.Step(10 * state.Second); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := rig.Step(8 * 24 * state.Hour); err != nil {
		t.Fatal(err)
	}
}
