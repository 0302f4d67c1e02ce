package gate

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Door is what one exit has learned about its signals. Paying customers show how a departure is read. If a door has many
// weaker passages that nobody paid for, those are stray reads: goods on display, or in the hands of passing shoppers.
type Door struct {
	Zone  string `v:"zone"`
	Bands []Band `v:"bands"` // the weakest first

	HasRSSI bool `v:"has_rssi"` // it has reported a signal strength
}

// Band counts the recent passages whose signals had about the same level.
type Band struct {
	Index  int64 `v:"index"`
	Paid   int64 `v:"paid"`
	Unpaid int64 `v:"unpaid"`
	Found  int64 `v:"found"` // the tag was seen in the store again

	LastUnpaid state.Time `v:"last_unpaid"`
}

// Outcomes of a passage in its band. The zero value is a passage that is not counted.
const (
	outcomePaid = 1 + iota
	outcomeUnpaid
	outcomeFound
)

const (
	bandWidth = 3 // dB
	// doorMemory is the number of passages at which a door halves its counts, so that it follows change.
	doorMemory = 2048

	// Weights are in 1/weightScale of a false alert.
	weightScale = 256
	// paidWeight is the cost of ignoring a band, for each customer who paid in it. Their number predicts its thefts.
	paidWeight = weightScale / 8
	// theftWeight is the share of all paid passages that may be thefts in one band. Concealed goods read more weakly.
	theftWeight = weightScale / 64
	// leastGain is the evidence that a door needs before it ignores anything: three stray reads.
	leastGain = 5 * weightScale / 2

	// With fewer than wellKnownPaid customers, a door ignores only what is unsureBands weaker than they were.
	wellKnownPaid = 16
	unsureBands   = 4
	// muchWeakerBy is how many dB stronger a passage must be to take a sale from a single read at such a door.
	muchWeakerBy = 18

	// briefReads is the most reads of a passage that is ignored although its RSSI is missing.
	briefReads = 2
)

func bandOf(s event.Signal) int64 { return s.Level() / bandWidth }

// findThreshold returns the weakest band that is not ignored. It maximises the false alerts avoided, less the thefts
// lost. It never ignores more than a quarter of the paid passages.
func (d *Door) findThreshold() (threshold int64) {
	paid := d.sumPaid()
	if paid == 0 {
		return 0
	}
	limit, weight := d.findLowerQuartile(paid), d.weighPaid(paid)
	if paid < wellKnownPaid {
		limit -= unsureBands
	}
	gain, best := int64(0), int64(leastGain)
	for i := 0; d.Bands[i].Index < limit; i++ {
		b := &d.Bands[i]
		unexplained := max(0, (b.Unpaid-1)*weightScale-paid*theftWeight)
		gain += b.Found*weightScale + unexplained - b.Paid*weight
		if gain > best {
			halfway := (b.Index+d.Bands[i+1].Index)/2 + 1
			best, threshold = gain, min(halfway, limit)
		}
	}
	return threshold
}

func (d *Door) sumPaid() (paid int64) {
	for i := range d.Bands {
		paid += d.Bands[i].Paid
	}
	return paid
}

// findLowerQuartile returns the band in which the weakest quarter of the paid passages ends.
func (d *Door) findLowerQuartile(paid int64) int64 {
	i := 0
	for below := d.Bands[0].Paid; 4*below <= paid; below += d.Bands[i].Paid {
		i++
	}
	return d.Bands[i].Index
}

// weighPaid raises paidWeight if many strong passages are unpaid too, as while sales are late.
func (d *Door) weighPaid(paid int64) int64 {
	var strongPaid, strongOthers int64
	for i := len(d.Bands) - 1; 2*strongPaid < paid; i-- {
		strongPaid += d.Bands[i].Paid
		strongOthers += d.Bands[i].Unpaid + d.Bands[i].Found
	}
	return max(paidWeight, 3*weightScale*strongOthers/strongPaid)
}

// openBand returns a band, which it adds if it is new. The bands must be the caller's own copy.
func (d *Door) openBand(index int64) *Band {
	i, known := slices.BinarySearchFunc(d.Bands, index, func(b Band, index int64) int { return cmp.Compare(b.Index, index) })
	if !known {
		d.Bands = slices.Insert(d.Bands, i, Band{Index: index})
	}
	return &d.Bands[i]
}

func (b *Band) addPassages(outcome, passages int64) {
	switch outcome {
	case outcomePaid:
		b.Paid = max(0, b.Paid+passages)
	case outcomeUnpaid:
		b.Unpaid = max(0, b.Unpaid+passages)
	case outcomeFound:
		b.Found = max(0, b.Found+passages)
	}
}

// forgetOldPassages halves the counts of a full door. A band remembers that it has had stray reads, because a display
// causes passages only on its first day.
func (d *Door) forgetOldPassages() {
	total := int64(0)
	for _, b := range d.Bands {
		total += b.Paid + b.Unpaid + b.Found
	}
	if total < doorMemory {
		return
	}
	for i := range d.Bands {
		b := &d.Bands[i]
		b.Paid, b.Unpaid, b.Found = b.Paid/2, b.Unpaid/2, (b.Found+1)/2
	}
}

// isFaint reports whether a passage's door ignores its signal.
func (o *Operator) isFaint(c operators.Context, p *Passage) bool {
	d := o.doors.Stored(c, p.Zone)
	if d == nil || p.Signal.Reads == 0 {
		return false
	}
	if d.HasRSSI && p.Signal.RSSI == 0 && p.Signal.Reads > briefReads {
		return false // its level is a guess, which says nothing beside measured ones
	}
	return bandOf(p.Signal) < d.findThreshold()
}

// isMuchWeaker reports whether a passage is a stray read in comparison with another, at a door that has yet to learn.
func (o *Operator) isMuchWeaker(c operators.Context, p, other *Passage) bool {
	if p.Signal.Reads != 1 || p.Signal.Level()+muchWeakerBy > other.Signal.Level() {
		return false
	}
	d := o.doors.Stored(c, p.Zone)
	return d == nil || d.sumPaid() < wellKnownPaid
}

// countAtDoor moves a passage to the band and outcome that it now has.
func (o *Operator) countAtDoor(c operators.Context, v *Verdict) {
	band, outcome := bandOf(v.Passage.Signal), int64(outcomePaid)
	if v.Passage.IsFound {
		outcome = outcomeFound
	} else if v.needsCover() {
		outcome = outcomeUnpaid
	}
	if band == v.Band && outcome == v.Outcome {
		return
	}
	d, _ := o.doors.Get(c, v.Passage.Zone)
	d.Zone, d.Bands = v.Passage.Zone, slices.Clone(d.Bands)
	d.HasRSSI = d.HasRSSI || v.Passage.Signal.RSSI != 0
	if v.Outcome != 0 {
		d.openBand(v.Band).addPassages(v.Outcome, -1)
	}
	b := d.openBand(band)
	if outcome == outcomeUnpaid {
		if timeBetween(v.Passage.Time, b.LastUnpaid) <= burstSpan { // the tags of one bag are one piece of evidence
			outcome = 0
		}
		b.LastUnpaid = max(b.LastUnpaid, v.Passage.Time)
	}
	b.addPassages(outcome, 1)
	d.forgetOldPassages()
	o.doors.Set(c, d.Zone, d)
	v.Band, v.Outcome = band, outcome
}
