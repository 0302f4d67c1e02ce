package explanation

import (
	"cmp"
	"encoding/binary"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// A line's explanation shows up to 16 offers, each with a location, a pool, six numbers and a reason.
//
// The simple way is to write all of that for each offer, as legacy_facts.go does. But every line of every order
// is explained, and the offers of one SKU are much alike:
//
//   - They come in the order of the plan's listed places, so the nth offer is at the nth place.
//   - They have the same pool, withheld units, safety stock and confidence.
//   - ATP is what is on hand less what is reserved, withheld and safety stock.
//
// So neighbours that agree in all this form a run, which states it once, and as a difference from the run before.
// An offer itself then takes two numbers. Nothing depends on these guesses: an offer that defies them begins a new run.
//
//	offers  = header  {position units}…  run…
//	header  = int: the number of offers that units are taken from, times 2, plus 1 if the reader must sort them
//	run     = length  terms  [location]  [pool]  [why]  {on-hand reserved}…
//	terms   = shift, unexplained ATP, withheld, safety stock, doubt; the mask's flags say which texts follow
//
// The offer at position i is at the listed place i + shift. A place that is not listed has its location spelled out.
// On hand and reserved are differences from the offer before, across runs too. Doubt is 1 − confidence.

// Positions in the terms of a run of offers.
const (
	offerShift = iota
	offerUnexplainedATP
	offerWithheld
	offerSafetyStock
	offerDoubt
	offerTerms // how many there are
)

const headerUnsorted = 1 // the lowest bit of the header

// writeOffers writes offers, and what is taken from which. If they are unsorted, the reader sorts them.
func (f *factWriter) writeOffers(places []sourcing.Place, offers []sourcing.Offer, taken []takenUnits, unsorted bool) {
	if f.layout != layoutCompact {
		f.writeLegacyOffers(places, offers, taken)
		return
	}
	f.writeInt(int64(len(taken))<<1 | flagIf(unsorted, headerUnsorted))
	for _, t := range taken {
		f.writeInts(int64(t.offer), t.units)
	}

	f.last = termList{}
	before := &noAvailable
	for position := 0; position < len(offers); {
		rest := offers[position:]
		run := rest[:countLikeOffers(places, rest)]
		first, listed := run[0].At, places[run[0].Place].Listed
		shift := listed - 1 - int64(position)
		flags := flagIf(run[0].Why != "", flagWhy) | flagIf(listed == 0, flagUnlisted) | flagIf(first.Pool != before.Pool, flagNewPool)

		f.writeInt(int64(len(run)))
		f.writeTerms(flags, shift, unexplainedATP(first), first.Withheld, first.SafetyStock, doubtOf(first))
		if flags&flagUnlisted != 0 {
			f.writeString(first.Location)
		}
		if flags&flagNewPool != 0 {
			f.writeWord(first.Pool)
		}
		if flags&flagWhy != 0 {
			f.writeWord(run[0].Why)
		}

		b := f.b // a local slice stays in registers
		for i := range run {
			at := run[i].At
			b = binary.AppendVarint(b, at.OnHand-before.OnHand)
			b = binary.AppendVarint(b, at.Reserved-before.Reserved)
			before = at
		}
		f.b = b
		position += len(run)
	}
}

// unexplainedATP is how far ATP differs from what the other numbers leave. It is mostly 0.
func unexplainedATP(at *event.Available) int64 {
	return at.ATP - (at.OnHand - at.Reserved - at.Withheld - at.SafetyStock)
}

func doubtOf(at *event.Available) int64 { return int64(state.One - at.Confidence) }

// countLikeOffers returns the length of the first run. An offer that is out or not listed is a run of its own.
func countLikeOffers(places []sourcing.Place, offers []sourcing.Offer) int {
	first, listed := offers[0].At, places[offers[0].Place].Listed
	if listed == 0 || offers[0].Why != "" {
		return 1
	}
	unexplained := unexplainedATP(first)
	for n := 1; n < len(offers); n++ {
		at := offers[n].At
		if offers[n].Why != "" || places[offers[n].Place].Listed != listed+int64(n) {
			return n // it is out, or not at the next place
		}
		if unexplainedATP(at) != unexplained || at.Withheld != first.Withheld || at.SafetyStock != first.SafetyStock ||
			at.Confidence != first.Confidence || at.Pool != first.Pool {
			return n
		}
	}
	return len(offers)
}

// readOffers fills offers, which have their bid prices already.
func (k *factReader) readOffers(offers []LineOffered, places []PlaceTerms) {
	if k.layout != layoutCompact {
		k.readLegacyOffers(offers, places)
		return
	}
	header := k.readInt()
	for range min(header>>1, int64(len(offers))) {
		if at := k.readIndex(len(offers)); at >= 0 {
			offers[at].Taken = k.readInt()
		}
	}

	k.last = termList{}
	var o LineOffered // carries over what the next offer does not state
	terms, metres := &k.last, map[string]int64{}
	for i := 0; i < len(offers); {
		length, flags := k.readRun(len(offers)-i, offerTerms)
		o.Withheld, o.Safety, o.Confidence, o.Why = terms[offerWithheld], terms[offerSafetyStock], state.One-state.Decimal(terms[offerDoubt]), ""
		if flags&flagUnlisted != 0 {
			o.Location = k.readString()
		}
		if flags&flagNewPool != 0 {
			o.Pool = k.readWord()
		}
		if flags&flagWhy != 0 {
			o.Why = k.readWord()
		}
		for end := i + length; i < end; i++ {
			if at := int64(i) + terms[offerShift]; at >= 0 && at < int64(len(places)) {
				o.Location = places[at].Location
				metres[o.Location] = places[at].Metres
			} else if flags&flagUnlisted == 0 {
				k.fail()
			}
			o.OnHand += k.readInt()
			o.Reserved += k.readInt()
			o.ATP = o.OnHand - o.Reserved - o.Withheld - o.Safety + terms[offerUnexplainedATP]
			o.Taken, o.BidPrice = offers[i].Taken, offers[i].BidPrice
			offers[i] = o
		}
	}
	if header&headerUnsorted != 0 { // first those that units are taken from, then the nearest
		slices.SortStableFunc(offers, func(a, b LineOffered) int {
			return cmp.Or(cmp.Compare(flagIf(a.Taken == 0, 1), flagIf(b.Taken == 0, 1)), cmp.Compare(metres[a.Location], metres[b.Location]))
		})
	}
}
