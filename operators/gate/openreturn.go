package gate

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A door may miss an item on its way out or in. A return without EPCs then can't tell which tag came back.

// OpenReturns are the returned units of an SKU whose tags are not known. The next sold tags of the SKU that are read
// inside the location are taken for them. Without a return, such a tag is a customer's, or waits to be collected.
type OpenReturns struct {
	Units int64      `v:"units"`
	Last  state.Time `v:"last"`

	// Guessed units were attributed to the tags that were sold last. An older tag takes one only if it is read twice.
	Guessed int64 `v:"guessed"`
}

// Limit (retention): A return without EPCs that waits for a count or shelf antenna to find its tag.
// Beyond: The tag stays marked as sold, so its theft raises no alert.
const openReturnsKept = 92 * state.Day

// FirstFound is when a sold tag was first read inside the location, while its SKU had guessed returns.
type FirstFound struct {
	Time state.Time `v:"time"`
}

// longestCustomerStay separates two reads of a tag that is in stock from two of one that a customer wears.
const longestCustomerStay = 12 * state.Hour

func (o *Operator) addOpenReturns(c operators.Context, ret *Movement, units, guessed int64) {
	if units+guessed == 0 {
		return
	}
	open, _ := o.openReturns.Get(c, ret.SKU)
	open.Units, open.Guessed, open.Last = open.Units+units, open.Guessed+guessed, max(open.Last, ret.Time)
	o.openReturns.Set(c, ret.SKU, open)
}

func (o *Operator) recordSoldTag(c operators.Context, e *event.TagFound) error {
	open, known := o.openReturns.Get(c, e.Tag.SKU)
	switch {
	case !known || open.Last <= e.Sold:
		return nil
	case open.Units > 0:
		open.Units--
	case o.isFoundAgain(c, e):
		open.Guessed--
	default:
		return nil
	}
	if open.Units+open.Guessed == 0 {
		o.openReturns.Delete(c, e.Tag.SKU)
	} else {
		o.openReturns.Set(c, e.Tag.SKU, open)
	}
	o.Marked.Emit(c, e.Tag.EPC, &event.TagMarked{Time: open.Last})
	return nil
}

// isFoundAgain notes the read of a sold tag, and reports whether there was one on an earlier day since its sale.
func (o *Operator) isFoundAgain(c operators.Context, e *event.TagFound) bool {
	first, known := o.firstFound.Get(c, e.Tag.EPC)
	if !known || first.Time <= e.Sold {
		o.firstFound.Set(c, e.Tag.EPC, FirstFound{Time: e.Time})
		return false
	}
	return e.Time-first.Time > longestCustomerStay
}

// clearCarriedIn takes the suspect tags that passed just before a return for the returned goods, whose purchase the door
// has missed. It returns the units that are left.
func (o *Operator) clearCarriedIn(c operators.Context, ret *Movement, units int64) int64 {
	w := window{sku: ret.SKU, from: ret.Time - returnWalk, until: ret.Time}
	suspects, _ := o.listVerdicts(c, w, stepRows, func(v *Verdict) bool { return v.Incident != "" })
	for _, v := range slices.Backward(suspects) {
		if units == 0 {
			break
		}
		v.Passage.IsFound = true
		o.markReturned(c, v, ret.Time)
		units--
	}
	return units
}
