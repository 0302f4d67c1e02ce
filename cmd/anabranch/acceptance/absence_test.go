package acceptance

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/erasuretest"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// An erased person is named by an event of every type. After a sweep, the nodes hold only what the docs list.
func TestErasedPersonStaysOutOfFiles(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // three processes
	keyFile := filepath.Join(t.TempDir(), "key")
	key, err := wire.CreateKey(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	pseudonyms, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		t.Fatal(err)
	}
	audit := erasuretest.NewAudit(t, filepath.Join("..", "..", ".."), pseudonyms)
	f := startFleet(t, startOwnKafka(t).address(), keyFile, ", groups: 2", nil)
	start, events := state.Time(time.Now().Add(-time.Hour).UnixMicro()), 0
	send := func(samples ...erasuretest.Sample) {
		for _, s := range samples {
			events++
			f.nodes[events%len(f.nodes)].Submit(s.FormatEvent(fmt.Sprint("e", events), start+state.Time(events)*state.Second))
		}
	}
	send(erasuretest.Setup...)
	send(erasuretest.ListSamples(erasuretest.Before)...)
	if len(f.holding(audit.Names())) == 0 {
		t.Fatal("no file names the person before the erasure, so the test sees nothing")
	}
	send(erasuretest.Erasure)
	for _, cast := range erasuretest.Absent {
		send(erasuretest.ListSamples(cast)...)
	}
	send(erasuretest.Pointless...)

	// The log keeps later events until a snapshot. Somebody else's erasure leads to one.
	send(erasuretest.Sample{Type: "subject.erased", Fields: `"identifiers":` + erasuretest.ListIdentifiers("loyalty:another", false)})
	f.finishErasures()
	for _, file := range f.holding(audit.Names()) {
		if !strings.Contains(file, "/state/") {
			t.Errorf("the person is in %s", file)
		}
	}
	f.stop()
	for node := range f.nodes {
		for group := range 2 {
			f.eachRow(node, group, func(id state.CellID, table *state.Table, row string, value state.Visitable) {
				b, err := codec.New().Append(nil, core.Level, value)
				if err != nil {
					t.Fatal(err)
				}
				audit.AddRow(table.String(), id, row, b)
			})
		}
		tables, faults := audit.Finish(0)
		if list := strings.Join(tables, " "); len(faults) > 0 || !strings.Contains(list, "identifier/place") || strings.Contains(list, "!dead/") {
			t.Errorf("n%d: the person is in %s; want tombstones, no dead letter and no fault:\n%s", node+1, list, strings.Join(faults, "\n"))
		}
	}
}
