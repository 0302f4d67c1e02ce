package index

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/operators"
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
	g.replaceKeys(nil, &b)
	return g
}

func TestReplacedKeyLeavesNothingInMemory(t *testing.T) {
	g := buildSegment()
	g.replaceKeys([]string{"person-3"}, &builder{})
	for key, want := range map[string]bool{"person-3": false, "person-4": true} {
		tag := binary.LittleEndian.AppendUint32(nil, hashTag("customer", key))
		if hasKey, hasTag := bytes.Contains(g.records, []byte(key)), bytes.Contains(g.records, tag); hasKey != want || hasTag != want {
			t.Errorf("%s: its key is there: %t, its tag: %t; want %t", key, hasKey, hasTag, want)
		}
	}
}

func TestKeysComeDueAfterTheirTime(t *testing.T) {
	g := buildSegment()
	g.replaceKeys([]string{"person-0"}, &builder{})
	if got, want := g.appendDue(nil, 3*state.Minute), []string{"person-1", "person-2"}; !slices.Equal(got, want) {
		t.Errorf("appendDue(3 minutes) = %v; want %v", got, want)
	}
}

// keyReader is a reader without rows.
type keyReader struct {
	operators.Reader
	key string
}

func (r keyReader) Key() string { return r.key }

func TestEditionKeepsItemsUntilOneIsDropped(t *testing.T) {
	g, reads := &segment{}, 0
	update := func(edition uint64, at, since state.Time, wantReads int, wantTimes ...state.Time) {
		t.Helper()
		b := builder{known: g.editions, since: since}
		b.readKey(keyReader{key: "mug"}, func(_ operators.Reader, to operators.Listing) {
			if !operators.KeepItems(to, edition, at) {
				reads++
				to.Add("mug", at)
			}
		})
		g.replaceKeys([]string{"mug"}, &b)
		var times []state.Time
		for _, e := range g.entries {
			times = append(times, e.time)
		}
		if reads != wantReads || !slices.Equal(times, wantTimes) {
			t.Fatalf("%d reads, and items at %d; want %d and %d", reads, times, wantReads, wantTimes)
		}
	}
	update(1, 10, 0, 1, 10)
	update(1, 20, 0, 1, 20)
	update(1, 15, 0, 1, 20)
	update(2, 15, 0, 2, 15)
	update(0, 16, 0, 3, 16)
	update(2, 17, 0, 4, 17)
	g.deleteEntries(func(*entry) bool { return true }) // as when the memory is full
	update(2, 18, 30, 5)
	update(2, 30, 30, 6, 30)
	update(2, 31, 30, 6, 31)
}
