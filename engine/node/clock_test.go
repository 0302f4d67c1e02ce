package node

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"
)

// A leader whose clock is off gives the leadership up, and again when it gets
// it back.
func TestClockOffGivesUpLeadership(t *testing.T) {
	t.Parallel()
	off := make([]atomic.Int64, 3)
	r := startRig(t, func(i int, cfg *Config) {
		cfg.WallClock = func() time.Time { return time.Now().Add(time.Duration(off[i].Load())) }
	})
	bad := r.leader()
	off[bad].Store(int64(2 * time.Second))
	eventually(t, "another leader", func() bool { return r.leader() != bad })
	eventually(t, "leadership handed back, once it answers who leads now", func() bool {
		return r.nodes[bad].Transfer(patient(t), 0, r.cfgs[bad].ID) == nil
	})
	eventually(t, "another leader again", func() bool { return r.leader() != bad })
	eventually(t, "the others see it 2 s ahead", func() bool {
		list, err := r.nodes[(bad+1)%3].Nodes(patient(t))
		return err == nil && (list[bad].ClockAhead-2*time.Second).Abs() < 500*time.Millisecond
	})
	eventually(t, "it sees itself 2 s ahead", func() bool {
		off, ok := r.nodes[bad].peers.ClockOffset()
		return ok && (off-2*time.Second).Abs() < 500*time.Millisecond
	})
	r.submit(bad, "1", "a")
}

// A node whose clock is an hour ahead is made leader again and again: log time,
// which nothing takes back, does not follow it.
func TestClockOffMovesNoLogTime(t *testing.T) {
	t.Parallel()
	off := make([]atomic.Int64, 3)
	r := startRig(t, func(i int, cfg *Config) {
		cfg.WallClock = func() time.Time { return time.Now().Add(time.Duration(off[i].Load())) }
	})
	lead := r.leader()
	bad := (lead + 1) % 3
	off[bad].Store(int64(time.Hour))
	eventually(t, "its clock known to be off", func() bool {
		off, ok := r.nodes[bad].peers.ClockOffset()
		return ok && off > time.Minute
	})
	for n := range 5 {
		eventually(t, "leadership handed over", func() bool {
			return r.nodes[r.leader()].Transfer(patient(t), 0, r.cfgs[bad].ID) == nil
		})
		eventually(t, "another leader", func() bool { return r.leader() != bad })
		r.submit(bad, fmt.Sprint(n), "a")
	}
	if ahead := time.Until(r.replica(r.leader()).LogTime.Wall()); ahead > time.Minute {
		t.Errorf("log time is %v ahead; want none", ahead)
	}
}

// The clock of a node that leads is set an hour ahead: nobody has told it yet that it is off.
func TestClockSetWhileLeading(t *testing.T) {
	t.Parallel()
	off := make([]atomic.Int64, 3)
	r := startRig(t, func(i int, cfg *Config) {
		cfg.WallClock = func() time.Time { return time.Now().Add(time.Duration(off[i].Load())) }
	})
	bad := r.leader()
	end := r.submitting((bad + 1) % 3)
	off[bad].Store(int64(time.Hour))
	eventually(t, "another leader", func() bool { return r.leader() != bad })
	end()
	if ahead := time.Until(r.replica(r.leader()).LogTime.Wall()); ahead > time.Minute {
		t.Errorf("log time is %v ahead; want none", ahead)
	}
}
