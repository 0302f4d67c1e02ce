package capture

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Sequencer holds the changes of a database until their transaction is whole, and releases the transactions in the
// order of their ends. Its key is the database, or an [EndKey].
//
// Invariant: every held event is released in the end. A batch is either sealed and queued, or has a timer that will seal it.
type Sequencer struct {
	End  operators.In[event.TransactionEnded] `call:"forwardEnd" topic:"stock" key:"EndKey(e)" opts:"any_age" since:"feature.TableChanges"`
	Held operators.In[operators.Held]         `name:"change.held" call:"holdChange" since:"feature.TableChanges"`
	Hold operators.Out[operators.Held]        `name:"change.held" since:"feature.TableChanges"` // the core sends through it

	// With itself.
	Ended      operators.In[event.TransactionEnded]  `name:"end.forwarded" call:"endTransaction" since:"feature.TableChanges"`
	ForwardEnd operators.Out[event.TransactionEnded] `name:"end.forwarded" since:"feature.TableChanges"`
	GivenUp    operators.In[Batch]                   `name:"transaction.given_up" call:"reportIncomplete" since:"feature.TableChanges"`
	GiveUp     operators.Out[Batch]                  `name:"transaction.given_up" since:"feature.TableChanges"`

	heads   operators.Table[Head]           `name:"head" rows:"1"`
	batches operators.Table[Batch]          `name:"batches" lifetime:"rowLifetime" opts:"piecemeal"` // by number
	open    operators.Table[BatchRef]       `name:"open" lifetime:"rowLifetime" opts:"piecemeal"`    // by name, until the batch is sealed
	queue   operators.Table[BatchRef]       `name:"queue" lifetime:"rowLifetime" opts:"piecemeal"`   // by turn
	waiting operators.Table[EventRef]       `name:"waiting" lifetime:"rowLifetime" opts:"piecemeal"` // a row's last change; see [waitingRow]
	events  operators.Table[operators.Held] `name:"events" lifetime:"rowLifetime" opts:"piecemeal"`  // see [eventRow]
	ends    operators.Table[SeenEnd]        `name:"ends" lifetime:"endLifetime" opts:"piecemeal"`    // see [endSlots]

	checkTimer   operators.Timer `name:"check" call:"checkBatch"` // id: the batch's number
	releaseSteps operators.Steps `name:"step" call:"continueRelease"`
}

// No limit: a row is released within minutes of its batch's last record. This only outlasts the longest pause of a cluster.
const rowLifetime = 400 * state.Day

// FindRaisedLimit tells the core that a held event may be as large as any message.
func (s *Sequencer) FindRaisedLimit(_ uint8, code string, t *state.Table) int {
	if code == operators.CodeRowTooLarge && t == s.events.Spec {
		return state.MaxOutboxBytes
	}
	return 0
}

// Head is a database's counters.
type Head struct {
	Arrivals uint64 `v:"arrivals"` // numbers events and batches
	Queued   uint64 `v:"queued"`   // turns given out
	Released uint64 `v:"released"` // turns that are over
	Snapshot string `v:"snapshot"` // the batch of a first snapshot, until it has its turn

	Reached   state.Time `v:"reached"`   // when the latest end of a transaction was written
	Committed state.Time `v:"committed"` // when the latest transaction was committed, by the database's clock
	Reading   Reading    `v:"reading"`
	Heard     state.Time `v:"heard"` // log time at which the last record of a batch came

	IsStepping bool `v:"stepping"` // the step timer is set
}

// BatchRef names a batch.
type BatchRef struct {
	Number string `v:"number"`
}

// EventRef names a held event by its key, which begins with the number of its batch.
type EventRef struct {
	Row string `v:"row"`
}

// EndKey is the key at which the core recognises an end that is sent again. The ends of a minute share one, so that they keep
// their order, and yet no key remembers all of a database's.
func EndKey(e *event.TransactionEnded) string {
	return "end/" + strconv.FormatInt(int64(e.CommittedAt/state.Minute), 10) + "/" + e.Database
}

// maxRows keeps the shares of a transaction from wrapping.
const maxRows = 1 << 40

func (s *Sequencer) forwardEnd(c operators.Context, e *event.TransactionEnded) error {
	if e.Rows < 0 || e.Rows > maxRows {
		return operators.Rejectf(event.CodeQuantity, "the database transaction's row count %d is negative or too large",
			e.Rows)
	}
	s.ForwardEnd.Emit(c, e.Database, e)
	if e.Rows == 0 { // most are of other tables, and not worth remembering
		return operators.ErrDuplicateNoted
	}
	return nil
}

// database is one call of a [Sequencer].
type database struct {
	*Sequencer
	c    operators.Context
	head Head
}

func (s *Sequencer) openDatabase(c operators.Context) *database {
	head, _ := s.heads.Get(c, "")
	return &database{s, c, head}
}

// finishCall releases what has its turn, and stores the head.
func (db *database) finishCall() error {
	db.releaseStep()
	db.heads.Set(db.c, "", db.head)
	return nil
}

// holdChange adds an event to its transaction.
func (s *Sequencer) holdChange(c operators.Context, h *operators.Held) error {
	db, tx := s.openDatabase(c), h.Change.Transaction
	if tx.ID == "" {
		db.takeLooseChange(h)
		return db.finishCall()
	}
	number, b := db.openBatch(tx.ID, h.Change.Written)
	b.Shares += tx.Share
	db.storeEvent(number, &b, h)
	db.storeBatch(number, b)
	return db.finishCall()
}

// endTransaction gives a transaction its turn.
func (s *Sequencer) endTransaction(c operators.Context, e *event.TransactionEnded) error {
	db, written := s.openDatabase(c), c.EventTime()
	db.head.Reached, db.head.Committed = max(db.head.Reached, written), max(db.head.Committed, e.CommittedAt)
	isResent := db.recordEnd(e)
	// A connector that restarts behind a transaction's last row sends its end with no rows.
	if _, isOpen := s.open.Get(c, e.Transaction); isResent || e.Rows == 0 && !isOpen {
		return db.finishCall()
	}
	number, b := db.openBatch(e.Transaction, written)
	b.IsEnded, b.Expected = true, e.Rows*operators.WholeRow
	db.queueBatch(number, &b)
	db.storeBatch(number, b)
	return db.finishCall()
}

// openBatch returns the batch that takes a record, which is new unless one of that name is open.
func (db *database) openBatch(name string, written state.Time) (number string, b Batch) {
	ref, isOpen := db.open.Get(db.c, name)
	if isOpen {
		b, _ = db.batches.Get(db.c, ref.Number)
	} else {
		db.head.Arrivals++
		ref, b = BatchRef{operators.RowNumber(db.head.Arrivals)}, Batch{Name: name}
		db.open.Set(db.c, name, ref)
		db.checkTimer.Set(db.c, ref.Number, db.c.LogTime()+settleTime)
	}
	db.head.Heard = db.c.LogTime()
	db.head.Reading.noteRecord(written, db.head.Heard)
	b.noteRecord(written, db.head.Heard)
	return ref.Number, b
}

func (db *database) storeEvent(number string, b *Batch, h *operators.Held) {
	if h.Port == 0 {
		return
	}
	db.head.Arrivals++
	b.HasEvents, b.HasOrders = true, b.HasOrders || findPhase(h) == phaseOrders
	row, stored := number+eventRow(h, db.head.Arrivals), *h
	if h.Change.Item != "" && h.Change.Row != 0 && !h.Change.IsOvertaken {
		db.overtakeEarlier(row, &stored)
	}
	db.events.Set(db.c, row, stored)
}

// overtakeEarlier leaves a batch one effective change of each row. A tombstone adds nothing to its deletion.
func (db *database) overtakeEarlier(row string, h *operators.Held) {
	if ref, isWaiting := db.waiting.Get(db.c, waitingRow(h)); isWaiting && ref.Row[:numberBytes] == row[:numberBytes] {
		earlier, _ := db.events.Get(db.c, ref.Row)
		isBefore := h.Change.OrderOf(&h.Cause) < earlier.Change.OrderOf(&earlier.Cause)
		if h.Change.IsTombstone && earlier.Change.IsDeletion || isBefore {
			h.Change.IsOvertaken = true
			return
		}
		earlier.Change.IsOvertaken = true
		h.Change.IsInsert = h.Change.IsInsert || earlier.Change.IsInsert && !h.Change.IsDeletion
		db.events.Set(db.c, ref.Row, earlier)
	}
	db.waiting.Set(db.c, waitingRow(h), EventRef{row})
}

// storeBatch seals a transaction that has become whole.
func (db *database) storeBatch(number string, b Batch) {
	if !b.IsSealed && b.isSurelyWhole() {
		db.sealBatch(number, &b)
	}
	db.batches.Set(db.c, number, b)
}

func (db *database) queueBatch(number string, b *Batch) {
	if !b.IsQueued {
		b.IsQueued = true
		db.queue.Set(db.c, operators.RowNumber(db.head.Queued), BatchRef{number})
		db.head.Queued++
	}
}

// sealBatch ends the wait for records. One that still comes begins another batch.
func (db *database) sealBatch(number string, b *Batch) {
	b.IsSealed = true
	db.queueBatch(number, b)
	db.open.Delete(db.c, b.Name)
	db.checkTimer.Clear(db.c, number)
}

// checkBatch seals a batch that has settled, or that has waited long enough for what it lacks.
func (s *Sequencer) checkBatch(c operators.Context, number string) error {
	db, now := s.openDatabase(c), c.LogTime()
	b, _ := s.batches.Get(c, number)
	switch {
	case now < b.Heard+settleTime:
		s.checkTimer.Set(c, number, b.Heard+settleTime)
	case b.isWhole(), b.Name == firstSnapshot && db.isSnapshotOver(&b, now):
		db.sealBatch(number, &b)
	case !b.shouldBeWhole(db.head.Reached, now):
		s.checkTimer.Set(c, number, now+settleTime)
	case b.IsOverdue && db.head.Reading.isBefore(min(b.Last, b.Heard), now):
		s.checkTimer.Set(c, number, now+settleTime)
	case !b.IsOverdue:
		b.IsOverdue = true
		s.checkTimer.Set(c, number, now+patience)
	default:
		db.sealBatch(number, &b)
		// Topics lose their old records at different times, and a connector that restarts repeats rows that are ignored.
		if !b.IsOld && b.Name != firstSnapshot && (b.IsEnded || b.HasEvents) {
			s.GiveUp.Emit(c, c.Key(), new(b))
		}
	}
	s.batches.Set(c, number, b)
	return db.finishCall()
}

// CodeTransactionIncomplete reports a transaction that was applied without all of its records.
//
// Dead letter: Some records of a database transaction did not arrive. The received records were applied.
// Remedy: Check that the transaction topic is consumed, and that its `tables` lists exactly the tables whose mappings
// reference that topic. A connector snapshot recovers lost rows.
const CodeTransactionIncomplete = "transaction_incomplete"

func (s *Sequencer) reportIncomplete(_ operators.Context, b *Batch) error {
	if !b.IsEnded {
		return operators.Rejectf(CodeTransactionIncomplete,
			"database transaction %s is incomplete: %d rows arrived, but its end marker did not; "+
				"check that the transaction topic is consumed", operators.Public(b.Name), countRows(b.Shares))
	}
	return operators.Rejectf(CodeTransactionIncomplete, "transaction %s has %d rows, of which %d have come", operators.Public(b.Name), countRows(b.Expected), countRows(b.Shares))
}
