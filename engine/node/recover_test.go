package node

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
)

// Of five nodes two are left, one of which was away for a while: the one with more
// is elected, and the other takes its state.
func TestSurvivorsGoOnWithTheMost(t *testing.T) {
	t.Parallel()
	r := newRig(t, 5, nil)
	r.startAll()
	r.nodes[0].mustForm()
	r.ready()
	r.submit(0, "e1", "a")
	eventually(t, "the first event everywhere", func() bool { return r.sum(4, "a", connectors.Stale) == 1 })
	r.stop(4)
	for i := range 20 {
		r.submit(0, fmt.Sprint("more-", i), "a")
	}
	eventually(t, "all events on the first node", func() bool { return r.sum(0, "a", connectors.Stale) == 21 })
	for i := range 4 {
		r.stop(i)
	}
	for _, i := range []int{0, 4} {
		done, err := Recover(patient(t), r.cfgs[i], RecoverOptions{Survivors: []string{"n1", "n5"}, Apply: true, Now: time.Now()})
		if err != nil {
			t.Fatal(err)
		}
		if len(done.Lost) != 3 || done.Before == "" {
			t.Errorf("Recover on n%d = %+v; want three nodes lost, and the old directory kept", i+1, done)
		}
		r.start(i)
	}
	for _, i := range []int{0, 4} {
		if err := r.nodes[i].Ready(patient(t)); err != nil {
			t.Fatal(err)
		}
		eventually(t, "all that was known", func() bool { return r.sum(i, "a", connectors.Stale) == 21 })
	}
	r.submit(4, "after", "a")
	if got := r.sum(0, "a", connectors.Linearizable); got != 22 {
		t.Errorf("a = %d; want 22", got)
	}
}

// What can be read of a log is kept, up to the first record that can't.
func TestRecoverEndsWhereTheLogIsDamaged(t *testing.T) {
	t.Parallel()
	broker := startBroker(t, 0, allTopics...)
	cfg := newConfig(t, t.TempDir(), broker.Addr())
	n := start(t, cfg)
	n.ready()
	r := &rig{t: t, broker: broker, cfgs: []Config{cfg}, nodes: []*running{n}}
	const events, bad = 60, 40
	for i := range events {
		r.submit(0, fmt.Sprintf("event-%02d", i), "a")
	}
	cfg.Dir = n.kill()
	n.mustEnd()
	// Of the state nothing is left but the log.
	if err := os.RemoveAll(filepath.Join(cfg.Dir, "group-0", "state")); err != nil {
		t.Fatal(err)
	}
	damageRecord(t, cfg.Dir, fmt.Sprintf("event-%02d", bad))
	if _, err := Open(cfg); err == nil {
		t.Fatal("a node opened a damaged log")
	}
	if err := os.RemoveAll(filepath.Join(cfg.Dir, "group-0", "state")); err != nil { // of that attempt
		t.Fatal(err)
	}
	done, err := Recover(patient(t), cfg, RecoverOptions{Survivors: []string{"n1"}, Apply: true, Now: time.Now()})
	if err != nil {
		t.Fatal(err)
	}
	g := done.Groups[0]
	if g.Unreadable < events-bad || len(g.Faults) == 0 || !strings.Contains(g.Faults[0], "log record") || g.LogTime.IsZero() {
		t.Errorf("Recover = %+v; want the rest of the log named", g)
	}
	n = start(t, cfg)
	n.ready()
	r.nodes[0] = n
	if got := r.sum(0, "a", connectors.Linearizable); got != bad {
		t.Errorf("a = %d; want the %d before the damage", got, bad)
	}
	n.mustEnd()
}

// damageRecord changes a byte of the first record of the first group's log that holds
// a text.
func damageRecord(t *testing.T, dir, text string) {
	t.Helper()
	segments, err := filepath.Glob(filepath.Join(dir, "group-0", "log", "*.wal"))
	if err != nil || len(segments) != 1 {
		t.Fatalf("segments %v, %v; want one", segments, err)
	}
	log, err := os.ReadFile(segments[0])
	if err != nil {
		t.Fatal(err)
	}
	at := bytes.Index(log, []byte(text))
	if at < 0 {
		t.Fatal("the event is not in the log")
	}
	log[at] ^= 1
	if err := os.WriteFile(segments[0], log, 0o644); err != nil {
		t.Fatal(err)
	}
}

// A bad record of what the state holds already costs nothing of what follows.
func TestRecoverPassesDamageBehindTheState(t *testing.T) {
	t.Parallel()
	broker := startBroker(t, 0, allTopics...)
	cfg := newConfig(t, t.TempDir(), broker.Addr())
	r := &rig{t: t, broker: broker, cfgs: []Config{cfg}, nodes: []*running{nil}}
	const events = 10
	run := func(name string) {
		r.nodes[0] = start(t, cfg)
		r.ready()
		for i := range events {
			r.submit(0, fmt.Sprintf("%s-%02d", name, i), "a")
		}
	}
	run("early")
	r.nodes[0].mustEnd()
	state := filepath.Join("group-0", "state")
	early := copyDir(t, filepath.Join(cfg.Dir, state))
	run("late")
	last := r.nodes[0].replicas.Group(0).AppliedIndex()
	cfg.Dir = r.nodes[0].kill()
	r.nodes[0].mustEnd()
	// As if nothing of the later events had been written to the state yet.
	if err := errors.Join(os.RemoveAll(filepath.Join(cfg.Dir, state)), os.CopyFS(filepath.Join(cfg.Dir, state), os.DirFS(early))); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Join(cfg.Dir, state, "scrub"), 0o755); err != nil { // as a kill leaves it
		t.Fatal(err)
	}
	damageRecord(t, cfg.Dir, "early-05")
	done, err := Recover(patient(t), cfg, RecoverOptions{Survivors: []string{"n1"}, Apply: true, Now: time.Now()})
	if err != nil {
		t.Fatal(err)
	}
	if g := done.Groups[0]; g.Index < last || g.Unreadable != 0 || len(g.Faults) != 1 {
		t.Errorf("Recover = %+v; want all %d entries, and the bad record named", g, last)
	}
	r.nodes[0] = start(t, cfg)
	r.ready()
	if got := r.sum(0, "a", connectors.Linearizable); got != 2*events {
		t.Errorf("a = %d; want %d", got, 2*events)
	}
	r.nodes[0].mustEnd()
}

// What others have found wrong with a replica can't be seen in its files.
func TestRecoverNamesWhatOthersFound(t *testing.T) {
	t.Parallel()
	cfg := newConfig(t, t.TempDir(), startBroker(t, 0, allTopics...).Addr())
	n := start(t, cfg)
	n.ready()
	n.replicas.Group(0).MarkDamaged(errors.New("digest differs"))
	if err := <-n.done; err == nil {
		t.Fatal("Run = nil; want the damage")
	}
	done, err := Recover(patient(t), cfg, RecoverOptions{Survivors: []string{"n1"}, Now: time.Now()})
	if err != nil {
		t.Fatal(err)
	}
	if faults := strings.Join(done.Groups[0].Faults, "; "); !strings.Contains(faults, "digest differs") {
		t.Errorf("Faults = %q; want what was found", faults)
	}
}

// What groups have said to each other is applied from the logs as it was in their
// life, and once.
func TestRecoverAppliesWhatGroupsSaid(t *testing.T) {
	t.Parallel()
	broker := startBroker(t, 0, allTopics...)
	cfg := newConfig(t, t.TempDir(), broker.Addr())
	cfg.Groups = 2
	n := start(t, cfg)
	n.ready()
	const rounds = 20
	for i := range rounds {
		produce(t, broker.Addr(), round(i)...)
	}
	r := &rig{t: t, broker: broker, cfgs: []Config{cfg}, nodes: []*running{n}}
	all := func(what string, consistency connectors.Consistency) {
		t.Helper()
		eventually(t, what, func() bool {
			for k := range len(round(0)) {
				if r.sum(0, fmt.Sprint("name", k), consistency) != rounds {
					return false
				}
			}
			return true
		})
	}
	all("all numbers added up", connectors.Linearizable)
	before := n.replicas.Group(0).AppliedIndex()
	cfg.Dir = n.kill()
	n.mustEnd()
	for g := range cfg.Groups { // all is applied from the logs
		if err := os.RemoveAll(filepath.Join(cfg.Dir, fmt.Sprint("group-", g), "state")); err != nil {
			t.Fatal(err)
		}
	}
	done, err := Recover(patient(t), cfg, RecoverOptions{Survivors: []string{"n1"}, Apply: true, Now: time.Now()})
	if err != nil {
		t.Fatal(err)
	}
	if g := done.Groups[0]; g.Index < before || len(g.Faults) > 0 || g.Unreadable > 0 {
		t.Errorf("Recover = %+v; want all %d entries", g, before)
	}
	r.nodes[0] = start(t, cfg)
	r.ready()
	all("the same sums", connectors.Linearizable)
	r.nodes[0].mustEnd()
}

// Groups that are kept up to different moments may both have a shard, or neither:
// that is said before anything is changed.
func TestRecoverNamesDisputedShards(t *testing.T) {
	t.Parallel()
	cfg := newConfig(t, t.TempDir(), startBroker(t, 0, allTopics...).Addr())
	cfg.Groups = 2
	n := start(t, cfg)
	n.ready()
	const shard = 3
	from := n.placements.GroupOf(shard)
	n.mustEnd()
	earlier := t.TempDir()
	groupDir := func(dir string, g int) string { return filepath.Join(dir, fmt.Sprint("group-", g)) }
	for g := range cfg.Groups {
		if err := os.CopyFS(groupDir(earlier, g), os.DirFS(groupDir(cfg.Dir, g))); err != nil {
			t.Fatal(err)
		}
	}
	n = start(t, cfg)
	n.ready()
	if err := n.Move(patient(t), shard, 1-from); err != nil {
		t.Fatal(err)
	}
	r := &rig{t: t, cfgs: []Config{cfg}, nodes: []*running{n}}
	r.awaitMoves()
	n.mustEnd()
	for _, c := range []struct {
		earlier int // group of which an earlier copy is kept
		want    string
	}{
		{-1, ""},
		{from, fmt.Sprintf("shard 3: the shard moved to group %d, but its previous owner, group %d, was recovered", 1-from, from)},
		{1 - from, "shard 3: no group owns the shard"},
	} {
		kept := cfg
		kept.Dir = filepath.Join(t.TempDir(), "node")
		if err := os.CopyFS(kept.Dir, os.DirFS(cfg.Dir)); err != nil {
			t.Fatal(err)
		}
		if c.earlier >= 0 {
			dir := groupDir(kept.Dir, c.earlier)
			if err := errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(groupDir(earlier, c.earlier)))); err != nil {
				t.Fatal(err)
			}
		}
		done, err := Recover(patient(t), kept, RecoverOptions{Survivors: []string{"n1"}, Now: time.Now()})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(done.Shards, "; "); (got == "") != (c.want == "") || !strings.HasPrefix(got, c.want) {
			t.Errorf("with an earlier copy of group %d: %q; want %q", c.earlier, got, c.want)
		}
	}
}

// Of three nodes one is left: it goes on as a cluster of its own, in a new
// incarnation, and the others are not let in with what they have.
func TestOneOfThreeRecovers(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(_ int, cfg *Config) { cfg.Groups, cfg.BalanceEvery = 2, 100*time.Millisecond })
	r.spread(2)
	l := r.load(0)
	eventually(t, "some decisions", func() bool { return r.sum(0, "name3", connectors.Stale) > 10 })
	rounds := l.end()
	for n := range loadNames { // what one group has passed on, the other must have on this node
		eventually(t, "all decided", func() bool { return r.sum(1, fmt.Sprint("name", n), connectors.Stale) == int64(rounds) })
	}
	left := r.leave(1)
	l = r.load(rounds)
	rounds = l.end() + 1
	produce(t, r.broker.Addr(), round(rounds-1)...)
	r.sums(rounds)
	for i := range r.nodes {
		r.stop(i)
	}
	r.cfgs[1].Dir = left
	plan := RecoverOptions{Survivors: []string{"n2"}, Now: time.Unix(1_800_000_000, 0)}
	if _, err := Recover(patient(t), r.cfgs[1], RecoverOptions{Survivors: []string{"n1", "n2"}}); err == nil || !strings.Contains(err.Error(), "majority") {
		t.Errorf("Recover with two of three = %v; want it refused", err)
	}
	before := listing(t, left)
	said, err := Recover(patient(t), r.cfgs[1], plan)
	if err != nil {
		t.Fatal(err)
	}
	if after := listing(t, left); !slices.Equal(before, after) {
		t.Errorf("asking what would be lost changed the directory: %v; want %v", after, before)
	}
	plan.Apply = true
	done, err := Recover(patient(t), r.cfgs[1], plan)
	if err != nil {
		t.Fatal(err)
	}
	if done.Incarnation != 2 || !slices.Equal(done.Lost, []string{"n1", "n3"}) || len(done.Groups) != 2 || done.Groups[0].Index != said.Groups[0].Index || done.Groups[0].Index == 0 {
		t.Errorf("Recover = %+v; want incarnation 2 without n1 and n3, and what was said: %+v", done, said)
	}
	r.start(1)
	r.nodes[1].ready()
	for n := range loadNames {
		eventually(t, "every input decided", func() bool { return r.sum(1, fmt.Sprint("name", n), connectors.Stale) >= int64(rounds) })
		if got := r.sum(1, fmt.Sprint("name", n), connectors.Linearizable); got != int64(rounds) {
			t.Errorf("name%d = %d; want %d: what was read again or sent again counts once", n, got, rounds)
		}
	}
	r.start(0)
	eventually(t, "a word about the incarnation", func() bool {
		v := r.nodes[0].peers.ViewOf("n2")
		return v != nil && strings.Contains(v.Fault, "incarnation")
	})
}
