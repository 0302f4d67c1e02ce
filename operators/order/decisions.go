package order

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
)

// Explanation is a row of packed facts.
type Explanation struct {
	Facts []byte `v:"facts"`
}

// MostBytes implements [operators.Sized].
func (e *Explanation) MostBytes() int { return 32 + len(e.Facts) }

// FurtherID leads from a further record of a decision to the first, under whose id the decision is kept.
type FurtherID struct {
	First string `v:"first"`
}

// explanationBytes is the size at which the facts of lines continue in another row.
const explanationBytes = 16 << 10

// storeExplanation stores the decision with the facts of d.lines, which must be sorted. Those that
// don't fit into its row get rows of their own.
func (d *decision) storeExplanation() {
	w, chunk := &d.explainer, int64(0)
	d.usedPlaces() // the writer reads the places' units
	w.BeginLines(d.level)
	for i := range d.lines {
		l, s := &d.lines[i], &noOffers
		if !l.WithoutStock {
			s = d.findSKU(l.SKU).SKU
		}
		w.WriteLine(&d.market, s, l, d.explained)
		if last := i == len(d.lines)-1; !last && len(w.Lines()) < explanationBytes {
			continue
		}
		if chunk == 0 {
			d.storeDecision(w.Lines())
		} else {
			d.explanations.Set(d.c, orderrow.ExplanationRow(d.head.Attempt, chunk), Explanation{Facts: bytes.Clone(w.Lines())})
		}
		chunk++
		w.BeginLines(d.level)
	}
	if chunk == 0 { // it has no lines
		d.storeDecision(nil)
	}
}

// noOffers stands for the SKU of a line without stock. It is never changed.
var noOffers sourcing.SKU

// storeDecision stores the decision's row, with the facts of its first lines.
func (d *decision) storeDecision(lines []byte) {
	d.row.Lines = lines
	if d.level < feature.CompactOrders {
		d.storeLegacyDecision()
		return
	}
	row := d.decisionRows.New()
	row.Facts = d.explainer.Pack(&d.row, d.head.DescribeSubject())
	d.decisions.Put(d.c, orderrow.DecisionRow(d.head.Attempt), row)
}

// decisionLog reads the decisions that an order keeps.
type decisionLog struct {
	decisions       operators.Table[Explanation]
	explanations    operators.Table[Explanation]
	deliveries      operators.Table[orderrow.Deliveries]
	legacyDecisions operators.Table[explanation.Decision]
}

// listDecisions returns the decisions that are kept, oldest first.
func (dl *decisionLog) listDecisions(r operators.Reader, head *orderrow.Head) []*explanation.Decision {
	return dl.listDecisionsUpTo(r, head, math.MaxInt64)
}

// listDecisionsUpTo is listDecisions without those after an attempt.
func (dl *decisionLog) listDecisionsUpTo(r operators.Reader, head *orderrow.Head, last int64) (list []*explanation.Decision) {
	keep := func(_ string, d *explanation.Decision) bool {
		if d.Attempt <= last {
			list = append(list, d)
		}
		return d.Attempt < last
	}
	dl.legacyDecisions.Scan(r, "", keep)
	dl.decisions.Scan(r, "", func(row string, e *Explanation) bool {
		return keep(row, explanation.Unpack(e.Facts, head.DescribeSubject()))
	})
	slices.SortStableFunc(list, func(a, b *explanation.Decision) int { return cmp.Compare(a.Attempt, b.Attempt) })
	return list
}

func (dl *decisionLog) readDeliveries(r operators.Reader, d *explanation.Decision) (list []event.Delivery) {
	dl.deliveries.Each(r, orderrow.AttemptRow(d.Attempt), func(_ string, row *orderrow.Deliveries) { list = append(list, row.List...) })
	return list
}

func (dl *decisionLog) renderDecisions(r operators.Reader, h *orderrow.Head) (rows []explanation.DecisionRow) {
	for _, d := range dl.listDecisions(r, h) {
		row := d.Render(h.DescribeSubject())
		row.Deliveries = dl.readDeliveries(r, d)
		rows = append(rows, row)
	}
	return rows
}

func (dl *decisionLog) explainDecision(r operators.Reader, d *explanation.Decision, h *orderrow.Head) *DecisionState {
	var further [][]byte
	dl.explanations.Each(r, orderrow.AttemptRow(d.Attempt)+"/", func(_ string, e *Explanation) { further = append(further, e.Facts) })
	a := &DecisionState{Order: r.Key()}
	a.Decision, a.Lines = d.RenderWithLines(h.DescribeSubject(), further)
	a.Decision.Deliveries = dl.readDeliveries(r, d)
	return a
}
