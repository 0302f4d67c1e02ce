package main

import (
	"bufio"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

const (
	customerPhone  = "+86 138 0013 8000"
	customerCookie = "ck-5-of-someone"
)

// A customer browses at home, logs in and is recognised in a store, where a guide is
// alerted. Then they are erased.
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
	if code, out := d.RunCommand("erase", "phone:"+customerPhone); code != ui.ExitOK {
		t.Fatalf("erase = %d: %s", code, out)
	}
	for _, id := range []string{"phone:" + customerPhone, "cookie:" + customerCookie} {
		process.WaitUntil(t, process.Timeout, id+" is erased", func() bool {
			code, out := d.RunCommand("get", "customer", id)
			return code == ui.ExitFailed && strings.Contains(out, "person_erased")
		})
	}
	if code, out := d.RunCommand("get", "customer", "phone:+8613900139000"); code != ui.ExitFailed || !strings.Contains(out, "404 not_found") || strings.Contains(out, "139001") {
		t.Errorf("somebody unknown = %d: %s", code, out)
	}
	if strings.Contains(d.Output(), customerCookie) || strings.Contains(d.Output(), "13800138000") {
		t.Errorf("the log names the customer:\n%s", d.Output())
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
	process.WaitUntil(t, process.Timeout, fmt.Sprintf("%v to say %q", args, wanted), func() bool {
		var code int
		code, out = d.RunCommand(args...)
		return code == ui.ExitOK && !slices.ContainsFunc(wanted, func(text string) bool { return !strings.Contains(out, text) })
	})
	for _, raw := range []string{customerCookie, customerPhone, "13800138000"} {
		if strings.Contains(out, raw) {
			t.Errorf("%v names the customer:\n%s", args, out)
		}
	}
	return out
}

// offers gives the ids of alerts with an action that are told from now on. By day there
// are others: the customer is welcomed directly unless it is night in Shanghai.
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

// Files are swept though nothing else happens in the cluster.
func TestDevEraseIdle(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, nodes := range []string{"1", "3"} {
		d := process.StartDev(t, "--no-sample", "--nodes", nodes)
		process.WaitUntil(t, process.Timeout, "ready", func() bool { return d.Status().Ready })
		if code, out := d.RunCommand("erase", "loyalty:7"); code != ui.ExitOK || strings.Count(out, ": done") < len(d.Status().Nodes) {
			t.Errorf("erase on an idle cluster of %s = %d: %s; want it done", nodes, code, out)
		}
		d.Interrupt()
	}
}

// awaitCustomer waits until what is said of a person holds a text.
func awaitCustomer(t *testing.T, n *process.Node, who, want string) {
	t.Helper()
	process.WaitUntil(t, process.Timeout, who+" with "+want, func() bool {
		_, out, errs := run(t, "get", "customer", who, "-o", "json", "--addr", n.HTTP)
		return strings.Contains(strings.ReplaceAll(out+errs, " ", ""), want)
	})
}

func produceRecord(t *testing.T, broker, topic, value string) {
	t.Helper()
	p, err := kafka.NewProducer(kafka.Config{Brokers: []string{broker}})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	if err := errors.Join(p.Produce(t.Context(), connectors.OutRecord{Topic: topic, Value: []byte(value)}, 0), p.Flush(t.Context())); err != nil {
		t.Fatal(err)
	}
}

// A customer stored under an earlier key version, and before there was a phone region,
// is still found, can withdraw consent, and is erased with all their links.
func TestEraseAfterRotationAndRegion(t *testing.T) {
	dir, broker := t.TempDir(), startKafka(t)
	configWith := func(privacy string) string {
		return serveConfig(t, dir, "n1", broker, "privacy: {pseudonym_key_file: "+dir+"/"+privacy+"}\n")
	}
	link := func(phone, device string) string {
		return fmt.Sprintf(`{"id":%q,"type":"identity.linked","rule":"login","authenticated":true,
			"identifiers":[{"type":"phone","value":%q},{"type":"device","value":%q}]}`, rand.Text(), phone, device)
	}
	mustRun(t, "key", "create", dir+"/1.key")
	n := process.StartServe(t, configWith("1.key"))
	n.Submit(link("13800138000", "old"))
	n.Submit(link("13800138001", "neighbour"))
	n.Terminate()

	mustRun(t, "key", "rotate", dir+"/1.key", dir+"/2.key", "--after", "0s")
	n = process.StartServe(t, configWith("2.key, phone_region: CN"))
	awaitCustomer(t, n, "phone:+8613800138000", `"device:`)
	n.Submit(link("1380 013 8000", "new"))
	n.Submit(`{"id":"w-1","type":"consent.changed","purpose":"marketing","granted":false,"identifiers":[{"type":"phone","value":"13800138000"}]}`)
	awaitCustomer(t, n, "device:old", `"granted":false`)
	awaitCustomer(t, n, "device:new", `"granted":false`)
	produceRecord(t, broker, "retail.identities", fmt.Sprintf(`{"id":"w-2","source":"crm","time":%q,"type":"consent.changed",
		"purpose":"marketing","granted":false,"identifiers":[{"type":"phone","value":"13800138001"}]}`, time.Now().Format(time.RFC3339Nano)))
	awaitCustomer(t, n, "device:neighbour", `"granted":false`)
	if code, out := n.RunCommand("erase", "phone:+8613800138000", "--no-wait"); code != ui.ExitOK || !strings.Contains(out, "key was rotated") {
		t.Fatalf("erase = %d: %s", code, out)
	}
	awaitCustomer(t, n, "device:old", "person_erased")
	awaitCustomer(t, n, "device:new", "person_erased")
	awaitCustomer(t, n, "device:neighbour", `"phone:`)
	n.Terminate()

	mustRun(t, "verify", dir+"/n1")
	mustRun(t, "key", "rotate", dir+"/1.key", dir+"/other.key")
	for _, key := range []string{"1.key", "other.key"} {
		p := process.Start(t, "serve", "--config", configWith(key))
		if code := p.AwaitExit(); code != ui.ExitFailed || !strings.Contains(p.Output(), "pseudonym key's fingerprint") {
			t.Errorf("serve with %s, which lacks a version in use = %d: %s", key, code, p.Output())
		}
	}
}
