package gate

import (
	"fmt"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file is the part of [Operator] that applies what a location has learned to its exits.

// faintWalk is how long after a sale a faint passage may be its buyer's.
const faintWalk = 10 * state.Minute

// judgeExit takes a passage at an exit, which may be stronger than before, cleared, or retracted.
func (o *Operator) judgeExit(c operators.Context, e *Passage) {
	v, known := o.passages.Get(c, e.rowKey())
	p, before := *e, v.Passage
	p.IsFound = e.IsFound && (v.Cover == "" || e.IsStray || o.hasWrongCover(c, &v))
	p.IsFaint = before.IsFaint
	if !known || before.IsFaint && p.Signal != before.Signal {
		p.IsFaint = o.isFaint(c, &p)
	}
	if known && p == before || !known && p.IsFound {
		return
	}
	if !known || before.IsFaint && !p.IsFaint {
		v.Arrived = c.LogTime()
	}
	v.Passage = p
	if p.Cleared && !p.Back && p.Sold != 0 {
		arrived := state.Time(0)
		if known && !before.Cleared {
			arrived = c.LogTime()
		}
		o.learnFromSale(c, &v, p.Sold, arrived)
	}

	isSearched := known && !before.Cleared && !before.IsFound && before.IsFaint == p.IsFaint
	switch {
	case p.Cleared || p.IsFound, known && p.IsFaint && p.Earlier > before.Earlier: // the last may be on display
		o.settlePassage(c, &v)
	case v.Cover == "" && !isSearched:
		o.seekCover(c, &v)
	case v.Cover == "" && o.searches.Stored(c, p.rowKey()) != nil: // it is not suspect yet
		o.passages.Set(c, p.rowKey(), v)
	default:
		o.learnFromCover(c, &v)
		o.saveVerdict(c, &v)
	}
}

// hasWrongCover reports whether a covered tag that is in the store again had only been read by accident. Otherwise its
// buyer has come back with it, and it stays sold. An accident leaves the real buyer as a suspect with a stronger signal.
func (o *Operator) hasWrongCover(c operators.Context, v *Verdict) bool {
	p := &v.Passage
	if p.IsFaint {
		return true
	}
	m := o.sales.Stored(c, v.Cover)
	if open := o.openReturns.Stored(c, p.Tag.SKU); m == nil || v.Returned || open != nil && open.Last > p.Time {
		return false
	}
	w := window{sku: p.Tag.SKU, from: m.Time, until: m.Time + o.readPolicy(c).SaleWindow}
	buyers, _ := o.listVerdicts(c, w, stepRows, func(other *Verdict) bool {
		return other.Incident != "" && other.Passage.Signal.Level() >= p.Signal.Level()+2*bandWidth
	})
	return len(buyers) > 0
}

// learnFromCover takes the sale that covers a passage which was faint when it took that sale.
func (o *Operator) learnFromCover(c operators.Context, v *Verdict) {
	if v.Kind != event.BookedSale || v.IsTimed {
		return
	}
	if m := o.sales.Stored(c, v.Cover); m != nil {
		o.learnFromSale(c, v, m.Time+m.Offset, m.Arrived)
	}
}

// describeEvidence explains an alert that is raised now.
func (in *Incident) describeEvidence(s *Suspect, now state.Time) *event.ExitEvidence {
	e := &event.ExitEvidence{Time: in.From, RSSI: s.Signal.RSSI, Reads: s.Signal.Reads, EarlierSightings: s.Earlier,
		WereTillsOffline: in.WasOffline}
	e.Because = "The exit read the tag " + formatTimes(e.Reads)
	if e.RSSI != 0 {
		e.Because += fmt.Sprintf(", at up to %d dBm", int64(e.RSSI/state.One))
	}
	e.Because += ". No sale, shipment or transfer explains it."
	if !in.WasHeld {
		return e
	}
	e.Waited = now - in.Arrived
	reason := "sales from this location may arrive late"
	if in.WasOffline {
		reason = "the POS was offline"
	}
	e.Because += " The alert waited " + formatWait(e.Waited) + ", because " + reason + "."
	return e
}

func formatTimes(n int64) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

func formatWait(t state.Time) string {
	if t < 2*state.Minute {
		return fmt.Sprintf("%d s", int64((t+state.Second-1)/state.Second))
	}
	return fmt.Sprintf("%d min", int64(t/state.Minute))
}

// announceTaken tells the SKUs which tags an alert names or no longer names, so that those are not promised.
func (o *Operator) announceTaken(c operators.Context, in *Incident, tags []event.Tag, isWithdrawn bool) {
	if len(tags) == 0 {
		return
	}
	for _, tag := range tags {
		o.Taken.Emit(c, tag.SKU, &event.TagTaken{EPC: tag.EPC, Location: c.Key(), Time: in.Until, IsWithdrawn: isWithdrawn})
	}
	tally, _ := o.alertTally.Get(c, "")
	if isWithdrawn {
		tally.Withdrawn = min(tally.Withdrawn+int64(len(tags)), tally.Alerted)
	} else {
		tally.forgetOldTags()
		tally.Alerted += int64(len(tags))
	}
	o.alertTally.Set(c, "", tally)
}
