package retail_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// Each step is an event: "old" decodes it as release 0.1.0 did, "odd" and "std" choose the spelling,
// and it links a cookie, splits from it, or erases.
func TestFormerPseudonyms(t *testing.T) {
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	key, err := wire.ParseKey(strings.Repeat("5a", wire.MinKeyBytes))
	if err != nil {
		t.Fatal(err)
	}
	pseudonyms, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	decoders := map[string]*wire.Decoder{"old": wire.NewDecoder(pseudonyms), "new": wire.NewDecoder(pseudonyms)}
	// A topology of its own that takes no links keeps the pseudonyms of that release.
	if err := decoders["old"].AddType(wire.Type{Name: "subject.erased", New: func() state.Visitable { return new(event.SubjectErased) }}); err != nil {
		t.Fatal(err)
	}
	for _, contact := range []map[string]string{
		{"type": "phone", "odd": "0044 20 7946 0018", "std": "+442079460018"},
		{"type": "phone", "odd": "442079460018", "std": "+442079460018"},
		{"type": "email", "odd": "Some One <someone@example.org>", "std": "someone@example.org"},
	} {
		for _, tt := range []struct {
			level uint64
			steps string
			want  int // identifiers of the customer with cookie a
		}{
			{4, "new odd linked a, new std linked b", 3},
			{4, "old odd linked a, new odd linked b", 4},
			{1, "new odd linked a, old odd linked b", 4},
			{4, "old odd linked a, new odd split a", 1},
			{4, "old odd linked a, new odd erased -", 0},
			{4, "old odd linked a, new odd linked b, new std erased -", 0},
			{4, "old odd erased -, new odd late a", 0},
		} {
			rig, err := operatortest.NewRigAt(tt.level, 2, plan, 1795251600*state.Second)
			if err != nil {
				t.Fatal(err)
			}
			for step := range strings.SplitSeq(tt.steps, ", ") {
				w, at := strings.Fields(step), rig.Now()
				if w[2] == "late" {
					w[2], at = "linked", at-state.Hour
				}
				body := fmt.Appendf(nil, `{"id":%q,"source":"s","time":%d,"type":%q,"identifiers":[{"type":%q,"value":%q},{"type":"cookie","value":%q}]}`,
					step, int64(at), strings.Replace("identity."+w[2], "identity.erased", "subject.erased", 1), contact["type"], contact[w[1]], w[3])
				decoders[w[0]].Decode("", &connectors.RawRecord{Value: body}, func(e operators.Event) {
					if erased, ok := e.Payload.Value.(*event.SubjectErased); ok && w[0] == "old" {
						erased.Identifiers = erased.Identifiers[:1] // that release knew no variants
					}
					if _, err := rig.Tell(e.Type, e.Payload.Value, operatortest.Envelope{ID: e.ID, Time: e.Time}); err != nil {
						t.Fatal(err)
					}
				})
				if _, err := rig.Step(state.Minute); err != nil {
					t.Fatal(err)
				}
			}
			cookie, _ := pseudonyms.Pseudonym("cookie", "a")
			if got := queryIdentifiers(t, rig, "cookie:"+cookie); len(got) != tt.want {
				t.Errorf("%s, %+v: identifiers = %v", contact["odd"], tt, got)
			}
		}
	}
}

func queryIdentifiers(t *testing.T, rig *operatortest.Rig, key string) []string {
	status, err := rig.Query("identifier", "place", key, &operators.NoQuestion{})
	if err != nil {
		t.Fatal(err)
	}
	home := status.(*identity.Status).Home
	if home == "" {
		return nil
	}
	view, err := rig.Query("customer", "customer", home, &customer.Question{Identifier: key})
	if err != nil {
		t.Fatal(err)
	}
	return view.(*customer.View).Identifiers
}
