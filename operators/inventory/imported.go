package inventory

import (
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/rehearsal"
)

// importedDocument and the quantity are the document of an imported count. A shelf keeps the time and the document
// of its last count for good, so a repeat is recognised without another row.
const importedDocument = "imported/"

// importCount takes a count of any age, and raises no alert.
func (o *Operator) importCount(c operators.Context, e *event.StockCounted) error {
	tx, at := o.beginTxn(c), c.EventTime()
	sh, document := tx.resolveShelf(e.Location, e.Pool), importedDocument+strconv.FormatInt(e.Quantity, 10)
	lastTime, lastDocument := sh.row.Counted, sh.row.CountDocument
	if k, isPending := o.pendingCounts.Get(c, sh.at.Key()); isPending && k.Time == at && !k.isOlderThan(lastTime, lastDocument) {
		lastTime, lastDocument = k.Time, k.Document
	}
	switch units, wasImported := strings.CutPrefix(lastDocument, importedDocument); {
	case at == lastTime && wasImported && document != lastDocument:
		return operators.Rejectf("import_conflict", "%s of %s at %s were imported for the same time; add the rows up, or give a correction a later time", units, e.SKU, e.Location)
	case at <= lastTime:
		return operators.ErrDuplicate
	}
	if tx.rules.isBundle() && e.Quantity > 0 {
		return refuseBundleStock(c)
	}
	if err := tx.checkCountTime(sh, at); err != nil {
		return err
	}
	tx.counter.beginCount(sh, PendingCount{Quantity: e.Quantity, Time: at, Document: document, IsImported: true})
	return tx.commit()
}

// importHold reserves what another system has promised, as far as units are free. They may be safety stock,
// which only guards new promises.
func (o *Operator) importHold(c operators.Context, e *event.HoldImported) error {
	tx := o.beginTxn(c)
	held, taken := slices.Clone(tx.resolvePools(e.Wanted)), map[hold.Place]int64{}
	claim := &hold.Claim{Order: e.Order, Attempt: 1, Round: 1}
	for i := range held {
		p := &held[i]
		at, free := hold.Place{Location: p.Location, Pool: p.Pool}, int64(0)
		if row := o.shelves.Find(c, at); row != nil {
			free = max(0, row.freeUnits()-taken[at])
		}
		if p.Quantity = min(p.Quantity, free); p.Quantity > 0 {
			taken[at] += p.Quantity
			claim.Parts = append(claim.Parts, *p)
			sh := tx.loadShelf(at)
			sh.row.Supplied, sh.sameDemand = sh.row.Supplied-p.Quantity, true // or the forecast would take it for today's demand
		}
	}
	claim.Parts = hold.MergeParts(claim.Parts)
	o.book.AddDecided(c, tx, claim)
	o.ImportHeld.Emit(c, e.Order, &event.HoldImported{Order: e.Order, Wanted: e.Wanted, Held: held})
	return tx.commit()
}

func refuseImportedHold(e *event.HoldImported, _ string) (string, *event.HoldImported) {
	return e.Order, e
}

func (o *Operator) rehearseImport(r operators.Reader, q *rehearsal.Question) (*rehearsal.Answer, error) {
	return rehearsal.Run(r, q, rehearsal.Stage{Inputs: []*operators.InPort{o.Imported.InPort}}), nil
}
