package toolcmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/operators/identity/matching/keyed"
)

// A table may have more columns than can be compared, if those that count are named.
func TestReadPersonsOfManyColumns(t *testing.T) {
	path := filepath.Join(t.TempDir(), "persons.csv")
	row := "id,born" + strings.Repeat(",x", matching.MaxFields) + "\n"
	if err := os.WriteFile(path, []byte(row+"1"+row), 0o600); err != nil {
		t.Fatal(err)
	}
	h := keyed.NewHasher([]byte("key"))
	if _, _, err := readPersons(path, nil, h); err == nil || !strings.Contains(err.Error(), "--field") {
		t.Errorf("readPersons of %d fields = %v; want an error that names --field", matching.MaxFields+1, err)
	}
	if fields, persons, err := readPersons(path, []string{"born"}, h); err != nil || len(fields) != 1 || len(persons) != 1 {
		t.Errorf("readPersons of one field = %d fields of %d persons, %v; want one of one", len(fields), len(persons), err)
	}
}
