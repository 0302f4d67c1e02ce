package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/testing/process"
)

// mustRun runs a command that has to work.
func mustRun(t *testing.T, args ...string) {
	t.Helper()
	if code, out, errs := run(t, args...); code != exitDone {
		t.Fatalf("%v = %d: %s%s", args, code, out, errs)
	}
}

// awaitCustomer waits until what is said of a person holds a text.
func awaitCustomer(t *testing.T, n *process.Node, who, want string) {
	t.Helper()
	process.Until(t, process.Patience, who+" with "+want, func() bool {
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

// Who was stored under an earlier version of the key, and before there was a phone region,
// is still found, can withdraw consent, and is erased with all that was linked with him.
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
	if code, out := n.Client("erase", "phone:+8613800138000", "--no-wait"); code != exitDone || !strings.Contains(out, "key was rotated") {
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
		if code := p.End(); code != exitFailed || !strings.Contains(p.Output(), "pseudonym key's fingerprint") {
			t.Errorf("serve with %s, which lacks a version in use = %d: %s", key, code, p.Output())
		}
	}
}
