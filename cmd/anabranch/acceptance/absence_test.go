package acceptance

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/erasuretest"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/state"
)

// An erased person is named by an event of every type. After a sweep, the nodes hold only what the docs list.
func TestErasedPersonStaysOutOfFiles(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // three processes
	keyFile, pseudonyms := createKeyFile(t)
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
	f.checkOnlyStateHolds(audit.Names())
	f.stop()
	for node := range f.nodes {
		f.eachEncodedRow(node, func(id state.CellID, table *state.Table, row string, _ state.Visitable, encoded []byte) {
			audit.AddRow(table.String(), id, row, encoded)
		})
		tables, faults := audit.Finish(0)
		if list := strings.Join(tables, " "); len(faults) > 0 || !strings.Contains(list, "identifier/place") || strings.Contains(list, "!dead/") {
			t.Errorf("n%d: the person is in %s; want tombstones, no dead letter and no fault:\n%s", node+1, list, strings.Join(faults, "\n"))
		}
	}
}
