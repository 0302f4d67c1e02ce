package toolcmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

func runFitNeighbours(t *testing.T, name, text string, flags ...string) (events string, err error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd, out := newFitNeighbours(), &strings.Builder{}
	cmd.SetArgs(append(flags, path, "-f", "-"))
	cmd.SetOut(out)
	cmd.SetErr(&strings.Builder{})
	err = cmd.Execute()
	return out.String(), err
}

const potsAndLids = "receipt,sku,date\n1,pot,2020-03-01\n1,lid,2020-03-01\n2,pot,2020-03-01\n2,lid,2020-03-01\n2,tea,2020-03-01\n"

// The same sales give the same events, however they were saved, and a node takes those.
func TestFitNeighbours(t *testing.T) {
	want, err := runFitNeighbours(t, "sales.csv", potsAndLids)
	if err != nil {
		t.Fatal(err)
	}
	pairs := ""
	for line := range strings.Lines(want) {
		wire.NewKeylessDecoder(retailwire.Formats()...).Decode("reference", &connectors.RawRecord{Value: []byte(line)}, func(e operators.Event) {
			if e.Reject != nil {
				t.Fatalf("%s is refused: %+v", line, e.Reject)
			}
			n := e.Payload.Value.(*event.Neighbours)
			for _, x := range n.Items {
				pairs += n.SKU + ">" + x.SKU + " " + x.Share.String() + ";"
			}
		})
	}
	if pairs != "lid>pot 0.285714;pot>lid 0.285714;" {
		t.Errorf("neighbours = %s; want only pot and lid, in 2 of 2+5 baskets", pairs)
	}
	const sale = `{"type":"sale.completed","source":"till","id":"1","time":"2020-03-01T00:00:00Z","lines":[{"sku":"pot","quantity":1},{"sku":"lid","quantity":1}`
	for _, tt := range [][]string{
		{"sheet.csv", "\ufeffSales in March\r\n\r\nStore;Receipt No.;Item Code;Qty;Date\r\nA;1;pot;1;1.3.2020\r\nB;1;pot;1;1.3.2020\r\nA;1;lid;1;1.3.2020\r\n" +
			"B;1;lid;1;1.3.2020\r\nB;1;tea;0,25;1.3.2020\r\nA;1;tea;-1;1.3.2020\r\nTotal;;;3,25;\r\n"},
		{"named.csv", strings.Replace(potsAndLids, "sku", "Artikel", 1), "--column", "sku=Artikel"},
		{"longer.csv", potsAndLids + "3,pot,2020-03-02\n", "--until", "2020-03-01"},
		{"sales.jsonl", sale + "]}\n" + sale + `,{"sku":"tea","quantity":1}]}`},
	} {
		if got, err := runFitNeighbours(t, tt[0], tt[1], tt[2:]...); got != want || err != nil {
			t.Errorf("%s gives %s, %v; want %s", tt[0], got, err, want)
		}
	}
}

func TestFitNeighboursExplainsFaults(t *testing.T) {
	for want, tt := range map[string][]string{
		"has no sales":                {"receipt,sku\n"},
		"--column sku=HEADING":        {"receipt,Artikel\n1,pot\n"},
		"want one of receipt":         {potsAndLids, "--column", "colour=sku"},
		`:7: date "3/1/2020"`:         {potsAndLids + "3,pot,3/1/2020\n"},
		"may have lost digits":        {potsAndLids + "3,4.00638E+12,2020-03-01\n"},
		"is for a CSV file":           {potsAndLids, "--column", "sku=Artikel", "events"},
		"in the future":               {potsAndLids + "3,pot,2220-03-01\n"},
		"no sales dated on or before": {potsAndLids, "--until", "2019-01-01"},
		`receipt "" is empty`:         {potsAndLids + ",pot,2020-03-01\n"},
	} {
		if _, err := runFitNeighbours(t, "sales.csv", tt[0], tt[1:]...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("fit neighbours %q = %v; want %q", tt, err, want)
		}
	}
}
