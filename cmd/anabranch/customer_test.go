package main

import (
	"bufio"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/process"
)

const (
	customerPhone  = "+86 138 0013 8000"
	customerCookie = "ck-5-of-someone"
)

// One person's way, told through the API and read back by the commands: she looks at
// glasses at home, logs in, comes to the shop and is recognised there; somebody is told,
// and she is erased in the end.
func TestDevCustomer(t *testing.T) {
	d := process.StartDev(t, "--no-sample")
	alerts := offers(t, d, "tell_guide")
	now := time.Now().UTC()
	at := func(ago time.Duration) string { return now.Add(-ago).Format(time.RFC3339Nano) }
	phone, cookie := `{"type":"phone","value":"`+customerPhone+`"}`, `{"type":"cookie","value":"`+customerCookie+`"}`
	for i, e := range []string{
		`"type":"location","time":"` + at(time.Hour) + `","location":"sanlitun","kind":"store","channel":"own_store","lat":39.93,"lon":116.45,"timezone":"Asia/Shanghai","pools":["store"]`,
		`"type":"staff","time":"` + at(time.Hour) + `","staff":"g-12","location":"sanlitun","role":"guide"`,
		`"type":"stock.counted","time":"` + at(time.Hour) + `","sku":"glasses-7","location":"sanlitun","pool":"store","quantity":2,"document":"k-1"`,
		`"type":"product.viewed","time":"` + at(5*time.Minute) + `","channel":"own_online","sku":"glasses-7","category":"eyewear","brand":"Halda","session":"s-1","customer":[` + cookie + `]`,
		`"type":"identity.linked","time":"` + at(4*time.Minute) + `","authenticated":true,"rule":"login","identifiers":[` + phone + `,` + cookie + `]`,
		`"type":"consent.changed","time":"` + at(3*time.Minute) + `","purpose":"marketing","granted":true,"identifiers":[` + phone + `]`,
	} {
		d.Submit(fmt.Sprintf(`{"id":"e-%d","source":"test",%s}`, i, e))
	}
	until(t, d, []string{"glasses-7", "phone:", "cookie:", "marketing"}, "get", "customer", "phone:"+customerPhone)
	d.Submit(`{"id":"scan-1","source":"test","type":"code.scanned","time":"` + at(0) + `","code":"door","channel":"own_store","location":"sanlitun","customer":[` + phone + `]}`)
	id := <-alerts
	until(t, d, []string{"tell_guide", "g-12", "returning_browser", "offered", "scan-1"}, "get", "alert", id)
	until(t, d, []string{"in sanlitun", "glasses-7", "seen 1 time", "tell_guide"}, "get", "customer", "cookie:"+customerCookie)
	until(t, d, []string{"ship_or_hold", "nothing", "stock.asked at sanlitun"}, "action", "next", "phone:"+customerPhone, "--sku", "glasses-7")
	if code, out := d.Client("erase", "phone:"+customerPhone); code != exitDone {
		t.Fatalf("erase = %d: %s", code, out)
	}
	for _, id := range []string{"phone:" + customerPhone, "cookie:" + customerCookie} {
		process.Until(t, process.Patience, id+" is erased", func() bool {
			code, out := d.Client("get", "customer", id)
			return code == exitFailed && strings.Contains(out, "person_erased")
		})
	}
	if code, out := d.Client("get", "customer", "phone:+8613900139000"); code != exitFailed || !strings.Contains(out, "404 not_found") || strings.Contains(out, "139001") {
		t.Errorf("somebody unknown = %d: %s", code, out)
	}
	if strings.Contains(d.Output(), customerCookie) || strings.Contains(d.Output(), "13800138000") {
		t.Errorf("the log names her:\n%s", d.Output())
	}
}

// until runs a command until it says all that is wanted, and never an identifier.
func until(t *testing.T, d *process.Dev, wanted []string, args ...string) (out string) {
	t.Helper()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%v said last:\n%s", args, out)
		}
	})
	process.Until(t, process.Patience, fmt.Sprintf("%v to say %q", args, wanted), func() bool {
		var code int
		code, out = d.Client(args...)
		return code == exitDone && !slices.ContainsFunc(wanted, func(text string) bool { return !strings.Contains(out, text) })
	})
	for _, raw := range []string{customerCookie, customerPhone, "13800138000"} {
		if strings.Contains(out, raw) {
			t.Errorf("%v names her:\n%s", args, out)
		}
	}
	return out
}

// offers gives the ids of alerts with an action that are told from now on. By day there
// are others: she is welcomed herself unless it is night in Shanghai.
func offers(t *testing.T, d *process.Dev, action string) <-chan string {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), "GET", "http://"+d.HTTP+"/v1/live?types=action.offered", nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	ids, done := make(chan string, 100), make(chan struct{})
	go func() {
		defer close(done)
		defer close(ids)
		id := ""
		for lines := bufio.NewScanner(resp.Body); lines.Scan(); {
			if line, ok := strings.CutPrefix(lines.Text(), "id: "); ok {
				id = line
			} else if strings.HasPrefix(lines.Text(), "data: ") && strings.Contains(lines.Text(), `"action":"`+action+`"`) {
				ids <- id
			}
		}
	}()
	t.Cleanup(func() {
		if err := resp.Body.Close(); err != nil {
			t.Error(err)
		}
		<-done
	})
	return ids
}
