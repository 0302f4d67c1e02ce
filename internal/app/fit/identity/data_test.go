package identity_test

import (
	"encoding/csv"
	"os"
	"strings"
	"testing"

	"anabranch.dev/internal/app/fit/identity"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/operators/identity/matching/keyed"
)

// table is a data set with the truth about it.
type table struct {
	names   []string
	persons []identity.Person
	truth   []string
	texts   [][]string
}

// readTable reads and hashes the named fields of a data set; who gives a row's true
// identity.
func readTable(t *testing.T, file string, names []string, who func(row map[string]string) string) *table {
	t.Helper()
	f, err := os.Open(dataset.Path(t, file))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r := csv.NewReader(f)
	r.TrimLeadingSpace = true
	rows, err := r.ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	h := keyed.NewHasher([]byte("a key of tests, long enough to be one"))
	set := &table{names: names}
	for _, cells := range rows[1:] {
		row := map[string]string{}
		for i, name := range rows[0] {
			row[strings.TrimSpace(name)] = strings.TrimSpace(cells[i])
		}
		p := identity.Person{Name: cells[0]}
		var texts []string
		for _, name := range names {
			texts = append(texts, row[name])
			p.Fields = append(p.Fields, h.Value(name, row[name]))
		}
		set.persons, set.texts = append(set.persons, p), append(set.texts, texts)
		set.truth = append(set.truth, who(row))
	}
	return set
}
