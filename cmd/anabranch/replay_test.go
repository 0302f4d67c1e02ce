package main

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/process"
)

const tryOnStory = `
{"id":"1","source":"s","type":"location","time":"DAYT09:00:00Z","location":"shop","kind":"store","channel":"own_store"}
{"id":"2","source":"s","type":"reader","time":"DAYT09:00:00Z","reader":"r","antenna":1,"location":"shop","zone":"z","role":"fitting"}
{"id":"3","source":"s","type":"product","time":"DAYT09:00:00Z","sku":"shirt","gtin":"0614141001019"}
{"id":"4","source":"s","type":"no.such.type","time":"DAYT09:00:00Z"}
{"id":"5","source":"s","type":"staff.assisted","time":"DAYT09:10:00Z","staff":"g","customer":[{"type":"loyalty","value":"L-1"}],"channel":"own_store","location":"shop","sku":"shirt","kind":"fitting"}
{"id":"6","source":"s","type":"tag.read","time":"DAYT09:11:00Z","epc":"3034257BF400194000001389","reader":"r","antenna":1}
{"type":"track","event":"Product Viewed","messageId":"m","timestamp":"DAYT09:11:05Z","anonymousId":"a","properties":{"sku":"shirt"}}
`

func TestReplay(t *testing.T) {
	t.Parallel()
	story := strings.ReplaceAll(tryOnStory, "DAY", time.Now().AddDate(0, 0, -2).Format(time.DateOnly))
	file := clitest.WriteFile(t, t.TempDir(), "events.jsonl", story)
	past := process.StartDev(t, "--clock", "replay", "--no-sample", "--quiet")
	wall := process.StartDev(t, "--no-sample", "--quiet")
	expect := func(d *process.Dev, code int, pattern string, args ...string) {
		t.Helper()
		if got, out := d.RunCommand(args...); got != code || !regexp.MustCompile("(?s)"+pattern).MatchString(out) {
			t.Fatalf("%v = %d: %s\nwant %d: %s", args, got, out, code, pattern)
		}
	}
	expect(past, 1, "not the Kafka that", "replay", "events", file, "--kafka", wall.Kafka)
	for _, d := range []*process.Dev{past, wall} {
		expect(d, 0, `jsonl:5: type.* 7 +7 +6 +0 +1 `, "replay", "events", file)
		expect(d, 0, ` 0 +0 +0 +0 +0 .*left out: 7 events that are on the topics`, "replay", "events", file)
	}
	expect(past, 0, "tried_on", "get", "customer", "loyalty:L-1", "-o", "json")

	// A record from after the last mark blocks its partition.
	producer, err := kafka.NewProducer(kafka.Config{Brokers: []string{past.Kafka}})
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	late := connectors.OutRecord{Topic: "retail.sales", Value: []byte(`{"type":"replay.mark","time":"2999-01-01T00:00:00Z"}`)}
	if err := producer.Produce(t.Context(), late, 0); err != nil {
		t.Fatal(err)
	}
	if err := producer.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
	expect(past, 1, `no progress for 2s.*retail.sales/0`, "replay", "events", file, "--stall-timeout", "2s")
}
