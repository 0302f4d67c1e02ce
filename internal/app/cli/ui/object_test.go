package ui

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func printAs(t *testing.T, format, doc string) string {
	t.Helper()
	var text strings.Builder
	cmd := &cobra.Command{}
	cmd.SetOut(&text)
	out := &Output{cmd: cmd, format: format}
	if err := out.PrintDocument([]byte(doc), func(w *Page) { w.PrintObject([]byte(doc)) }); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

func TestPrintObject(t *testing.T) {
	const doc = `{"depot":"007","parcels":[
		{"parcel":"1e3","weight":"2.50","to":null,"scans":[]},
		{"parcel":"%d","weight":"12.00","to":{"city":"Ulm"},"scans":[{"at":"gate","by":""},{"at":"bay","by":"s1"}]}],
		"total":{"count":9007199254740993,"late":false},"carriers":["post","courier"],"returns":[],"closed":null}`
	const want = `depot        007
total.count  9007199254740993
total.late   false
carriers     post, courier
returns      -
closed       -

parcels:
PARCEL  WEIGHT  SCANS                      TO.CITY
1e3       2.50  -                          -
%d       12.00  (at=gate), (at=bay by=s1)  Ulm
`
	if got := printAs(t, "table", doc); got != want {
		t.Errorf("PrintObject =\n%swant\n%s", got, want)
	}
}

func TestControlCharactersAreWrittenOut(t *testing.T) {
	const text = `"北\u001b[2J\r\n` + "\u007f\u009b\u202e" + `"`
	for format, want := range map[string]string{
		"table": `北\x1b[2J\r\n\x7f\u009b\u202e`,
		"json":  `北\u001b[2J\r\n\u007f\u009b\u202e`,
		"yaml":  `北\e[2J\r\n\x7F\x9B\u202e`,
	} {
		if got := printAs(t, format, `{"note":`+text+`,"rows":[{"note":`+text+`}]}`); strings.Count(got, want) != 2 {
			t.Errorf("as %s = %q; want %s twice", format, got, want)
		}
	}
}
