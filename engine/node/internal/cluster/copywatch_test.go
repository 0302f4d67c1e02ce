package cluster

import (
	"fmt"
	"testing"
	"time"

	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/roster"
)

func TestCopyStallsUnlessItGetsFurther(t *testing.T) {
	type report = roster.ReplicaReport
	for name, tt := range map[string]struct {
		reportAt  func(minute int64) *report
		isStalled bool
	}{
		"long snapshot":     {func(m int64) *report { return &report{Bytes: m << 20} }, false},
		"long log":          {func(m int64) *report { return &report{Applied: uint64(m)} }, false},
		"damaged once":      {func(m int64) *report { return &report{Replica: fmt.Sprint(min(m, 1)), Applied: uint64(m)} }, false},
		"never opened":      {func(int64) *report { return nil }, true},
		"always breaks off": {func(m int64) *report { return &report{Bytes: m%3<<30 + m} }, true},
		"always damaged":    {func(m int64) *report { return &report{Replica: fmt.Sprint(m), Applied: uint64(m)} }, true},
	} {
		w := copyWatch{stallAfter: stallAfter, stalledAt: map[string]time.Time{}}
		l, now := &layout.Layout{Version: 2, Move: &layout.Move{To: "n4"}}, time.Now()
		for minute := range int64(10) {
			now = now.Add(time.Minute)
			w.recordReport(l, tt.reportAt(minute), now)
		}
		if suspects := w.listSuspects(now); w.isStalled(l) != tt.isStalled || (suspects != nil) != tt.isStalled {
			t.Errorf("%s: isStalled = %v with suspects %v; want %v", name, w.isStalled(l), suspects, tt.isStalled)
		}
		if w.isStalled(&layout.Layout{Version: 3}) || w.listSuspects(now.Add(suspicionLasts)) != nil {
			t.Errorf("%s: the stall is not forgotten", name)
		}
	}
}
