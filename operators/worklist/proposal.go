package worklist

import (
	"math"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Proposal is something that a location should do, with its figures as they were last reported.
type Proposal struct {
	Location string `v:"location"`
	Kind     string `v:"kind"`
	From     string `v:"from"` // the location that a transfer takes from
	Line     Line   `v:"line"`
}

// Line is what a list shows of one proposal. Its amounts are in the currency of the SKU's price.
type Line struct {
	SKU        string        `v:"sku"`        // the product
	Query      string        `v:"query"`      // instead of an SKU, the text of searches that found nothing
	Pool       string        `v:"pool"`       // the pool that the proposal is for
	FromPool   string        `v:"from_pool"`  // for a transfer, the sending pool
	Campaign   string        `v:"campaign"`   // the campaign for which a price should change
	Quantity   int64         `v:"quantity"`   // the units to be moved, bought, repriced or cleared
	Decimals   int64         `v:"decimals"`   // 3 for weighed goods, whose quantity is in thousandths, and otherwise 0
	Price      state.Decimal `v:"price"`      // the present price, or 0 if none is known
	Suggested  state.Decimal `v:"suggested"`  // the new price
	Stake      state.Decimal `v:"stake"`      // the money at stake
	Currency   string        `v:"currency"`   // the currency of this line's amounts
	Confidence string        `v:"confidence"` // `low`, `medium` or `high`, or empty if none is stated
}

// formatSubject names what an answer is about. It covers all pools and campaigns, and it takes
// "add" and "deepen" for the same, since one unit in stock turns the first into the second.
func formatSubject(kind, from, sku, query string) string {
	if kind == event.AssortmentDeepen {
		kind = event.AssortmentAdd
	}
	return operators.RowKey(kind, from, sku, query)
}

func (p *Proposal) subject() string { return formatSubject(p.Kind, p.From, p.Line.SKU, p.Line.Query) }

// id tells a proposal from the others of its location. It begins with the subject.
func (p *Proposal) id() string {
	return p.subject() + operators.RowKey(p.Line.Pool, p.Line.FromPool, p.Line.Campaign)
}

// queue names the proposals that can be ranked without exchange rates, and that a budget treats alike.
func (p *Proposal) queue() string { return operators.RowKey(p.Kind, p.Line.Currency) }

// rankKey sorts a queue by falling stake, and then by falling quantity.
func (p *Proposal) rankKey() string {
	return p.queue() + operators.RowNumber(uint64(math.MaxInt64-p.Line.Stake)) + operators.RowNumber(uint64(math.MaxInt64-p.Line.countUnits())) + p.id()
}

func (l *Line) countUnits() int64 { return event.WholeUnits(l.Quantity, l.Decimals) }

// buysGoods reports whether following a proposal of a kind costs money.
func buysGoods(kind string) bool {
	return kind == event.AlertReplenish || kind == event.AssortmentAdd || kind == event.AssortmentDeepen
}

// PriceQuantity returns a share of what a quantity sells for. It stops at [event.MaxAmount].
func (l *Line) PriceQuantity(quantity int64, share state.Decimal) state.Decimal {
	whole := reference.Conversion{Source: state.Decimal(event.Scale(l.Decimals)), Target: state.Decimal(quantity)}.Apply(l.Price)
	return reference.Conversion{Source: state.One, Target: share}.Apply(whole)
}

func addAmounts(a, b state.Decimal) state.Decimal { return min(a+b, event.MaxAmount) }
