package leader

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// pacedGroups are two groups with a partition each, and their Pacer.
type pacedGroups struct {
	sales, stock *reading
	pacer        *Pacer
}

func newPacedGroups() *pacedGroups {
	two := func(cfg *Config, _ *Start) { cfg.Groups, cfg.Limits.LaneMessages = 2, 10 }
	return &pacedGroups{newReading(two, "sales"), newReading(two, "stock"), NewPacer(2, 1)}
}

// runRounds runs enough rounds for a limit to follow, with each group at its own clock, and returns
// the last pause. A group whose clock is 0 does not answer.
func (g *pacedGroups) runRounds(clocks ...float64) (pause state.Time) {
	for range 4 {
		answers := make([]*PaceAnswer, 2)
		for id, r := range []*reading{g.sales, g.stock} {
			if clocks[id] != 0 {
				answers[id] = new(r.AnswerPace(new(g.pacer.Request(id)), sec(clocks[id])))
			}
		}
		pause = g.pacer.FinishRound(answers)
	}
	return pause
}

// sendMessages has a group apply an entry that sends messages to the other.
func (r *reading) sendMessages(n uint64) {
	out := &core.Output{}
	for i := range n {
		out.Lanes = append(out.Lanes, core.LaneOut{From: 1, To: 9, Number: i + 1, Message: &core.Message{}})
	}
	r.HandleApplied(Applied{Own: true, Output: out})
}

func TestGroupWaitsForRecordsAndMessagesOfAnother(t *testing.T) {
	g := newPacedGroups()
	g.sales.answer("sales", 100, 0, 20)
	g.stock.answer("stock", 100, 0, 19)
	expect(t, "sales without a limit", g.sales.drain(100), "")
	g.runRounds(100, 100)
	expect(t, "sales", g.sales.drain(100), "")
	expect(t, "stock", g.stock.drain(100), "stock@19")
	g.stock.sendMessages(1)
	g.runRounds(100, 100)
	expect(t, "sales while the goods are on a lane", g.sales.drain(100), "")
	g.stock.HandleLaneAck(core.LaneAck{From: 1, To: 9, Through: 1}, sec(100))
	g.runRounds(100, 100)
	expect(t, "sales then", g.sales.drain(100), "sales@20")
}

// A message goes to a group that has answered, and its sender is asked after the acknowledgement.
func TestWorkThatMovesDuringRoundIsNotMissed(t *testing.T) {
	g := newPacedGroups()
	g.sales.answer("sales", 100, 0, 20)
	g.stock.answer("stock", 100, 0, 10)
	g.runRounds(100, 100)
	g.stock.drain(100)
	g.stock.sendMessages(1)
	g.runRounds(100, 100)
	first := g.sales.AnswerPace(new(g.pacer.Request(0)), sec(100))
	g.sales.sendMessages(1)
	g.stock.HandleLaneAck(core.LaneAck{From: 1, To: 9, Through: 1}, sec(100))
	second := g.stock.AnswerPace(new(g.pacer.Request(1)), sec(100))
	g.pacer.FinishRound([]*PaceAnswer{&first, &second})
	if got := g.pacer.Request(0).Limit; got != sec(10)+Step {
		t.Errorf("limit = %v; want %v", got, sec(10)+Step)
	}
}

func TestLiveGroupsWaitForNothingWhateverTheirClocks(t *testing.T) {
	g := newPacedGroups()
	g.sales.answer("sales", 100, 0)
	g.stock.answer("stock", 90, 0)
	g.runRounds(100, 90)
	if pause := g.runRounds(100, 90); pause != pauseWhenLive {
		t.Errorf("pause = %d; want %d", pause, pauseWhenLive)
	}
	g.sales.answer("sales", 100.3, 0, 100.3)
	g.stock.answer("stock", 90.3, 0, 100.3)
	expect(t, "events", g.sales.drain(100.3)+" "+g.stock.drain(90.3), "sales@100.3 stock@100.3")
}

func TestNothingIsReadWhileGroupIsMissing(t *testing.T) {
	g := newPacedGroups()
	g.sales.answer("sales", 100, 0)
	g.stock.answer("stock", 100, 0)
	g.runRounds(100, 100)
	g.sales.answer("sales", 200, 0, 150)
	g.runRounds(199, 0)
	g.runRounds(200, 0)
	g.sales.Proposer.RequestEntry()
	expect(t, "events", g.sales.drain(200), "")
	if c := g.sales.DescribeCatchUp(sec(200)); c == nil || !c.WaitsForGroups || g.sales.Intake.logTime > sec(101) {
		t.Errorf("catch-up = %+v at log time %v; want a wait for the group, in which no order's time runs out", c, g.sales.Intake.logTime)
	}
}

func TestFullLanesStopAllGroups(t *testing.T) {
	g := newPacedGroups()
	g.sales.answer("sales", 100, 0, 100)
	g.stock.answer("stock", 100, 0)
	g.runRounds(100, 100)
	g.stock.sendMessages(lanesFull*10 + 1)
	g.runRounds(100, 100)
	expect(t, "events while the other's lanes are full", g.sales.drain(100), "")
	g.stock.HandleLaneAck(core.LaneAck{From: 1, To: 9, Through: 1}, sec(100))
	g.runRounds(100, 100)
	expect(t, "events then", g.sales.drain(100), "sales@100")
}

// After an outage of Kafka, the group that reaches it first does not run ahead.
func TestGroupsReturnTogether(t *testing.T) {
	g := newPacedGroups()
	g.sales.answer("sales", 1, 0)
	g.stock.answer("stock", 1, 0)
	for _, now := range []float64{1, 3, 13, 60} {
		g.runRounds(now, now)
	}
	g.sales.answer("sales", 60, 0, 40)
	expect(t, "sales at once", g.sales.drain(60), "")
	g.runRounds(60, 60)
	expect(t, "sales before stock is back", g.sales.drain(60), "")
	g.stock.answer("stock", 61, 0, 30)
	g.runRounds(61, 61)
	expect(t, "then", g.sales.drain(61)+g.stock.drain(61), "stock@30")
}

func TestCommandsLetStepEnd(t *testing.T) {
	g := newPacedGroups()
	g.sales.answer("sales", 100, 0, 50)
	g.stock.answer("stock", 100, 0, 10)
	var passed []float64
	for i := range 33 {
		now := 100 + float64(i)/8
		g.runRounds(now, now)
		if queueCommand(g.sales.Proposer, command("c")); g.sales.drain(now) != "" {
			passed = append(passed, now-100)
		}
	}
	expect(t, "times at which commands pass", fmt.Sprint(passed), "[0 0.125 0.375 0.875 1.875 3.875]")
}

// A message for a moving shard holds all groups, so its new group must not wait for the clock.
func TestHeldGroupReachesLogTimeOfArrivingShard(t *testing.T) {
	g := newPacedGroups()
	g.sales.Proposer.NextEntry(sec(100))
	apply(g.sales.Leadership, sec(0))
	g.sales.Proposer.QueueMove(core.Item{Import: &core.Import{Last: &core.ImportEnd{LogTime: sec(50)}}})
	if e := g.sales.Proposer.NextEntry(sec(100)); e.Time != sec(50) {
		t.Errorf("log time of the import = %v; want %v", e.Time, sec(50))
	}
}
