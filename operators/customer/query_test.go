package customer_test

import (
	"cmp"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/app/fit/value"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Worth fades between changes of tier and stage too, in answers and in what is published.
func TestWorthFadesWhoeverLooks(t *testing.T) {
	mail := event.Identifier{Type: "email", Value: "e1"}
	sale := &event.ActivityRecorded{Identifiers: []event.Identifier{mail},
		Fact: event.Fact{Kind: "sale.completed", Time: start, ID: "1", SKU: "A", Amount: 20 * state.One}}
	for days, want := range map[state.Time]state.Decimal{90: 35_507_761, 180: 17_753_880, 270: 8_876_940} {
		v := live(t, 1, []happening{{typ: "person.told", time: start, id: "1", e: sale}}, []state.Time{0}, days+1) // log time stops as the last day begins
		if got := v.Profile.Value.Terms.Behaviour; got != want {
			t.Errorf("after %d days a purchase is worth %s; want %s", int(days), got, want)
		}
	}
	d := newMatchRig(t)
	d.rig.LetIdle()
	d.sendEvent("person.told", sale)
	for range 274 {
		d.listen(d.rig.Step(state.Day))
	}
	d.hour = 304*state.Day - state.Hour
	d.login("email:e1", "phone:p1")
	if got := d.value.Terms.Behaviour; got < 8*state.One || got > 9*state.One {
		t.Errorf("a merge after 274 days publishes a worth of %s; want about 8.5", got)
	}
}

// On CDNOW, the value as of now, which a query shows, foresees the next 39 weeks' purchases
// better than the value at the last change of tier, stage or strategy.
func TestFadedWorthForeseesPurchases(t *testing.T) {
	text, err := os.ReadFile(dataset.Path(t, "cdnow/CDNOW_sample.txt"))
	if err != nil {
		t.Fatal(err)
	}
	const customers = 2357
	r := profile.NewValueRules(policy.Default(policy.NameValue))
	now := state.TimeOf(time.Date(1997, 10, 1, 0, 0, 0, 0, time.UTC)) - 1
	parts, later := make([]profile.PartialProfile, customers), make([]float64, customers)
	for line := range strings.Lines(strings.TrimSpace(string(text))) {
		cells := strings.Fields(line)
		n, errNumber := strconv.Atoi(cells[1])
		day, errDay := time.Parse("20060102", cells[2])
		amount, errAmount := strconv.ParseFloat(cells[4], 64)
		if err := cmp.Or(errNumber, errDay, errAmount); err != nil {
			t.Fatal(err)
		}
		if at := state.TimeOf(day); at > now {
			later[n-1]++
		} else {
			parts[n-1].AddFact(&event.Fact{Kind: "sale.completed", Time: at, SKU: "cd", Quantity: 1, Amount: state.Decimal(amount * 1e6)}, r)
		}
	}
	var atChange, atNow []float64
	for i := range parts {
		one := []*profile.PartialProfile{&parts[i]}
		var s profile.Inactivity
		s.StartAtNewestFact("c", &parts[i], "", r)
		s.AdvanceTo(now)
		atChange, atNow = append(atChange, float64(s.Value.Index)), append(atNow, float64(profile.BuildProfile("c", one, now, r).Value.Index))
	}
	stale, faded := value.EvaluateScores(atChange, later), value.EvaluateScores(atNow, later)
	t.Logf("at the last change %+.3v, now %+.3v", stale, faded)
	if faded.Spearman <= stale.Spearman {
		t.Error("want a higher rank correlation now")
	}
}
