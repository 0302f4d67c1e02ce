package replay

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/dataset"
)

func writeFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "f")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestDataSetsSavedBySpreadsheets(t *testing.T) {
	resave := strings.NewReplacer(",", ";", ".", ",", "\n", "\r\n", "é", "\xe9").Replace
	const clicks = rees46Header + "\n2019-10-01 00:00:04 UTC,view,1,2,,é,35.70,5,s1\n"
	for _, c := range []struct {
		read             func(string, Options) (*Script, error)
		published, saved string
	}{
		{UCI, sample, resave(sample)},
		{REES46, clicks, strings.Replace(resave(clicks), "35,70", "35,7", 1)},
		{CDNOW, " 00004 0001 19970101  10   29.30\n", "4;1;19970101;1E+01;29,3\r\n"},
	} {
		want, err := c.read(writeFile(t, c.published), Options{})
		if err != nil {
			t.Fatal(err)
		}
		got, err := c.read(writeFile(t, "Export\r\n\r\n"+c.saved), Options{})
		if err != nil || !reflect.DeepEqual(got.Events, want.Events) || len(got.Notes) == 0 {
			t.Errorf("%s = %+v, %v; want the published events and a note", want.Name, got, err)
		}
	}
}

func TestUCIAccountsForEveryRow(t *testing.T) {
	s, err := UCI(dataset.Path(t, "uci-online-retail"), Options{})
	if err != nil {
		t.Fatal(err)
	}
	got := s.Totals
	want := Totals{Rows: 431_673, Invoices: 21_423, Orders: 17_002, BadRows: 1_169 + 3, Cancelled: got.Cancelled, Returned: got.Returned,
		NoOrder: got.NoOrder, Amount: 7_852_323_674_000}
	if got != want {
		t.Errorf("totals = %+v; want %+v", got, want)
	}
	if n := got.Cancelled + got.Returned + got.NoOrder; n != 7_852 {
		t.Errorf("cancellation lines = %d; want 7852", n)
	}
	t.Logf("%d events; cancellation lines: %d cancel, %d return, %d have no order", len(s.Events), got.Cancelled, got.Returned, got.NoOrder)
	for i := 1; i < len(s.Events); i++ {
		if s.Events[i].Time.Before(s.Events[i-1].Time) {
			t.Fatalf("event %d is out of order", i)
		}
	}
}

const sample = `InvoiceNo,StockCode,Description,Quantity,InvoiceDate,UnitPrice,CustomerID,Country
1,A,,3,2011-01-01 10:00:00,1.25,7.0,France
1,B,,-2,2011-01-01 10:00:00,0,7.0,France
1,A,,4,2011-01-01 10:01:00,1.25,7.0,France
C2,A,,-5,2011-01-01 11:00:00,1.25,7.0,France
C3,A,,-2,2011-01-03 11:00:00,1.25,7.0,France
C4,A,,-1,2011-01-03 11:00:00,1.25,7.0,France
A5,X,,1,2011-01-04 11:00:00,-9.5,,France
`

func script(t *testing.T, opts Options) *Script {
	t.Helper()
	path := filepath.Join(t.TempDir(), "rows.csv")
	if err := os.WriteFile(path, []byte(sample), 0o644); err != nil {
		t.Fatal(err)
	}
	s, err := UCI(path, opts)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestInvoicesBecomeEvents(t *testing.T) {
	s := script(t, Options{})
	var got []string
	for _, e := range s.Events {
		if e.Topic == "sales" {
			got = append(got, string(e.Value))
		}
	}
	want := []string{
		`"id":"1/2",`, // the bad row travels alone, before its order of the same minute
		`"lines":[{"line":1,"quantity":3,"sku":"A","unit_price":"1.25"},{"line":3,"quantity":4,"sku":"A","unit_price":"1.25"}],"location":"london","order":"1"}`,
		`"type":"order.cancelled","time":"2011-01-01T11:00:00Z","currency":"GBP","document":"C2/1","lines":[{"line":1,"quantity":3,"sku":"A","unit_price":"1.25"},{"line":3,"quantity":2`,
		`"type":"order.shipped","time":"2011-01-02T10:00:00Z"`,
		`"type":"return.received","time":"2011-01-03T11:00:00Z","channel":"own_online","currency":"GBP","document":"C3/1","lines":[{"line":3,"quantity":2`,
		`"document":"C4/1","lines":[{"line":1,"quantity":1,"sku":"A","unit_price":"1.25"}],"location":"london"}`,
		`"type":"account.adjusted"`,
	}
	if len(got) != len(want) {
		t.Fatalf("sales events = %d; want %d:\n%s", len(got), len(want), strings.Join(got, "\n"))
	}
	for i := range want {
		if !strings.Contains(got[i], want[i]) {
			t.Errorf("event %d = %s; want it to hold %s", i, got[i], want[i])
		}
	}
	if again := script(t, Options{}); !bytes.Equal(again.Events[3].Value, s.Events[3].Value) {
		t.Errorf("a second run differs: %s, %s", again.Events[3].Value, s.Events[3].Value)
	}
}

func TestCancellationNamesTheLineWithItsPrice(t *testing.T) {
	s, err := UCI(writeFile(t, `InvoiceNo,StockCode,Description,Quantity,InvoiceDate,UnitPrice,CustomerID,Country
1,A,,1,2011-01-01 10:00:00,1.25,7.0,France
1,A,,1,2011-01-01 10:00:00,2.50,7.0,France
C2,A,,-1,2011-01-01 11:00:00,2.50,7.0,France
`), Options{})
	if err != nil {
		t.Fatal(err)
	}
	const want = `"document":"C2/1","lines":[{"line":2,"quantity":1,"sku":"A","unit_price":"2.50"}]`
	if !slices.ContainsFunc(s.Events, func(e Event) bool { return bytes.Contains(e.Value, []byte(want)) }) {
		t.Errorf("no event has %s", want)
	}
}
