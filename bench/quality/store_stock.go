package main

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Random streams of a seed. The population uses lower numbers.
const (
	streamGoods = 100 + iota
	streamPhones
)

const hardTagRate = 0.03 // in a scenario that has hard tags

// storeGenerator moves the goods of one store. It runs each day's actions in order of time, so that an action takes
// only goods that are there.
type storeGenerator struct {
	*storeHistory
	random
	floor    []*garment // what can be bought or stolen
	departed []int      // by SKU, since the last delivery
	displays []*display
	agenda   []action // in order of time
	serial   int      // of tags and documents
}

type action struct {
	at  time.Duration
	run func(at time.Duration)
}

func generateStore(seed uint64, s scenario) *storeHistory {
	h := &storeHistory{scenario: s}
	h.addPromptMessage(0, "location",
		object{"location": storeName, "kind": "store", "channel": "own_store", "takes_returns": true})
	if s.skus > 0 {
		g := &storeGenerator{storeHistory: h, random: newRandom(seed, streamGoods)}
		g.stockStore()
		for d := range s.days {
			g.planDay(d)
		}
		g.runAgenda()
	}
	if s.hasPhones {
		generatePhones(newRandom(seed, streamPhones), h)
	}
	slices.SortStableFunc(h.messages, func(a, b message) int { return cmp.Compare(a.arrival, b.arrival) })
	slices.SortStableFunc(h.journal, func(a, b happening) int { return cmp.Compare(a.at, b.at) })
	return h
}

// schedule drops an action that would follow the last day.
func (g *storeGenerator) schedule(at time.Duration, run func(at time.Duration)) {
	if at >= dayStart(g.days) {
		return
	}
	i, _ := slices.BinarySearchFunc(g.agenda, at+1, func(a action, t time.Duration) int { return cmp.Compare(a.at, t) })
	g.agenda = slices.Insert(g.agenda, i, action{at, run})
}

func (g *storeGenerator) runAgenda() {
	for len(g.agenda) > 0 {
		next := g.agenda[0]
		g.agenda = g.agenda[1:]
		next.run(next.at)
	}
}

func (g *storeGenerator) planDay(d int) {
	start := dayStart(d)
	g.schedule(start+deliveredAt, g.deliverGoods)
	g.planCustomers(d)
	if g.isNoisy {
		g.planStrays(d)
	}
	if g.hasLosses && d == lossDay {
		g.schedule(start+countedAt-time.Minute, g.loseUnits)
	}
	g.schedule(start+countedAt, g.countStore)
}

func (g *storeGenerator) drawOpenTime(d int) time.Duration {
	return dayStart(d) + g.drawTime(opensAt, closesAt)
}

func (g *storeGenerator) issueSerial() int {
	g.serial++
	return g.serial
}

func (g *storeGenerator) addGarment(sku int) *garment {
	tag := &garment{sku: sku, serial: g.issueSerial()}
	tag.epc = fmt.Sprintf("(01)%s(21)%d", gtinOf(sku), tag.serial)
	tag.isHard = g.happens(hardTagRate) && g.hasHardTags
	g.floor = append(g.floor, tag)
	return tag
}

// stockStore sends the master data and the opening stock figures.
func (g *storeGenerator) stockStore() {
	g.departed, g.book, g.isRobbed = make([]int, g.skus), make([]int, g.skus), make([]bool, g.skus)
	g.addPromptMessage(0, "reader",
		object{"reader": "door", "antenna": 1, "location": storeName, "zone": "door", "role": "exit"})
	for sku := range g.skus {
		units := drawFrom(g.random, g.depths)
		for range units {
			g.addGarment(sku)
		}
		if size := 1 + g.IntN(2); g.hasWrongBook && sku%6 == 0 {
			g.book[sku] = size
		} else if g.hasWrongBook && sku%6 == 3 {
			g.book[sku] = -min(size, units)
		}
		g.addPromptMessage(0, "product", object{"sku": skuName(sku), "gtin": gtinOf(sku), "category": "clothes"})
		g.addPromptMessage(time.Minute, "stock.counted",
			object{"sku": skuName(sku), "location": storeName, "quantity": units + g.book[sku]})
	}
}

// deliverGoods replaces what has left through the door, which keeps the stock depths.
func (g *storeGenerator) deliverGoods(at time.Duration) {
	for sku, units := range g.departed {
		if units == 0 {
			continue
		}
		for range units {
			g.noteFact(at, delivered, g.addGarment(sku), "")
		}
		g.addPromptMessage(at, "stock.received", object{
			"document": fmt.Sprint("delivery-", g.issueSerial()), "sku": skuName(sku), "location": storeName,
			"quantity": units,
		})
	}
	clear(g.departed)
}

// takeGarment removes a garment from the floor, and from its display.
func (g *storeGenerator) takeGarment(at time.Duration, tag *garment) {
	i := slices.Index(g.floor, tag)
	g.floor = slices.Delete(g.floor, i, i+1)
	if d := g.findDisplay(tag); d != nil {
		d.until = min(d.until, at)
	}
}

func (g *storeGenerator) loseUnits(at time.Duration) {
	left := g.skus * lossPercent / 100
	for _, sku := range g.Perm(g.skus) {
		i := slices.IndexFunc(g.floor, func(tag *garment) bool { return tag.sku == sku })
		if i < 0 || left == 0 {
			continue
		}
		left--
		g.isRobbed[sku] = true
		g.noteFact(at, lostUnseen, g.floor[i], "")
		g.takeGarment(at, g.floor[i])
	}
}
