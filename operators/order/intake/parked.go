package intake

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/state"
)

// Parked is an event that can't be applied yet: its order has not come, or has
// a saga running. Its lines are spread over rows of at most [parkedLines].
type Parked struct {
	Kind     string            `v:"kind"`
	Told     bool              `v:"told"`  // a message to apply it was sent for it
	Time     state.Time        `v:"time"`  // event time
	Since    state.Time        `v:"since"` // log time
	Document string            `v:"document"`
	Location string            `v:"location"`
	Pool     string            `v:"pool"`
	Channel  string            `v:"channel"`
	Reason   string            `v:"reason"`
	Currency string            `v:"currency"`
	Attempt  int64             `v:"attempt"`
	SKU      string            `v:"sku"`
	Lines    []event.Line      `v:"lines"`
	Parts    []event.HoldPart  `v:"parts"`
	Edit     *terms.ParkedEdit `v:"edit" since:"feature.OrderEdits"`
	Tags     []event.Tag       `v:"tags" since:"feature.Gates"` // of a return

	Substitutes []event.Substitute `v:"substitutes" since:"feature.ShipmentsAsSent" rare:"true"`
	Collected   bool               `v:"collected" since:"feature.ShipmentsAsSent" rare:"true"` // the shipment is a pickup

	IfOpen     bool `v:"if_open" since:"feature.TableChanges" rare:"true"`    // see [event.OrderCancelled]
	IsEarly    bool `v:"early" since:"feature.TableChanges" rare:"true"`      // it is IfOpen, and came before its order
	Cumulative bool `v:"cumulative" since:"feature.TableChanges" rare:"true"` // see [event.OrderShipped]

	WithoutOrder bool       // a return that names none, and so is never parked
	Renewed      bool       // see [DocumentLog.isRenewed]
	Behind       state.Time // if it is parked, it waits behind the events up to this time, though its own is earlier

	Intervention *event.OrderIntervened `v:"intervention" since:"feature.Interventions" rare:"true"` // without its lines

	IsFurtherRow bool `v:"further_row" since:"feature.LineRows" rare:"true"` // see [DocumentLog.RecordRow]

	Carrier        string `v:"carrier" since:"feature.Parcels" rare:"true"`
	TrackingNumber string `v:"tracking_number" since:"feature.Parcels" rare:"true"`

	// These two are of a return that has overtaken its shipment; see waiting.go.
	IsSetAside bool       `v:"set_aside" since:"feature.ReturnChecks" rare:"true"`
	WaitsUntil state.Time `v:"waits_until" since:"feature.ReturnChecks" rare:"true"` // log time
}

// Parking keeps the events that wait for their order or for its decision. The order applies them.
type Parking struct {
	// IsDecided reports whether the order is known, and no attempt runs.
	IsDecided   func(operators.Reader) bool
	Rows        operators.Table[Parked]
	Steps       operators.Table[Step]
	Timer       operators.Timer // has the order apply them
	OrphanTimer operators.Timer // id: an event whose order or shipment has not come
}

// ParkEvent stores an event until its order is decided. Parked events apply by event time, then
// arrival. The wait for an unknown order is limited.
func (pk *Parking) ParkEvent(c operators.Context, p *Parked, known bool) error {
	if p.Kind == KindShortfall || p.Kind == KindReady {
		merged := pk.mergeParked(c, p)
		if merged {
			return nil
		}
	}
	if p.IfOpen && !known {
		p.IsEarly = true
		isNeeded := pk.keepLatestClosing(c, p)
		if !isNeeded {
			return nil
		}
	}
	events, number := 0, int64(0)
	pk.scanEvents(c, func(row string, _ *Parked) bool {
		if strings.HasSuffix(row, firstChunk) {
			events++
		}
		number = max(number, arrivalNumber(row))
		return true
	})
	if events >= maxParked && !strings.HasPrefix(p.Kind, KindNotice) {
		return operators.Rejectf(CodeTooManyParked,
			"%d events are already waiting for this order, which is the limit; redrive once the order is decided",
			events)
	}
	row := ZeroPad(int64(max(p.Time, p.Behind)), 19) + "/" + ZeroPad(number+1, 10)
	parked := *p
	parked.Since, parked.Tags, parked.Behind = c.LogTime(), nil, 0
	chunk := pk.storeChunks(c, row, 0, &parked)
	for tags := range slices.Chunk(p.Tags, parkedTags) {
		pk.Rows.Set(c, row+"/"+ZeroPad(chunk, 3), Parked{Tags: tags})
		chunk++
	}
	if !known {
		wait := OrphanTimeout
		if p.Kind == KindReturned {
			wait = OrphanReturnTimeout
		}
		pk.OrphanTimer.Set(c, row, c.LogTime()+wait)
	}
	if p.IsSetAside {
		pk.OrphanTimer.Set(c, row, p.WaitsUntil)
	}
	return nil
}

// storeChunks spreads lines and parts over an event's rows from one on, and returns the number of the next.
func (pk *Parking) storeChunks(c operators.Context, event string, chunk int64, p *Parked) (next int64) {
	lines, parts := p.Lines, p.Parts
	for next = chunk; next == chunk || len(lines)+len(parts) > 0; next++ {
		row := *p
		row.Lines, row.Parts = lines[:min(parkedLines, len(lines))], parts[:min(partsPerRowAt(c.Level()), len(parts))]
		lines, parts = lines[len(row.Lines):], parts[len(row.Parts):]
		pk.Rows.Set(c, event+"/"+ZeroPad(next, 3), row)
	}
	return next
}

// CodeTooManyParked refuses an event when too many wait for the same order.
//
// Dead letter: 256 events are already waiting for the order.
// Remedy: Redrive once the order is decided.
const CodeTooManyParked = "too_many_parked"

const (
	// maxParked bounds the events that wait for one order.
	//
	// Limit (orders): Events queued until their order arrives or is sourced.
	// Beyond (refusal): A further event is rejected with `too_many_parked`.
	maxParked = 256
	// parkedLines is how many lines a parked row holds.
	parkedLines = 256
)

// parkedTags is how many tags fit into a parked row, even with the longest codes and SKUs.
const parkedTags = 32

// How long an event waits for its order. Returned goods are there even if the order never comes,
// say because it predates the cluster.
const (
	// Limit (orders): How long an event other than a return waits for its order to arrive.
	// Beyond (refusal): The event is rejected with `order_unknown`.
	OrphanTimeout       = 7 * state.Day
	OrphanReturnTimeout = state.Hour
)

// mergeParked adds supply or a shortfall to a parked event of its kind. There may be one per line, and
// one attempt serves them all.
func (pk *Parking) mergeParked(c operators.Context, p *Parked) bool {
	if c.Level() < feature.SteppedScans {
		return pk.mergeAsRow(c, p)
	}
	same := ""
	pk.scanEvents(c, func(row string, x *Parked) bool {
		if event, first := strings.CutSuffix(row, firstChunk); first && x.Kind == p.Kind && x.Attempt == p.Attempt && !x.Told {
			same = event
		}
		return same == ""
	})
	if same == "" {
		return false
	}
	// It fills up the last row, so that thousands of them leave few rows to count.
	chunk := int64(len(pk.Rows.Keys(c, same+"/"))) - 1
	last, _ := pk.Rows.Get(c, same+"/"+ZeroPad(chunk, 3))
	merged := *p
	if last.Kind == p.Kind && len(last.Lines)+len(last.Parts) < parkedLines {
		merged = last
		merged.Lines, merged.Parts = slices.Concat(last.Lines, p.Lines), slices.Concat(last.Parts, p.Parts)
	} else {
		chunk++
	}
	pk.storeChunks(c, same, chunk, &merged)
	return true
}

// timerID is the id of [Parking.Timer], of which an order has one.
const timerID = "parked"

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

// CountParked is the number of events that wait to be applied.
func (pk *Parking) CountParked(r operators.Reader) (events int64) {
	pk.ScanWaiting(r, func(string, *Parked) { events++ })
	return events
}

// ScanWaiting visits the first row of each event that waits to be applied, in their order. The others were refused,
// or are returns that were set aside.
func (pk *Parking) ScanWaiting(r operators.Reader, fn func(event string, first *Parked)) {
	pk.scanEvents(r, func(row string, p *Parked) bool {
		event, first := strings.CutSuffix(row, firstChunk)
		if first && !p.IsSetAside && !pk.hasFailed(r, p) && r.LogTime() < p.Since+OrphanTimeout {
			fn(event, p)
		}
		return true
	})
}

// MarkTold notes that a message is on its way to apply an event. One that fails stays told.
func (pk *Parking) MarkTold(c operators.Context, event string) {
	first, _ := pk.Rows.Get(c, event+firstChunk)
	first.Told = true
	pk.Rows.Set(c, event+firstChunk, first)
}

// scanEvents is a scan of all rows that leaves out those of an event after its second. They have only lines.
func (pk *Parking) scanEvents(r operators.Reader, fn func(row string, p *Parked) bool) {
	for from, skips := "", true; skips; {
		skips = false
		pk.Rows.ScanFrom(r, "", from, func(row string, p *Parked) bool {
			goesOn := fn(row, p)
			if goesOn && !strings.HasSuffix(row, firstChunk) {
				from, skips = row[:strings.LastIndexByte(row, '/')]+"0", true // which sorts after its slash
			}
			return goesOn && !skips
		})
	}
}

// DeleteParked deletes the rows of a parked event, and ends its wait.
func (pk *Parking) DeleteParked(c operators.Context, event string, rows []string) {
	pk.Rows.DeleteKeys(c, rows)
	pk.OrphanTimer.Clear(c, event)
}

// DropCorrected deletes a parked event that failed and has p's document number, and reports whether
// there was one.
func (pk *Parking) DropCorrected(c operators.Context, p *Parked) bool {
	if !pk.IsDecided(c) || pk.IsStepping(c) {
		return false
	}
	faulty := ""
	pk.scanEvents(c, func(row string, x *Parked) bool {
		waits := !x.Told && c.LogTime() < x.Since+OrphanTimeout && c.Level() >= feature.ShipmentsAsSent
		if event, first := strings.CutSuffix(row, firstChunk); first && x.Kind == p.Kind && x.Document == p.Document && !waits {
			faulty = event
		}
		return faulty == ""
	})
	if faulty == "" {
		return false
	}
	_, rows := pk.LoadParked(c, faulty)
	pk.DeleteParked(c, faulty, rows)
	return true
}

// LoadParked reassembles a parked event and lists its rows.
func (pk *Parking) LoadParked(r operators.Reader, prefix string) (*Parked, []string) {
	var whole *Parked
	var rows []string
	pk.Rows.Scan(r, prefix+"/", func(row string, p *Parked) bool {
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

// HasCancellation reports whether a cancellation waits to be applied.
func (pk *Parking) HasCancellation(r operators.Reader) (found bool) {
	pk.scanEvents(r, func(_ string, p *Parked) bool {
		found = (p.Kind == KindCancelled || p.Kind == KindGivenUp) && !pk.hasFailed(r, p)
		return !found
	})
	return found
}

// ResumeParked schedules the parked events. Each may start an attempt that the others wait for, so it
// uses a timer that is due at once, since a chain of messages would exceed the core's limit on their depth.
func (pk *Parking) ResumeParked(c operators.Context) {
	if pk.Rows.Count(c) > 0 {
		pk.Timer.Set(c, timerID, c.LogTime())
	}
}

// isCorrection reports whether p has the number of a parked event that was tried and failed.
func (pk *Parking) isCorrection(c operators.Context, p *Parked) (found bool) {
	if !pk.IsDecided(c) || p.Document == "" || pk.IsStepping(c) {
		return false
	}
	pk.scanEvents(c, func(_ string, x *Parked) bool {
		found = x.Told && x.Kind == p.Kind && x.Document == p.Document
		return !found
	})
	return found
}
