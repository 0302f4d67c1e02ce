package order

import (
	"slices"
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// Parked is an event that can't be applied yet: its order has not come, or has
// a saga running. Its lines are spread over rows of at most [parkedLines].
type Parked struct {
	Kind     string           `v:"kind"`
	Told     bool             `v:"told"`  // a [Resumed] was sent for it
	Time     state.Time       `v:"time"`  // event time
	Since    state.Time       `v:"since"` // log time
	Document string           `v:"document"`
	Location string           `v:"location"`
	Pool     string           `v:"pool"`
	Channel  string           `v:"channel"`
	Reason   string           `v:"reason"`
	Currency string           `v:"currency"`
	Attempt  int64            `v:"attempt"`
	SKU      string           `v:"sku"`
	Lines    []event.Line     `v:"lines"`
	Parts    []event.HoldPart `v:"parts"`
	Edit     *Edit            `v:"edit" since:"feature.OrderEdits"`
	Tags     []event.Tag      `v:"tags" since:"feature.Gates"` // of a return

	Substitutes []event.Substitute `v:"substitutes" since:"feature.ShipmentsAsSent" rare:"true"`
	Collected   bool               `v:"collected" since:"feature.ShipmentsAsSent" rare:"true"` // the shipment is a pickup

	withoutOrder bool // a return that names none, and so is never parked
	renewed      bool // see [Allocation.isRenewed]
}

// Resumed ("event.resumed") is an order's message to itself: apply a parked event, or continue
// deferred work.
type Resumed struct {
	Row string `v:"row"` // a parked event, or one of the two below
}

// Deferred work.
const (
	resumeRest  = ""      // request backorders and resume parked events
	resumeBegin = "begin" // the next attempt
)

// parkEvent stores an event until its order is decided. Parked events apply by event time, then
// arrival. The wait for an unknown order is limited.
func (o *Allocation) parkEvent(c operators.Context, p *Parked, known bool) error {
	if (p.Kind == kindShortfall || p.Kind == kindReady) && o.mergeParked(c, p) {
		return nil
	}
	events, number := 0, int64(0)
	o.parked.Scan(c, "", func(row string, _ *Parked) bool {
		if strings.HasSuffix(row, firstChunk) {
			events++
		}
		number = max(number, arrivalNumber(row))
		return true
	})
	if events >= maxParked && !strings.HasPrefix(p.Kind, kindNotice) {
		return operators.Rejectf(CodeTooManyParked, "%d events wait for this order", events)
	}
	row := trade.ZeroPad(int64(p.Time), 19) + "/" + trade.ZeroPad(number+1, 10)
	lines := p.Lines
	chunk := int64(0)
	for ; chunk == 0 || len(lines) > 0; chunk++ {
		part := *p
		part.Since, part.Tags = c.LogTime(), nil
		part.Lines = lines[:min(parkedLines, len(lines))]
		lines = lines[len(part.Lines):]
		o.parked.Set(c, row+"/"+trade.ZeroPad(chunk, 3), part)
	}
	for tags := range slices.Chunk(p.Tags, parkedTags) {
		o.parked.Set(c, row+"/"+trade.ZeroPad(chunk, 3), Parked{Tags: tags})
		chunk++
	}
	if !known {
		wait := OrphanTimeout
		if p.Kind == kindReturned {
			wait = OrphanReturnTimeout
		}
		o.orphanTimer.Set(c, row, c.LogTime()+wait)
	}
	return nil
}

// CodeTooManyParked refuses an event when too many wait for the same order.
const CodeTooManyParked = "too_many_parked"

// CodeParkedExpired refuses to redrive a parked event that is no longer kept.
const CodeParkedExpired = "parked_expired"

const (
	// maxParked bounds the events that wait for one order.
	maxParked = 256
	// parkedLines is how many lines a parked row holds.
	parkedLines = 256
)

// mergeParked adds supply or a shortfall to a parked event of its kind. There may be one per line, and
// one attempt serves them all.
func (o *Allocation) mergeParked(c operators.Context, p *Parked) bool {
	same, chunks := "", int64(0)
	o.parked.Scan(c, "", func(row string, x *Parked) bool {
		event, first := strings.CutSuffix(row, firstChunk)
		if first && same != "" {
			return false
		}
		if first && x.Kind == p.Kind && x.Attempt == p.Attempt && !x.Told {
			same = event
		}
		if same != "" {
			chunks++
		}
		return true
	})
	if same == "" {
		return false
	}
	o.parked.Set(c, same+"/"+trade.ZeroPad(chunks, 3), *p)
	return true
}

// firstChunk ends the first row of each parked event.
const firstChunk = "/000"

// arrivalNumber is the number in a parked row's key: time, number, chunk.
func arrivalNumber(row string) int64 {
	var n int64
	for _, digit := range row[20:30] {
		n = n*10 + int64(digit-'0')
	}
	return n
}

// countParked is the number of events that wait to be applied.
func (o *Order) countParked() (events int64) {
	o.parked.Each(o.r, "", func(row string, p *Parked) {
		if strings.HasSuffix(row, firstChunk) && !p.Told && o.r.LogTime() < p.Since+OrphanTimeout {
			events++
		}
	})
	return events
}

// dispatchParked sends each parked event to a call of its own, so that an invalid one fails alone, and
// once.
func (o *Allocation) dispatchParked(c operators.Context, _ string) error {
	var rows []string
	var events []Parked
	o.parked.Scan(c, "", func(row string, p *Parked) bool {
		if event, first := strings.CutSuffix(row, firstChunk); first && !p.Told && c.LogTime() < p.Since+OrphanTimeout { // else it was refused
			rows = append(rows, event)
			events = append(events, *p)
		}
		return true
	})
	if !slices.ContainsFunc(events, func(p Parked) bool { return strings.HasPrefix(p.Kind, kindNotice) }) { // an import parks nothing else
		operators.EndImport(c)
	}
	for i, row := range rows {
		events[i].Told = true
		o.parked.Set(c, row+firstChunk, events[i])
		o.Resume.Emit(c, c.Key(), &Resumed{Row: row})
	}
	return nil
}

// resumeWork continues the work that an earlier call deferred.
func (o *Allocation) resumeWork(c operators.Context, e *Resumed) error {
	switch e.Row {
	case resumeRest:
		o.askBackorders(c)
		o.resumeParked(c)
		return nil
	case resumeBegin:
		order, known := o.openOrder(c)
		if known && order.head.State == Starting {
			order.beginAttempt()
			order.save()
		}
		return nil
	}
	return o.applyParked(c, e.Row)
}

func (o *Allocation) applyParked(c operators.Context, event string) error {
	p, rows := o.loadParked(c, event)
	if p == nil {
		return refuseExpired(c, event)
	}
	order, known := o.openOrder(c)
	if !known || order.head.State != Decided {
		again, _ := o.parked.Get(c, rows[0])
		again.Told = false
		o.parked.Set(c, rows[0], again) // until the running attempt is decided
		return nil
	}
	o.deleteParked(c, event, rows)
	return order.applyEvent(p)
}

// refuseExpired keeps the redrive of a parked event from counting as applied once its rows may have expired. A
// younger one without rows has been corrected.
func refuseExpired(c operators.Context, event string) error {
	if c.Level() < feature.ShipmentsAsSent || event >= trade.ZeroPad(int64(c.LogTime()-ParkedLifetime), 19) {
		return nil
	}
	return operators.Rejectf(CodeParkedExpired, "the event is more than %d days old and no longer kept", ParkedLifetime/state.Day)
}

func (o *Allocation) deleteParked(c operators.Context, event string, rows []string) {
	for _, row := range rows {
		o.parked.Delete(c, row)
	}
	o.orphanTimer.Clear(c, event)
}

// expireOrphan ends the wait for an unknown order. A return is booked without order once the watermark
// has passed it; other events are rejected.
func (o *Allocation) expireOrphan(c operators.Context, event string) error {
	p, rows := o.loadParked(c, event)
	if p == nil {
		return nil
	}
	if _, known := o.heads.Get(c, rowHead); known { // the event will be applied soon
		first, _ := o.parked.Get(c, rows[0])
		first.Since = c.LogTime()
		o.parked.Set(c, rows[0], first)
		return nil
	}
	switch {
	case p.Kind != kindReturned:
		return operators.Rejectf(CodeOrderUnknown, "order %s has not come in %d days", c.Key(), OrphanTimeout/state.Day)
	case c.Watermark() < p.Time:
		o.orphanTimer.Set(c, event, c.LogTime()+recheckDelay)
		return nil
	}
	o.deleteParked(c, event, rows)
	return o.returnWithoutOrder(c, p)
}

// dropCorrected deletes a parked event that failed and has p's document number, and reports whether
// there was one.
func (o *Allocation) dropCorrected(c operators.Context, p *Parked) bool {
	if order, known := o.openOrder(c); !known || order.head.State != Decided {
		return false
	}
	faulty := ""
	o.parked.Scan(c, "", func(row string, x *Parked) bool {
		waits := !x.Told && c.LogTime() < x.Since+OrphanTimeout && c.Level() >= feature.ShipmentsAsSent
		if event, first := strings.CutSuffix(row, firstChunk); first && x.Kind == p.Kind && x.Document == p.Document && !waits {
			faulty = event
		}
		return faulty == ""
	})
	if faulty == "" {
		return false
	}
	_, rows := o.loadParked(c, faulty)
	o.deleteParked(c, faulty, rows)
	return true
}

// loadParked reassembles a parked event and lists its rows.
func (o *Allocation) loadParked(c operators.Context, prefix string) (*Parked, []string) {
	var whole *Parked
	var rows []string
	o.parked.Scan(c, prefix+"/", func(row string, p *Parked) bool {
		rows = append(rows, row)
		if whole == nil {
			first := *p
			first.Lines, first.Parts = slices.Clone(p.Lines), slices.Clone(p.Parts)
			whole = &first
			return true
		}
		whole.Lines, whole.Parts = append(whole.Lines, p.Lines...), append(whole.Parts, p.Parts...)
		whole.Tags = append(whole.Tags, p.Tags...)
		return true
	})
	return whole, rows
}

// askBackorders asks for every line that waits.
func (o *Allocation) askBackorders(c operators.Context) {
	order, _ := o.openOrder(c)
	for _, l := range order.listLines(nil) {
		if l.Backordered > 0 {
			o.AskBackorder.Emit(c, l.SKU, &event.BackorderRequested{Order: c.Key(), SKU: l.SKU, Line: l.Line, Quantity: l.Backordered})
		}
	}
}
