package customer

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// A small home does all that follows from a message in one call: it reads every member and link,
// partitions them, announces the changes and hands over those who leave. That is the simple way, and
// it defines the result. But a call holds up every other key of its group, and with thousands of members
// it would do so for too long.
//
// So a large home plans the same work as tasks (task.go), and runs them in steps with pauses between.
// These invariants make it look like one long call to other keys:
//
//   - While the home is busy, no message is dispatched. It waits in the inbox (inbox.go). Otherwise it
//     would meet members of whom only some have their new customer, or change what the tasks were planned on.
//   - Messages leave the inbox in the order in which they came, except that other homes' answers go
//     first. Otherwise a fact could overtake the link or the erasure before it.
//   - A call that plans a task or changes [Large] ends with finishCall, which stores both and sets the
//     timer. Otherwise the work would be lost, or never resumed.
//   - A step ends by counted work, never by a clock. Otherwise replicas would stop at different tasks.
//
// The count has a price: it is behaviour. One more row that a large home reads, even one that is not
// there, can move the end of a step, and so changes what is stored and when messages go out. Such a change
// needs a feature level. Counting a table's rows is not work, so code for a table that most homes lack
// counts before it reads.
//
// A pass over the home is too dear to run for every change. [Large] therefore has two ways to ask
// for one. Stale makes the home busy until it has run. Dirty lets messages go on with the customers as
// they are, until a pause has passed that grows with the home, so that many changes share one pass.

// Large is the scheduling state of a large home.
type Large struct {
	Stale     bool       `v:"stale"`     // a pass must run before the next message
	Dirty     bool       `v:"dirty"`     // a pass must run soon
	Earliest  state.Time `v:"earliest"`  // time of the next pass for Dirty, so that changes share one
	Misplaced bool       `v:"misplaced"` // some members belong elsewhere but await a linked identifier
	Erasing   bool       `v:"erasing"`   // an erasure was under way when it became large
	Policy    int64      `v:"policy"`    // version of the identity policy that built the index
	Resume    state.Time `v:"resume"`    // end of the pause after a step
	Wake      state.Time `v:"wake"`      // when the timer is due
	Sequence  int64      `v:"sequence"`  // last number given to a message or an arrival
	Excluded  *Member    `v:"gone"`      // removed as shared or staff since the last pass

	ErasureOpen bool       `v:"erasure_open"` // an erasure waits in the inbox, or has steps left
	ErasureUpTo int64      `v:"erasure_upto"` // number of the last message that may name the erased person
	Invitation  Invitation `v:"invitation"`   // the last one, until it is answered

	NextBrand string `v:"next_brand" since:"feature.BrandCustomers" rare:"true"` // where the review of brands goes on
	Irregular bool   `v:"irregular" since:"feature.Subjects" rare:"true"`        // only a pass can judge its links
	IsRanked  bool   `v:"ranked" since:"feature.Subjects" rare:"true"`           // the last pass had a ranked link
}

// limits say when a home is large and how much it does at once.
type limits struct {
	members, links int // of a small home, at most
	step           int // work after which a call begins no further task
}

var defaultLimits = limits{members: 32, links: 256, step: 1_000}

// Work is counted in rows read. Times are log time.
const (
	writeWork = 2
	emitWork  = 16 // covers the calls that follow

	pausePerWork   = state.Millisecond / 500 // after a step
	pausePerRow    = state.Millisecond / 10  // between passes, by members and links
	shortestPause  = state.Millisecond
	longestPause   = state.Minute // longer than the largest home's pause between passes
	releaseBatch   = 32           // messages of the inbox
	releasedPerNew = 2            // per queued message, so that the inbox drains under any load
)

// scheduler decides when a home is large, how much of its backlog a call works off, and when the next one does.
type scheduler struct {
	*call
	backlog *backlog
	inviter *inviter
	indexer *indexer
	passes  *passPlanner
	runner  *taskRunner
	updater *indexUpdater
	inbox   *inbox
	brands  *brandKeeper

	workTimer operators.Timer
	largeRow  operators.Table[Large]
	limits    *limits
}

// openLarge loads the state and starts the meter if the home is or has become large.
func (sc *scheduler) openLarge() {
	if stored := sc.largeRow.Stored(sc.c, ""); stored != nil {
		large := *stored
		sc.large = &large
		for _, t := range [...]*state.Time{&large.Resume, &large.Earliest, &large.Wake, &large.Invitation.Until} {
			if *t > sc.c.LogTime()+longestPause { // log time was set back
				*t = 0
			}
		}
	} else if sc.c.Level() >= feature.LargeHomes && sc.roster.exceedsSize(sc.limits.members, sc.limits.links) ||
		sc.brands.countRecords() > smallHomeRecords {
		sc.large = &Large{Stale: true}
	} else {
		return
	}
	sc.startMeter()
}

// startMeter begins the call of a large home.
func (sc *scheduler) startMeter() {
	sc.meter = &meter{Context: sc.c}
	sc.c, sc.r = sc.meter, sc.meter
	sc.policies.loadGuards(sc.c)
}

// runStep works until nothing is left, the call's budget is spent, or the rest of a handover must be awaited.
func (sc *scheduler) runStep() {
	l, now := sc.large, sc.c.LogTime()
	for now >= l.Resume {
		if sc.isLargeForPurchases() {
			l.Earliest = 0 // its passes are short, so a split takes effect before the next message
		}
		l.Stale = l.Stale || l.Dirty && now >= l.Earliest
		switch {
		case !sc.backlog.isBusy():
			return
		case sc.meter.work >= sc.limits.step:
			l.Resume = now + max(shortestPause, state.Time(sc.meter.work)*pausePerWork)
		case sc.backlog.hasTasks():
			sc.runner.runNextTask()
		default:
			deadline := sc.backlog.awaitHandover()
			if deadline != 0 {
				return
			}
			sc.planMore()
		}
	}
}

// planMore plans the next work of a busy home that has no task and no open handover.
func (sc *scheduler) planMore() {
	if sc.large.Stale {
		sc.passes.planPass("", nil)
	} else {
		sc.updater.admitNext()
	}
}

// continueWork runs a step or, if the timer has an id, releases a message.
func (o *Operator) continueWork(c operators.Context, id string) error {
	tx := o.beginTxn(c)
	switch {
	case tx.large == nil:
	case id != "":
		tx.inbox.releaseNext()
		if tx.brands.hasManyPurchases() {
			// The released message finishes the call. If the home became small first, that message could make it large
			// and be queued again, without end.
			return nil
		}
	default:
		tx.scheduler.runStep()
		tx.inbox.scheduleReleases(releaseBatch)
	}
	tx.scheduler.finishCall()
	return nil
}

// finishCall stores a large home's remaining work and sets the timer for it.
func (sc *scheduler) finishCall() {
	l, now := sc.large, sc.c.LogTime()
	if l == nil {
		return
	}
	sc.runStep()
	if len(sc.backlog.plan) > 0 {
		l.Wake = 0 // reset the timer, so that the tasks keep this call's cause
	}
	sc.backlog.storePlan()
	sc.inbox.closeErasure()
	if !sc.inviter.awaitsInvited() {
		l.Invitation = Invitation{}
	}
	due := state.Time(0)
	switch soon := now + shortestPause; {
	case now < l.Resume:
		due = l.Resume
	case sc.backlog.isBusy():
		due = max(soon, sc.backlog.awaitHandover())
	case sc.inbox.nextInTurn() != "":
		due = soon
	case l.Dirty:
		due = l.Earliest
	case sc.inviter.awaitsInvited():
		due = l.Invitation.Until
	case l.Misplaced && sc.brands.hasManyPurchases(): // stay large, since a move is still to come
	case !sc.roster.exceedsSize(sc.limits.members/2, sc.limits.links/2) && sc.brands.countRecords() <= smallHomeRecords/2 && sc.indexer.canDropIndex():
		sc.becomeSmall()
		return
	}
	if due != 0 && (l.Wake <= now || due < l.Wake) {
		l.Wake = due
		sc.workTimer.Set(sc.c, "", due)
	}
	if stored := sc.largeRow.Stored(sc.c, ""); stored == nil || *stored != *l {
		sc.largeRow.Put(sc.c, "", l)
	}
}

// becomeSmall deletes all that only a large home has. A home does so at half the size at which it became
// large, so that one near the limit does not build its index again and again.
func (sc *scheduler) becomeSmall() {
	sc.indexer.dropIndex()
	sc.largeRow.Delete(sc.c, "")
	sc.workTimer.Clear(sc.c, "")
}
