package node

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/engine/raftlog"
)

// A leader whose disk hangs ends at once, and another one decides.
func TestHangingDiskHandsOver(t *testing.T) {
	t.Parallel()
	hang := make([]atomic.Bool, 3)
	release := make(chan struct{})
	r := startRig(t, func(i int, cfg *Config) {
		cfg.Disk = func(o *raftlog.Options) {
			o.Fault = func(op raftlog.Op, _ string) error {
				if hang[i].Load() && (op == raftlog.OpSync || op == raftlog.OpWrite) {
					<-release
				}
				return nil
			}
		}
	})
	produce(t, r.broker.Addr(), lines(0, 30)...)
	r.expect("a", 30)
	leader := r.leader()
	n := r.nodes[leader]
	r.nodes[leader] = nil
	t.Cleanup(func() {
		// What hung ends behind Run's back; the files are needed until then.
		close(release)
		eventually(t, "the end of what hung", func() bool { return n.dir.Close() != nil })
	})
	hang[leader].Store(true)
	start := time.Now()
	produce(t, r.broker.Addr(), lines(30, 60)...)
	select {
	case err := <-n.done:
		if !errors.Is(err, ErrStalled) {
			t.Fatalf("Run = %v; want %v", err, ErrStalled)
		}
	case <-time.After(longest):
		t.Fatal("Run has not returned")
	}
	t.Logf("Run ended %v after the disk hung", time.Since(start).Round(time.Millisecond))
	r.expect("a", 60)
}

// A quota refuses writes while the file system has room.
func TestRefusedWriteSuspendsTheReplica(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	cfg := newConfig(t, t.TempDir(), b.Addr())
	var full atomic.Bool
	cfg.Disk = func(o *raftlog.Options) {
		o.Fault = func(op raftlog.Op, name string) error {
			if full.Load() && op == raftlog.OpWrite {
				return syscall.EDQUOT
			}
			return nil
		}
	}
	r := start(t, cfg)
	r.ready()
	produce(t, b.Addr(), lines(0, 30)...)
	expectOnce(t, b.Addr(), "a", 30)
	full.Store(true)
	produce(t, b.Addr(), lines(30, 60)...)
	eventually(t, "an alarm that names the quota", func() bool {
		s, err := r.Status(patient(t))
		return err == nil && strings.Contains(s.NotReady, "raise the disk quota")
	})
	full.Store(false)
	r.ready()
	expectOnce(t, b.Addr(), "a", 60)
	r.mustEnd()
}

// TestStoppedBeforeItRuns stops a node before its replicas run: they let go of
// their files all the same.
func TestStoppedBeforeItRuns(t *testing.T) {
	t.Parallel()
	cfg := newConfig(t, t.TempDir(), startBroker(t, 0, allTopics...).Addr())
	n, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	stop()
	for _, s := range n.replicas.Slots() {
		if err := n.supervisor.RunSlot(ctx, s); err != nil {
			t.Errorf("run = %v; want nil", err)
		}
	}
	if err := errors.Join(n.transport.Close(), n.dir.Close()); err != nil {
		t.Fatal(err)
	}
	if n, err = Open(cfg); err != nil { // it would wait for the files for ever
		t.Fatal(err)
	}
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
}
