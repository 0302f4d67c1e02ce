package gate

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Tills is what a location has learned about its sales, from the tags that they have explained.
type Tills struct {
	Delay  TillDelay `v:"delay"`
	Clock  TillClock `v:"clock"`
	Outage Outage    `v:"outage"`
}

// TillDelay learns how long after its goods have left a sale may arrive. It compares arrival times, so the tills'
// clocks don't matter.
type TillDelay struct {
	Sales     int64      `v:"sales"`      // recent ones that were matched
	Late      int64      `v:"late"`       // the separate uploads among them that came after the goods had left
	PromptRun int64      `v:"prompt_run"` // sales since the last late one
	LastLate  state.Time `v:"last_late"`  // its arrival
	Longest   state.Time `v:"longest"`    // the greatest recent lateness
	TooLate   int64      `v:"too_late"`   // counts down with each sale since one was later than maxWait

	Slow SlowUploads `v:"slow"`
}

// TillClock learns how wrong the times of sales are. Customers leave soon after they have paid, but never before. So the
// shortest walks from till to exit show the offset of the fastest clock.
type TillClock struct {
	Lag  state.Time `v:"lag"`  // the moving average of a sale's arrival minus its time
	Walk state.Time `v:"walk"` // the third shortest of a block of walks, which two chance matches can't change

	Unplaced int64      `v:"unplaced"` // recent uploads whose sales were hours old, and explained no tag at their stamp
	LastOld  state.Time `v:"last_old"` // the arrival of the last such sale

	Walks  int64      `v:"walks"` // in the current block, whose three shortest follow
	First  state.Time `v:"first"`
	Second state.Time `v:"second"`
	Third  state.Time `v:"third"`
}

const (
	// maxWait keeps an alert within half an hour of its theft, unless the tills are offline or always slower.
	maxWait = 25 * state.Minute
	// lateUploads make tills late. Fewer are accidents.
	lateUploads = 3
	// uploadGap separates two uploads of sales.
	uploadGap = 10 * state.Second
	// salesMemory is the number of sales at which the counts are halved.
	salesMemory = 1024
	// longestDecay is how many sales it takes to forget most of the longest lateness.
	longestDecay = 64
	// tooLateMemory is for how many sales a location remembers one that was later than maxWait.
	tooLateMemory = 256
	// Late tills are prompt again after a run of sales that is promptRuns times as long as usual, within these bounds.
	promptRuns, shortestPromptRun, longestPromptRun = 4, 24, 256

	walkBlock    = 48
	averagedLags = 32
	// The shortest walks are taken to last usualWalk if they lie outside what a correct clock would show.
	usualWalk, leastWalk, mostWalk = 20 * state.Second, -2 * state.Second, 2 * state.Minute
	offsetMargin                   = 40 * state.Second
	// fastClockTolerance is how much later than an exit its sale may be stamped. Events may be five minutes ahead.
	fastClockTolerance = 6 * state.Minute
)

// addSale takes the time from a tag's arrival to that of its sale.
func (d *TillDelay) addSale(lateness, arrived state.Time, isCatchingUp bool) {
	if d.Sales++; d.Sales >= salesMemory {
		d.Sales, d.Late = d.Sales/2, d.Late/2
	}
	d.TooLate = max(0, d.TooLate-1)
	if lateness <= maxWait {
		d.Slow.addFasterSale(arrived)
	}
	if lateness <= gatherDelay {
		d.PromptRun++
		d.Longest -= d.Longest / longestDecay
		return
	}
	if isCatchingUp && d.PromptRun >= shortestPromptRun { // one outage does not make prompt tills late
		return
	}
	if arrived-d.LastLate > uploadGap && !isCatchingUp {
		d.Late++
	}
	if lateness > maxWait {
		d.TooLate = tooLateMemory
		d.Slow.addSlowSale(lateness, arrived)
	}
	d.PromptRun, d.LastLate = 0, max(d.LastLate, arrived)
	d.Longest = max(min(lateness, maxWait), d.Longest-d.Longest/longestDecay)
}

// addOutage counts all of the stored sales as one late upload. Tills that fail repeatedly are no longer prompt.
func (d *TillDelay) addOutage(isRepeated bool) {
	d.Late++
	if isRepeated {
		d.PromptRun = 0
	}
}

// findWait returns how long an alert waits for a sale. The margin is wide: a false alert costs more than a few further
// minutes, since the thief is gone in either case.
func (d *TillDelay) findWait() state.Time {
	if d.Late < lateUploads || d.PromptRun >= min(max(promptRuns*d.Sales/d.Late, shortestPromptRun), longestPromptRun) {
		return 0
	}
	return max(min(2*d.Longest, maxWait), d.Slow.findWait())
}

// exceedsWait reports whether recent sales came later than an alert can wait.
func (d *TillDelay) exceedsWait() bool { return d.TooLate > 0 && d.findWait() == maxWait }

// addWalk takes the time from a sale's stamp to its tag's exit read.
func (k *TillClock) addWalk(walk state.Time) {
	if k.Walks == 0 {
		k.First, k.Second, k.Third = state.Day, state.Day, state.Day
	}
	k.Third = min(k.Third, max(k.Second, walk))
	k.Second = min(k.Second, max(k.First, walk))
	k.First = min(k.First, walk)
	k.Walk = min(k.Walk, k.Third)
	if k.Walks++; k.Walks == walkBlock {
		k.Walk, k.Walks = k.Third, 0
	}
}

// findOffset returns by how much the tills' clocks are fast. They can't be slower than their sales seem late: a long
// way to the door explains the rest.
func (k *TillClock) findOffset() state.Time {
	switch {
	case k.Walk < leastWalk:
		return usualWalk - k.Walk
	case k.Walk > mostWalk:
		return min(0, max(usualWalk-k.Walk, -k.Lag))
	}
	return 0
}

var unknownTills = &Tills{}

// readTills returns a row that must not be changed.
func (o *Operator) readTills(r operators.Reader) *Tills {
	if t := o.tills.Stored(r, ""); t != nil {
		return t
	}
	return unknownTills
}

// correctSale sets the time at which a sale really happened, which is not after its arrival. Its end stays, because that
// is part of its row key.
func (o *Operator) correctSale(c operators.Context, m *Movement) {
	stamp := m.Time
	m.Arrived = c.LogTime()
	offset := o.readTills(c).Clock.findOffset()
	if offset != 0 { // it is an estimate, and a buyer must not seem to have left before paying
		offset += offsetMargin
	}
	m.Time = min(stamp-offset, m.Arrived)
	m.From = min(stamp-fastClockTolerance, m.Time-tillSkew)
	if m.Time-stamp > longestLinger { // the stamp is known to be hours off
		m.From = m.Time - maxWait
	}
	m.Offset = stamp - m.Time
}

// learnFromSale takes the first sale that explains a tag at an exit. arrived is 0 if the sale came at an unknown time
// before the tag.
func (o *Operator) learnFromSale(c operators.Context, v *Verdict, stamp, arrived state.Time) {
	if v.Arrived == 0 || v.IsTimed || v.Passage.IsFaint {
		return
	}
	v.IsTimed = true
	t, walk := *o.readTills(c), v.Passage.Time-stamp
	if arrived-stamp > longestLinger && walk <= longestLinger && t.Clock.placeOldSale() {
		o.tills.Set(c, "", t)
		return
	}
	t.Clock.addWalk(walk)
	// A tag that left before the sale may be a thief's, or that of a customer who came back to pay.
	if walk+t.Clock.findOffset() >= leastWalk {
		isCatchingUp := arrived >= t.Outage.Ended && arrived < t.Outage.CaughtUp
		t.Delay.addSale(arrived-v.Arrived, arrived, isCatchingUp)
		if isCatchingUp && v.Arrived < t.Outage.Ended {
			t.Outage.CaughtUp = max(t.Outage.CaughtUp, arrived+catchUpQuiet)
		} else if arrived != 0 {
			t.Clock.Lag += (arrived - stamp - t.Clock.Lag) / state.Time(min(t.Delay.Sales, averagedLags))
		}
	}
	o.tills.Set(c, "", t)
}

// learnFromEarlyTag takes a tag that has left just before a sale's stamp, but may not have the sale yet. If the SKU sells
// often, the next buyer takes that sale, and no match would ever show that the clock is fast. Where buyers leave soon
// after their sales, such a tag is a thief's instead.
func (o *Operator) learnFromEarlyTag(c operators.Context, v *Verdict, m *Movement) {
	t := o.readTills(c)
	if m.Arrived != 0 && !v.IsTimed && (t.Delay.Sales == 0 || t.Clock.Third > mostWalk) {
		o.learnFromSale(c, v, m.Time+m.Offset, m.Arrived)
		o.passages.Set(c, v.Passage.rowKey(), *v)
	}
}
