package index

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/state"
)

func buildSegment() *segment {
	var b builder
	for n := range 10 {
		b.key = fmt.Sprint("person-", n)
		b.Add("alert", 1)
		b.Tag("customer", b.key)
		b.ReadAgain(state.Time(n) * state.Minute)
	}
	g := &segment{}
	g.replaceKeys(nil, &b.segment)
	return g
}

func TestReplacedKeyLeavesNothingInMemory(t *testing.T) {
	g := buildSegment()
	g.replaceKeys([]string{"person-3"}, &segment{})
	for key, want := range map[string]bool{"person-3": false, "person-4": true} {
		tag := binary.LittleEndian.AppendUint32(nil, hashTag("customer", key))
		if hasKey, hasTag := bytes.Contains(g.records, []byte(key)), bytes.Contains(g.records, tag); hasKey != want || hasTag != want {
			t.Errorf("%s: its key is there: %t, its tag: %t; want %t", key, hasKey, hasTag, want)
		}
	}
}

func TestKeysComeDueAfterTheirTime(t *testing.T) {
	g := buildSegment()
	g.replaceKeys([]string{"person-0"}, &segment{})
	if got, want := g.appendDue(nil, 3*state.Minute), []string{"person-1", "person-2"}; !slices.Equal(got, want) {
		t.Errorf("appendDue(3 minutes) = %v; want %v", got, want)
	}
}
