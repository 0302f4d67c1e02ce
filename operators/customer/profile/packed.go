package profile

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file has the packed forms of a partial and of goods. packer.go defines number, text and list.
// The bytes name no feature level, so another field needs a new field of their row.
//
// A partial, [History.Partial], has no goods:
//
//	list    Brands: text Brand; number Affinity.Period, Affinity.Sum, Seen, Looked, Bought, BoughtBefore, Recommended
//	number  Newest, Newest − First.Time, Newest − Last.Time, Visits, FirstSpent, Spent, Returned,
//	        Destination.Time, Destination.Lat, Destination.Lon, FirstRefundDay, FirstRefund
//	text    Kind, Channel, Location and Campaign of First, then of Last
//	list    Stays: text Location; number From, Until − From, Times, Inferred (0 or 1)
//	list    Days: number From, Set
//	list    Purchases: text Brand; number Day, Last, Units, Spent, Refunded
//	list    Weeks: number Week, Seen, Looked, Wanted, Visited, Tried, Recommended, Spent, Refunded
//	list    Channels: text Channel; number Newest − Last
//	list    Cases: text Case; number Asked, Resolved
//	list    Anonymous: text Channel, Location; number Day, Orders
//	text    Timezone, and number Newest − TimezoneAt, unless Timezone is empty
//
// The brands come first, so that a [Ranker] can stop after them. A difference of times is shorter than
// a time, and often 0. The entries of the three long lists, Brands, Stays and Purchases, refer to nothing
// outside themselves, so that they can be copied; see [packedEntry].
//
// Few weeks have [Week.Exchanged], and rows of earlier levels have no place for it. A week that has it
// stores Refunded with all bits inverted, and Exchanged as a tenth number. No refund is negative, so the
// sign tells the two forms apart. In the same way, an inverted Exchanged is followed by ExchangedUnits and
// ExchangeDays. A purchase or week that has Discounted stores Spent inverted, and ends with Discounted. One that
// has non-stock products does so too, but inverts Discounted, and adds NonStockSpent and NonStockUnits (0 in a week).
//
// Goods, [PackedGoods.Goods], are either no bytes or:
//
//	list    SKUs: text SKU, Brand, Category; number Last, Viewed, Tried, Favoured, Unfavoured, Bought, LastBought;
//	        list Carted: number Time, Units
//	list    Categories: text Category; number Period and Sum of Affinity, Priced and Prices; number Last
//	text    Earlier, unless it is empty
//
// An SKU that has BoughtBefore stores Tried with all bits inverted, and that time after its list Carted.

// packedEntry is the bytes that an entry of a long list was unpacked from. A fact changes few entries,
// and the others are copied. Whatever changes an entry must empty it.
type packedEntry string

// pack appends p without its goods. The brands come first, for a [Ranker].
func (p *PartialProfile) pack(b packer) packer {
	b = b.addLength(len(p.Brands))
	for i := range p.Brands {
		if x := &p.Brands[i]; x.packed != "" {
			b = append(b, x.packed...)
		} else {
			b = b.addText(x.Brand).addNumbers(x.Affinity.Period, x.Affinity.Sum, int64(x.Seen), int64(x.Looked), int64(x.Bought), int64(x.BoughtBefore), int64(x.Recommended))
		}
	}
	b = b.addNumbers(int64(p.Newest), int64(p.Newest-p.First.Time), int64(p.Newest-p.Last.Time), p.Visits, int64(p.FirstSpent), int64(p.Spent), int64(p.Returned),
		int64(p.Destination.Time), int64(p.Destination.Lat), int64(p.Destination.Lon), int64(p.FirstRefundDay), int64(p.FirstRefund))
	for _, t := range [...]*event.Touch{&p.First, &p.Last} {
		b = b.addText(t.Kind).addText(t.Channel).addText(t.Location).addText(t.Campaign)
	}
	b = b.addLength(len(p.Stays))
	for i := range p.Stays {
		if x := &p.Stays[i]; x.packed != "" {
			b = append(b, x.packed...)
		} else {
			b = b.addText(x.Location).addNumbers(int64(x.From), int64(x.Until-x.From), x.Times, countOf(x.Inferred))
		}
	}
	b = b.addLength(len(p.Days))
	for _, x := range p.Days {
		b = b.addNumbers(x.From, int64(x.Set))
	}
	b = b.addLength(len(p.Purchases))
	for i := range p.Purchases {
		if x := &p.Purchases[i]; x.packed != "" {
			b = append(b, x.packed...)
		} else {
			hasTail := x.Discounted != 0 || x.hasNonStock()
			b = b.addText(x.Brand).addNumbers(x.Day, int64(x.Last), x.Units, markSpent(x.Spent, hasTail), int64(x.Refunded))
			if hasTail {
				b = b.addTail(x.Discounted, x.NonStockSpent, x.NonStockUnits)
			}
		}
	}
	b = b.addLength(len(p.Weeks))
	for i := range p.Weeks {
		x := &p.Weeks[i]
		hasTail := x.Discounted|x.NonStockSpent != 0
		spent := markSpent(x.Spent, hasTail)
		if x.Exchanged == 0 && x.ExchangeDays == 0 {
			b = b.addNumbers(x.Week, x.Seen, x.Looked, x.Wanted, x.Visited, x.Tried, x.Recommended, spent, int64(x.Refunded))
		} else { // a negative refund says that one more number follows
			b = b.addNumbers(x.Week, x.Seen, x.Looked, x.Wanted, x.Visited, x.Tried, x.Recommended)
			b = x.packExchanges(b.addNumbers(spent, int64(^x.Refunded)))
		}
		if hasTail {
			b = b.addTail(x.Discounted, x.NonStockSpent, 0)
		}
	}
	b = b.addLength(len(p.Channels))
	for _, x := range p.Channels {
		b = b.addText(x.Channel).addNumbers(int64(p.Newest - x.Last))
	}
	b = b.addLength(len(p.Cases))
	for _, x := range p.Cases {
		b = b.addText(x.Case).addNumbers(int64(x.Asked), int64(x.Resolved))
	}
	b = b.addLength(len(p.Anonymous))
	for _, x := range p.Anonymous {
		b = b.addText(x.Channel).addText(x.Location).addNumbers(x.Day, x.Orders)
	}
	if p.HasTimezone() {
		b = b.addText(p.Timezone).addNumbers(int64(p.Newest - p.TimezoneAt))
	}
	return b
}

func countOf(set bool) int64 {
	if set {
		return 1
	}
	return 0
}

func (u *unpacker) readBrands(old []Brand) []Brand {
	list := readList(u, old)
	var n [7]int64
	for i := range list {
		x, from := &list[i], u.at
		x.Brand = u.readText()
		u.readNumbers(n[:])
		x.packed = packedEntry(u.packed[from:u.at])
		x.Affinity, x.Seen, x.Looked = Points{n[0], n[1]}, state.Time(n[2]), state.Time(n[3])
		x.Bought, x.BoughtBefore, x.Recommended = state.Time(n[4]), state.Time(n[5]), state.Time(n[6])
	}
	return list
}

// cutBrands returns the beginning of a packed partial that [unpacker.readBrands] reads.
func cutBrands(partial string) string {
	u := unpacker{packed: partial}
	u.readBrands(make([]Brand, 0, 8))
	return partial[:u.at]
}

// unpack overwrites p, which must own its lists, except for its goods.
func (p *PartialProfile) unpack(packed string) {
	u := &unpacker{packed: packed}
	p.Brands = u.readBrands(p.Brands)
	var n [12]int64
	u.readNumbers(n[:])
	p.Newest, p.First.Time, p.Last.Time, p.Visits = state.Time(n[0]), state.Time(n[0]-n[1]), state.Time(n[0]-n[2]), n[3]
	p.FirstSpent, p.Spent, p.Returned = state.Decimal(n[4]), state.Decimal(n[5]), state.Decimal(n[6])
	p.Destination, p.FirstRefundDay, p.FirstRefund = Destination{state.Time(n[7]), state.Decimal(n[8]), state.Decimal(n[9])}, state.Time(n[10]), state.Decimal(n[11])
	for _, t := range [...]*event.Touch{&p.First, &p.Last} {
		t.Kind, t.Channel, t.Location, t.Campaign = u.readText(), u.readText(), u.readText(), u.readText()
	}
	p.Stays = readList(u, p.Stays)
	for i := range p.Stays {
		x, from := &p.Stays[i], u.at
		x.Location = u.readText()
		u.readNumbers(n[:4])
		x.From, x.Until, x.Times, x.Inferred, x.packed = state.Time(n[0]), state.Time(n[0]+n[1]), n[2], n[3] != 0, packedEntry(packed[from:u.at])
	}
	p.Days = readList(u, p.Days)
	for i := range p.Days {
		u.readNumbers(n[:2])
		p.Days[i] = Days{n[0], uint64(n[1])}
	}
	p.Purchases = readList(u, p.Purchases)
	for i := range p.Purchases {
		x, from := &p.Purchases[i], u.at
		x.Brand = u.readText()
		u.readNumbers(n[:5])
		x.Day, x.Last, x.Units, x.Spent, x.Refunded = n[0], state.Time(n[1]), n[2], state.Decimal(n[3]), state.Decimal(n[4])
		x.Discounted, x.NonStockSpent, x.NonStockUnits = 0, 0, 0
		if x.Spent < 0 {
			x.Spent = ^x.Spent
			x.Discounted, x.NonStockSpent, x.NonStockUnits = u.readTail()
		}
		x.packed = packedEntry(packed[from:u.at])
	}
	p.Weeks = readList(u, p.Weeks)
	for i := range p.Weeks {
		u.readNumbers(n[:9])
		p.Weeks[i] = Week{n[0], n[1], n[2], n[3], n[4], n[5], n[6], state.Decimal(n[7]), state.Decimal(n[8]), 0, 0, 0, 0, 0}
		w := &p.Weeks[i]
		if w.Refunded < 0 {
			w.Refunded = ^w.Refunded
			w.unpackExchanges(u)
		}
		if w.Spent < 0 {
			w.Spent = ^w.Spent
			w.Discounted, w.NonStockSpent, _ = u.readTail()
		}
	}
	p.Channels = readList(u, p.Channels)
	for i := range p.Channels {
		channel := u.readText()
		u.readNumbers(n[:1])
		p.Channels[i] = ChannelUse{channel, p.Newest - state.Time(n[0])}
	}
	p.Cases = readList(u, p.Cases)
	for i := range p.Cases {
		name := u.readText()
		u.readNumbers(n[:2])
		p.Cases[i] = Case{name, state.Time(n[0]), state.Time(n[1])}
	}
	p.Anonymous = readList(u, p.Anonymous)
	for i := range p.Anonymous {
		channel, location := u.readText(), u.readText()
		u.readNumbers(n[:2])
		p.Anonymous[i] = AnonymousOrders{n[0], channel, location, n[1]}
	}
	p.Timezone, p.TimezoneAt = "", 0
	if u.hasMore() {
		p.Timezone = u.readText()
		u.readNumbers(n[:1])
		p.TimezoneAt = p.Newest - state.Time(n[0])
	}
}

func (g *Goods) pack(b packer) packer {
	b = b.addLength(len(g.SKUs))
	for i := range g.SKUs {
		x := &g.SKUs[i]
		tried := x.Tried
		if x.BoughtBefore != 0 {
			tried = ^tried
		}
		b = b.addText(x.SKU).addText(x.Brand).addText(x.Category).
			addNumbers(int64(x.Last), x.Viewed, tried, int64(x.Favoured), int64(x.Unfavoured), x.Bought, int64(x.LastBought)).addLength(len(x.Carted))
		for _, c := range x.Carted {
			b = b.addNumbers(int64(c.Time), c.Units)
		}
		if x.BoughtBefore != 0 {
			b = b.addNumbers(int64(x.BoughtBefore))
		}
	}
	b = b.addLength(len(g.Categories))
	for i := range g.Categories {
		x := &g.Categories[i]
		b = b.addText(x.Category).addNumbers(x.Affinity.Period, x.Affinity.Sum, x.Priced.Period, x.Priced.Sum, x.Prices.Period, x.Prices.Sum, int64(x.Last))
	}
	if len(g.Earlier) > 0 {
		b = append(b.addLength(len(g.Earlier)), g.Earlier...)
	}
	return b
}

// unpack overwrites g, which must own its lists. No bytes are no goods.
func (g *Goods) unpack(packed string) {
	g.SKUs, g.Categories, g.Earlier = g.SKUs[:0], g.Categories[:0], nil
	if packed == "" {
		return
	}
	u := &unpacker{packed: packed}
	var n [7]int64
	g.SKUs = readList(u, g.SKUs)
	for i := range g.SKUs {
		x := &g.SKUs[i]
		x.SKU, x.Brand, x.Category = u.readText(), u.readText(), u.readText()
		u.readNumbers(n[:])
		x.Last, x.Viewed, x.Tried, x.Favoured, x.Unfavoured = state.Time(n[0]), n[1], n[2], state.Time(n[3]), state.Time(n[4])
		x.Bought, x.LastBought, x.Carted = n[5], state.Time(n[6]), readList[CartChange](u, nil)
		for j := range x.Carted {
			u.readNumbers(n[:2])
			x.Carted[j] = CartChange{state.Time(n[0]), n[1]}
		}
		x.BoughtBefore = 0
		if x.Tried < 0 {
			u.readNumbers(n[:1])
			x.Tried, x.BoughtBefore = ^x.Tried, state.Time(n[0])
		}
	}
	g.Categories = readList(u, g.Categories)
	for i := range g.Categories {
		name := u.readText()
		u.readNumbers(n[:])
		g.Categories[i] = Category{name, Points{n[0], n[1]}, Points{n[2], n[3]}, Points{n[4], n[5]}, state.Time(n[6])}
	}
	if u.hasMore() {
		g.Earlier = []byte(u.readText())
	}
}

func (w *Week) packExchanges(b packer) packer {
	if w.ExchangeDays == 0 {
		return b.addNumbers(int64(w.Exchanged))
	}
	return b.addNumbers(int64(^w.Exchanged), w.ExchangedUnits, w.ExchangeDays)
}

func (w *Week) unpackExchanges(u *unpacker) {
	var n [2]int64
	u.readNumbers(n[:1])
	w.Exchanged = state.Decimal(n[0])
	if w.Exchanged < 0 {
		u.readNumbers(n[:])
		w.Exchanged, w.ExchangedUnits, w.ExchangeDays = ^w.Exchanged, n[0], n[1]
	}
}

// markSpent inverts the spending of an entry that has a tail, which holds its discounts and non-stock products.
func markSpent(spent state.Decimal, hasTail bool) int64 {
	if hasTail {
		return int64(^spent)
	}
	return int64(spent)
}

func (b packer) addTail(discounted, nonStockSpent state.Decimal, nonStockUnits int64) packer {
	if nonStockSpent == 0 && nonStockUnits == 0 {
		return b.addNumbers(int64(discounted))
	}
	return b.addNumbers(int64(^discounted), int64(nonStockSpent), nonStockUnits)
}

func (u *unpacker) readTail() (discounted, nonStockSpent state.Decimal, nonStockUnits int64) {
	var n [3]int64
	u.readNumbers(n[:1])
	if n[0] < 0 {
		n[0] = ^n[0]
		u.readNumbers(n[1:])
	}
	return state.Decimal(n[0]), state.Decimal(n[1]), n[2]
}
