package hold

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// Capacity keeps the parcels of one location and day, its key; see [CapacityKey].
//
// It is the same protocol as stock, with one place and no pools: an order holds parcels,
// decides, and releases or settles them. The limit comes from the location's reference
// data and may change at any time; what was granted under an earlier limit stands. A
// location that reference data don't know or don't limit grants everything.
//
// A [LoadsKey] sums up a day of all places; see loads.go.
type Capacity struct {
	Asked        operators.In[event.AvailabilityRequested] `name:"availability.asked" call:"answerAvailability" answer:"Answered" refuse:"RefuseAvailability"`
	HoldAsked    operators.In[event.HoldRequested]         `name:"hold.asked" call:"requestHold" answer:"HoldAnswered" refuse:"RefuseHold"`
	HoldDecided  operators.In[event.HoldDecided]           `name:"hold.decided" call:"decideHold"`
	HoldReleased operators.In[event.HoldReleased]          `name:"hold.released" call:"releaseHold"`
	HoldSettled  operators.In[event.HoldSettled]           `name:"hold.settled" call:"settleHold"`

	Answered     operators.Out[event.AvailabilityAnswered] `name:"availability.answered"` // key order
	HoldAnswered operators.Out[event.HoldAnswered]         `name:"hold.answered"`         // key order

	Locations operators.Broadcast[event.Location] `name:"locations"`

	// Between a location's day and the loads of that day.
	CountParcels   operators.Out[event.ParcelsCounted]  `name:"parcels.counted" since:"feature.PlaceSearch"`
	ParcelsCounted operators.In[event.ParcelsCounted]   `name:"parcels.counted" call:"recordLoad" since:"feature.PlaceSearch"`
	Numbers        operators.Broadcast[placeset.Number] `name:"place_numbers"`
	loads          operators.Table[placeset.LoadPage]   `name:"loads" rows:"placeset.MaxLoadPages" lifetime:"loadsKept"` // by page

	Parcels operators.Query[CapacityQuestion, CapacityAnswer]                        `name:"parcels" call:"answerParcels"`
	Quoted  operators.Query[event.AvailabilityRequested, event.AvailabilityAnswered] `name:"availability" call:"quoteAvailability"`

	book      Book                              `opts:"part"`
	days      operators.Table[CapacityDay]      `name:"days" lifetime:"CapacityDayKept"`
	documents operators.Table[CapacityDocument] `name:"documents" lifetime:"CapacityDocumentsKept"`

	// resumeSteps resumes queued claims that one call could not answer.
	resumeSteps operators.Steps `name:"again" call:"resumeClaims" bound:"MaxAnswers" pace:"operators.Context.LogTime"`
}

// CapacityDay is the row of a location's day.
type CapacityDay struct {
	Sent  int64 `v:"sent"` // parcels that have left
	Marks Marks `v:"marks"`
}

// CapacityDocument is the tombstone of a shipment that was counted.
type CapacityDocument struct {
	Time state.Time `v:"time"`
}

// CapacityDayKept is how long after its last change a day is remembered.
const CapacityDayKept = 93 * state.Day

// CapacityDocumentsKept is how long shipments are known.
const CapacityDocumentsKept = 31 * state.Day

const dateLayout = "2006-01-02"

// CapacityKey is the key of a location's day, such as "sanlitun/2026-11-21". day is a time at which UTC has that date.
func CapacityKey(location string, day state.Time) string {
	return location + "/" + day.Wall().Format(dateLayout)
}

// locationOf is the location in a key.
func locationOf(key string) (string, error) {
	if cut := len(key) - len(dateLayout) - 1; cut > 0 && key[cut] == '/' {
		return key[:cut], nil
	}
	return "", operators.Rejectf(operators.CodeKeyInvalid, "no location and date: %q", key)
}

// resumeClaims answers the claims that an earlier call has left waiting. runTxn schedules any further step.
func (o *Capacity) resumeClaims(c operators.Context, _ string) (operators.Progress, error) {
	return operators.Done(), o.runTxn(c, func(*txn) error { return nil })
}

// txn is the working copy of one call; it implements [Resource].
type txn struct {
	o        *Capacity
	c        operators.Context
	location string
	row      CapacityDay
	limit    int64 // of the location
}

// runTxn runs fn on the day's row, answers claims whose turn has come and writes
// the row back.
func (o *Capacity) runTxn(c operators.Context, fn func(tx *txn) error) error {
	location, err := locationOf(c.Key())
	if err != nil {
		return err
	}
	tx := &txn{o: o, c: c, location: location, limit: o.dailyLimit(c, location)}
	tx.row, _ = o.days.Get(c, "")
	before := tx.row
	if err := fn(tx); err != nil {
		return err
	}
	if tx.row.Marks.Queued > 0 && o.book.ServeQueue(c, tx, tx.place(), o.resumeSteps.Limit(c)) == 0 {
		o.resumeSteps.Start(c, "")
	}
	if m := tx.row.Marks; tx.row.Sent < 0 || m.Undecided < 0 || m.Reserved < m.Undecided || m.Queued < 0 {
		panic("capacity: marks out of order")
	}
	if tx.row != before {
		o.days.Set(c, "", tx.row)
		o.reportLoad(c, location, &before, &tx.row)
	}
	return nil
}

// dailyLimit is a location's parcels per day.
func (o *Capacity) dailyLimit(r operators.Reader, location string) int64 {
	if l := o.Locations.Get(r, location); l != nil && !l.Deleted && l.DailyCapacity > 0 {
		return l.DailyCapacity
	}
	return event.Unlimited
}

func (tx *txn) place() Place { return Place{Location: tx.location} }

// Limit implements [Resource]. A claim on another location than the key's
// can never be granted.
func (tx *txn) Limit(p Place) int64 {
	if p != tx.place() {
		return 0
	}
	return max(0, tx.limit-tx.row.Sent)
}

// Marks implements [Resource].
func (tx *txn) Marks(p Place) *Marks {
	if p != tx.place() {
		return &Marks{}
	}
	return &tx.row.Marks
}

// Answer implements [Resource].
func (tx *txn) Answer(claim Claim, granted bool, reason string) {
	a := &event.HoldAnswered{Order: claim.Order, Attempt: claim.Attempt, Round: claim.Round,
		Resource: tx.c.Key(), Granted: granted, Reason: reason}
	if !granted {
		a.Places = tx.listAvailability()
	}
	tx.o.HoldAnswered.Emit(tx.c, claim.Order, a)
}

func (tx *txn) listAvailability() []event.Available {
	return []event.Available{{Location: tx.location, OnHand: tx.limit, Reserved: tx.row.Marks.Reserved,
		Withheld: tx.row.Sent, ATP: max(0, tx.Limit(tx.place())-tx.row.Marks.Reserved), Confidence: state.One,
		Undecided: tx.row.Marks.Undecided}}
}

func (o *Capacity) answerAvailability(c operators.Context, e *event.AvailabilityRequested) error {
	if IsLoadsKey(c.Key()) {
		o.Answered.Emit(c, e.Order, o.answerLoads(c, e))
		return nil
	}
	return o.runTxn(c, func(tx *txn) error {
		o.Answered.Emit(c, e.Order, &event.AvailabilityAnswered{Order: e.Order, Attempt: e.Attempt,
			Round: e.Round, Resource: c.Key(), Places: tx.listAvailability()})
		return nil
	})
}

// quoteAvailability returns what an order would be told.
func (o *Capacity) quoteAvailability(r operators.Reader, e *event.AvailabilityRequested) (*event.AvailabilityAnswered, error) {
	if IsLoadsKey(r.Key()) {
		return o.answerLoads(r, e), nil
	}
	location, err := locationOf(r.Key())
	if err != nil {
		return nil, err
	}
	tx := txn{location: location, limit: o.dailyLimit(r, location)}
	tx.row, _ = o.days.Get(r, "")
	return &event.AvailabilityAnswered{Order: e.Order, Attempt: e.Attempt, Resource: r.Key(), Places: tx.listAvailability()}, nil
}

func (o *Capacity) requestHold(c operators.Context, e *event.HoldRequested) error {
	return o.runTxn(c, func(tx *txn) error {
		for _, p := range e.Parts {
			if p.Location != tx.location || p.Pool != "" {
				return operators.Rejectf(CodePartInvalid, "parcels of %q asked of %q", p.Location, c.Key())
			}
		}
		return o.book.RequestHold(c, tx, e)
	})
}

func (o *Capacity) decideHold(c operators.Context, e *event.HoldDecided) error {
	return o.runTxn(c, func(tx *txn) error { return o.book.DecideHold(c, tx, e) })
}

func (o *Capacity) releaseHold(c operators.Context, e *event.HoldReleased) error {
	return o.runTxn(c, func(tx *txn) error {
		o.book.ReleaseHold(c, tx, e)
		return nil
	})
}

// settleHold counts parcels that have left, held or not.
func (o *Capacity) settleHold(c operators.Context, e *event.HoldSettled) error {
	return o.runTxn(c, func(tx *txn) error {
		var sent []event.HoldPart
		for _, p := range e.Parts {
			if p.Quantity <= 0 || p.Quantity > MaxQuantity {
				return operators.Rejectf(CodePartInvalid, "line %d: quantity %d", p.Line, p.Quantity)
			}
			key := operators.RowKey(e.Order, strconv.FormatInt(e.Attempt, 10), e.Document, strconv.FormatInt(p.Line, 10))
			if _, known := o.documents.Get(c, key); known {
				continue
			}
			o.documents.Set(c, key, CapacityDocument{Time: c.EventTime()})
			tx.row.Sent += p.Quantity
			sent = append(sent, p)
		}
		o.book.SettleHold(c, tx, e.Order, e.Attempt, sent)
		return nil
	})
}

// CapacityQuestion ("parcels") asks for a day's parcels.
type CapacityQuestion struct {
	Holds int64 `v:"holds"` // list at most this many open holds
}

// CapacityAnswer is the state of a day. Limit is [event.Unlimited] if there is none.
type CapacityAnswer struct {
	Location string  `v:"location"`
	Limit    int64   `v:"limit"`
	Sent     int64   `v:"sent"`
	Reserved int64   `v:"reserved"`
	Waiting  int64   `v:"waiting"`
	Holds    []Claim `v:"holds"`
}

func (o *Capacity) answerParcels(r operators.Reader, q *CapacityQuestion) (*CapacityAnswer, error) {
	location, err := locationOf(r.Key())
	if err != nil {
		return nil, err
	}
	row, _ := o.days.Get(r, "")
	a := &CapacityAnswer{Location: location, Limit: o.dailyLimit(r, location), Sent: row.Sent,
		Reserved: row.Marks.Reserved, Waiting: row.Marks.Queued}
	a.Holds = o.book.ListClaims(r, q.Holds)
	return a, nil
}
