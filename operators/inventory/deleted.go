package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// followDeletion publishes the levels of a location that was deleted or described again, and has the bid prices solved anew.
func (o *Operator) followDeletion(c operators.Context, e *reference.DeletionChanged) error {
	tx := o.beginTxn(c)
	afterBroadcast := c.LogTime() + state.Minute // the event may have overtaken it
	for _, row := range o.shelves.listAtLeast(c, e.Location) {
		if row.Location == e.Location {
			sh := tx.loadShelf(row.place())
			o.resumeSteps.Set(c, sh.at.Key(), afterBroadcast)
		}
	}
	if tx.pricing != nil && o.shelves.HasSeveral(c) {
		sheet := *o.readSheet(c)
		o.scheduleSolver(c, &sheet, afterBroadcast)
		o.sheets.Put(c, "", &sheet)
	}
	return tx.commit()
}

func (fd *finder) isDeleted(location string) bool {
	return fd.anyDeleted && fd.o.Deletions.Get(fd.c, location) != nil
}

// publishedATP is what the outside is told that a shelf can promise. Orders are told its plain ATP, so that their
// decisions can name the deletion as their reason.
func (fd *finder) publishedATP(s *Shelf) int64 {
	if fd.anyDeleted && fd.isDeleted(s.Location) { // the first test spares most orders a call
		return 0
	}
	return fd.rules.atp(s)
}
