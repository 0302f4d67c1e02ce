package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestInputsNeedPrivacyClasses(t *testing.T) {
	for fields, want := range map[string]string{
		`A string 'v:"a" privacy:"kept" rules:"required,key"'; B []event.Identifier 'v:"b" rules:"min=2"'`: "",

		`A string 'v:"a"'`:   `Scan: field A: a string needs a privacy class: add the tag privacy:"…" with one of kept, shown,`,
		`A []string 'v:"a"'`: "Scan: field A: a string needs a privacy class",
		`A Label 'v:"a"'`:    "Scan: field A: a string needs a privacy class",
		`A []Note 'v:"a"'`:   "Note: field Text: a string needs a privacy class",

		`A string 'v:"email" privacy:"pseudonym"'`:          "take them as []event.Identifier",
		`A string 'v:"a" privacy:"secret"'`:                 `unknown privacy class "secret"`,
		`A string 'v:"a" privacy:"kept" rules:"needed"'`:    `unknown rule "needed"`,
		`A string 'v:"a" privacy:"kept" rules:"quantity"'`:  `the rule "quantity" does not fit`,
		`A string 'v:"a" privacy:"pseudonym" rules:"key"'`:  "accepts only the rule 'required'",
		`A string 'v:"a" privacy:"kept" rules:"gtin,epc"'`:  "exclude each other",
		`A int64 'v:"a" privacy:"pseudonym"'`:               "does not fit",
		`A int64 'v:"a" rules:"min=1"'`:                     "minimum length of a list",
		`A []event.Identifier 'v:"a" privacy:"kept"'`:       "which takes pseudonym",
		`A int64 'v:"a"'; _ operators.Input 'name:"scan2"'`: "needs a tag such as type",
	} {
		dir := t.TempDir()
		source := `package p
			type Label string
			type Note struct{ Text string 'v:"text"'; Next *Note 'v:"next"' }
			type Scan struct{ _ operators.Input 'type:"scan"'; ` + fields + "}"
		if err := os.WriteFile(filepath.Join(dir, "p.go"), []byte(strings.ReplaceAll(source, "'", "`")), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Generate(dir); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q", fields, err, want)
		}
	}
}
