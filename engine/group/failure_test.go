package group

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/hashicorp/raft"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/raftlog"
)

// TestFailedDiskIsDamage has one access after the other fail in a follower.
func TestFailedDiskIsDamage(t *testing.T) {
	for _, op := range []raftlog.Op{raftlog.OpSync, raftlog.OpWrite, raftlog.OpCommit} {
		t.Run(string(op), func(t *testing.T) {
			var bad [3]atomic.Bool
			c := newTrio(t, func(node int, cfg *Config) {
				cfg.Disk = func(o *raftlog.Options) {
					o.Fault = func(at raftlog.Op, _ string) error {
						if at == op && bad[node].Load() {
							return syscall.EIO
						}
						return nil
					}
				}
			})
			c.addMany("a", 5)
			f := c.follower()
			bad[f.node].Store(true)
			c.addMany("b", 5)
			if op == raftlog.OpCommit { // a new term is saved
				other := c.members[3-f.node-c.leader().node]
				eventually(t, "a heartbeat's response from the next leader", func() bool {
					return slices.ContainsFunc(c.leader().consensus.responsiveVoters(), func(s raft.Server) bool {
						return string(s.ID) == other.consensus.cfg.Replica
					})
				})
				if err := c.leader().TransferLeadership(t.Context(), nodeName(other.node)); err != nil {
					t.Fatal(err)
				}
			}
			c.expectDamaged(f.node, "input/output error")
			bad[f.node].Store(false)
			if _, err := Open(c.config(f.node)); !errors.Is(err, ErrDamaged) {
				t.Errorf("Open afterwards = %v; want %v", err, ErrDamaged)
			}
			c.rejoin(f.node)
			c.expectSame("b", 5)
		})
	}
}

// expectDamaged waits until a node's replica has stopped for damage.
func (c *trio) expectDamaged(i int, why string) {
	c.t.Helper()
	m := c.members[i]
	eventually(c.t, "a fault", m.isStopped)
	if s, err := m.Status(c.t.Context()); err != nil || s.Role != "damaged" || !strings.Contains(s.Damaged, why) {
		c.t.Errorf("Status = %+v, %v; want it damaged: %s", s.GroupStatus, err, why)
	}
	if err := c.close(i); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), why) {
		c.t.Errorf("Run = %v; want %v: %s", err, ErrDamaged, why)
	}
}

func TestDamageFromOutside(t *testing.T) {
	c := newTrio(t, nil)
	c.addMany("a", 5)
	l := c.leader()
	l.MarkDamaged(errors.New("digest differs from the majority's"))
	c.expectDamaged(l.node, "digest differs")
	c.add("more", "a")
	c.rejoin(l.node)
	c.expectSame("a", 6)
}

func TestFullDisk(t *testing.T) {
	b := &broker{}
	cfg := config(t, t.TempDir(), b)
	var full atomic.Bool
	cfg.Disk = func(o *raftlog.Options) {
		o.Fault = func(op raftlog.Op, name string) error {
			if full.Load() && op == raftlog.OpWrite {
				return syscall.ENOSPC
			}
			return nil
		}
	}
	r := start(t, cfg)
	for i := range 10 {
		r.add(fmt.Sprint(i), "a", 1)
	}
	full.Store(true)
	// Whichever write meets the full disk first: this command's, whose outcome
	// is then unknown, or an acknowledgement's, after which nothing is taken in.
	reply, err := r.submit("lost", "a", 1)
	if !errors.Is(err, connectors.ErrUnknown) && !errors.Is(err, connectors.ErrUnavailable) {
		t.Errorf("Submit on a full disk = %+v, %v; want %v or %v", reply, err, connectors.ErrUnknown, connectors.ErrUnavailable)
	}
	if err := r.wait(); !errors.Is(err, syscall.ENOSPC) || strings.Contains(err.Error(), "\n") {
		t.Errorf("Run on a full disk = %v; want one line that says so", err)
	} else if errors.Is(err, ErrDamaged) {
		t.Errorf("Run on a full disk = %v; want no damage", err)
	}
	cfg = config(t, cfg.Dir, b)
	r = start(t, cfg)
	if got := r.sum("a"); got != 10 {
		t.Errorf("sum after a full disk = %d; want 10", got)
	}
	r.add("lost", "a", 1)
	expectTotals(t, b, "a", 11)
	r.mustEnd()
}
