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
	renewed      bool // see [documentLog.isRenewed]
}

// parking keeps the events that wait for their order or for its decision. resume.go applies them.
type parking struct {
	heads       operators.Table[Head]
	parked      operators.Table[Parked]
	parkedTimer operators.Timer
	orphanTimer operators.Timer
}

// parkEvent stores an event until its order is decided. Parked events apply by event time, then
// arrival. The wait for an unknown order is limited.
func (pk *parking) parkEvent(c operators.Context, p *Parked, known bool) error {
	if p.Kind == kindShortfall || p.Kind == kindReady {
		merged := pk.mergeParked(c, p)
		if merged {
			return nil
		}
	}
	events, number := 0, int64(0)
	pk.parked.Scan(c, "", func(row string, _ *Parked) bool {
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
		pk.parked.Set(c, row+"/"+trade.ZeroPad(chunk, 3), part)
	}
	for tags := range slices.Chunk(p.Tags, parkedTags) {
		pk.parked.Set(c, row+"/"+trade.ZeroPad(chunk, 3), Parked{Tags: tags})
		chunk++
	}
	if !known {
		wait := OrphanTimeout
		if p.Kind == kindReturned {
			wait = OrphanReturnTimeout
		}
		pk.orphanTimer.Set(c, row, c.LogTime()+wait)
	}
	return nil
}

// CodeTooManyParked refuses an event when too many wait for the same order.
//
// Dead letter: 256 events are already waiting for the order.
// Remedy: Redrive once the order is decided.
const CodeTooManyParked = "too_many_parked"

const (
	// maxParked bounds the events that wait for one order.
	//
	// Limit (orders): Events that wait for one order.
	// Beyond (refusal): A further event is refused with `too_many_parked`.
	maxParked = 256
	// parkedLines is how many lines a parked row holds.
	parkedLines = 256
)

// mergeParked adds supply or a shortfall to a parked event of its kind. There may be one per line, and
// one attempt serves them all.
func (pk *parking) mergeParked(c operators.Context, p *Parked) bool {
	same, chunks := "", int64(0)
	pk.parked.Scan(c, "", func(row string, x *Parked) bool {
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
	pk.parked.Set(c, same+"/"+trade.ZeroPad(chunks, 3), *p)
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
func (pk *parking) countParked(r operators.Reader) (events int64) {
	pk.parked.Each(r, "", func(row string, p *Parked) {
		if strings.HasSuffix(row, firstChunk) && !p.Told && r.LogTime() < p.Since+OrphanTimeout {
			events++
		}
	})
	return events
}

func (pk *parking) deleteParked(c operators.Context, event string, rows []string) {
	for _, row := range rows {
		pk.parked.Delete(c, row)
	}
	pk.orphanTimer.Clear(c, event)
}

// dropCorrected deletes a parked event that failed and has p's document number, and reports whether
// there was one.
func (pk *parking) dropCorrected(c operators.Context, p *Parked) bool {
	if !pk.isDecided(c) {
		return false
	}
	faulty := ""
	pk.parked.Scan(c, "", func(row string, x *Parked) bool {
		waits := !x.Told && c.LogTime() < x.Since+OrphanTimeout && c.Level() >= feature.ShipmentsAsSent
		if event, first := strings.CutSuffix(row, firstChunk); first && x.Kind == p.Kind && x.Document == p.Document && !waits {
			faulty = event
		}
		return faulty == ""
	})
	if faulty == "" {
		return false
	}
	_, rows := pk.loadParked(c, faulty)
	pk.deleteParked(c, faulty, rows)
	return true
}

// loadParked reassembles a parked event and lists its rows.
func (pk *parking) loadParked(c operators.Context, prefix string) (*Parked, []string) {
	var whole *Parked
	var rows []string
	pk.parked.Scan(c, prefix+"/", func(row string, p *Parked) bool {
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

// isDecided reports whether the order is known, and no attempt runs.
func (pk *parking) isDecided(r operators.Reader) bool {
	head := pk.heads.Stored(r, rowHead)
	return head != nil && head.Expand().State == Decided
}

// hasCancellation reports whether a cancellation waits to be applied.
func (pk *parking) hasCancellation(r operators.Reader) bool {
	return pk.parked.HasRow(r, func(p *Parked) bool { return (p.Kind == kindCancelled || p.Kind == kindGivenUp) && !p.Told })
}

// resumeParked schedules the parked events. Each may start an attempt that the others wait for, so it
// uses a timer that is due at once, for the same reason as [Allocation.continueAttempt].
func (pk *parking) resumeParked(c operators.Context) {
	if pk.parked.Count(c) > 0 {
		pk.parkedTimer.Set(c, timerParked, c.LogTime())
	}
}

// isCorrection reports whether p has the number of a parked event that was tried and failed.
func (pk *parking) isCorrection(c operators.Context, p *Parked) (found bool) {
	if !pk.isDecided(c) || p.Document == "" {
		return false
	}
	pk.parked.Scan(c, "", func(_ string, x *Parked) bool {
		found = x.Told && x.Kind == p.Kind && x.Document == p.Document
		return !found
	})
	return found
}
