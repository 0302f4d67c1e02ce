package campaign

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Walk collects the touches that count for one brand's goods in a sale: those of the brand's own campaigns, and those
// of the retailer's. It goes from the ledger through the buyer's identifiers, and back.
type Walk struct {
	Sale   string     `v:"sale"`
	Brand  string     `v:"brand"`  // empty for the rest of the sale
	Number int64      `v:"number"` // see [event.PathRequest]
	From   state.Time `v:"from"`
	Until  state.Time `v:"until"`
	Next   []string   `v:"next"` // the identifiers after the one that it is sent to

	Touches   []event.CampaignTouch `v:"touches"`   // by time
	Shortened bool                  `v:"shortened"` // some may be missing
}

func (o *Paths) continueWalk(c operators.Context, e *Walk) error {
	w, found := *e, Path{Touches: slices.Clone(e.Touches)}
	for _, brand := range slices.Compact([]string{"", w.Brand}) {
		p, _ := o.paths.Get(c, pathRow(brand))
		for _, t := range p.Touches {
			if w.From <= t.Time && t.Time <= w.Until {
				found.Touches = append(found.Touches, t)
			}
		}
		w.Shortened = w.Shortened || p.LostUntil != 0 && w.From <= p.LostUntil && p.LostFrom <= w.Until
	}
	slices.SortFunc(found.Touches, compareTouches)
	found.trimTouches(c, 2)
	w.Touches, w.Shortened = found.Touches, w.Shortened || found.LostUntil != 0
	switch {
	case len(w.Next) == 0:
		o.Answer.Emit(c, w.Sale, &w)
	case len(w.Next)%hopsInARow == 0:
		row := operators.RowNumber(event.HashContent([]int64{w.Number}, w.Sale, w.Brand))
		o.paused.Set(c, row, w)
		o.walkSteps.Start(c, row)
	default:
		o.passWalkOn(c, w)
	}
	return nil
}

// hopsInARow is after how many identifiers a timer takes a walk over, since the core ends a long chain of messages.
const hopsInARow = 6

func (o *Paths) resumeWalk(c operators.Context, row string) (operators.Progress, error) {
	if w, isPaused := o.paused.Get(c, row); isPaused {
		o.paused.Delete(c, row)
		o.passWalkOn(c, w)
	}
	return operators.Done(), nil
}

func (o *Paths) passWalkOn(c operators.Context, w Walk) {
	next := w.Next[0]
	w.Next = w.Next[1:]
	o.Walk.Emit(c, next, &w)
}
