package nexmark_test

import (
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/docs/nexmark"
	"anabranch.dev/engine/program"
	"anabranch.dev/engine/program/programtest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

var start = time.Date(2026, 6, 1, 10, 0, 0, 0, time.UTC)

func require(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func nameType(e nexmark.Event) string { return strings.ToLower(reflect.TypeOf(e.Value).Elem().Name()) }

// Two groups take a backlog that is out of order by up to eight seconds.
func TestQueries(t *testing.T) {
	t.Parallel()
	events := slices.Collect(nexmark.Generate(1, start, 50, 3000))
	want, random := nexmark.ComputeReference(events), rand.New(rand.NewPCG(1, 1))
	for part := range slices.Chunk(events, 400) {
		random.Shuffle(len(part), reflect.Swapper(part))
	}
	plan, err := nexmark.Plan(nexmark.Queries...)
	require(t, err)
	rig, err := operatortest.NewRigOf(2, plan, state.TimeOf(start)+state.Hour)
	require(t, err)
	encoder, err := wire.NewEncoder(wire.EncoderConfig{Cluster: "test"})
	require(t, err)
	got := map[string][][]byte{}
	rig.Emitted = func(r *operators.Record) {
		value, err := encoder.Value(r)
		require(t, err)
		got[r.Topic] = append(got[r.Topic], value)
	}
	for _, e := range events {
		_, err := rig.Tell(nameType(e), e.Value.(state.Visitable), operatortest.Envelope{Time: state.TimeOf(e.Time)})
		require(t, err)
	}
	rig.LetIdle()
	_, err = rig.Step(state.Minute)
	require(t, err)
	require(t, nexmark.CheckResults(got["dead-letters"], nil))
	for _, q := range nexmark.Queries {
		if err := nexmark.CheckResults(got[q], want[q]); err != nil || len(want[q]) < 2 {
			t.Errorf("%s, with %d results: %v", q, len(want[q]), err)
		} else if rest := got[q][1:]; nexmark.CheckResults(rest, want[q]) == nil || nexmark.CheckResults(append(rest, rest[0]), want[q]) == nil {
			t.Errorf("%s: a missing or doubled result passes", q)
		}
	}
}

// Nothing follows the events, so only the leader's heartbeats can close their auctions.
func TestSilentNodeEmitsResults(t *testing.T) {
	t.Parallel()
	s := programtest.Start(t, program.Config{Plan: func() (*topology.Plan, error) { return nexmark.Plan("q6") }})
	events := slices.Collect(nexmark.Generate(1, time.Now(), 10_000, 500))
	var records []string
	for _, e := range events {
		records = append(records, string(e.JSON))
	}
	s.Send("events", records...)
	want, got := nexmark.ComputeReference(events)["q6"], [][]byte{[]byte(s.Next("q6"))}
	for len(got) < len(want) {
		got = append(got, []byte(s.Next("q6")))
	}
	require(t, nexmark.CheckResults(got, want))
}

func TestGenerate(t *testing.T) {
	drawEvents := func(seed uint64) []nexmark.Event { return slices.Collect(nexmark.Generate(seed, start, 100, 1000)) }
	events, counts := drawEvents(1), map[string]int{}
	for _, e := range events {
		counts[nameType(e)]++
	}
	if want := map[string]int{"person": 20, "auction": 60, "bid": 920}; !reflect.DeepEqual(counts, want) {
		t.Errorf("events = %v; want %v", counts, want)
	}
	if !reflect.DeepEqual(events, drawEvents(1)) || reflect.DeepEqual(events, drawEvents(2)) {
		t.Error("the seed does not determine the events")
	}
}

func TestPageQuotesQueries(t *testing.T) {
	page, err := os.ReadFile("../extend/windows-and-joins.md")
	require(t, err)
	source, err := os.ReadFile("query.go")
	require(t, err)
	_, block, _ := strings.Cut(string(page), "test="+t.Name()+"\n")
	block, _, found := strings.Cut(block, "```")
	if !found {
		t.Fatal("the page has no example")
	}
	for line := range strings.Lines(block) {
		if !strings.Contains(string(source), strings.TrimSpace(line)) {
			t.Errorf("query.go lacks %q", line)
		}
	}
}
