package reference

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rehearsal"
	"anabranch.dev/state"
)

// This file answers what an import asks before it writes.

func (o *Operator) rehearseImport(r operators.Reader, q *rehearsal.Question) (*rehearsal.Answer, error) {
	inputs := []*operators.InPort{o.Product.InPort, o.Location.InPort, o.Price.InPort, o.Staff.InPort, o.Service.InPort, o.ExchangeRate.InPort}
	return rehearsal.Run(r, q, rehearsal.Stage{Inputs: inputs}), nil
}

// WeighedQuestion asks for a page of the products with decimals. Any key answers it, from feature.ImportRehearsal on.
type WeighedQuestion struct {
	After string `v:"after"`
}

// WeighedAnswer answers a [WeighedQuestion].
type WeighedAnswer struct {
	Products []WeighedProduct `v:"products"`
	Next     string           `v:"next"` // empty on the last page
}

// WeighedProduct is a product whose quantities have decimals.
type WeighedProduct struct {
	SKU      string `v:"sku"`
	Decimals int64  `v:"decimals"`
}

// productsPerPage is how many products one page looks at, weighed or not, so that events need not wait for a whole catalogue.
const productsPerPage = 2_000

func (o *Operator) answerWeighed(r operators.Reader, q *WeighedQuestion) (*WeighedAnswer, error) {
	answer, seen := new(WeighedAnswer), 0
	r.ScanBroadcast(o.Products.Table, "", q.After+"\x00", func(sku string, value state.Visitable) bool {
		if p := value.(*event.Product); p.Decimals > 0 {
			answer.Products = append(answer.Products, WeighedProduct{SKU: sku, Decimals: p.Decimals})
		}
		seen++
		if seen == productsPerPage {
			answer.Next = sku
		}
		return answer.Next == ""
	})
	return answer, nil
}
