package node

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"anabranch.dev/engine/node/internal/supervision"
)

func TestDamagedAloneFailsToOpen(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	cfg := newConfig(t, t.TempDir(), b.Addr())
	r := start(t, cfg)
	r.ready()
	eventually(t, "the replica is written down", func() bool { return r.replicas.Slots()[0].LoadRecord().Made })
	r.mustEnd()
	if err := os.RemoveAll(filepath.Join(cfg.Dir, "group-0")); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(cfg); !errors.Is(err, supervision.ErrFilesGone) {
		t.Errorf("Open without the group's directory = %v; want %v", err, supervision.ErrFilesGone)
	}
}
