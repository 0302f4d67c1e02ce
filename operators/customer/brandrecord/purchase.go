package brandrecord

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Purchase says what each brand has of an order or a receipt.
//
// A fact alone cannot. A discount is an amount without an SKU, and often in another fact than its goods: long purchases
// come in parts, and refunds line by line. Cancelled goods have their full price, and their share follows as a discount
// that is taken back, whereas returned goods have what was paid back. So a purchase adds up all its facts, and spreads
// what is left of the discounts over the goods that are left. The brands' amounts always add up to those of the facts.
//
// From feature.MinorUnits on, a purchase with several brands needs no such estimate. Its goods have the amounts paid,
// and each later change of a discount names its brand.
type Purchase struct {
	Identifier   string         `v:"identifier"` // its key
	Name         string         `v:"name"`       // see [namePurchase]
	Changed      state.Time     `v:"changed"`    // log time
	Lines        []PurchaseLine `v:"lines"`
	Discount     state.Decimal  `v:"discount"`      // not taken back yet; below 0 only while a fact is on its way
	LastRefunded int64          `v:"last_refunded"` // position in Lines, from 1

	// IsByBrand says that each discount counts for the brand that its fact names, which may be the empty brand.
	IsByBrand bool `v:"by_brand" since:"feature.MinorUnits" rare:"true"`
}

// PurchaseLine is the goods of one SKU and price. Without an SKU, it is those of a brand that had no room.
type PurchaseLine struct {
	SKU      string        `v:"sku"`
	Brand    string        `v:"brand"`
	Units    int64         `v:"units"`    // that the buyer still has
	Price    state.Decimal `v:"price"`    // of those, before discounts
	Withheld state.Decimal `v:"withheld"` // what refunds have left of the price of the others, beyond all discounts
}

const (
	// Limit (customers): Line data kept per purchase to divide discounts among brands. A line takes 48 bytes plus its
	// SKU and brand.
	// Beyond (forgets brand_purchase_lines): Further lines are summed by brand, so a partial return can shift some
	// discount between brands. Beyond twice the limit, further brands get no discount share.
	maxPurchaseBytes  = 20 << 10
	purchaseLineBytes = 48
)

func (p *Purchase) hasExpired(now state.Time) bool { return now-p.Changed > event.BuyerRetention }

func (p *Purchase) countBytes() (n int) {
	for i := range p.Lines {
		n += purchaseLineBytes + len(p.Lines[i].SKU) + len(p.Lines[i].Brand)
	}
	return n
}

// findLine returns the position of the line that goods most likely belong to, or -1. isSame says that it has their SKU and price.
func (p *Purchase) findLine(goods *event.Fact) (at int, isSame bool) {
	at = -1
	for i, l := range p.Lines {
		switch {
		case l.SKU != goods.SKU || l.Brand != goods.Brand:
		case l.Units > 0 && goods.Quantity > 0 && l.Price/state.Decimal(l.Units) == goods.Amount/state.Decimal(goods.Quantity):
			return i, true
		case at < 0 || p.Lines[at].Units == 0:
			at = i
		}
	}
	return at, false
}

// findOverflow returns the position of a brand's line without an SKU, or -1.
func (p *Purchase) findOverflow(brand string) int {
	return slices.IndexFunc(p.Lines, func(l PurchaseLine) bool { return l.SKU == "" && l.Brand == brand })
}

// addGoods returns the position of their line, or -1 if there is no room.
func (p *Purchase) addGoods(goods *event.Fact) int {
	at, isSame := p.findLine(goods)
	if !isSame && (at < 0 || p.Lines[at].Units > 0) {
		at = p.ensureLine(goods.SKU, goods.Brand)
	}
	if at >= 0 {
		p.Lines[at].Units += goods.Quantity
		p.Lines[at].Price += goods.Amount
	}
	return at
}

func (p *Purchase) ensureLine(sku, brand string) int {
	size := p.countBytes()
	if size >= maxPurchaseBytes {
		sku = ""
		if at := p.findOverflow(brand); at >= 0 || size >= 2*maxPurchaseBytes {
			return at
		}
	}
	p.Lines = append(p.Lines, PurchaseLine{SKU: sku, Brand: brand})
	return len(p.Lines) - 1
}

// removeGoods takes back cancelled or returned goods, and returns their amount without their share of the discounts.
// It changes nothing for goods that the purchase does not have.
func (p *Purchase) removeGoods(goods *event.Fact) (amount state.Decimal, known bool) {
	at, _ := p.findLine(goods)
	if at < 0 {
		at = p.findOverflow(goods.Brand)
	}
	if at < 0 {
		return goods.Amount, false
	}
	l, units := &p.Lines[at], min(goods.Quantity, p.Lines[at].Units)
	price := min(goods.Amount, l.Price) // weighed goods and mixed lines have no price for a unit
	if l.SKU != "" || units == l.Units {
		price = max(price, event.ShareOf(l.Price, 0, units, l.Units))
	}
	share := event.ShareOf(min(p.listShares()[at], l.Price), 0, price, l.Price)
	reclaimed := min(max(0, price-goods.Amount), max(0, p.Discount))
	l.Units, l.Price, l.Withheld = l.Units-units, l.Price-price, l.Withheld+price-goods.Amount-reclaimed
	p.Discount, p.LastRefunded = p.Discount-reclaimed, int64(at+1)
	return goods.Amount - max(0, share-max(0, price-goods.Amount)), true
}

// listShares returns what is taken off each line.
func (p *Purchase) listShares() []state.Decimal {
	prices, withheld := make([]state.Decimal, len(p.Lines)), make([]state.Decimal, len(p.Lines))
	var allPrices, allWithheld state.Decimal
	for i, l := range p.Lines {
		prices[i], withheld[i] = l.Price, max(0, l.Withheld)
		allPrices, allWithheld = allPrices+prices[i], allWithheld+withheld[i]
	}
	excess := p.Discount - allPrices
	if excess <= 0 || p.LastRefunded == 0 {
		return event.DivideAmount(max(0, p.Discount), prices)
	}
	// Goods were refunded without their share. Mostly it follows in the next fact.
	shares := event.DivideAmount(min(excess, allWithheld), withheld)
	shares[p.LastRefunded-1] += max(0, excess-allWithheld)
	for i := range shares {
		shares[i] += prices[i]
	}
	return shares
}

// addPaid adds what each brand has been paid to sums, or with a sign of -1 subtracts it.
func (p *Purchase) addPaid(sums map[string]state.Decimal, sign state.Decimal) {
	for i, share := range p.listShares() {
		l := &p.Lines[i]
		sums[l.Brand] += sign * (l.Price + l.Withheld - share)
	}
}
