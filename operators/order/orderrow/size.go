package orderrow

import (
	"anabranch.dev/operators/order/sourcing"
)

// Bounds of a small order.
const (
	MaxSmallLines   = 8  // while it is being decided: every answer rewrites the row
	maxDecidedLines = 64 // afterwards
	maxSmallBytes   = 40 << 10
)

func (w *Rows) fitsHead() bool {
	n := len(w.lines.items)
	return (n <= MaxSmallLines || n <= maxDecidedLines && w.Head.IsDecided()) && w.smallBytes() <= maxSmallBytes
}

func (w *Rows) smallBytes() int {
	s := Small{Lines: w.lines.items, Demands: w.demands.items, Resources: w.resources.items, Plan: w.plan}
	return s.maxBytes()
}

// maxBytes is an upper bound of the encoded size.
func (s *Small) maxBytes() int {
	const fields = 128 // of a line, demand or resource
	n := fields + len(s.Plan) + fields*(len(s.Lines)+len(s.Demands)+len(s.Resources))
	for i := range s.Lines {
		l := &s.Lines[i]
		n += len(l.SKU)
		if l.WithoutStock || l.Excess != 0 || l.Substituted != 0 || l.Replaces != "" || l.SupplyDue != 0 ||
			l.MostFailed|l.SentAs != 0 {
			n += partBytes(l.Replaces, "")
		}
		if l.Shares != nil {
			n += partBytes("", "")
		}
		if l.Bundle != nil {
			n += partBytes(l.Bundle.SKU, "")
		}
		for j := range l.Parts {
			n += partBytes(l.Parts[j].Location, l.Parts[j].Pool) + l.Parts[j].WeighDates()
		}
		for j := range l.Former {
			n += partBytes(l.Former[j].Location, l.Former[j].Pool)
		}
	}
	for i := range s.Demands {
		d := &s.Demands[i]
		n += len(d.SKU)
		for j := range d.Parts {
			n += partBytes(d.Parts[j].Location, d.Parts[j].Pool)
		}
		for j := range d.Held {
			n += 3 * (partBytes(d.Held[j].Location, d.Held[j].Pool) + d.Held[j].WeighDates()) // it may be kept in two steps
		}
	}
	for i := range s.Resources {
		r := &s.Resources[i]
		n += len(r.Key) + len(r.State) + len(r.Fault)
		if r.Survey != nil || r.Loads != nil {
			n += sourcing.BoundBytes(r.Survey, r.Loads)
		}
		for j := range r.Places {
			n += partBytes(r.Places[j].Location, r.Places[j].Pool)
		}
		for j := range r.Inbound {
			n += partBytes(r.Inbound[j].Location, r.Inbound[j].Pool)
		}
	}
	return n
}

// WeighDates returns the bytes that a part's dates add to it.
func (p *ReservedPart) WeighDates() int {
	if p.Since == 0 && p.Planned == 0 {
		return 0
	}
	return 24 + len(p.Service)
}

// partBytes is an upper bound for a list entry that names a place.
func partBytes(location, pool string) int { return len(location) + len(pool) + 80 }

// MostBytes implements [operators.Sized].
func (h *Head) MostBytes() int {
	const fields = 320
	n := fields + len(h.Phase) + len(h.Channel) + len(h.Location) + len(h.Staff) + len(h.Currency) + len(h.Request) + len(h.Source)
	if h.Destination != nil {
		n += len(h.Destination.Region)
	}
	if p := h.OnlyParcel; p != nil {
		n += len(p.Document) + partBytes(p.Location, p.Pool)
	}
	if x := h.Extras; x != nil {
		n += fields + 2*len(x.Store) + len(x.Service) + len(x.Reservation) + len(x.Owner) + len(x.Preferred) + len(x.LocationGroup)
		n += x.Move.mostBytes() + x.Hold.mostBytes() + len(x.FormerStore)
		if x.Discounts != nil {
			n += maxDiscountsBytes
		}
		n += x.Proration.mostBytes()
		if x.SalesArea != 0 {
			n += partBytes("", "")
		}
	}
	if h.Small != nil {
		n += h.Small.maxBytes()
	}
	return n
}
