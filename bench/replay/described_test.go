package replay

import (
	"encoding/csv"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	fit "anabranch.dev/internal/app/fit/identity"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/customers"
)

// TestPersonsDescribed sends the descriptions of a public data set through the shipped
// topology in two groups, one by one, as records. Who is one person must come out as
// well as when all are compared at once, and as is known of the data set.
func TestPersonsDescribed(t *testing.T) {
	rows := table(t, filepath.Join(dataset.Path(t, "febrl"), "dataset1.csv"))
	fields := rows[0][1:]
	blocks := []string{"soc_sec_id", "date_of_birth", "~given_name+~surname", "address_1", "postcode+~given_name", "postcode+~surname", "suburb+street_number"}
	key, err := wire.CreateKey(filepath.Join(t.TempDir(), "key"))
	if err != nil {
		t.Fatal(err)
	}
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	rig, err := operatortest.NewRigOf(2, plan, 1_780_308_000_000_000)
	if err != nil {
		t.Fatal(err)
	}
	tell := func(typ string, e state.Visitable) {
		effects, err := rig.Tell(typ, e, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range effects.Records {
			if d := operatortest.DeadLetterOf(r); d != nil {
				t.Fatalf("dead letter %s of %s: %v", d.Code, d.Type, d.Fields)
			}
		}
	}
	persons := policy.Default(policy.NameIdentity).Identity
	persons.Matching = fitModel(t, key, fields, blocks, rows[1:])
	tell("policy.published", &event.PolicyPublished{Name: policy.NameIdentity, Identity: persons})

	names, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	decoder := wire.NewDecoder(names, retailwire.Formats()...)
	for _, row := range rows[1:] {
		e := decoder.Unmarshal("identity.described", described(t, fields, row))
		if e.Reject != nil {
			t.Fatalf("%s: %+v", row[0], e.Reject)
		}
		tell(e.Type, e.Payload.Value)
	}
	found, truth, known := make([]int, len(rows)-1), make([]string, len(rows)-1), map[string]int{}
	for i, row := range rows[1:] {
		name, _ := names.Pseudonym("cookie", row[0])
		id := customerOf(t, rig, "cookie:"+name)
		if _, seen := known[id]; !seen {
			known[id] = len(known)
		}
		found[i], truth[i] = known[id], strings.Split(row[0], "-")[1]
	}
	j := fit.EvaluateClusters(found, truth)
	t.Logf("%d descriptions, %d customers: F1 %.4f, precision %.4f, recall %.4f", len(found), len(known), j.F1(), j.Precision(), j.Recall())
	if j.F1() < 0.99 {
		t.Errorf("F1 = %.4f; want 0.99", j.F1())
	}
}

func table(t *testing.T, path string) [][]string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range rows {
		for i := range row {
			row[i] = strings.TrimSpace(row[i])
		}
	}
	return rows
}

// fitModel fits a model without the true identities.
func fitModel(t *testing.T, key wire.Key, fields, blocks []string, rows [][]string) *event.MatchingModel {
	t.Helper()
	h := key.Hasher()
	persons := make([]fit.Person, len(rows))
	for i, row := range rows {
		for f, field := range fields {
			persons[i].Fields = append(persons[i].Fields, h.Value(field, row[f+1]))
		}
	}
	var parsed []matching.Block
	for _, text := range blocks {
		b, err := matching.ParseBlock(text, fields)
		if err != nil {
			t.Fatal(err)
		}
		parsed = append(parsed, b)
	}
	m, err := fit.Fit(slices.Clone(fields), persons, fit.CandidatePairs(persons, parsed))
	if err != nil {
		t.Fatal(err)
	}
	return policy.EncodeModel(m, blocks, 6_629_357)
}

func described(t *testing.T, fields, row []string) []byte {
	t.Helper()
	list := []map[string]string{}
	for i, field := range fields {
		list = append(list, map[string]string{"field": field, "text": row[i+1]})
	}
	text, err := json.Marshal(map[string]any{"id": row[0], "source": "crm", "time": "2026-06-01T09:00:00Z",
		"identifiers": []map[string]string{{"type": "cookie", "value": row[0]}}, "fields": list})
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func customerOf(t *testing.T, rig *operatortest.Rig, identifier string) string {
	t.Helper()
	place, err := rig.Query(customers.StageIdentifier, "place", identifier, &operators.NoQuestion{})
	if err != nil {
		t.Fatal(err)
	}
	view, err := rig.Query(customers.StageCustomer, "customer", place.(*identity.Status).Home, &customer.Question{Identifier: identifier})
	if err != nil {
		t.Fatal(err)
	}
	return view.(*customer.View).Profile.Customer
}
