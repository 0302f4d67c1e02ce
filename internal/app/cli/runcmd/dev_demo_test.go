package runcmd

import (
	"errors"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/topology"
)

func TestQuietDevStopsReadingAfterTheFirstRecord(t *testing.T) {
	for _, c := range []struct {
		quiet   bool
		printed string
		err     error
	}{{false, "a\nb\n", nil}, {true, "a\n", ErrSeenEnough}} {
		var out strings.Builder
		demo, err := newDefaultDemo(DemoEnv{Out: &out, Quiet: c.quiet, Node: &assembly.Node{Plan: &topology.Plan{}}})
		if err != nil {
			t.Fatal(err)
		}
		reader := outputReader{handle: demo.HandleRecord}
		err = reader.handleRecords([]connectors.RawRecord{{Value: []byte("a")}, {Value: []byte("b")}})
		if !errors.Is(err, c.err) || out.String() != c.printed {
			t.Errorf("quiet %v: printed %q, %v; want %q, %v", c.quiet, out.String(), err, c.printed, c.err)
		}
	}
}
