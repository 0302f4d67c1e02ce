package inventory

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// An enquiry may name a style in place of an SKU. It is unmet if all variants together lack the units at the location.
// The style's key asks each variant, and adds up the answers. It counts the enquiry under the style's code, because
// nothing tells which variant was wanted. For the same reason, it raises no alert and leads to no proposal.

const (
	// Limit (stock): Variants of a style whose stock is checked for an enquiry.
	// Beyond (forgets style_variants): An enquiry for the style is not counted as unmet demand.
	maxEnquiryVariants = 256
	// styleEnquiryKept removes an enquiry that lacks an answer, because a message has become a dead letter.
	//
	// No limit: answers are not lost otherwise.
	styleEnquiryKept = 7 * state.Day
)

// StyleEnquiry is an enquiry for a style that waits for the answers of its variants.
type StyleEnquiry struct {
	Location   string `v:"location"`
	AskerType  string `v:"asker_type"` // empty if the enquiry is anonymous
	Asker      string `v:"asker"`      // a name that leads to nobody, as in the table of askers; see activity.Asker
	Units      int64  `v:"units"`
	Found      int64  `v:"found"`
	Unanswered int64  `v:"unanswered"`
}

// VariantAsked ("variant.asked", style → SKU) asks how many units a location can promise.
type VariantAsked struct {
	Style    string `v:"style"`
	Enquiry  string `v:"enquiry"` // the row of the [StyleEnquiry]
	Location string `v:"location"`
	Pool     string `v:"pool"` // empty: all pools
}

// VariantAnswered ("variant.answered", SKU → style) answers [VariantAsked], with the enquiry's event time.
type VariantAnswered struct {
	Enquiry string `v:"enquiry"`
	Units   int64  `v:"units"`
}

// enquiries handles "stock.asked".
type enquiries struct{ o *Operator }

func (o *Operator) openEnquiries() enquiries { return enquiries{o} }

func (q enquiries) openCatalogue() reference.Catalogue {
	return reference.Catalogue{Products: q.o.Products, Styles: q.o.Styles}
}

// recordEnquiry counts an enquiry that the location can't meet as unmet demand, and alerts if there is
// stock elsewhere.
func (q enquiries) recordEnquiry(c operators.Context, e *event.StockAsked) error {
	if err := checkPlace(e.Location); err != nil {
		return err
	}
	if e.Quantity < 0 || e.Quantity > MaxQuantity {
		return quantityInvalid(e.Quantity)
	}
	tx, units := q.o.beginRead(c), max(1, e.Quantity)
	here := sumAvailable(tx, e.Location, e.Pool)
	if here >= units {
		return nil
	}
	first, isAmbiguous := q.openCatalogue().FindStyle(c, c.Key(), "")
	switch {
	case isAmbiguous: // the enquiry has no brand that could tell which style it means
	case first != nil:
		q.askVariants(c, e, first, here)
	default:
		tx.countUnmet(e, units, true)
		if here == 0 {
			tx.alertOutOfStock(q.o.resolvePlace(c, e.Location, e.Pool), 0, e, new(otherStock))
		}
	}
	return nil
}

// sumAvailable returns the units that a location can promise from one pool, or from all if pool is empty.
func sumAvailable(tx *txn, location, pool string) (units int64) {
	for _, row := range tx.listAround(location, tx.indexer.readIndexState()) {
		if row.Location == location && (pool == "" || row.Pool == pool) {
			units += tx.rules.atp(row)
		}
	}
	return units
}

// askVariants starts an enquiry for a style. here is the stock that is kept under the style's own code.
func (q enquiries) askVariants(c operators.Context, e *event.StockAsked, first *event.Product, here int64) {
	skus := q.listStockedVariants(c, first)
	numbers := []int64{int64(c.EventTime())}
	row := operators.RowNumber(event.HashContent(numbers, c.Cause().Source, c.Cause().ID))
	if len(skus) == 0 || q.o.styleEnquiries.Stored(c, row) != nil {
		return
	}
	x := StyleEnquiry{Location: e.Location, Units: max(1, e.Quantity), Found: here, Unanswered: int64(len(skus))}
	if asker := identity.Anchor(e.Customer); asker != nil {
		x.AskerType, x.Asker = asker.Type, asker.Value
	}
	q.o.styleEnquiries.Set(c, row, x)
	for _, sku := range skus {
		q.o.AskVariant.Emit(c, sku, &VariantAsked{Style: c.Key(), Enquiry: row, Location: e.Location, Pool: e.Pool})
	}
}

// listStockedVariants returns the variants of a style. It returns none if their stock can't show that the style is
// sold out: there are too many, or one has no stock of its own to lack.
func (q enquiries) listStockedVariants(c operators.Context, first *event.Product) (skus []string) {
	for p := range q.openCatalogue().WalkStyle(c, first) {
		switch {
		case p.SKU == c.Key():
			continue
		case p.WithoutStock || len(p.Parts) > 0:
			return nil
		case len(skus) == maxEnquiryVariants:
			operators.CountForgotten(c, "style_variants", 1)
			return nil
		}
		skus = append(skus, p.SKU)
	}
	return skus
}

func (q enquiries) answerStyle(c operators.Context, e *VariantAsked) error {
	units := sumAvailable(q.o.beginRead(c), e.Location, e.Pool)
	q.o.AnswerStyle.Emit(c, e.Style, &VariantAnswered{Enquiry: e.Enquiry, Units: units})
	return nil
}

// addVariantAnswer counts the enquiry with its last answer, unless enough units have been found.
func (q enquiries) addVariantAnswer(c operators.Context, e *VariantAnswered) error {
	x, isWaiting := q.o.styleEnquiries.Get(c, e.Enquiry)
	if !isWaiting {
		return nil
	}
	x.Found += e.Units
	x.Unanswered--
	if x.Unanswered > 0 {
		q.o.styleEnquiries.Set(c, e.Enquiry, x)
		return nil
	}
	q.o.styleEnquiries.Delete(c, e.Enquiry)
	if x.Found >= x.Units {
		return nil
	}
	asked := &event.StockAsked{Location: x.Location}
	if x.Asker != "" {
		asked.Customer = []event.Identifier{{Type: x.AskerType, Value: x.Asker}}
	}
	q.o.beginRead(c).countUnmet(asked, x.Units, false)
	return nil
}
