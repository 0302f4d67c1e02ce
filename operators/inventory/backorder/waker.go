package backorder

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// Tables are the rows of an SKU's backorders.
type Tables struct {
	lines   operators.Table[Line]    `name:"backorders" rows:"MaxLines"`            // by order and line
	turns   operators.Table[Turn]    `name:"backorder_turns" rows:"MaxLines"`       // by number
	woken   operators.Table[Woken]   `name:"woken_backorders" lifetime:"wokenKept"` // by order and line
	backlog operators.Table[Backlog] `name:"backlog" rows:"1"`

	boundTurns operators.Table[Turn]     `name:"bound_turns" rows:"MaxLines"`      // by store or location group, and number
	offers     operators.Table[Offer]    `name:"offers" rows:"maxOffers"`          // by location and pool
	dueOffers  operators.Table[DueOffer] `name:"due_offers" rows:"maxOffers"`      // by time, location and pool
	fullDays   operators.Table[FullDay]  `name:"full_days" lifetime:"fullDayKept"` // by the key of the capacity
}

// Bounds of what is kept.
const (
	// MaxLines is how many order lines can wait for an SKU.
	//
	// Limit (stock): Backordered lines per SKU.
	// Beyond (refusal): A further backorder fails with `too_many_rows`.
	MaxLines = 1 << 20
	// No limit: an SKU has no more shelves.
	maxOffers = 1 << 16
	// wokenKept is how long a woken line keeps its turn.
	wokenKept = state.Day
	// fullDayKept outlasts the time between two reviews.
	fullDayKept = 2 * state.Day
)

// Backlog is the state of an SKU's backorders as a whole.
type Backlog struct {
	Last   uint64     `v:"last"`   // number given last
	Served uint64     `v:"served"` // last number woken for the current supply, below feature.FittingWakes
	Retry  state.Time `v:"retry"`  // when the units are offered that replanning orders have released
	Pause  state.Time `v:"pause"`  // current backoff
	Units  int64      `v:"units"`  // that wait

	// Supplies counts how often units were offered anew. It tells whether an order has looked before or after that.
	Supplies uint64     `v:"supplies" since:"feature.FittingWakes" rare:"true"`
	Rest     state.Time `v:"rest" since:"feature.FittingWakes" rare:"true"` // no step is taken before it

	Review      state.Time `v:"review" since:"feature.FittingWakes" rare:"true"`   // when the next begins, or 0
	Reviewed    state.Time `v:"reviewed" since:"feature.FittingWakes" rare:"true"` // when the last began
	IsReviewing bool       `v:"reviewing" since:"feature.FittingWakes" rare:"true"`
	NextShelf   string     `v:"next_shelf" since:"feature.FittingWakes" rare:"true"` // of the review under way
}

// CountLines returns how many lines wait.
func (t *Tables) CountLines(r operators.Reader) int { return t.lines.Count(r) }

// HasWaiters reports whether new units may matter to an order. A woken one may still be deciding, and return for the rest.
func (t *Tables) HasWaiters(r operators.Reader) bool { return t.lines.Count(r)+t.woken.Count(r) > 0 }

// SumUnits returns how many units wait.
func (t *Tables) SumUnits(r operators.Reader) int64 {
	q, _ := t.backlog.Get(r, "")
	return q.Units
}

// Stock is the SKU's stock as the running call sees it. Of a shelf only its place, ATP and confidence are read.
type Stock interface {
	// DescribeShelf returns one shelf.
	DescribeShelf(at hold.Place) event.Available
	// ListStocked reads one step of shelves from a [hold.Place.Key] on, at one location or, if that is "", at all. It
	// returns those that have free units, and where the next step begins. That is "" after the last.
	ListStocked(location, from string) (stocked []event.Available, next string)
	// SumGroup returns the ATP of a location group or, if that is "", of all shelves.
	SumGroup(group string) int64
	// Decimals returns those of the SKU's quantities.
	Decimals() int64
}

func placeOf(s *event.Available) hold.Place { return hold.Place{Location: s.Location, Pool: s.Pool} }

// Waker queues lines, and wakes them. Set its exported fields once, and keep it from call to call.
type Waker struct {
	*Tables
	Stock  Stock
	Screen sourcing.Screen
	Ready  operators.Out[event.BackorderReady]

	SupplyTimer operators.Timer  // calls [Waker.ServeBacklog]
	OfferSteps  *operators.Steps // calls [Waker.TakeStep]
	RetryTimer  operators.Timer  // calls [Waker.RetryOffer]
	LineSteps   *operators.Steps // calls [Waker.ContinueLineReview]

	c            operators.Context
	q, stored    Backlog // the call's working copy, and what it has read
	tries, wakes int     // what the call has spent of a step
}

// The budget of one step.
const (
	// stepWakes is small because each woken order may be decided within the same message.
	//
	// Limit (stock): Backorders per SKU re-sourced in one step.
	// Beyond (steps): The rest follow in queue order.
	stepWakes = 12
	// Limit (stock): Backorders per SKU checked against available stock in one step.
	// Beyond (steps): The rest follow in queue order.
	stepTries = 256
	// offerTries is what an offer's own rows cost.
	offerTries = 8
)

// begin starts a call, which must end with finish.
func (w *Waker) begin(c operators.Context) {
	w.c, w.tries, w.wakes = c, 0, 0
	w.stored, _ = w.backlog.Get(c, "")
	w.q = w.stored
	w.Screen.Begin(c)
}

func (w *Waker) isSpent() bool {
	return w.tries >= stepTries || w.wakes >= stepWakes || w.Screen.IsSpent()
}

// finish stores the backlog, and sets the timers that follow from it.
func (w *Waker) finish() {
	w.setStepTimer()
	w.setReviewTimer()
	w.storeBacklog()
}

func (w *Waker) storeBacklog() {
	if w.q != w.stored {
		w.backlog.Set(w.c, "", w.q)
	}
}

// setStepTimer has the next step taken when there is work. After a full step other events pass first, however soon its orders report.
func (w *Waker) setStepTimer() {
	if w.isSpent() {
		w.q.Rest = w.OfferSteps.NextDue(w.c)
	}
	due := w.c.LogTime()
	if !w.q.IsReviewing {
		first := w.findDueOffer()
		if first == nil {
			w.OfferSteps.Clear(w.c, "")
			return
		}
		due = max(due, first.Due)
	}
	rest := min(w.q.Rest, w.OfferSteps.NextDue(w.c)) // log time may have been rewound
	w.OfferSteps.Set(w.c, "", max(due, rest))
}

// TakeStep advances the offers that are due, and then the review. So a review opens no offer while another has work.
func (w *Waker) TakeStep(c operators.Context) {
	w.begin(c)
	for !w.isSpent() {
		first := w.findDueOffer()
		if first == nil || first.Due > c.LogTime() {
			break
		}
		f, _ := w.offers.Get(c, first.Shelf)
		w.advanceOffer(f)
	}
	if w.q.IsReviewing && !w.isSpent() {
		w.continueReview()
	}
	w.finish()
}

// Pauses before the units are offered that a replanning order has released. An order that can't use them would hold and release
// them again, so the pause doubles, until supply or a new backorder arrives.
const (
	firstRetryPause = state.Minute
	maxRetryPause   = 60 * state.Minute
)

// OfferSupply offers the units that some shelves have gained in this call, and that are stored already. If an order that is still
// choosing has released them, it does so only after a pause.
func (w *Waker) OfferSupply(c operators.Context, gained []hold.Place, isReplan bool) {
	w.begin(c)
	if c.Level() < feature.FittingWakes {
		w.wakeForSupply(isReplan)
		return
	}
	if isReplan {
		w.scheduleRetry(gained)
	} else {
		w.offerUnits(gained)
	}
	w.finish()
}

func (w *Waker) offerUnits(gained []hold.Place) {
	now := w.c.LogTime()
	w.q.Supplies++
	w.q.Pause, w.q.Retry = 0, min(w.q.Retry, now+firstRetryPause)
	w.scheduleReviewSoon()
	mayWake := !operators.IsImport(w.c) // the orders are live, so they are woken in a call of their own
	for _, at := range gained {
		f, isOpen := w.renewOffer(at)
		switch {
		case !isOpen:
		case mayWake && !w.isSpent():
			w.advanceOffer(f)
		default:
			w.scheduleOffer(f)
		}
	}
}

// scheduleRetry has some shelves offered after the pause that is running, or else after a new one.
func (w *Waker) scheduleRetry(gained []hold.Place) {
	if w.q.Retry <= w.c.LogTime() {
		w.beginPause()
	}
	for _, at := range gained {
		w.RetryTimer.Set(w.c, at.Key(), w.q.Retry)
	}
}

func (w *Waker) beginPause() {
	w.q.Pause = min(max(2*w.q.Pause, firstRetryPause), maxRetryPause)
	w.q.Retry = w.c.LogTime() + w.q.Pause
}

// RetryOffer offers a shelf whose pause has ended. id is its [hold.Place.Key].
func (w *Waker) RetryOffer(c operators.Context, id string) {
	w.begin(c)
	w.q.Supplies++
	names := operators.SplitRowKey(id)
	f, isOpen := w.renewOffer(hold.Place{Location: names[0], Pool: names[1]})
	if isOpen {
		w.scheduleOffer(f)
	}
	w.finish()
}

// ServeBacklog tries all shelves for all lines. From feature.FittingWakes on that is a review, also for a timer of an earlier level.
func (w *Waker) ServeBacklog(c operators.Context, id string) {
	w.begin(c)
	if c.Level() < feature.FittingWakes {
		w.rescanLines(id)
		return
	}
	w.beginReview()
	w.finish()
}
