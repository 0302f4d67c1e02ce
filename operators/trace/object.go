package trace

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid/epc"
	"anabranch.dev/state"
)

// Object keeps the moves and the content of one [event.Object], whose key it has.
type Object struct {
	Moved  operators.In[Moved]   `name:"object.moved" call:"recordMove"`
	Packed operators.In[Packing] `name:"object.packed" call:"recordPacking"`

	Shared  operators.Out[Share]            `name:"booking.shared"` // key: booking
	Sighted operators.Out[event.TagSighted] `name:"tag.sighted"`    // key: tag
	Marked  operators.Out[event.TagMarked]  `name:"tag.marked"`     // key: tag
	Fanout  Fanout                          `opts:"part"`

	moves     operators.Table[moveRecord] `name:"moves" lifetime:"Kept"`        // newest first
	links     operators.Table[link]       `name:"links" lifetime:"linksKept"`   // oldest first
	emptied   operators.Table[mark]       `name:"emptied" lifetime:"linksKept"` // times at which it held nothing, newest first
	placement operators.Table[placement]  `name:"placement" lifetime:"Kept"`    // one row
	holders   operators.Table[holder]     `name:"holders" lifetime:"linksKept"` // oldest first
	missed    operators.Table[Moved]      `name:"missed" lifetime:"Kept"`       // of containers that it had left; newest first
}

// Move is what one event says of each of its objects.
type Move struct {
	Hash     string     `v:"hash"`
	Time     state.Time `v:"time"`
	Step     string     `v:"step"`
	GLN      string     `v:"gln"`
	Location string     `v:"location"` // empty: the GLN was unknown
	Zone     string     `v:"zone"`
	Books    bool       `v:"books"`
}

// Moved ("object.moved", event or container → object) states a move or takes it back.
type Moved struct {
	Move      Move         `v:"move"`
	Object    event.Object `v:"object"`
	Path      []string     `v:"path"` // hashes of the containers that passed it on, innermost first
	Withdrawn bool         `v:"withdrawn"`
	Reach     int64        `v:"reach"` // how many more objects it may move at once
}

// moveRecord counts once, however many containers the move came through.
type moveRecord struct {
	Moved  Moved    `v:"moved"`
	Via    []string `v:"via"` // containers; empty: the event itself
	Booked bool     `v:"booked"`
}

// placement is what the tag was last told.
type placement struct {
	Sighted event.TagSighted `v:"sighted"`
	Sold    bool             `v:"sold"`
	Marked  state.Time       `v:"marked"` // when Sold last changed
}

func (m *Move) isLeaving() bool {
	return m.Step == event.StepGone || m.Step == event.StepSeenSold || event.StepSign(m.Step) < 0
}

func (m *Move) isPlacing() bool { return m.Location != "" || m.isLeaving() }

// formatRow sorts the newest first. Of two at one time, the departure is the older.
func (m *Move) formatRow() string {
	return operators.RowNumber(^uint64(m.Time)) + operators.RowNumber(uint64(1-event.StepSign(m.Step))) + m.Hash
}

// repeatsMove reports whether two events tell of one arrival or departure, such as that of a pallet and
// then of its items. After a day, an object may have come back unannounced and leave again.
func (m *Move) repeatsMove(earlier *Move) bool {
	return m.isLeaving() == earlier.isLeaving() && (m.GLN == earlier.GLN || m.Location != "" && m.Location == earlier.Location) &&
		(!m.isLeaving() || m.Time-earlier.Time < state.Day)
}

func hashKey(key string) string { return operators.RowNumber(event.HashContent(nil, key)) }

func (o *Object) recordMove(c operators.Context, e *Moved) error {
	if slices.Contains(e.Path, hashKey(c.Key())) { // said to be inside itself
		return nil
	}
	switch {
	case e.Move.Step == stepPacked:
		o.recordHolder(c, e)
	case len(e.Path) > 0 && c.Level() >= feature.EPCISContainers:
		o.followContainer(c, e, 1)
	default:
		o.applyMove(c, e, 1)
	}
	return nil
}

// applyMove uses one of several equal shares of the call's bounds.
func (o *Object) applyMove(c operators.Context, e *Moved, shares int) {
	row, via := e.Move.formatRow(), ""
	if len(e.Path) > 0 {
		via = e.Path[0]
	}
	r, known := o.moves.Get(c, row)
	r.Via = slices.DeleteFunc(slices.Clone(r.Via), func(v string) bool { return v == via })
	changed := known && len(r.Via) == 0
	if !e.Withdrawn {
		changed = r.Moved.Move != e.Move
		r.Moved, r.Via = *e, append(r.Via, via)
	}
	if len(r.Via) > 0 {
		o.moves.Set(c, row, r)
	} else if o.moves.Delete(c, row); r.Booked {
		o.emitShare(c, &r.Moved, false)
	}
	if changed {
		content, emptied := o.readContent(c, e.Move.Time)
		o.noteEmptied(c, emptied)
		o.Fanout.sendMove(c, r.Moved.passOn(c.Key(), e.Withdrawn, e.Reach), content, shares)
		o.updateBookings(c, e.Move.Time)
		o.updatePlacement(c, e.Move.Step)
	}
}

// passOn returns a container's move as its content hears of it.
func (m *Moved) passOn(container string, withdrawn bool, reach int64) Moved {
	return Moved{Move: m.Move, Path: append([]string{hashKey(container)}, m.Path...), Withdrawn: withdrawn, Reach: reach}
}

// listMoves returns the moves from a time on.
func (o *Object) listMoves(c operators.Context, from state.Time) (records []moveRecord) {
	o.moves.Scan(c, "", func(_ string, r *moveRecord) bool {
		if r.Moved.Move.Time >= from {
			records = append(records, *r)
		}
		return r.Moved.Move.Time >= from
	})
	return records
}

// findMove returns the newest move after a row that passes a test, or nil.
func (o *Object) findMove(c operators.Context, after string, test func(*Move) bool) (found *Moved) {
	o.moves.ScanFrom(c, "", after, func(row string, r *moveRecord) bool {
		if row != after && test(&r.Moved.Move) {
			found = new(r.Moved)
		}
		return found == nil
	})
	return found
}

// updateBookings decides anew which moves from a time on change stock. A case with content counts
// as that content.
func (o *Object) updateBookings(c operators.Context, from state.Time) {
	for _, r := range o.listMoves(c, from) {
		m := &r.Moved.Move
		books := m.Books && r.Moved.Object.GTIN != "" && len(o.listContent(c, m.Time)) == 0
		if books {
			earlier := o.findMove(c, m.formatRow(), func(m *Move) bool { return m.Books })
			books = earlier == nil || !m.repeatsMove(&earlier.Move)
		} else if m.Books && r.Moved.Object.GTIN == "" && c.Level() >= feature.EPCISDoubts { // its booking will refuse it
			books = !o.wasPacked(c, m.Time)
		}
		if books != r.Booked {
			r.Booked = books
			o.moves.Set(c, m.formatRow(), r)
			o.emitShare(c, &r.Moved, books)
		}
	}
}

func (o *Object) emitShare(c operators.Context, m *Moved, booked bool) {
	s := &Share{Move: m.Move, Object: m.Object}
	if (s.Object.GTIN == "" || s.Object.Quantity == 0) && c.Level() >= feature.EPCISDoubts { // one booking refuses all these
		s.Object = event.Object{Key: m.Object.Key, Quantity: state.One}
	}
	if !booked {
		s.Object.Quantity = 0
	}
	o.Shared.Emit(c, m.Move.Hash+"/"+m.Move.Step+"/"+s.Object.GTIN+s.Object.Unit, s)
}

// updatePlacement tells the tag of its newest move. Tags ignore what is older than they know, so
// a correction keeps the time of what it corrects. changed is the step that was stated or taken back.
func (o *Object) updatePlacement(c operators.Context, changed string) {
	if _, err := epc.Parse(c.Key()); err != nil {
		return // no tag has such a code
	}
	before, known := o.placement.Get(c, "")
	p := placement{Sighted: event.TagSighted{Tag: before.Sighted.Tag, Time: before.Sighted.Time, Gone: true}, Marked: before.Marked}
	if newest := o.findMove(c, "", (*Move).isPlacing); newest != nil {
		m, s, id := &newest.Move, &p.Sighted, epc.Identify(c.Key())
		s.Tag, s.Location, s.Zone, s.Time, s.Gone = event.Tag{EPC: id.Key}, m.Location, m.Zone, max(s.Time, m.Time), m.isLeaving()
		if !o.links.HasRows(c) {
			s.Tag.GTIN = id.GTIN
		}
		if m.Zone != "" {
			s.Role = event.RoleShelf
		}
		p.Sold = (before.Sold || decidesSold(changed)) && o.isSold(c)
	} else if !known {
		return
	}
	if p == before {
		return
	}
	o.Sighted.Emit(c, p.Sighted.Tag.EPC, &p.Sighted)
	if p.Sold != before.Sold {
		p.Marked = max(p.Sighted.Time, before.Marked+1) // or a corrected sale would tie with its reversal
		o.Marked.Emit(c, p.Sighted.Tag.EPC, &event.TagMarked{Sold: p.Sold, Time: p.Marked})
	}
	o.placement.Set(c, "", p)
}

// isSold reports whether the object was sold and not received since.
func (o *Object) isSold(c operators.Context) bool {
	last := o.findMove(c, "", func(m *Move) bool { return decidesSold(m.Step) })
	return last != nil && last.Move.isLeaving()
}

// decidesSold reports whether a step marks an object as sold, or as the shop's own again.
func decidesSold(step string) bool {
	return step == event.StepSold || step == event.StepSeenSold || step == event.StepReceived || step == event.StepUnshipped
}

// stepPacked tells an object that it was put into the container of the path. That takes it out of
// any other, which senders seldom report. The other goes on listing it, so the object itself
// decides which moves it follows.
const stepPacked = "packed"

// holder is a container that the object was put into.
type holder struct {
	Time      state.Time `v:"time"`
	Container string     `v:"container"` // as in [Moved.Path]
}

// recordHolder also corrects the moves that containers have passed on since.
func (o *Object) recordHolder(c operators.Context, e *Moved) {
	if row := operators.RowNumber(uint64(e.Move.Time)) + e.Move.Hash; e.Withdrawn {
		o.holders.Delete(c, row)
	} else {
		o.holders.Set(c, row, holder{Time: e.Move.Time, Container: e.Path[0]})
	}
	var wrong []Moved
	for _, r := range o.listMoves(c, e.Move.Time) {
		for _, via := range r.Via {
			if m := r.Moved; via != "" && o.hasLeft(c, via, m.Move.Time) {
				if len(m.Path) == 0 || m.Path[0] != via {
					m.Path = []string{via}
				}
				wrong = append(wrong, m)
			}
		}
	}
	o.missed.Scan(c, "", func(_ string, m *Moved) bool {
		if !o.hasLeft(c, m.Path[0], m.Move.Time) {
			wrong = append(wrong, *m)
		}
		return m.Move.Time >= e.Move.Time
	})
	for _, m := range slices.Backward(wrong) {
		m.Reach = e.Reach
		o.followContainer(c, &m, len(wrong))
	}
}

// hasLeft reports whether the object was put into another container after this one, and before a time.
func (o *Object) hasLeft(c operators.Context, container string, at state.Time) bool {
	var entered, left state.Time
	o.holders.Scan(c, "", func(_ string, h *holder) bool {
		if h.Container == container && h.Time <= at {
			entered = h.Time
		} else if h.Time < at { // what is repacked on receipt has still arrived
			left = h.Time
		}
		return h.Time <= at
	})
	return left > entered
}

// followContainer applies a container's move, or sets it aside if the object was no longer inside.
func (o *Object) followContainer(c operators.Context, e *Moved, shares int) {
	if row := e.Move.formatRow() + e.Path[0]; e.Withdrawn || !o.hasLeft(c, e.Path[0], e.Move.Time) {
		o.missed.Delete(c, row)
	} else {
		o.missed.Set(c, row, *e)
		e = &Moved{Move: e.Move, Withdrawn: true, Path: e.Path, Reach: e.Reach}
	}
	o.applyMove(c, e, shares)
}
