package toolcmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestWeighMedia(t *testing.T) {
	for rows, want := range map[string]string{
		"a > b,1,0\na,0,1\nb,1,1\n": "[{b 1.00} {a 0.333333}]",
		"a,1,0\n,3,5\nb,0,0\n":      "[{a 0.25}]",
		"a -> b → c,1,0\n":          "[{a 1.00} {b 1.00} {c 1.00}]",
		"a,1,2\nb,3,4\nSumme,4,6\n": "if it is a total",
		"a >> b,1,0\n":              "has a step without a name",
		"a,1,-1\n":                  "is negative",
		"a,0,7\n":                   "no path with a marketing touchpoint led to a purchase",
	} {
		file := filepath.Join(t.TempDir(), "paths.csv")
		if err := os.WriteFile(file, []byte("path,bought,left\n"+rows), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(weighMedia(file)); !strings.Contains(got, want) {
			t.Errorf("weighMedia(%q) = %s; want %s", rows, got, want)
		}
	}
}
