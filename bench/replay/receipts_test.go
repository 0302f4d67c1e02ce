package replay

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/internal/testing/dataset"
)

func parseMillionths(text string) (int64, error) {
	if n, ok := textfile.ParseMillionths(text); ok {
		return n, nil
	}
	return 0, fmt.Errorf("%q is no number", text)
}

// sumReceipts adds up a script's receipts, in millionths.
func sumReceipts(t *testing.T, s *Script) (receipts int, sum int64) {
	t.Helper()
	for _, e := range s.Events {
		if e.Topic != "sales" {
			continue
		}
		var sale struct {
			Receipt string
			Lines   []struct {
				Quantity  int64
				UnitPrice string `json:"unit_price"`
			}
		}
		if err := json.Unmarshal(e.Value, &sale); err != nil {
			t.Fatal(err)
		}
		for _, l := range sale.Lines {
			price, err := parseMillionths(l.UnitPrice)
			if err != nil {
				t.Fatal(err)
			}
			if strings.Contains(sale.Receipt, "/row-") { // a bad row says what was paid in all
				l.Quantity = 1
			}
			sum += l.Quantity * price
		}
		receipts++
	}
	return receipts, sum
}

func inOrder(t *testing.T, s *Script) {
	t.Helper()
	for i := 1; i < len(s.Events); i++ {
		if s.Events[i].Time.Before(s.Events[i-1].Time) {
			t.Fatalf("event %d is out of order", i)
		}
	}
}

func TestCDNOW(t *testing.T) {
	s, err := CDNOW(dataset.Path(t, "cdnow"), Options{})
	if err != nil {
		t.Fatal(err)
	}
	inOrder(t, s)
	if want := (Totals{Rows: 6919, Invoices: 6919, BadRows: s.Totals.BadRows, Amount: 244_091_940_000}); s.Totals != want {
		t.Errorf("totals = %+v; want %+v", s.Totals, want)
	}
	if n, sum := sumReceipts(t, s); n != 6919 || sum != s.Totals.Amount {
		t.Errorf("%d receipts of %d millionths; want 6919 of %d", n, sum, s.Totals.Amount)
	}
	first := string(s.Events[0].Value)
	for _, want := range []string{`"time":"1997-01-01T12:00:00Z"`, `"type":"sale.completed"`, `"channel":"own_online"`, `"customer":[{"type":"loyalty","value":"00004"}]`,
		`"lines":[{"line":1,"quantity":2,"sku":"cd","unit_price":"14.665"}]`} {
		if !strings.Contains(first, want) {
			t.Errorf("first event = %s; want it to hold %s", first, want)
		}
	}
	t.Logf("%d rows make no sense", s.Totals.BadRows)
}

func TestCompleteJourney(t *testing.T) {
	s, err := CompleteJourney(dataset.Path(t, "completejourney"), Options{})
	if err != nil {
		t.Fatal(err)
	}
	inOrder(t, s)
	if s.Totals.Rows != 75_000 {
		t.Errorf("%d rows; want 75000", s.Totals.Rows)
	}
	if _, sum := sumReceipts(t, s); sum != s.Totals.Amount {
		t.Errorf("receipts add up to %d millionths; want the %d of all rows", sum, s.Totals.Amount)
	}
	t.Logf("%+v, %d events", s.Totals, len(s.Events))
	again, err := CompleteJourney(dataset.Path(t, "completejourney"), Options{})
	if err != nil {
		t.Fatal(err)
	}
	for i := range s.Events {
		if string(s.Events[i].Value) != string(again.Events[i].Value) {
			t.Fatalf("event %d of a second reading differs", i)
		}
	}
}

func TestRowsThatDoNotDivide(t *testing.T) {
	var r receipt
	r.addPurchase("a", 3, 10_000_000)
	got, err := json.Marshal(r.lines)
	if err != nil {
		t.Fatal(err)
	}
	want := `[{"line":1,"quantity":2,"sku":"a","unit_price":"3.333333"},{"line":2,"quantity":1,"sku":"a","unit_price":"3.333334"}]`
	if string(got) != want {
		t.Errorf("lines = %s; want %s", got, want)
	}
}

func TestSpoiltDataSets(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"columns", " 00004 0001 19970101 2\n", "1: 4 columns"},
		{"date", " 00004 0001 19971341 2 3.00\n", "1: date"},
		{"dollars", " 00004 0001 19970101 2 3.00\n 00004 0001 19970101 2 x\n", "2: dollars"},
	} {
		if _, err := CDNOW(writeFile(t, c.text), Options{}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v; want %q", c.name, err, c.want)
		}
	}
	j := &journey{script: &Script{}, baskets: map[string]*receipt{}, sold: map[string]bool{}}
	if err := j.readTransactions(writeFile(t, "a,b\n")); err == nil || !strings.Contains(err.Error(), "want the header household_id") {
		t.Errorf("a table of something else: error %v", err)
	}
	if _, err := CDNOW(t.TempDir(), Options{}); err == nil {
		t.Error("a folder without the file gave no error")
	}
}
