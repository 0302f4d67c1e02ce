package identity_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"anabranch.dev/internal/app/fit/identity"
	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/operators/identity/matching/keyed"
)

// The default blocks merge few strangers, also where few persons have many poor rows each, so
// that one wrong link makes a hundred wrong pairs.
func TestDefaultBlocks(t *testing.T) {
	fake := readTable(t, "splink/fake_1000.csv", splink, func(r map[string]string) string { return r["cluster"] })
	weak := readTable(t, "febrl/dataset1.csv", weakFields, febrlPerson)
	for _, c := range []struct {
		name          string
		set           *table
		precision, f1 float64
	}{
		{"Febrl 1", readTable(t, "febrl/dataset1.csv", febrl, febrlPerson), 0.99, 0.99},
		{"fake_1000", fake, 0.97, 0.9},
		{"100 persons of Febrl 1", multiplyRows(weak, 100, 1), 0.98, 0.82},
		{"100 persons of fake_1000", multiplyRows(fake, 100, 1), 0.98, 0.85},
	} {
		j := judgeDefaults(t, c.set)
		t.Logf("%s: precision %.4f, F1 %.4f", c.name, j.Precision(), j.F1())
		if j.Precision() < c.precision || j.F1() < c.f1 {
			t.Errorf("%s: want precision %.2f and F1 %.2f", c.name, c.precision, c.f1)
		}
	}
}

var weakFields = []string{"given_name", "surname", "date_of_birth", "suburb", "postcode", "state"}

func judgeDefaults(t *testing.T, set *table) identity.Evaluation {
	t.Helper()
	blocks := parsed(t, identity.ProposeBlocks(set.names, set.persons), set.names)
	m, err := identity.Fit(set.names, set.persons, identity.CandidatePairs(set.persons, blocks))
	if err != nil {
		t.Fatal(err)
	}
	chosen, threshold := identity.ChooseBlocks(m, set.persons, blocks, certain)
	var few []matching.Block
	for _, i := range chosen {
		few = append(few, blocks[i])
	}
	return identity.EvaluateClusters(identity.FindClusters(m, set.persons, identity.CandidatePairs(set.persons, few), threshold), set.truth)
}

// multiplyRows gives n persons of a set up to 19 rows each. A third of their values are
// popular ones. Each row is a spoiled copy of an earlier one.
func multiplyRows(from *table, n int, seed uint64) *table {
	r, h := rand.New(rand.NewPCG(seed, 0)), keyed.NewHasher(fmt.Append(nil, "key ", seed))
	var originals [][]string
	taken := map[string]bool{}
	for _, i := range r.Perm(len(from.texts)) {
		if !taken[from.truth[i]] && !slices.Contains(from.texts[i], "") {
			originals, taken[from.truth[i]] = append(originals, from.texts[i]), true
		}
	}
	set := &table{names: from.names}
	for who, original := range originals[:n] {
		rows := [][]string{slices.Clone(original)}
		for f := range original {
			if r.IntN(3) == 0 {
				rows[0][f] = originals[len(originals)-1-r.IntN(4+4*f)][f]
			}
		}
		for range r.IntN(19) {
			row := slices.Clone(rows[r.IntN(len(rows))])
			for f := range row {
				row[f] = spoilText(r, row[f], originals[r.IntN(len(originals))][f])
			}
			rows = append(rows, row)
		}
		for _, row := range rows {
			var p identity.Person
			for f, name := range set.names {
				p.Fields = append(p.Fields, h.Value(name, row[f]))
			}
			set.persons, set.truth = append(set.persons, p), append(set.truth, fmt.Sprint(who))
		}
	}
	return set
}

// spoilText sometimes drops a text, mistypes it or replaces it by another.
func spoilText(r *rand.Rand, text, other string) string {
	switch n := r.IntN(100); {
	case n < 10 || text == "":
		return ""
	case n < 20:
		i := r.IntN(len(text))
		return text[:i] + string(other[r.IntN(len(other))]) + text[i+1:]
	case n < 25:
		return other
	}
	return text
}
