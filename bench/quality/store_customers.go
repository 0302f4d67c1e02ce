package main

import (
	"fmt"
	"time"
)

const (
	// Tills of a noisy store.
	minTillDelay  = 2 * time.Minute
	maxTillDelay  = 10 * time.Minute
	tillClockLead = 3 * time.Minute

	// Shares of a noisy store's customers.
	shortLingerRate = 0.10 // leave 2 to 20 minutes after paying
	longLingerRate  = 0.05 // 20 to 60 minutes

	returnRate       = 0.05 // of sold units, after one to seven days
	returnMissRate   = 0.30 // by the door, on the way in
	displayTheftRate = 0.10 // of stolen units
)

// till is one checkout lane.
type till struct {
	isLate    bool
	clockLead time.Duration
}

var (
	noisyTills = []till{{isLate: true}, {isLate: true}, {isLate: true, clockLead: tillClockLead}, {clockLead: tillClockLead}}

	basketSizes = []int{1, 1, 1, 1, 2, 2, 3}
	theftSizes  = []int{1, 1, 1, 1, 2}
)

func (g *storeGenerator) planCustomers(d int) {
	unpaid := g.departures * theftPercent / 100
	g.planBaskets(d, g.departures-unpaid, basketSizes, g.sellGoods)
	g.planBaskets(d, unpaid, theftSizes, g.stealGoods)
}

func (g *storeGenerator) planBaskets(d, units int, sizes []int, take func(at time.Duration, units int)) {
	for units > 0 {
		size := min(units, drawFrom(g.random, sizes))
		g.schedule(g.drawOpenTime(d), func(at time.Duration) { take(at, size) })
		units -= size
	}
}

// sellGoods sells by barcode: the sale does not list the tags.
func (g *storeGenerator) sellGoods(at time.Duration, units int) {
	var basket []*garment
	for range units {
		tag := drawFrom(g.random, g.floor)
		g.takeGarment(at, tag)
		g.departed[tag.sku]++
		basket = append(basket, tag)
		if g.isNoisy && g.happens(returnRate) {
			g.schedule(g.drawOpenTime(int(at/day)+1+g.IntN(7)), func(at time.Duration) { g.returnGarment(at, tag) })
		}
	}
	isOffline := g.recordAtTill(at, "sale.completed", basket,
		object{"receipt": fmt.Sprint("r", g.issueSerial()), "channel": "own_store", "currency": "EUR"})
	kind, stay := leftPaid, g.drawTime(20*time.Second, 2*time.Minute)
	switch chance := g.Float64(); {
	case !g.isNoisy:
	case chance < longLingerRate:
		kind, stay = leftLingering, g.drawTime(20*time.Minute, time.Hour)
	case chance < longLingerRate+shortLingerRate:
		kind, stay = leftLingering, g.drawTime(2*time.Minute, 20*time.Minute)
	}
	if isOffline {
		kind = leftDuringOutage
	}
	g.passDoor(at+stay, kind, g.doorMissRate(), basket)
}

func (g *storeGenerator) stealGoods(at time.Duration, units int) {
	var loot []*garment
	for range units {
		tag := drawFrom(g.random, g.floor)
		if len(g.displays) > 0 && g.happens(displayTheftRate) {
			if d := drawFrom(g.random, g.displays); d.until > at {
				tag = d.tag
			}
		}
		g.takeGarment(at, tag)
		g.departed[tag.sku]++
		loot = append(loot, tag)
	}
	g.passDoor(at+g.drawTime(5*time.Second, 30*time.Second), stolen, g.doorMissRate(), loot)
}

// returnGarment records a return without the tag, and puts the garment on sale again.
func (g *storeGenerator) returnGarment(at time.Duration, tag *garment) {
	goods := []*garment{tag}
	g.passDoor(at, broughtBack, returnMissRate, goods)
	g.recordAtTill(at+g.drawTime(time.Minute, 10*time.Minute), "return.received", goods,
		object{"document": fmt.Sprint("b", g.issueSerial())})
	g.schedule(at+15*time.Minute, func(time.Duration) { g.floor = append(g.floor, tag) })
}

// recordAtTill uploads a sale or return, and reports whether the outage delayed it.
func (g *storeGenerator) recordAtTill(at time.Duration, typ string, goods []*garment, fields object) (isOffline bool) {
	stamped, arrival := at, at+g.drawTime(time.Second, 4*time.Second)
	if g.isNoisy {
		k := drawFrom(g.random, noisyTills)
		if k.isLate {
			arrival = at + g.drawTime(minTillDelay, maxTillDelay)
		}
		stamped += k.clockLead
		isOffline = arrival%outageCycle >= outageStart && arrival%outageCycle < outageEnd
	}
	if isOffline { // the tills send their backlog within five minutes
		elapsed, length := arrival%outageCycle-outageStart, outageEnd-outageStart
		arrival += length - elapsed + 5*time.Minute*(elapsed/time.Second)/(length/time.Second)
	}
	var lines []object
	for i, tag := range goods {
		lines = append(lines, object{"line": i + 1, "sku": skuName(tag.sku), "quantity": 1, "unit_price": "40"})
		g.noteFact(at, tillRecord, tag, fmt.Sprintf("%s arrives %v later", typ, (arrival-at).Truncate(time.Second)))
	}
	fields["location"], fields["lines"] = storeName, lines
	g.addMessage(arrival, stamped, typ, fields)
	return isOffline
}
