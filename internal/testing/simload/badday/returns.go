package badday

import (
	"slices"
	"time"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func (p *purchase) formatDay() string { return (p.placed - p.age).Wall().UTC().Format(time.DateOnly) }

func (s *shop) planReturns(p *purchase) {
	for range s.rand.IntN(3) {
		s.runIn(3, 40, func() { s.returnUnits(p) })
	}
}

// returnUnits brings some units of a line back, by any route.
func (s *shop) returnUnits(p *purchase) {
	kept := slices.DeleteFunc(slices.Clone(p.lines), func(l *line) bool { return l.isDiscount() || l.returned+l.returnedUnnamed == l.shipped })
	if len(kept) == 0 || !s.credited[p.sale] { // a return that overtakes its receipt would count as one without
		return
	}
	l := kept[s.rand.IntN(len(kept))]
	back := l.nameUnits(1 + s.rand.Int64N(l.shipped-l.returned-l.returnedUnnamed))
	store := s.pick(storePicks, storeLate, storeIgnores)
	if l.isGoods() {
		s.shelves[shelf{l.SKU, store}] += back.Quantity
		if store == storeIgnores {
			s.alerts["returns_not_taken at "+store]++
		}
	}
	if !l.isGoods() || !s.oneIn(3) {
		s.returnWithDocument(p, l, back, store)
		return
	}
	l.returnedUnnamed += back.Quantity
	back.UnitPrice = roundDown(l.paid / state.Decimal(l.Quantity))
	if s.oneIn(2) {
		s.returnAtTill(p.buyer, back, store)
	} else {
		s.returnWithoutDocument(back, store)
	}
}

func (s *shop) newReturn(back event.Line, store string) *event.ReturnReceived {
	return &event.ReturnReceived{Document: s.newName("return"), Channel: "own_store", Location: store, Currency: currency, Lines: []event.Line{back}}
}

func (s *shop) returnWithDocument(p *purchase, l *line, back event.Line, store string) {
	e, route := s.newReturn(back, store), "return against an order"
	if p.isOrder {
		e.Order = p.number
	} else {
		route = "return against a receipt"
		e.Receipt, e.ReceiptLocation, e.ReceiptDay = p.number, p.origin, p.formatDay()
	}
	if p.age > 0 && l.isGoods() {
		route = "late " + route
		s.alerts["return_late at "+store]++
	}
	s.counts[route]++
	s.ledger.bookReturn(p, back, l.sumPaid(l.returned, back.Quantity), store)
	l.returned += back.Quantity
	s.sendAbout(p, 0, "return.received", e)
}

// returnAtTill prints the goods as a negative line, alone or in exchange for others.
func (s *shop) returnAtTill(buyer string, back event.Line, store string) {
	s.counts["return as a negative line"]++
	p := &purchase{number: s.newName("receipt"), buyer: buyer, origin: store, placed: s.now}
	var printed []event.Line
	if s.oneIn(2) {
		printed = s.fillBasket(p, 1, false)
	}
	s.sendReceipt(p, append(printed, event.Line{Line: int64(len(printed) + 1), SKU: back.SKU, Quantity: -back.Quantity, UnitPrice: back.UnitPrice}))
	s.ledger.bookReturn(p, back, sumPrice(back), store)
}

func (s *shop) returnWithoutDocument(back event.Line, store string) {
	s.counts["return without a document"]++
	unknown := &purchase{}
	s.ledger.bookReturn(unknown, back, sumPrice(back), store)
	s.sendAbout(unknown, 0, "return.received", s.newReturn(back, store))
}
