package proposal

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An SKU that only an import has told of is quiet: reviews keep its pace, but propose nothing. That ends with
// its first live sale or supply, or when the pace no longer rests on the import.

// PastSales is what an import has told of one location, until a review adds it to the pace there.
type PastSales struct {
	Units   int64      `v:"units"`
	Demands int64      `v:"demands"`
	Span    state.Time `v:"span"` // from the first sale to the import, at most the policy's window
}

// beginQuietly schedules the first review of an SKU, apart from those that are imported with it.
func (o *Operator) beginQuietly(c operators.Context) {
	const slots = 4093
	now, p := c.LogTime(), readPolicy(c, o.Policies)
	o.scheduleReview(c, Head{Reviewed: now, QuietUntil: now + p.PaceWindow}, now+p.MinPause+p.MinPause/slots*state.Time(state.ShardOf(c.Key(), slots)))
}

func (o *Operator) recordPastDemand(c operators.Context, e *event.DemandImported) error {
	if o.heads.Stored(c, "") == nil {
		o.beginQuietly(c)
	}
	if head, _ := o.heads.Get(c, ""); !head.HasPast {
		head.HasPast = true
		o.heads.Set(c, "", head)
	}
	past, _ := o.pastSales.Get(c, e.Location)
	age, window := c.LogTime()-e.Time, readPolicy(c, o.Policies).PaceWindow
	if past.Span = max(past.Span, min(age, window)); age <= window {
		past.Units, past.Demands = past.Units+e.Units, past.Demands+e.Demands
	}
	o.pastSales.Set(c, e.Location, past)
	return nil
}

// addPastSales moves the imported sales of some locations into the paces. Those of a location without stock, such as a web shop,
// count where most is free.
func (tx *txn) addPastSales(locations []string) {
	var fullest *place
	byLocation := map[string]*place{}
	for i := range tx.places {
		p := &tx.places[i]
		if other := byLocation[p.row.Stock.Location]; other == nil || p.free > other.free {
			byLocation[p.row.Stock.Location] = p
		}
		if fullest == nil || p.free > fullest.free {
			fullest = p
		}
	}
	sums := map[*place]PastSales{}
	for _, location := range locations {
		p, past := cmp.Or(byLocation[location], fullest), tx.o.pastSales.Stored(tx.c, location)
		sums[p] = PastSales{sums[p].Units + past.Units, sums[p].Demands + past.Demands, max(sums[p].Span, past.Span)}
	}
	for i := range tx.places {
		p := &tx.places[i]
		if past, usual := sums[p], &p.row.Usual; past.Units > 0 {
			usual.addSales(past.Units, max(0, past.Span-usual.Span), tx.policy.PaceWindow)
			usual.Demands += state.Decimal(max(1, past.Demands)) * state.One
			p.row.Stocked = max(p.row.Stocked, min(past.Span, daysToKnowPace*state.Day))
			tx.forecastPlace(p, p.campaign)
		}
	}
	tx.o.pastSales.DeleteKeys(tx.c, locations)
}

// updateQuiet ends the quiet if its time is over or something was sold.
func (tx *txn) updateQuiet() {
	for i := range tx.places {
		if row := &tx.places[i].row; row.Stock.Sold != 0 {
			tx.head.QuietUntil = 0
		} else if row.Usual.Units > 0 { // a sale asks for no review, and the first may come at any time
			tx.head.Pause = min(tx.head.Pause, state.Day/2)
		}
	}
	if tx.now >= tx.head.QuietUntil {
		tx.head.QuietUntil = 0
	}
}
