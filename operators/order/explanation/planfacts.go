package explanation

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// writePlaces writes which of the listed places are chosen. Then come runs of places with the same terms:
// how many, the terms, and of each place how many metres it is farther than the one before.
func (f *factWriter) writePlaces(places []sourcing.Place, candidates []sourcing.Candidate, listed, chosen []int) {
	if f.layout != layoutCompact {
		f.writeLegacyPlaces(places, candidates, listed, len(chosen))
		return
	}
	chosen = chosen[:min(len(chosen), len(listed))]
	f.writeInt(int64(len(chosen)))
	for _, k := range chosen {
		f.writeInt(places[k].Listed - 1)
	}
	f.last = termList{}
	for metres := int64(0); len(listed) > 0; {
		p, fills, n := &places[listed[0]], candidates[listed[0]].Fills, countLikePlaces(places, candidates, listed)
		f.writeInt(int64(n))
		flags := flagIf(p.Why != "", flagWhy) | flagIf(p.Joins, flagJoins)
		f.writeTerms(flags, shorten(p.Shipping), int64(p.CapacityPrice), shorten(p.Handling), int64(p.Risk), fills, p.Free)
		if p.Why != "" {
			f.writeWord(p.Why)
		}
		b := f.b
		for _, k := range listed[:n] {
			b, metres = binary.AppendVarint(b, places[k].Metres-metres), places[k].Metres
		}
		f.b, listed = b, listed[n:]
	}
}

// countLikePlaces returns the length of the first run. A place that is out is a run of its own.
func countLikePlaces(places []sourcing.Place, candidates []sourcing.Candidate, listed []int) int {
	p, fills := &places[listed[0]], candidates[listed[0]].Fills
	for n, k := range listed {
		if q := &places[k]; q.Why != "" || candidates[k].Fills != fills || q.Shipping != p.Shipping || q.Handling != p.Handling ||
			q.CapacityPrice != p.CapacityPrice || q.Risk != p.Risk || q.Free != p.Free || q.Joins != p.Joins {
			return max(n, 1)
		}
	}
	return len(listed)
}

// writePlans writes how many of the plans are the best candidates, each alone: their terms say the
// rest. Then come the other plans: how many, and of each the units filled, the cost and the places.
func (f *factWriter) writePlans(result *sourcing.Choice, places []sourcing.Place) {
	plans := result.Plans
	if f.layout == layoutCompact {
		n := 0
		for n < len(plans) && len(plans[n].Places) == 1 && places[plans[n].Places[0]].Listed != 0 {
			n++
		}
		plans = plans[n:]
		if len(result.Plans) == 0 { // they were never ranked
			n = len(result.Candidates)
		}
		f.writeInt(int64(n))
	}
	f.writeInt(int64(len(plans)))
	for i := range plans {
		pl := &plans[i]
		f.writeInt(pl.Filled)
		f.writeInt(int64(pl.Cost))
		f.writeInt(int64(len(pl.Places)))
		for _, k := range pl.Places {
			f.writePlaceRef(places[k].Listed, places[k].Location)
		}
	}
}

// writeBounds writes what is known of the places that were no candidates, and of those that a search has not asked.
func (f *factWriter) writeBounds(result *sourcing.Choice, rest *sourcing.Rest) {
	if rest.Places > 0 {
		f.writeInt(-rest.Places)
		if rest.HasWhole {
			f.writeInt(int64(rest.Bound))
		} else {
			f.writeInt(noBound)
		}
	}
	more := result.Suppliers - len(result.Candidates)
	f.writeInt(int64(more))
	if more > 0 {
		last := &result.Places[result.Candidates[len(result.Candidates)-1]]
		f.writeInts(last.Fills, int64(last.Alone))
	}
}

// noBound says that none of the places that were not asked could serve the order alone.
const noBound = -1

// writeRuleCosts writes which rules have added to the costs of places:
//
//	rules: how many, and of each: name, cost
//	additions: how many, and of each: place, rule
func (f *factWriter) writeRuleCosts(places []sourcing.Place, listed []int) {
	var rules []sourcing.RuleCost
	var pairs [][2]int64
	for i, k := range listed {
		for _, c := range places[k].Added {
			at := slices.Index(rules, c)
			if at < 0 {
				at = len(rules)
				rules = append(rules, c)
			}
			pairs = append(pairs, [2]int64{int64(i), int64(at)})
		}
	}
	f.writeInt(int64(len(rules)))
	for _, c := range rules {
		f.writeString(c.Rule)
		f.writeInt(int64(c.Cost))
	}
	f.writeInt(int64(len(pairs)))
	for _, p := range pairs {
		f.writeInt(p[0])
		f.writeInt(p[1])
	}
}

// writeOpportunity writes the opportunity cost of each listed place alone, and of each plan of several places.
func (f *factWriter) writeOpportunity(result *sourcing.Choice, listed []int, decimals int64) {
	b := f.b
	for _, k := range listed {
		if c := &result.Places[k]; c.Fills > 0 {
			b = binary.AppendUvarint(b, uint64(c.Alone-c.Parcel-event.Amount(c.Unit, c.Fills, decimals)))
		}
	}
	f.b = b
	for i := range result.Plans {
		if p := &result.Plans[i]; len(p.Places) > 1 {
			f.writeUint(uint64(p.Opportunity))
		}
	}
}

func (k *factReader) readPlaces(places []PlaceTerms, pricePerKM state.Decimal) {
	if k.layout != layoutCompact {
		k.readLegacyPlaces(places)
		return
	}
	k.last = termList{}
	for range k.readCount() {
		if at := k.readIndex(len(places)); at >= 0 {
			places[at].Chosen = true
		}
	}
	for metres, n := int64(0), &k.last; len(places) > 0; {
		length, flags := k.readRun(len(places), 6)
		why := ""
		if flags&flagWhy != 0 {
			why = k.readWord()
		}
		for i := range length {
			metres += k.readInt()
			t := &places[i]
			t.Metres, t.Distance, t.Shipping = metres, reference.PriceDistance(pricePerKM, metres), lengthen(n[0])
			t.Capacity, t.Handling, t.Acceptance = state.Decimal(n[1]), lengthen(n[2]), state.Decimal(n[3])
			t.Fills, t.Free, t.Why = n[4], n[5], why
			if flags&flagJoins != 0 {
				t.Joins, t.Distance = true, 0
			}
		}
		places = places[length:]
	}
}

// readPlans returns how many of the best candidates are a plan alone, and the plans after these.
func (k *factReader) readPlans(wanted int64, places []PlaceTerms) (alone int64, plans []PlanCost) {
	if k.layout == layoutCompact {
		alone = k.readInt()
	}
	for range k.readCount() {
		p := PlanCost{Unfilled: wanted - k.readInt(), Total: state.Decimal(k.readInt())}
		for range k.readCount() {
			p.Locations = append(p.Locations, k.readPlaceRef(places))
		}
		plans = append(plans, p)
	}
	return alone, plans
}

// readBounds returns what writeBounds wrote, in words.
func (k *factReader) readBounds(decimals int64) string {
	var texts []string
	more := k.readInt()
	if more < 0 {
		text := fmt.Sprintf("%d other places have stock: ", -more)
		if bound := k.readInt(); bound == noBound {
			text += "none could serve the order alone"
		} else {
			text += fmt.Sprintf("alone each would cost %s or more", state.Decimal(bound))
		}
		texts, more = append(texts, text), k.readInt()
	}
	if more > 0 {
		texts = slices.Insert(texts, 0, fmt.Sprintf("%d more places: alone each fills at most %d units, or as many at %s or more",
			more, event.InUnits(k.readInt(), decimals), state.Decimal(k.readInt())))
	}
	return strings.Join(texts, "; ")
}

// readRuleCosts reads what writeRuleCosts wrote, if anything.
func (k *factReader) readRuleCosts(places []PlaceTerms) {
	rules := make([]sourcing.RuleCost, k.readCount())
	for i := range rules {
		rules[i] = sourcing.RuleCost{Rule: k.readString(), Cost: state.Decimal(k.readInt())}
	}
	for range k.readCount() {
		place, rule := k.readInt(), k.readInt()
		if place < 0 || place >= int64(len(places)) || rule < 0 || rule >= int64(len(rules)) {
			k.broken = true
			return
		}
		t := &places[place]
		t.Added = append(t.Added, rules[rule])
		t.Rules += rules[rule].Cost
	}
}

// readOpportunity reads what writeOpportunity wrote, if anything.
func (k *factReader) readOpportunity(places []PlaceTerms, plans []PlanCost) {
	for i := 0; len(k.b) > 0 && i < len(places); i++ {
		if places[i].Fills > 0 {
			places[i].Opportunity = state.Decimal(k.readUint())
		}
	}
	for i := 0; len(k.b) > 0 && i < len(plans); i++ {
		if len(plans[i].Locations) > 1 {
			plans[i].Terms = &event.CostTerms{Opportunity: state.Decimal(k.readUint())}
		}
	}
}
