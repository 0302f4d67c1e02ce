package campaign

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Renewal is the progress of sending an identifier's earlier sales to its home, which has their touches collected again.
type Renewal struct {
	Number  int64 `v:"number"` // the highest of an [event.EarlierSalesChanged] without a sale
	Running Pass  `v:"running"`
	Next    Pass  `v:"next"` // all that was asked for meanwhile. To begin anew instead might never reach the last sale
}

// Pass goes through the earlier sales, from a row to the last.
type Pass struct {
	From  string `v:"from"`  // empty if there is nothing to do
	Brand string `v:"brand"` // see [event.PathRequest]
}

// include widens a pass so that it does the work of another too.
func (p *Pass) include(other Pass) {
	if p.From == "" {
		*p = other
		return
	}
	p.From = min(p.From, other.From)
	if p.Brand != other.Brand {
		p.Brand = ""
	}
}

// How many sales one step renews, and how many it erases.
const (
	renewalStep = 16
	erasureStep = 100

	legacyErasureStep = 1_000 // below feature.PurchaseSteps
)

// saleRow sorts sales by time. A name may be too long for a row.
func saleRow(s *event.EarlierSale) string {
	return firstRowAt(s.Time) + operators.RowNumber(event.HashContent(nil, s.Sale))
}

func firstRowAt(t state.Time) string { return operators.RowNumber(uint64(max(0, t))) }

func (o *Paths) changeEarlierSales(c operators.Context, e *event.EarlierSalesChanged) error {
	r, _ := o.renewals.Get(c, "")
	from := e.From
	if e.Added != nil {
		o.sales.Set(c, saleRow(e.Added), *e.Added)
		if e.Number > r.Number {
			return nil
		}
		from = e.Added.Time // the identifier has moved, and what its new home asked for has overtaken the sale
	}
	r.Number = max(r.Number, e.Number)
	r.Next.include(Pass{From: firstRowAt(max(from, c.LogTime()-lateness)), Brand: e.Brand})
	if r.Running.From == "" {
		r.Running, r.Next = r.Next, Pass{}
		o.renewSteps.Start(c, "")
	}
	o.renewals.Set(c, "", r)
	return nil
}

func (o *Paths) continueRenewal(c operators.Context, _ string) (operators.Progress, error) {
	r, _ := o.renewals.Get(c, "")
	if r.Running.From == "" { // it has been erased
		return operators.Done(), nil
	}
	due := &event.EarlierSalesDue{Brand: r.Running.Brand}
	due.Sales, r.Running.From = o.sales.Page(c, "", r.Running.From, o.renewSteps.Limit(c))
	if len(due.Sales) > 0 {
		o.Request.Emit(c, c.Key(), &event.CustomerRequest{Time: due.Sales[len(due.Sales)-1].Time, Due: due})
	}
	if r.Running.From == "" {
		r.Running, r.Next = r.Next, Pass{}
	}
	o.renewals.Set(c, "", r)
	return operators.MoreIf(r.Running.From != "", ""), nil
}

func (o *Paths) eraseIdentifier(c operators.Context, _ *event.IdentifierErased) error {
	o.Erased.EraseRows(c)
	if o.sales.HasRows(c) {
		return o.eraseSteps.Fire(c, "")
	}
	return nil
}

// continueErasure deletes earlier sales in steps, since their number has no bound.
func (o *Paths) continueErasure(c operators.Context, _ string) (operators.Progress, error) {
	steps := o.eraseSteps
	if c.Level() < feature.PurchaseSteps {
		steps.Bound = legacyErasureStep
	}
	steps.Drain(c, operators.Drained{Table: o.sales.Spec})
	return operators.MoreIf(o.sales.HasRows(c), ""), nil
}
