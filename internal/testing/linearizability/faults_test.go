package linearizability

import (
	"context"
	"math/rand/v2"
	"time"

	"anabranch.dev/internal/lib/wait"
)

// nemesis injects seeded faults into a cluster.
type nemesis struct {
	*cluster
	dice   *rand.Rand
	counts map[string]int
}

// faults lists the kinds of faults.
var faults = []struct {
	name string
	do   func(x *nemesis, ctx context.Context) bool // false if there was no target
}{
	{"leader killed", func(x *nemesis, ctx context.Context) bool { return x.killOne(ctx, x.findLeader()) }},
	{"leader killed while its answers are late", func(x *nemesis, ctx context.Context) bool { return x.killSlowly(ctx, x.findLeader()) }},
	{"leader killed while all are slow", func(x *nemesis, ctx context.Context) bool { return x.killAllSlow(ctx, x.findLeader()) }},
	{"node killed", func(x *nemesis, ctx context.Context) bool { return x.killOne(ctx, x.dice.IntN(nodes)) }},
	{"leader cut off", func(x *nemesis, ctx context.Context) bool { return x.cutOff(ctx, x.findLeader(), true, true) }},
	{"leader not heard", func(x *nemesis, ctx context.Context) bool { return x.cutOff(ctx, x.findLeader(), true, false) }},
	{"leader hears nothing", func(x *nemesis, ctx context.Context) bool { return x.cutOff(ctx, x.findLeader(), false, true) }},
	{"node cut off", func(x *nemesis, ctx context.Context) bool { return x.cutOff(ctx, x.dice.IntN(nodes), true, true) }},
	{"leader paused", func(x *nemesis, ctx context.Context) bool { return x.pauseNode(ctx, x.findLeader()) }},
	{"disks slow", func(x *nemesis, ctx context.Context) bool { return x.slowDisks(ctx) }},
	{"answers late", func(x *nemesis, ctx context.Context) bool { return x.slowDown(ctx, x.findLeader()) }},
	{"leadership handed over", func(x *nemesis, ctx context.Context) bool { return x.handOver(ctx, x.findLeader()) }},
	{"handed over while answers are late", func(x *nemesis, ctx context.Context) bool { return x.handOverSlowly(ctx, x.findLeader()) }},
}

// run injects faults until ctx ends, then heals the cluster.
func (x *nemesis) run(ctx context.Context) {
	for wait.Sleep(ctx, x.randomMillis(200, 800)) {
		f := faults[x.dice.IntN(len(faults))]
		if f.do(x, ctx) {
			x.counts[f.name]++
		}
	}
	x.net.heal()
	for i, m := range x.members {
		m.paused.Store(false)
		if m.life.Load() == nil {
			x.startNode(i)
		}
	}
}

func (x *nemesis) randomMillis(least, most int) time.Duration {
	return time.Duration(least+x.dice.IntN(most-least)) * time.Millisecond
}

// killOne kills a node and starts it again.
func (x *nemesis) killOne(ctx context.Context, i int) bool {
	if i < 0 {
		return false
	}
	x.killNode(i, x.dice)
	wait.Sleep(ctx, x.randomMillis(50, 2500))
	x.startNode(i)
	return true
}

// killSlowly kills a node with messages in flight, so that only some peers receive them.
func (x *nemesis) killSlowly(ctx context.Context, i int) bool {
	if i < 0 {
		return false
	}
	for _, p := range x.paths(i, true, false) {
		x.net.setSlow(p, 200*time.Millisecond)
	}
	wait.Sleep(ctx, x.randomMillis(100, 300))
	defer x.net.heal()
	return x.killOne(ctx, i)
}

// killAllSlow kills a leader on a slow network, so that its successor is slow to learn
// what was committed.
func (x *nemesis) killAllSlow(ctx context.Context, i int) bool {
	if i < 0 {
		return false
	}
	for j := range x.members {
		if j != i {
			for _, p := range x.paths(j, true, false) {
				x.net.setSlow(p, 100*time.Millisecond)
			}
		}
	}
	wait.Sleep(ctx, x.randomMillis(100, 300))
	defer x.net.heal()
	return x.killOne(ctx, i)
}

// paths are those from a node, or to it.
func (x *nemesis) paths(i int, from, to bool) (list []path) {
	for j, m := range x.members {
		if j == i {
			continue
		}
		if from {
			list = append(list, path{x.members[i].address, m.address})
		}
		if to {
			list = append(list, path{m.address, x.members[i].address})
		}
	}
	return list
}

// cutOff blocks a node's outgoing traffic, incoming traffic, or both.
func (x *nemesis) cutOff(ctx context.Context, i int, from, to bool) bool {
	if i < 0 {
		return false
	}
	for _, p := range x.paths(i, from, to) {
		x.net.setCut(p, true)
	}
	wait.Sleep(ctx, x.randomMillis(200, 3000))
	x.net.heal()
	return true
}

// pauseNode makes a node unresponsive to peers and clients for a while.
func (x *nemesis) pauseNode(ctx context.Context, i int) bool {
	if i < 0 {
		return false
	}
	x.members[i].paused.Store(true)
	for _, p := range x.paths(i, true, true) {
		x.net.setCut(p, true)
	}
	wait.Sleep(ctx, x.randomMillis(100, 2000))
	x.members[i].paused.Store(false)
	x.net.heal()
	return true
}

// slowDisks has some logs be slow to write.
func (x *nemesis) slowDisks(ctx context.Context) bool {
	for _, m := range x.members {
		if x.dice.IntN(2) == 0 {
			m.disk.slow.Store(int64(x.randomMillis(5, 300)))
		}
	}
	wait.Sleep(ctx, x.randomMillis(200, 2000))
	for _, m := range x.members {
		m.disk.slow.Store(0)
	}
	return true
}

// slowDown delays a node's incoming traffic.
func (x *nemesis) slowDown(ctx context.Context, i int) bool {
	if i < 0 {
		return false
	}
	late := x.randomMillis(20, 400)
	for _, p := range x.paths(i, false, true) {
		x.net.setSlow(p, late)
	}
	wait.Sleep(ctx, x.randomMillis(500, 2000))
	x.net.heal()
	return true
}

// handOver gives the leadership to another node.
func (x *nemesis) handOver(ctx context.Context, i int) bool {
	if i < 0 {
		return false
	}
	l := x.members[i].life.Load()
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	return l.Transfer(ctx, 0, x.members[(i+1+x.dice.IntN(nodes-1))%nodes].name()) == nil
}

// handOverSlowly transfers leadership while the old leader's incoming traffic is
// delayed, so it believes that it still leads.
func (x *nemesis) handOverSlowly(ctx context.Context, i int) bool {
	if i < 0 {
		return false
	}
	for _, p := range x.paths(i, false, true) {
		x.net.setSlow(p, 300*time.Millisecond)
	}
	wait.Sleep(ctx, x.randomMillis(10, 100))
	done := x.handOver(ctx, i)
	wait.Sleep(ctx, x.randomMillis(100, 500))
	x.net.heal()
	return done
}
