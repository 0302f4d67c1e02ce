package customer_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Whoever is erased while he is linked, split and moved about stands nowhere afterwards
// but at his own identifier, which knows only that he was erased. What comes late does
// not bring him back.
func TestErasedStandNowhere(t *testing.T) { bothKinds(t, erasedStandNowhere) }

func erasedStandNowhere(t *testing.T, plan *topology.Plan, stride int) {
	erased := 0
	for seed := range uint64(20 / stride) {
		r := rand.New(rand.NewPCG(seed, 2))
		set := randomSet(r, 150)
		var asked []event.Identifier
		for i := range set {
			if e, ok := set[i].e.(*event.PersonTold); ok && r.IntN(12) == 0 && !strings.HasPrefix(e.Identifiers[0].Value, "kiosk") {
				asked = append(asked, e.Identifiers[0])
				set = append(set, happening{typ: "subject.erased", time: start, id: fmt.Sprint("erase-", i),
					e: &event.SubjectErased{Identifiers: e.Identifiers[:1]}})
			}
		}
		r.Shuffle(len(set), func(i, j int) { set[i], set[j] = set[j], set[i] })
		rig, err := operatortest.NewRigOf(int(1+seed%4), plan, start)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := rig.Tell("policy.published", &event.PolicyPublished{Name: policy.NameIdentity, Identity: narrowPolicy()}, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
		rig.Slow(true)
		play(t, rig, set, r, &listener{last: map[string]*event.CustomerSucceeded{}, value: map[string]bool{}})
		if _, err := rig.Step(3 * state.Day); err != nil { // until the core forgets which events it has seen
			t.Fatal(err)
		}
		for _, i := range asked {
			key := event.IdentifierKey(i)
			place, err := rig.Query("identifier", "place", key, &identity.Question{})
			if err != nil {
				t.Fatal(err)
			}
			if p := place.(*identity.Place); p.Barred == identity.Shared {
				continue
			} else if p.Barred != identity.Erased || p.Home != "" {
				t.Errorf("seed %d: %s was erased, and is %+v", seed, key, p)
			}
			erased++
			for _, row := range rowsWith(t, rig, key) {
				t.Errorf("seed %d: %s was erased, and stands in %s", seed, key, row)
			}
		}
	}
	if erased < 50/stride {
		t.Errorf("%d identifiers were erased; want %d and more", erased, 50/stride)
	}
}

// Whoever has more identifiers than one call can erase is erased with all of them, also if
// those that hold the others together go first.
func TestErasedWithAllHeHas(t *testing.T) {
	cookies := 250
	if os.Getenv("ANABRANCH_FULL") == "1" {
		cookies = 1_300
	}
	rig, err := operatortest.NewRig(planOf(t), start)
	if err != nil {
		t.Fatal(err)
	}
	tell := func(eventType, id string, e state.Visitable) {
		t.Helper()
		if _, err := rig.Tell(eventType, e, operatortest.Envelope{ID: id}); err != nil {
			t.Fatal(err)
		}
	}
	known := []event.Identifier{{Type: "loyalty", Value: "1"}, {Type: "phone", Value: "1"}}
	tell("identity.linked", "both", &event.IdentityLinked{Identifiers: known, Rule: "login", Authenticated: true})
	for i := range cookies {
		ids := []event.Identifier{known[i%2], {Type: "cookie", Value: fmt.Sprint(i)}}
		tell("identity.linked", fmt.Sprint(i), &event.IdentityLinked{Identifiers: ids, Rule: "login", Authenticated: true})
	}
	tell("subject.erased", "erase", &event.SubjectErased{Identifiers: known[:1]})
	if _, err := rig.Step(state.Second); err != nil {
		t.Fatal(err)
	}
	left := 0
	for i := range cookies {
		place, err := rig.Query("identifier", "place", fmt.Sprint("cookie:", i), &identity.Question{})
		if err != nil {
			t.Fatal(err)
		}
		if place.(*identity.Place).Barred != identity.Erased {
			left++
		}
	}
	if left > 0 {
		t.Errorf("%d of %d identifiers of who was erased are left", left, cookies)
	}
}

// rowsWith lists rows that name an identifier, but for those of its own key.
func rowsWith(t *testing.T, rig *operatortest.Rig, key string) (rows []string) {
	t.Helper()
	own := state.StageID(state.IDOf("identifier"))
	_, value, _ := strings.Cut(key, ":")
	if err := rig.Stored(func(r state.StoredRow) {
		if r.Cell.Key == key && r.Cell.Stage == own {
			return
		}
		if strings.Contains(r.Cell.Key, key) || strings.Contains(r.Row, key) || bytes.Contains(r.Value, []byte(value)) {
			rows = append(rows, fmt.Sprintf("stage %d, table %d, key %q, row %q", r.Cell.Stage, r.Table, r.Cell.Key, r.Row))
		}
	}); err != nil {
		t.Fatal(err)
	}
	return rows
}
