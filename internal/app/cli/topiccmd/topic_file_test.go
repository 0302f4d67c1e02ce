package topiccmd

import (
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
)

func TestTopicFileKeepsWhatIsWritten(t *testing.T) {
	got, err := readTopicFile(strings.NewReader(`---
topic: a
input: stock
start: 2026-11-21T06:00:00Z
mapping: {base: &base {007: 012, day: 2026-11-21}, more: {<<: *base, id: 12345678901234567890123, price: 1.50, on: true}}
---
{topic: b, input: sales, start: 12}
---
`), "-")
	want := []connectors.Topic{{Name: "a", Input: "stock", Start: "2026-11-21T06:00:00Z",
		Mapping: `{"base":{"007":"012","day":"2026-11-21"},"more":{"007":"012","day":"2026-11-21","id":12345678901234567890123,"on":true,"price":1.50}}`},
		{Name: "b", Input: "sales", Start: "12"}}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("readTopicFile = %+v, %v; want %+v", got, err, want)
	}
	for text, want := range map[string]string{"# nothing": "defines no topic", "- a": "topic and input are required", "{topic: a, inptu: b}": `"inptu" is unknown`,
		"{topic: a, input: b}\n---\n{topic: a, input: c}": "defined twice", "{topic: a, topic: b}": "already defined", "mapping: &a [*a]": "itself"} {
		if _, err := readTopicFile(strings.NewReader(text), "-"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v; want %q", text, err, want)
		}
	}
}
