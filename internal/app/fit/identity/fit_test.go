package identity_test

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/internal/app/fit/identity"
	"anabranch.dev/operators/identity/matching"
)

var febrl = []string{"given_name", "surname", "street_number", "address_1", "address_2", "suburb", "postcode", "state", "date_of_birth", "soc_sec_id"}

var febrlBlocks = []string{"soc_sec_id", "date_of_birth", "~given_name+~surname", "address_1", "postcode+~given_name", "postcode+~surname", "suburb+street_number"}

func febrlPerson(row map[string]string) string { return strings.Split(row["rec_id"], "-")[1] }

var splink = []string{"first_name", "surname", "dob", "city", "email"}

var splinkBlocks = []string{"email", "dob", "first_name+surname", "~first_name+~surname", "first_name+city", "surname+city", "surname", "first_name"}

// certain is log₂ of the odds of a probability of 0.99, in millionths.
const certain = 6_629_357

// TestBars fits models to labelled data sets without the labels, and evaluates their
// confident matches.
func TestBars(t *testing.T) {
	for _, c := range []struct {
		file   string
		names  []string
		blocks []string
		who    func(map[string]string) string
		f1     float64
	}{
		{"febrl/dataset1.csv", febrl, febrlBlocks, febrlPerson, 0.99},
		{"febrl/dataset2.csv", febrl, febrlBlocks, febrlPerson, 0.99},
		{"splink/fake_1000.csv", splink, splinkBlocks, func(r map[string]string) string { return r["cluster"] }, 0.90},
	} {
		set := readTable(t, c.file, c.names, c.who)
		pairs := identity.CandidatePairs(set.persons, parsed(t, c.blocks, c.names))
		m, err := identity.Fit(set.names, set.persons, pairs)
		if err != nil {
			t.Fatal(err)
		}
		if faults := m.Check(); len(faults) > 0 {
			t.Errorf("%s: %v", c.file, faults)
		}
		j := identity.EvaluateClusters(identity.FindClusters(m, set.persons, pairs, certain), set.truth)
		t.Logf("%s: %d rows, %d pairs compared, F1 %.4f, precision %.4f, recall %.4f", c.file, len(set.persons), len(pairs), j.F1(), j.Precision(), j.Recall())
		if j.F1() < c.f1 {
			t.Errorf("%s: F1 = %.4f; want %.2f", c.file, j.F1(), c.f1)
		}
		again, err := identity.Fit(set.names, set.persons, pairs)
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(m, again) {
			t.Errorf("%s: fitted twice it gives two models", c.file)
		}
	}
}

func TestTooFew(t *testing.T) {
	if _, err := identity.Fit([]string{"a"}, make([]identity.Person, 9), make([]identity.Pair, 100)); !errors.Is(err, identity.ErrTooFew) {
		t.Errorf("Fit of 9 persons = %v; want %v", err, identity.ErrTooFew)
	}
}

func TestJudge(t *testing.T) {
	j := identity.EvaluateClusters([]int{0, 0, 2, 2, 4}, []string{"a", "a", "a", "b", "c"})
	if j != (identity.Evaluation{Found: 2, True: 3, Right: 1}) || j.Precision() != 0.5 || j.F1() != 0.4 {
		t.Errorf("Judge = %+v, precision %f, F1 %f", j, j.Precision(), j.F1())
	}
	if p := (identity.Evaluation{}).Precision(); p != 1 {
		t.Errorf("precision of nothing found = %f; want 1", p)
	}
}

func parsed(t *testing.T, blocks, fields []string) (list []matching.Block) {
	t.Helper()
	for _, text := range blocks {
		b, err := matching.ParseBlock(text, fields)
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, b)
	}
	return list
}
