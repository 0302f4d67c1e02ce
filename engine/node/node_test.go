package node

import (
	"fmt"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/countertest"
)

func lines(from, to int) (list [][]byte) {
	for i := from; i < to; i++ {
		list = append(list, countertest.Line(fmt.Sprint("k", i), "a", 1))
	}
	return list
}

// applied says how many events of topics were applied.
func (r *running) applied() (n int64) {
	r.t.Helper()
	s, err := r.Status(patient(r.t))
	if err != nil {
		r.t.Fatal(err)
	}
	for _, in := range s.Inputs {
		n += in.Applied
	}
	return n
}

func TestFromTopicToTopicOverRestarts(t *testing.T) {
	t.Parallel()
	for _, groups := range []int{1, 2} {
		t.Run(fmt.Sprint(groups, " groups"), func(t *testing.T) {
			b := startBroker(t, 0, allTopics...)
			produce(t, b.Addr(), lines(0, 100)...)
			cfg := newConfig(t, t.TempDir(), b.Addr())
			cfg.Groups = groups
			r := start(t, cfg)
			r.ready()
			expectOnce(t, b.Addr(), "a", 100)
			r.mustEnd()

			produce(t, b.Addr(), lines(100, 150)...)
			r = start(t, cfg)
			r.ready()
			expectOnce(t, b.Addr(), "a", 150)
			if n := r.applied(); n != 150 {
				t.Errorf("%d events applied; want 150", n)
			}
			killed := r.kill()
			r.mustEnd()

			produce(t, b.Addr(), lines(150, 200)...)
			cfg.Dir = killed
			r = start(t, cfg)
			r.ready()
			expectOnce(t, b.Addr(), "a", 200)
			answer, _, err := r.Ask(patient(t), countertest.Stage, countertest.Query, "a", &countertest.Question{}, connectors.Linearizable)
			if err != nil || answer.(*countertest.Total).Sum != 200 {
				t.Errorf("Ask = %v, %v; want 200", answer, err)
			}
			r.mustEnd()
		})
	}
}

// What the leader decides is seen and can be asked for on every node, and goes
// on when the leader stops.
func TestThreeNodes(t *testing.T) {
	t.Parallel()
	r := startRig(t, nil)
	produce(t, r.broker.Addr(), lines(0, 100)...)
	r.expect("a", 100)
	for i := range r.nodes {
		if sum := r.sum(i, "a", connectors.Linearizable); sum != 100 {
			t.Errorf("node %d: total is %d; want 100", i+1, sum)
		}
		r.submit(i, fmt.Sprint("api", i), "b")
		if sum := r.sum(i, "b", connectors.Linearizable); sum != int64(i+1) {
			t.Errorf("node %d: total of b right after a submit is %d; want %d", i+1, sum, i+1)
		}
	}

	before := r.leader()
	r.stop(before)
	produce(t, r.broker.Addr(), lines(100, 200)...)
	r.expect("a", 200)
	r.start(before)
	r.ready()
	r.expect("a", 200)
	r.same()
	for i := range r.nodes {
		if got := r.replica(i).Replica; got != fmt.Sprintf("n%d.1", i+1) {
			t.Errorf("node %d has replica %s after restarts; want its first", i+1, got)
		}
	}
}
