package order

// maxBytes is an upper bound of the encoded size.
func (s *Small) maxBytes() int {
	const fields = 128 // of a line, demand or resource
	n := fields + len(s.Plan) + fields*(len(s.Lines)+len(s.Demands)+len(s.Resources))
	for i := range s.Lines {
		l := &s.Lines[i]
		n += len(l.SKU)
		for j := range l.Parts {
			n += partBytes(l.Parts[j].Location, l.Parts[j].Pool)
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
	}
	for i := range s.Resources {
		r := &s.Resources[i]
		n += len(r.Key) + len(r.State) + len(r.Fault)
		for j := range r.Places {
			n += partBytes(r.Places[j].Location, r.Places[j].Pool)
		}
		for j := range r.Inbound {
			n += partBytes(r.Inbound[j].Location, r.Inbound[j].Pool)
		}
	}
	return n
}

// partBytes is an upper bound for a list entry that names a place.
func partBytes(location, pool string) int { return len(location) + len(pool) + 80 }

// MostBytes implements [operators.Sized].
func (h *Head) MostBytes() int {
	const fields = 320
	n := fields + len(h.State) + len(h.Channel) + len(h.Location) + len(h.Staff) + len(h.Currency) + len(h.Request) + len(h.Source)
	if h.Destination != nil {
		n += len(h.Destination.Region)
	}
	if h.Small != nil {
		n += h.Small.maxBytes()
	}
	return n
}

// MostBytes implements [operators.Sized].
func (e *Explanation) MostBytes() int { return 32 + len(e.Facts) }
