package replay

import (
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/operators"
	"anabranch.dev/operators/trace"
	"anabranch.dev/topology/retail/tracing"
)

func TestOpenEPCISThroughTheCore(t *testing.T) {
	s, err := EPCIS([]string{dataset.Path(t, "openepcis")}, Options{ReplayClock: true})
	if err != nil {
		t.Fatal(err)
	}
	m := newMachine(t, core.ClockReplay)
	m.openTopics("rfid")
	m.run(s)
	stored := map[string]bool{}
	for _, e := range s.Events {
		m.decoder.Decode(e.Topic, &connectors.RawRecord{Value: e.Value}, func(e operators.Event) {
			page, err := m.core.Query(tracing.StageEPCISIndex, "page", trace.IDKey(e.ID), &trace.Range{})
			if err != nil {
				t.Fatal(err)
			}
			for _, entry := range page.(*trace.Page).Entries {
				stored[entry.Position] = true
			}
		})
	}
	if len(stored) != 932 || len(m.dead) > 0 {
		t.Errorf("%d events stored, dead letters %v; want 932 and none", len(stored), m.dead)
	}
}
