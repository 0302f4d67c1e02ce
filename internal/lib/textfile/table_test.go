package textfile

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// checkTable compares what read returns for each row, or the error from its line on.
func checkTable(t *testing.T, text string, columns []string, read func(*Table) any, want string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "f")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	var values []any
	table, err := OpenTable(path, columns...)
	if err == nil {
		defer table.Close()
		for table.Next() {
			values = append(values, read(table))
		}
		err = table.Err()
	}
	got := fmt.Sprint(values)
	if err != nil {
		got = strings.TrimPrefix(err.Error(), path)
	}
	if !strings.HasPrefix(got, want) {
		t.Errorf("table %q = %s; want %s", text, got, want)
	}
}

func TestOpenTable(t *testing.T) {
	read := func(t *Table) any { return t.Text(0) + "=" + t.Text(1) }
	for text, want := range map[string]string{
		"sku,on_hand\na,1": "[a=1]",
		"sep=;\nThe \"stock\";\n\nOn Hand ;SKU\n1; a\n;\n \n": "[a=1]",
		"sku\tx\ton_hand\na\t\t1\nsku\tx\ton_hand\nb\t\t2\n":  "[a=1 b=2]",
		"Stock\nsku,on_hand\n\na,1,5\n":                       ":4: 3 columns; want 2",
		"Stock\nsku,on_hand\n\"a,1\nb,2\n":                    ":3: a quote is not closed",
		"Stock\nsku,count\n":                                  `:2: has no column "on_hand"`,
		"sku,on_hand,SKU\n":                                   `:1: has two columns "sku"`,
		"":                                                    ": is empty",
	} {
		checkTable(t, text, []string{"sku", "on_hand"}, read, want)
	}
	for _, text := range []string{"Stock;;\nExported;today;\nid;x;y\na;1;2,5\n", ",x,y\na,1,2\n", "id,x,\na,1,\n"} {
		checkTable(t, text, nil, read, "[a=1]")
	}
}
