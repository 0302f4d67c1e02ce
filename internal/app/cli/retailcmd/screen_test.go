package retailcmd

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
)

// What could not be applied is said on the screen of dev, however much of it there is,
// without filling it.
func TestScreenDeadLetters(t *testing.T) {
	var out strings.Builder
	s := newScreen(&out, false)
	letter := func(i int) {
		value := fmt.Sprintf(`{"type":"message.dead_lettered","time":"2026-11-22T16:40:38Z","reason":"channel_unknown","failed":"order.placed",
			"origin":{"topic":"retail.sales","partition":1,"offset":%d,"id":"web-%[1]d"},"fields":{"field":"channel","channel":"fax"}}`, i)
		var r outputRecord
		if err := json.Unmarshal([]byte(value), &r); err != nil {
			t.Fatal(err)
		}
		s.printRecord(&r)
	}
	for i := range 100 {
		letter(i)
	}
	const want = "web-4      dead letter  order.placed from retail.sales/1@4: channel_unknown, field channel\n"
	if got := out.String(); !strings.Contains(got, want) || strings.Count(got, "\n") != deadLettersPerWindow+1 || !strings.Contains(got, "and more: 'anabranch dead-letters list'") {
		t.Errorf("screen =\n%swant %d letters such as\n%sand where the others are", got, deadLettersPerWindow, want)
	}
	s.windowStart = time.Now().Add(-2 * deadLetterWindow)
	letter(100)
	if !strings.Contains(out.String(), "web-100") {
		t.Errorf("screen =\n%swant letters to be shown again after %v", out.String(), deadLetterWindow)
	}
}

func TestScreenSaysHowMuchAnOrderGot(t *testing.T) {
	const (
		whole = `{"sku":"mug","quantity":9,"outcome":"allocated","parts":[{"location":"a","quantity":9}]}`
		none  = `{"sku":"lamp","quantity":2,"outcome":"failed","reason":"short"}`
	)
	for lines, want := range map[string]string{
		whole: "allocated    9 × mug from a",
		none:  "failed       0 of 2 × lamp – short",
		`{"sku":"fee","quantity":1,"outcome":"allocated","without_stock":true}`:                                                               "allocated    1 × fee",
		`{"sku":"mug","quantity":2,"outcome":"allocated","bundle":{"sku":"set","unit_price":"9.50"},"parts":[{"location":"a","quantity":2}]}`: "allocated    2 × mug of set from a",
		whole + "," + none: "partial      9 × mug from a; 0 of 2 × lamp – short",
		`{"sku":"mug","quantity":9,"outcome":"allocated","reason":"short","parts":[{"location":"a","quantity":8}]}`:   "partial      8 of 9 × mug from a – short",
		`{"sku":"mug","quantity":9,"outcome":"backordered","reason":"short","parts":[{"location":"a","quantity":8}]}`: "partial      8 of 9 × mug from a, the rest backordered – short",
		`{"sku":"mug","quantity":9,"outcome":"backordered","reason":"short"}`:                                         "backordered  9 × mug – short",
	} {
		var r outputRecord
		if err := json.Unmarshal([]byte(`{"type":"allocation.decided","lines":[`+lines+`]}`), &r); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if newScreen(&out, false).printRecord(&r); !strings.HasSuffix(out.String(), want+"\n") {
			t.Errorf("screen =\n%swant it to end in %q", out.String(), want)
		}
	}
}
