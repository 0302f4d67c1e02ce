package linearizability

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"anabranch.dev/internal/lib/wait"
)

// scenario is a cluster whose clients follow a script.
type scenario struct {
	*nemesis
	*Shop
	ctx context.Context
}

// runScenario runs a script in virtual time and returns the violations.
func runScenario(t *testing.T, seed uint64, scene func(s *scenario)) []error {
	t.Helper()
	shop := &Shop{Nodes: nodes, Seed: seed, Timeout: 1500 * time.Millisecond, History: &History{}}
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, seed)
		shop.API = c.sendRequest
		ctx, cancel := context.WithTimeout(t.Context(), healed)
		defer cancel()
		if err := shop.Open(ctx); err != nil {
			t.Fatal(err)
		}
		scene(&scenario{nemesis: &nemesis{cluster: c, dice: rand.New(rand.NewPCG(seed, 2))}, Shop: shop, ctx: ctx})
		c.stopNodes()
	})
	return shop.History.Check()
}

// readAt starts a read at a node at every interval. The returned function stops that and
// waits for the answers.
func (s *scenario) readAt(node int, every time.Duration) (enough func()) {
	var asked sync.WaitGroup
	reading, stop := context.WithCancel(s.ctx)
	asked.Go(func() {
		for i := 1; wait.Sleep(reading, every); i++ {
			asked.Go(func() { s.newClient(i).readStock(s.ctx, node, Counted, false) })
		}
	})
	return func() {
		stop()
		asked.Wait()
	}
}

// handOverTo has a node lead, and reports whether it came to that.
func (s *scenario) handOverTo(node int) bool {
	lead := s.findLeader()
	if lead < 0 {
		return false
	}
	l := s.members[lead].life.Load()
	done := make(chan struct{})
	go func() {
		defer close(done)
		l.Transfer(s.ctx, 0, s.members[node].name()) // it learns late, or never, that it was understood
	}()
	defer func() { <-done }()
	for s.roleOf(node) != "leader" {
		if !wait.Sleep(s.ctx, time.Millisecond) {
			return false
		}
	}
	return true
}

// receiveAt has goods come in through a node.
func (s *scenario) receiveAt(node int) {
	c := s.newClient(0)
	c.receiveStock(s.ctx, node, c.nextDelivery(Counted))
}

// lateAnswers hands the lead over several times. A leader that trusts late answers is caught in only about
// one hand-over of three, and no seed fixes which: Raft's timeouts and Go's scheduler are random too.
func lateAnswers(s *scenario) {
	handOvers := 0
	for range 5 {
		// Raft may give a hand-over up. That must not use the time of the next ones.
		round := *s
		ctx, cancel := context.WithTimeout(s.ctx, 4*time.Second)
		round.ctx = ctx
		if lead := s.findLeader(); lead >= 0 && handOverWithLateAnswers(&round, lead) {
			handOvers++
		}
		cancel()
		s.net.heal()
		wait.Sleep(s.ctx, time.Second) // what was delayed arrives
	}
	s.t.Logf("%d hand-overs succeeded", handOvers)
	if handOvers == 0 {
		s.t.Error("the scene has tested nothing")
	}
}

// handOverWithLateAnswers reads at a leader with delayed incoming traffic, while it hands over and
// its successor receives goods. It reports whether the successor came to lead.
func handOverWithLateAnswers(s *scenario, old int) (handedOver bool) {
	for _, p := range s.paths(old, false, true) {
		s.net.setSlow(p, 300*time.Millisecond)
	}
	wait.Sleep(s.ctx, time.Second) // answers are on their way
	next := (old + 1) % nodes
	enough := s.readAt(old, 3*time.Millisecond)
	var both sync.WaitGroup
	both.Go(func() { handedOver = s.handOverTo(next) })
	for s.roleOf(next) != "leader" && wait.Sleep(s.ctx, time.Millisecond) {
	}
	s.receiveAt(next)
	wait.Sleep(s.ctx, 400*time.Millisecond)
	enough()
	both.Wait()
	return handedOver
}

// newLeader reads at a new leader just after the old one received goods. With slow disks
// and fast heartbeats it takes a while to learn of them.
func newLeader(s *scenario) {
	old := s.findLeader()
	wait.Sleep(s.ctx, time.Second)
	s.receiveAt(old)
	var enough []func()
	for i, m := range s.members {
		if i != old {
			m.disk.slow.Store(int64(200 * time.Millisecond))
			enough = append(enough, s.readAt(i, 20*time.Millisecond))
		}
	}
	s.killNode(old, s.dice)
	for s.findLeader() < 0 && wait.Sleep(s.ctx, time.Millisecond) {
	}
	wait.Sleep(s.ctx, 600*time.Millisecond)
	for _, f := range enough {
		f()
	}
	for _, m := range s.members {
		m.disk.slow.Store(0)
	}
}

// repeatCommand sends the same command under successive leaders.
func repeatCommand(s *scenario) {
	c := s.newClient(0)
	goods := c.nextDelivery(Counted)
	order := Operation{Kind: Place, SKU: Scarce[0], Command: Rivals * s.History.nextCommand(Scarce[0]), Content: 1, Quantity: 1}
	for range nodes {
		lead := s.findLeader()
		if lead < 0 {
			return
		}
		next := (lead + 1) % nodes
		c.receiveStock(s.ctx, lead, goods)
		c.placeOrder(s.ctx, next, order)
		if !s.handOverTo(next) {
			return
		}
		c.receiveStock(s.ctx, next, goods)
		c.placeOrder(s.ctx, (next+1)%nodes, order)
		c.readStock(s.ctx, next, Counted, false)
		c.readStock(s.ctx, next, Scarce[0], false)
	}
}

// answerLost kills a leader that has carried out what another node had forwarded
// to it, while its answer is on the way.
func answerLost(s *scenario) {
	old := s.findLeader()
	through, third := (old+1)%nodes, (old+2)%nodes
	s.net.setSlow(path{s.members[old].address, s.members[through].address}, 300*time.Millisecond)
	wait.Sleep(s.ctx, time.Second)
	c := s.newClient(0)
	var asked sync.WaitGroup
	asked.Go(func() { s.receiveAt(through) })
	for before := c.readStock(s.ctx, third, Counted, true).Stock; c.readStock(s.ctx, third, Counted, true).Stock == before; {
		if !wait.Sleep(s.ctx, time.Millisecond) {
			return
		}
	}
	s.killNode(old, s.dice)
	asked.Wait()
	s.net.heal()
	for c.readStock(s.ctx, third, Counted, false).Outcome != Done && s.ctx.Err() == nil {
	}
}

// scenes has the longest last, since the search for a planted bug ends with the first that finds it.
var scenes = []struct {
	name string
	play func(s *scenario)
}{{"new leader", newLeader}, {"twice", repeatCommand}, {"answer lost", answerLost}, {"late answers", lateAnswers}}

// Late responses do not confirm leadership; a new leader first learns what was
// committed; a repeated command takes effect once; a lost answer is never reported as
// not done.
func TestScenes(t *testing.T) {
	for _, scene := range scenes {
		for seed := uint64(1); seed <= 2; seed++ {
			t.Run(fmt.Sprint(scene.name, " ", seed), func(t *testing.T) {
				for _, err := range runScenario(t, seed, scene.play) {
					t.Error(err)
				}
			})
		}
	}
}
