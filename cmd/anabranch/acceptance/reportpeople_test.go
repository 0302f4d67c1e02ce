package acceptance

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// batchPerson is a customer in a [batchCount]. No load lasts long enough for a purchase to lapse.
type batchPerson struct {
	types  map[string]bool // of their identifiers
	events []*batchEvent   // by time
	acts   []batchAct
	stages batchLabels // by brand
}

// batchAct is an engagement with a product, or with the shop itself.
type batchAct struct {
	brand, category, sku, day string
	interested                bool
	units                     float64 // bought on the day, or given back of that day's
}

var batchStages = []string{"none", "aware", "interested", "purchased", "loyal"}

// findPerson joins the people whom an event names.
func (b *batchCount) findPerson(e *batchEvent) (p *batchPerson) {
	named := batchLabels{"payment_token": e.Token, "device": e.Device}
	for _, id := range slices.Concat(e.Customer, e.Identifiers) {
		named[id.Type] = id.Value
	}
	for kind, value := range named {
		if value == "" {
			continue
		}
		if b.people[kind+value] == nil {
			b.people[kind+value] = &batchPerson{types: map[string]bool{kind: true}}
		}
		p = b.joinPeople(b.people[kind+value], p)
	}
	return p
}

func (b *batchCount) joinPeople(p, other *batchPerson) *batchPerson {
	if other == nil || other == p {
		return p
	}
	if p.events == nil || other.events != nil && other.events[0].Time.Before(p.events[0].Time) { // the older one remains
		p, other = other, p
	}
	maps.Copy(p.types, other.types)
	p.events, p.acts, other.acts = append(p.events, other.events...), append(p.acts, other.acts...), nil
	slices.SortStableFunc(p.events, func(x, y *batchEvent) int { return x.Time.Compare(y.Time) })
	for key := range b.people {
		if b.people[key] == other {
			b.people[key] = p
		}
	}
	b.moveStages(p)
	b.moveStages(other)
	return p
}

func (b *batchCount) findMedium(sale *batchEvent) (medium string) {
	for _, e := range cmp.Or(b.findPerson(sale), &batchPerson{}).events {
		if e.Type == "ad.shown" && sale.Time.Sub(e.Time) < 30*24*time.Hour {
			medium = e.Medium
		}
	}
	return medium
}

func (e *batchEvent) isVisit() bool {
	return e.Type == "visit" || slices.Contains([]string{"sale.completed", "staff.assisted"}, e.Type)
}

func (b *batchCount) followPerson(e *batchEvent) {
	sale := cmp.Or(b.latest["order"+e.Order], e)
	p := b.findPerson(sale)
	if p == nil || slices.Contains([]string{"identity.linked", "order.shipped", "beacon.ping"}, e.Type) {
		return
	}
	p.events = append(p.events, e)
	act := func(sku string, interested bool, units float64) {
		product := b.find("product" + sku)
		p.acts = append(p.acts, batchAct{product.Brand, product.Category, sku, dayByUTC(sale.Time), interested, units})
	}
	switch {
	case e.isVisit(), e.Type == "product.viewed", e.Type == "stock.asked":
		act(e.SKU, true, 0)
	case e.Type == "ad.shown", e.Type == "product.searched":
		act(e.SKU, false, 0)
	}
	for _, l := range e.Lines {
		if l.Price >= 0 {
			act(l.SKU, true, l.Quantity*(1-2*oneIf(e != sale)))
		}
	}
	b.moveStages(p)
}

const anyBrand = "*"

// listKept returns the days or categories of which a person has kept units of a brand.
func (p *batchPerson) listKept(brand string, by func(batchAct) string) []string {
	units := batchFigures{}
	for _, a := range p.acts {
		units[by(a)] += a.units * oneIf(brand == anyBrand || brand == a.brand)
	}
	maps.DeleteFunc(units, func(_ string, n float64) bool { return n <= 0 })
	return slices.Collect(maps.Keys(units))
}

func (p *batchPerson) countPurchaseDays(brand string) int {
	return len(p.listKept(brand, func(a batchAct) string { return a.day }))
}

func (b *batchCount) moveStages(p *batchPerson) {
	interest, now := map[string]int{}, batchLabels{}
	for brand := range p.stages {
		interest[brand] = 0
	}
	for _, a := range p.acts {
		interest[a.brand] = max(interest[a.brand], 1+int(oneIf(a.interested)))
	}
	for brand, stage := range interest {
		now[brand] = batchStages[stage+min(2, p.countPurchaseDays(brand))]
		if now[brand] != p.stages[brand] {
			b.add("stage-flow", b.label("", b.eventDay, "brand", brand, "from_stage", cmp.Or(p.stages[brand], "none"), "to_stage", now[brand]), batchFigures{"moves": 1})
		}
	}
	p.stages = now
}

func (p *batchPerson) countEvents(matches func(*batchEvent) bool) (n float64) {
	for _, e := range p.events {
		n += oneIf(matches(e))
	}
	return n
}

// listSegments evaluates those of the seeded load.
func (p *batchPerson) listSegments() (names []string) {
	if p.countPurchaseDays(anyBrand) >= 2 {
		names = append(names, "regulars")
	}
	if p.countEvents((*batchEvent).isVisit) >= 1 {
		names = append(names, "visitors")
	}
	return append(names, "")[:max(1, len(names))]
}

// listCustomers returns the facts of a measure of customers, and those of which its shares are taken.
func (b *batchCount) listCustomers(measure string, byBrand, bySegment bool) (facts, bases []batchFact) {
	done := map[*batchPerson]bool{}
	for _, p := range b.people {
		if done[p] || p.events == nil {
			continue
		}
		done[p] = true
		brands, segments := []string{anyBrand}, []string{""}
		if byBrand {
			brands = slices.Collect(maps.Keys(p.stages))
		}
		if bySegment {
			segments = p.listSegments()
		}
		for _, brand := range brands {
			categories := []string{""}
			if measure == "penetration" {
				categories = p.listKept(brand, func(a batchAct) string { return a.category })
			}
			for i, segment := range segments {
				for j, category := range categories {
					f := b.describePerson(p, brand)
					f.labels["segment"], f.labels["category"] = segment, category
					if facts = append(facts, f); j == 0 && (i == 0 || measure != "segments") {
						bases = append(bases, f)
					}
				}
			}
		}
	}
	return facts, bases
}

func (b *batchCount) describePerson(p *batchPerson, brand string) batchFact {
	labels, stage, consents := batchLabels{}, 0, false
	for _, e := range p.events {
		if e.Type == "consent.changed" && (e.Brand == "" || e.Brand == brand) {
			consents = e.Granted
		} else if len(labels) == 0 && e.Type != "consent.changed" && e.Type != "ad.shown" {
			labels = b.label(e.Location, dayByUTC(e.Time), "channel", e.Channel)
		}
	}
	for with, name := range p.stages {
		if brand == anyBrand || brand == with {
			stage = max(stage, slices.Index(batchStages, name))
		}
	}
	labels["brand"], labels["stage"] = brand, batchStages[stage]
	visits, days := p.countEvents((*batchEvent).isVisit), p.countPurchaseDays(brand)
	return batchFact{labels, batchFigures{
		"customers": 1, "recognisable": oneIf(p.types["loyalty"]), "reachable": oneIf(consents && p.types["device"]),
		"understood":  oneIf(slices.ContainsFunc(p.acts, func(a batchAct) bool { return a.brand+a.category != "" })),
		"serviceable": oneIf(p.types["loyalty"] && visits+p.countEvents(func(e *batchEvent) bool { return e.Destination != nil }) > 0),
		"visitors":    oneIf(visits > 0), "repeat_visitors": oneIf(visits > 1), "buyers": oneIf(days > 0), "repeat_buyers": oneIf(days > 1),
	}}
}
