package toolcmd

import (
	"os"
	"path/filepath"
	"testing"

	"anabranch.dev/bench/replay"
)

// A customer is one whichever of their identifiers stands first, and a product has its
// category also if it was described after it was sold.
func TestReadPurchases(t *testing.T) {
	path := filepath.Join(t.TempDir(), "sales.jsonl")
	if err := os.WriteFile(path, []byte(`
{"type":"sale.completed","time":"2026-01-01T09:00:00Z","customer":[{"type":"phone","value":"1"},{"type":"loyalty","value":"L1"}],"lines":[{"sku":"a","quantity":2,"unit_price":"1.50"}]}
{"type":"sale.completed","time":"2026-01-02T09:00:00Z","customer":[{"type":"loyalty","value":"L1"}],"lines":[{"sku":"a","quantity":1,"unit_price":1.5}]}
{"type":"sale.completed","time":"2026-01-02T09:00:00Z","lines":[{"sku":"a","quantity":1,"unit_price":"1.50"}]}
{"type":"sale.completed","lines":[{"sku":"a","quantity":1}]}
{"type":"product","time":"2026-02-01T09:00:00Z","sku":"a","category":"tea"}
`), 0o600); err != nil {
		t.Fatal(err)
	}
	lines, err := readPurchases("events", path)
	if err != nil || len(lines) != 2 {
		t.Fatalf("readPurchases = %d lines, %v; want 2", len(lines), err)
	}
	for i := range lines {
		if l := &lines[i]; l.Customer != "loyalty:L1" || l.Category != "tea" {
			t.Errorf("line %d is of %s and %q; want loyalty:L1 and tea", i, l.Customer, l.Category)
		}
	}
}

func TestParsePurchase(t *testing.T) {
	for line, ok := range map[string]bool{
		`"quantity":2.0,"unit_price":15e-1`:       true,
		`"quantity":2,"unit_price":"1,50"`:        false,
		`"quantity":2,"unit_price":"NaN"`:         false,
		`"quantity":2`:                            false,
		`"quantity":899999,"unit_price":15000000`: false,
	} {
		p, err := parsePurchase(&replay.Event{Value: []byte(`{"specversion":"1.0","type":"order.placed","data":{"customer":[{"type":"loyalty","value":"L1"}],"lines":[{` + line + `}]}}`)})
		if (err == nil) != ok || ok && p.toValueLines(nil)[0].Paid.String() != "3.00" {
			t.Errorf("parsePurchase(%s) = %+v, %v; want it taken, as 3.00: %t", line, p, err, ok)
		}
	}
}
