package action

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators/event"
)

// maxExchanges is for how many of an order's goods an alert names an exchange.
//
// No limit: they are the dearest, and a contact that is about another can name its SKU.
const maxExchanges = 3

// addExchanges adds what could replace the goods of a complaint, or else the SKU that the trigger names.
func (tx *txn) addExchanges() {
	if tx.request.Complaint != nil && tx.trigger.Kind == event.FactServiceContacted && !tx.hasExchange() {
		tx.addReplacements(tx.request.Complaint)
	}
	if !tx.hasExchange() {
		tx.addItem(tx.trigger.SKU, true)
	}
}

func (tx *txn) hasExchange() bool {
	return slices.ContainsFunc(tx.items, func(it item) bool { return it.Exchange })
}

func (tx *txn) addReplacements(complaint *event.Complaint) {
	goods := 0
	for _, own := range complaint.SKUs {
		product := cmp.Or(tx.o.Products.Get(tx.r, own), noProduct)
		if product.WithoutStock || len(product.Parts) > 0 || goods == maxExchanges {
			continue
		}
		goods++
		for _, sku := range tx.listReplacements(own, tx.o.openCatalogue().ListSizes(tx.r, product), int(complaint.Size)) {
			if canBeKey(sku) {
				tx.items = append(tx.items, tx.itemOf(StockLookup{SKU: sku, Exchange: true, Replaces: own}))
			}
		}
	}
}

// listReplacements returns the SKUs that could replace one, the best first. step is the [event.Complaint.Size].
func (tx *txn) listReplacements(own string, sizes []string, step int) []string {
	if step == 0 {
		if len(sizes) == 0 {
			sizes = guessLetterSizes(own) // without a word about size, a number may as well be that of another article
		}
		return []string{own, findSize(sizes, own, 1), findSize(sizes, own, -1)}
	}
	if len(sizes) > 0 {
		return []string{findSize(sizes, own, step)}
	}
	guess := cmp.Or(findSize(guessLetterSizes(own), own, step), guessNumberedSize(own, step))
	if tx.o.Products.Get(tx.r, guess) != nil {
		return []string{guess}
	}
	return []string{guess, own} // only its stock can show that the guess exists
}

// findSize returns the SKU that is some steps from own in a list of sizes, or "".
func findSize(sizes []string, own string, step int) string {
	at := slices.Index(sizes, own)
	if at < 0 || at+step < 0 || at+step >= len(sizes) {
		return ""
	}
	return sizes[at+step]
}

// cutSize splits an SKU after its last separator. Without one it has no size.
func cutSize(sku string) (article, size string) {
	at := strings.LastIndexAny(sku, "-_/ ")
	if at < 0 {
		return sku, ""
	}
	return sku[:at+1], sku[at+1:]
}

// guessLetterSizes returns the names that an SKU's sizes would have. It is among them if it ends in one.
func guessLetterSizes(sku string) (sizes []string) {
	article, own := cutSize(sku)
	for _, size := range [...]string{"XXS", "XS", "S", "M", "L", "XL", "XXL", "XXXL"} {
		if own == strings.ToLower(own) {
			size = strings.ToLower(size)
		}
		sizes = append(sizes, article+size)
	}
	return sizes
}

// guessNumberedSize returns the neighbour of an SKU that ends in one or two digits, or "".
func guessNumberedSize(sku string, step int) string {
	article, size := cutSize(sku)
	number, err := strconv.Atoi(size)
	if err != nil || len(size) > 2 {
		return ""
	}
	return article + strconv.Itoa(number+step)
}

// isSpareReplacement reports whether another item is named for the same goods. That is the first with stock.
// If none has any, it is the customer's own SKU, since the others may be guesses.
func (tx *txn) isSpareReplacement(it *item) bool {
	if it.Replaces == "" {
		return false
	}
	named := it
	for i := range tx.items {
		switch other := &tx.items[i]; {
		case other.Replaces != it.Replaces:
		case len(other.Found.Places) > 0:
			return other != it
		case other.SKU == other.Replaces:
			named = other
		}
	}
	return named != it
}

// listFurtherExchanges returns the replacements for the goods other than the candidate's own.
func (tx *txn) listFurtherExchanges(x *candidate) (list []*item) {
	if x.item.Replaces == "" {
		return nil
	}
	for i := range tx.items {
		it := &tx.items[i]
		if it != x.item && it.Replaces != "" && it.Known && !tx.isSpareReplacement(it) && tx.mayMention(x, it.SKU, it.interest) {
			list = append(list, it)
		}
	}
	return list
}

func (tx *txn) describeExchanges(x *candidate) (parts []string) {
	for _, it := range append([]*item{x.item}, tx.listFurtherExchanges(x)...) {
		name := tx.o.nameProduct(tx.r, it.SKU)
		if it.Replaces != "" && it.Replaces != it.SKU {
			name += " for " + tx.o.nameProduct(tx.r, it.Replaces)
		}
		parts = append(parts, name+": "+describeExchange(it.Found.Places))
	}
	return parts
}
