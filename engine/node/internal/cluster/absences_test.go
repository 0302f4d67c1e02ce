package cluster

import (
	"context"
	"log/slog"
	"strings"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/internal/lib/feature"
)

func TestAbsences(t *testing.T) {
	for story, want := range map[string]int{
		"refuses":                          0,
		"answers leaves refuses restarts":  0,
		"answers leaves answers refuses":   0,
		"answers hangs answers":            0,
		"old-build refuses restarts":       0,
		"answers we-stop refuses":          0,
		"answers refuses refuses restarts": 1,
		"answers restarts":                 1,
		"answers later hangs":              1,
		"later refuses":                    1,
		"answers leaves later refuses":     1,
		"answers leaves restarts refuses":  1,
		"answers refuses restarts refuses": 2,
	} {
		var out strings.Builder
		now := time.Now()
		ab := &Absences{log: slog.New(slog.NewTextHandler(&out, nil)), now: func() time.Time { return now }, members: map[string]*presence{}}
		ab.recordSilence("n2", syscall.ECONNREFUSED) // it starts after this node
		steps := map[string]func(){
			"answers":   func() { ab.recordAnswer(&roster.Hello{Node: "n2", Instance: "a", Knows: feature.Goodbyes}) },
			"restarts":  func() { ab.recordAnswer(&roster.Hello{Node: "n2", Instance: "b", Knows: feature.Goodbyes}) },
			"old-build": func() { ab.recordAnswer(&roster.Hello{Node: "n2", Instance: "a", Knows: 1}) },
			"leaves":    func() { ab.RecordGoodbye("n2", "a") },
			"refuses":   func() { ab.recordSilence("n2", syscall.ECONNREFUSED) },
			"hangs":     func() { ab.recordSilence("n2", context.DeadlineExceeded) },
			"later":     func() { now = now.Add(excuseFor) },
			"we-stop":   func() { ab.stopping.Store(true) },
		}
		for step := range strings.FieldsSeq(story) {
			steps[step]()
		}
		if strings.Count(out.String(), "level=ERROR") != want {
			t.Errorf("%s: want %d errors in\n%s", story, want, &out)
		}
	}
}
