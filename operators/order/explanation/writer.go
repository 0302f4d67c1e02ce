package explanation

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
)

// Limits of an explanation.
const (
	// No limit: an explanation changes no result. It leaves out first the places that were neither chosen nor compared, and
	// a lookup can ask why any one was not chosen.
	maxExplainedPlaces = 32 // of a decision
	// No limit: the explanation says how many offers there were.
	maxExplainedOffers = 16 // of a line
	maxExplainedBytes  = 1_700
)

// Writer packs explanations. It reuses its memory from one to the next, and its zero value is ready.
type Writer struct {
	plan, lines, summary factWriter

	// Buffers.
	listed [maxExplainedPlaces]int
	offers []sourcing.Offer
	taken  []takenUnits
}

// WritePlan turns a market's last choice into the facts that its decision will keep. They are valid until the
// next plan. It sets [sourcing.Place.Listed], by which the facts of lines name places.
func (w *Writer) WritePlan(m *sourcing.Market, result *sourcing.Choice) []byte {
	var listed []int
	if m.Level < feature.CompactOrders {
		listed = w.listLegacyPlaces(m, result)
	} else {
		listed = w.listPlaces(m, result)
	}
	f := &w.plan
	f.begin(m.Level, listNotes(m, result))
	f.writeInt(int64(len(listed)))
	f.writeNames(m.Places, listed)
	f.writeInts(result.Compared, result.Pruned, m.Wanted, result.Best.Filled, int64(result.Best.Cost))
	if f.layout == layoutCompact {
		f.writeInts(shorten(m.Policy.SplitPerParcel), int64(m.PricePerKM()))
	} else {
		f.writeInt(int64(m.Policy.SplitPerParcel))
	}
	f.writePlaces(m.Places, result.Places, listed, result.Best.Places)
	f.writePlans(result, m.Places)
	f.writeBounds(result, m.Rest())
	if m.Rules != nil || m.Priced { // a section can be left out only if none follows
		f.writeRuleCosts(m.Places, listed)
	}
	if m.Priced {
		f.writeOpportunity(result, listed, m.Decimals)
	}
	return f.b
}

func listNotes(m *sourcing.Market, result *sourcing.Choice) (notes int64) {
	switch {
	case m.Level < feature.OptimalSplits || result.Best.Filled == 0:
	case m.IsProven(result):
		notes = noteProven
	default:
		notes = noteNotProven
	}
	return notes | flagIf(m.IsLaterParcel(), noteLaterParcel)
}

// CountOmissions counts a choice if the bounds of the search may have left out a cheaper split.
func CountOmissions(r operators.Reader, m *sourcing.Market, result *sourcing.Choice) {
	var mayOmit bool
	if m.Level >= feature.OptimalSplits {
		mayOmit = !m.IsProven(result) && result.Best.Filled > 0
	} else {
		mayOmit = mayOmitLegacySplit(m, result)
	}
	if mayOmit {
		operators.CountForgotten(r, "uncompared_splits", 1)
	}
}

// pickPlaces picks the places to explain: those chosen, then the other candidates, then the rest.
func (w *Writer) pickPlaces(places []sourcing.Place, result *sourcing.Choice) []int {
	n := 0
	listed := w.listed[:min(len(places), maxExplainedPlaces)]
	add := func(k int) {
		if p := &places[k]; p.Listed == 0 && n < len(listed) {
			listed[n], p.Listed = k, int64(n+1)
			n++
		}
	}
	for _, k := range result.Best.Places {
		add(k)
	}
	for _, k := range result.Candidates {
		add(k)
	}
	for k := 0; n < len(listed); k++ {
		add(k)
	}
	return listed
}

// listPlaces returns the places to explain, by location. A reader restores the order of [Writer.pickPlaces].
func (w *Writer) listPlaces(m *sourcing.Market, result *sourcing.Choice) []int {
	places := m.Places
	listed := w.listed[:min(len(places), maxExplainedPlaces)]
	all := len(listed) == len(places)
	if !all {
		w.pickPlaces(places, result)
	}
	for k, i := 0, 0; k < len(places); k++ {
		if p := &places[k]; all || p.Listed != 0 {
			listed[i], p.Listed = k, int64(i+1)
			i++
		}
	}
	return listed
}

// AdoptPlan stands in for [Writer.WritePlan] if an earlier call has written the plan's facts. It sets
// [sourcing.Place.Listed] from them, and returns how many plans were compared.
func AdoptPlan(m *sourcing.Market, facts []byte) (compared int64) {
	r, name := newFactReader(facts), ""
	for i := range r.readCount() {
		name = r.readName(name)
		if k, known := m.FindPlace(name); known {
			m.Places[k].Listed = int64(i + 1)
		}
	}
	return r.readInt()
}

// BeginLines starts the facts of a row of lines.
func (w *Writer) BeginLines(level uint8) { w.lines.begin(level, 0) }

// Lines returns the facts since [Writer.BeginLines]. They are valid until the next.
func (w *Writer) Lines() []byte { return w.lines.b }

// WriteLine adds one line's facts, cut to what a line may take. [sourcing.Place.Units] must be set. planIsCurrent
// says that the plan's facts were written from this load of the market, and so have the same distances.
func (w *Writer) WriteLine(m *sourcing.Market, s *sourcing.SKU, d *event.DecidedLine, planIsCurrent bool) {
	f := &w.lines
	f.writeInt(d.Line)
	f.writeString(d.SKU)
	f.writeInt(d.Quantity)
	f.writeWord(d.Outcome)
	f.writeWord(d.Reason)
	f.writeInt(int64(len(d.Parts)))
	room := maxExplainedBytes - len(d.SKU) - len(d.Reason)
	for i := range d.Parts {
		p, listed := &d.Parts[i], int64(0)
		if k, known := m.FindPlace(p.Location); known {
			listed = m.Places[k].Listed
		}
		f.writePart(p, listed)
		room -= len(p.Location) + len(p.Pool) + 8
	}

	// Offers are shown first if parts are from them, and then by distance. Few explanations are ever read, so
	// the sorting is left to the reader whenever it has all offers and their distances.
	unsorted := f.layout == layoutCompact && planIsCurrent && len(m.Places) <= maxExplainedPlaces && countFitting(s.Offers, room) == len(s.Offers)
	if !unsorted {
		m.SortOffersByDistance(s)
	}
	offers := w.findTaken(m.Places, s.Offers, d.Parts, unsorted)
	if !unsorted {
		offers = offers[:countFitting(offers, room)]
	}
	f.writeOfferCounts(s, offers)
	f.writeOffers(m.Places, offers, w.taken[:min(len(w.taken), len(offers))], unsorted)
}

// findTaken notes in w.taken what parts take from which offers. Unless the offers are to stay unsorted, it
// returns them with those first.
func (w *Writer) findTaken(places []sourcing.Place, offers []sourcing.Offer, parts []event.Part, unsorted bool) []sourcing.Offer {
	taken := w.taken[:0]
	for i := 0; i < len(offers) && len(taken) < len(parts); i++ {
		if places[offers[i].Place].Units == 0 {
			continue
		}
		if units := sourcing.TakenFrom(offers[i].At, parts); units > 0 {
			at := i
			if !unsorted && i > len(taken) {
				offers, at = w.moveOffer(offers, i, len(taken)), len(taken)
			}
			taken = append(taken, takenUnits{at, units})
		}
	}
	w.taken = taken
	return offers
}

// writeOfferCounts writes how many of an SKU's offers are shown and how many are not. If they have bid prices, the bits
// of the second count are inverted, and the prices follow it.
func (f *factWriter) writeOfferCounts(s *sourcing.SKU, shown []sourcing.Offer) {
	omitted := int64(len(s.Offers) - len(shown))
	if !s.IsPriced() {
		f.writeInts(int64(len(shown)), omitted)
		return
	}
	f.writeInts(int64(len(shown)), ^omitted)
	for i := range shown {
		f.writeUint(uint64(s.BidPriceOf(&shown[i])))
	}
}

// takenUnits are what a line takes from the offer at a position.
type takenUnits struct {
	offer int
	units int64
}

func countFitting(offers []sourcing.Offer, room int) int {
	offers = offers[:min(len(offers), maxExplainedOffers)]
	for i := range offers {
		room -= len(offers[i].At.Location) + len(offers[i].At.Pool) + 48
		if room < 0 {
			return i
		}
	}
	return len(offers)
}

// moveOffer moves an offer forward in a copy of the list, since the SKU's other lines need its order.
func (w *Writer) moveOffer(offers []sourcing.Offer, from, to int) []sourcing.Offer {
	w.offers = append(w.offers[:0], offers...)
	moved := offers[from]
	copy(w.offers[to+1:], w.offers[to:from])
	w.offers[to] = moved
	return w.offers
}

// Pack returns a decision with its facts as one row, in memory of its own. It is for feature.CompactOrders and later.
func (w *Writer) Pack(d *Decision, h *Subject) []byte {
	f := &w.summary
	f.b, f.layout = f.b[:0], layoutCompact
	f.writeDecision(d, h)
	row := make([]byte, len(f.b)+len(d.Lines))
	copy(row[copy(row, f.b):], d.Lines)
	return row
}
