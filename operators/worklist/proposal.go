package worklist

import (
	"math"

	"anabranch.dev/internal/lib/feature"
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
	Price      state.Decimal `v:"price"`      // the current price, or 0 if none is known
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

// MaxEstimate is where stakes and costs stop growing. They only rank proposals and are held against a budget, which
// is far lower. Three of them add up without wrapping.
const MaxEstimate = 3_000_000_000_000 * state.One

// Estimator does the arithmetic of stakes and costs, all of which stops at a ceiling.
type Estimator struct{ ceiling state.Decimal }

// NewEstimator returns the arithmetic of a feature level. The ceiling below feature.WideSums is one that a
// warehouse which buys in dong reaches daily.
func NewEstimator(level uint8) Estimator {
	if level < feature.WideSums {
		return Estimator{event.MaxAmount}
	}
	return Estimator{MaxEstimate}
}

// PriceQuantity returns a share of what a quantity of a line's goods sells for.
func (e Estimator) PriceQuantity(l *Line, quantity int64, share state.Decimal) state.Decimal {
	whole := e.convertAmount(reference.Conversion{Source: state.Decimal(event.Scale(l.Decimals)), Target: state.Decimal(quantity)}, l.Price)
	return e.convertAmount(reference.Conversion{Source: state.One, Target: share}, whole)
}

func (e Estimator) convertAmount(c reference.Conversion, amount state.Decimal) state.Decimal {
	return c.ApplyUpTo(amount, e.ceiling)
}

func (e Estimator) addAmounts(a, b state.Decimal) state.Decimal { return min(a+b, e.ceiling) }
