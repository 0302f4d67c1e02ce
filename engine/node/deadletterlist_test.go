package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/admin"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// bury makes a dead letter in the shard of a name.
func (r *rig) bury(name string) (id string) {
	r.t.Helper()
	patience := patient(r.t)
	reply, err := r.nodes[0].Submit(patience, countertest.Event("bad-"+name, name, -1), false)
	for leaderless(err) && patience.Err() == nil {
		reply, err = r.nodes[0].Submit(patience, countertest.Event("bad-"+name, name, -1), false)
	}
	if err != nil || reply.Outcome != core.OutcomeDeadLetter {
		r.t.Fatalf("Submit(%s, -1) = %+v, %v; want a dead letter", name, reply, err)
	}
	return reply.DeadLetter
}

func letterIDs(letters []operators.DeadLetter) (ids []string) {
	for i := range letters {
		ids = append(ids, letters[i].ID)
	}
	slices.Sort(ids)
	return ids
}

// TestListBrokenOff has a node stop while its dead letters are read: that is to be asked
// again, of whoever leads then.
func TestListBrokenOff(t *testing.T) {
	n := start(t, newConfig(t, t.TempDir(), startBroker(t, 0, allTopics...).Addr()))
	n.mustForm()
	n.ready()
	err := n.replicas.WithLeader(0, func(g *group.Group) error {
		v, err := g.OpenView(patient(t), connectors.Linearizable)
		if err != nil {
			return err
		}
		n.mustEnd()
		_, err = core.FindDeadLetter(v, "dl-0001-000000000001")
		return errors.Join(err, v.Close())
	})
	if !errors.Is(err, replica.ErrNotLeader) {
		t.Errorf("a list that the stop has broken off gives %v; want it asked again", err)
	}
}

// TestDeadLettersOfMovingShards lists dead letters, at every node, while shards
// that hold some are frozen and move to and fro: each is listed once, always.
func TestDeadLettersOfMovingShards(t *testing.T) {
	r := startRig(t, func(_ int, cfg *Config) { cfg.Groups, cfg.BalanceEvery = 2, 100*time.Millisecond })
	r.spread(2)
	var want []string
	for i := range 12 {
		want = append(want, r.bury(fmt.Sprint("name", i)))
	}
	slices.Sort(want)
	name, shard := r.nameIn()
	own := want[slices.IndexFunc(want, func(id string) bool { s, _ := core.DeadLetterShard(id); return s == shard })]
	list := func(n *running) {
		patience := patient(t)
		letters, err := n.DeadLetters(patience, connectors.DeadLetterFilter{})
		for errors.Is(err, connectors.ErrUnavailable) && patience.Err() == nil { // a node itself waits for seconds only
			letters, err = n.DeadLetters(patience, connectors.DeadLetterFilter{})
		}
		if got := letterIDs(letters); err != nil || !slices.Equal(got, want) {
			t.Errorf("DeadLetters = %v, %v; want %v", got, err, want)
		}
	}

	goOn := r.freeze(shard)
	for i, n := range r.nodes {
		err := shortly(t, func(ctx context.Context) error {
			_, err := n.DeadLetters(ctx, connectors.DeadLetterFilter{})
			return err
		})
		if !errors.Is(err, connectors.ErrUnavailable) {
			t.Errorf("node %d: DeadLetters while a shard is frozen = %v; want them unavailable", i+1, err)
		}
		err = shortly(t, func(ctx context.Context) error { _, err := n.DeadLetter(ctx, own); return err })
		if !errors.Is(err, connectors.ErrUnavailable) {
			t.Errorf("node %d: DeadLetter of the frozen shard = %v; want it unavailable", i+1, err)
		}
	}
	listed := make(chan struct{})
	go func() {
		defer close(listed)
		list(r.nodes[0]) // waits
	}()
	goOn()
	<-listed
	list(r.nodes[2])

	done := make(chan struct{})
	go func() {
		defer close(done)
		for i := range 8 {
			if err := r.nodes[0].Move(patient(t), int(shard), i%2); err != nil {
				t.Errorf("move %d: %v", i, err)
				return
			}
		}
	}()
	for moving := true; moving; {
		select {
		case <-done:
			moving = false
		default:
		}
		for _, n := range r.nodes {
			list(n)
		}
	}
	reply, err := r.nodes[0].Redrive(patient(t), own)
	if err != nil || reply.Outcome != core.OutcomeDeadLetter {
		t.Errorf("Redrive(%s) of %s = %+v, %v; want it refused by its operator again", own, name, reply, err)
	}
}

// TestDeadLettersElsewhere asks a group for the dead letters of shards of which
// one has left: that one is left to be asked for elsewhere, from the same place
// on.
func TestDeadLettersElsewhere(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(_ int, cfg *Config) { cfg.Groups, cfg.BalanceEvery = 2, 100*time.Millisecond })
	r.spread(2)
	name, shard := r.nameIn()
	id := r.bury(name)
	if err := r.nodes[0].Move(patient(t), int(shard), 1); err != nil {
		t.Fatal(err)
	}
	ask := func(group int) (found []*operators.DeadLetter, left []admin.TestingRequest) {
		t.Helper()
		q := admin.TestingRequest{Shards: []state.Shard{shard, core.GroupShard(r.cfgs[0].Shards, group)}, After: "dl", Limit: 7}
		found, left, err := r.nodes[0].deadLetters.TestingCollectFromGroup(patient(t), group, q)
		if err != nil {
			t.Fatal(err)
		}
		return found, left
	}
	found, left := ask(0)
	if len(found) != 0 || len(left) != 1 {
		t.Fatalf("the old group has %d dead letters, and leaves %d requests; want none and 1", len(found), len(left))
	}
	if got := left[0].Shards; !slices.Equal(got, []state.Shard{shard}) || left[0].Limit != 7 || left[0].After != "dl" {
		t.Errorf("left are shards %v after %s, %d at most; want shard %d after dl, 7 at most", got, left[0].After, left[0].Limit, shard)
	}
	if found, left = ask(1); len(left) != 0 || len(found) != 1 || found[0].ID != id {
		t.Errorf("the new group has %d dead letters, and leaves %d requests; want 1 and none", len(found), len(left))
	}
}
