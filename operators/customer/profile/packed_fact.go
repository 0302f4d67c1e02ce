package profile

import (
	"cmp"
	"encoding/binary"
	"math"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A journal and a block are packed facts, one after the other without a count. packer.go defines
// number, text and list. A fact has two halves:
//
//	goods    number  Time, Quantity, lines
//	         text    Kind, SKU, Brand, Category, quintiles
//	         list    Items: text SKU, Brand, Category; number Quantity, Amount
//	details  2 bytes the size of this half, these two included, little-endian
//	         number  Until, Amount, Score, Ordered, has a destination (0 or 1), Lat, Lon
//	         text    Source, ID, Channel, Location, Zone, District, Currency, Staff,
//	                 Order, Receipt, Case, Campaign, Medium, Query, Reason, Region
//
// Only a timeline needs the details, and it is read rarely. Journals are replayed for their goods far more
// often, and the size lets that skip the second half unread. It has a fixed width because it is filled in
// afterwards. lines is [event.Fact.CountLines], and quintiles is [ValueRules.priceQuintiles].
//
// A fact with a non-stock product stores lines with all bits inverted. Its goods then end with WithoutStock as a number
// (0 or 1), first for the fact and then for each item.

// FactBlock is facts that have left the journal.
type FactBlock struct {
	Facts  string     `v:"facts"` // packed
	Lines  int64      `v:"lines"`
	Oldest state.Time `v:"oldest"`
	Newest state.Time `v:"newest"`

	IsLogged bool `v:"logged" since:"feature.PurchaseLog" rare:"true"` // its purchases and refunds are in the purchase log already
}

func newFactBlock() *FactBlock { return &FactBlock{Oldest: math.MaxInt64, Newest: math.MinInt64} }

func (b *FactBlock) countFact(t state.Time, lines int64) {
	b.Lines, b.Oldest, b.Newest = b.Lines+lines, min(b.Oldest, t), max(b.Newest, t)
}

// rewrittenBytes is the size at which [PackBlocks] begins another block.
const rewrittenBytes = 4 << 10

// PackBlocks packs facts of one line each, whose goods have been counted already.
func PackBlocks(lines []event.Fact) (blocks []*FactBlock) {
	for len(lines) > 0 {
		block, packed := newFactBlock(), packer(nil)
		for ; len(lines) > 0 && len(packed) < rewrittenBytes; lines = lines[1:] {
			packed = packed.addFact(&lines[0], "")
			block.countFact(lines[0].Time, 1)
		}
		block.Facts = string(packed)
		blocks = append(blocks, block)
	}
	return blocks
}

// AppendFacts unpacks the facts of a journal or a block, and appends them to a list.
func AppendFacts(facts []event.Fact, packed string) []event.Fact {
	for u := (unpacker{packed: packed}); u.hasMore(); {
		facts = append(facts, u.readFact())
	}
	return facts
}

// addFact appends a fact with its [ValueRules.priceQuintiles], which a later policy could not tell. What
// [Goods.addFact] needs comes first.
func (b packer) addFact(f *event.Fact, quintiles string) packer {
	lines := int64(f.CountLines())
	if hasNonStockLine(f) {
		lines = ^lines
	}
	b = b.addNumbers(int64(f.Time), f.Quantity, lines).addText(f.Kind).addText(f.SKU).addText(f.Brand).addText(f.Category).
		addText(quintiles).addLength(len(f.Items))
	for i := range f.Items {
		x := &f.Items[i]
		b = b.addText(x.SKU).addText(x.Brand).addText(x.Category).addNumbers(x.Quantity, int64(x.Amount))
	}
	if lines < 0 {
		b = b.addNonStockMarks(f)
	}
	start, to := len(b), cmp.Or(f.Destination, nowhere)
	b = append(b, 0, 0).addNumbers(int64(f.Until), int64(f.Amount), f.Score, int64(f.Ordered), countOf(f.Destination != nil), int64(to.Lat), int64(to.Lon)).
		addText(f.Source).addText(f.ID).addText(f.Channel).addText(f.Location).addText(f.Zone).addText(f.District).addText(f.Currency).addText(f.Staff).
		addText(f.Order).addText(f.Receipt).addText(f.Case).addText(f.Campaign).addText(f.Medium).addText(f.Query).addText(f.Reason).addText(to.Region)
	binary.LittleEndian.PutUint16(b[start:], uint16(len(b)-start)) // a row holds no more
	return b
}

var nowhere = &event.Destination{}

func hasNonStockLine(f *event.Fact) bool {
	for i := range f.Items {
		if f.Items[i].WithoutStock {
			return true
		}
	}
	return f.WithoutStock
}

func (b packer) addNonStockMarks(f *event.Fact) packer {
	b = b.addNumbers(countOf(f.WithoutStock))
	for i := range f.Items {
		b = b.addNumbers(countOf(f.Items[i].WithoutStock))
	}
	return b
}

func (u *unpacker) readNonStockMarks(f *event.Fact) {
	var n [1]int64
	u.readNumbers(n[:])
	f.WithoutStock = n[0] != 0
	for i := range f.Items {
		u.readNumbers(n[:])
		f.Items[i].WithoutStock = n[0] != 0
	}
}

// readFactGoods reads a fact's kind, time and goods, in the memory of f's items. It returns the packed rest.
func (u *unpacker) readFactGoods(f *event.Fact) (lines int64, quintiles, rest string) {
	var n [3]int64
	u.readNumbers(n[:])
	f.Time, f.Quantity, lines, f.WithoutStock = state.Time(n[0]), n[1], n[2], false
	f.Kind, f.SKU, f.Brand, f.Category, quintiles = u.readText(), u.readText(), u.readText(), u.readText(), u.readText()
	f.Items = readList(u, f.Items)
	for i := range f.Items {
		x := &f.Items[i]
		x.SKU, x.Brand, x.Category = u.readText(), u.readText(), u.readText()
		u.readNumbers(n[:2])
		x.Quantity, x.Amount, x.WithoutStock = n[0], state.Decimal(n[1]), false
	}
	if lines < 0 {
		lines = ^lines
		u.readNonStockMarks(f)
	}
	start := u.at
	u.at += int(u.packed[start]) | int(u.packed[start+1])<<8
	return lines, quintiles, u.packed[start+2 : u.at]
}

// addGoodsOf appends, as a text, packed facts whose details are cut down to their size, which is then 2.
func (b packer) addGoodsOf(facts string) packer {
	goods, f := make(packer, 0, 2*fullJournalBytes), event.Fact{Items: make([]event.FactItem, 0, 4)}
	for u := (unpacker{packed: facts}); u.hasMore(); {
		start := u.at
		_, _, rest := u.readFactGoods(&f)
		goods = append(append(goods, facts[start:u.at-len(rest)-2]...), 2, 0)
	}
	return append(b.addLength(len(goods)), goods...)
}

// PackPurchases returns the purchases and refunds among packed facts, with only the details that their amounts, and
// the reports of those, depend on.
func PackPurchases(packed string) []byte {
	var kept packer
	var f event.Fact
	for u := (unpacker{packed: packed}); u.hasMore(); {
		start := u.at
		_, _, details := u.readFactGoods(&f)
		if !IsPurchaseOrRefund(&f) {
			continue
		}
		if kept == nil {
			kept = make(packer, 0, len(packed)-start)
		}
		kept = append(kept, packed[start:u.at-len(details)-2]...).addPurchaseDetails(details, IsRefund(&f))
	}
	return kept
}

// addPurchaseDetails appends some of a fact's packed details, and leaves the others empty. Only a refund
// keeps its source, on which [countUnits] depends.
func (b packer) addPurchaseDetails(details string, isRefund bool) packer {
	u, start := unpacker{packed: details}, len(b)
	var n [7]int64
	u.readNumbers(n[:])
	amount, ordered := n[1], n[3]
	source, _, channel, location, _, _ := u.readText(), u.readText(), u.readText(), u.readText(), u.readText(), u.readText()
	currency, _, order, receipt := u.readText(), u.readText(), u.readText(), u.readText()
	if !isRefund {
		source = ""
	}
	b = append(b, 0, 0).addNumbers(0, amount, 0, ordered, 0, 0, 0).
		addText(source).addText("").addText(channel).addText(location).addText("").addText("").addText(currency).addText("").
		addText(order).addText(receipt)
	b = append(b, 0, 0, 0, 0, 0, 0) // from Case to Region
	binary.LittleEndian.PutUint16(b[start:], uint16(len(b)-start))
	return b
}

// readFact reads both halves of a fact.
func (u *unpacker) readFact() (f event.Fact) {
	_, _, rest := u.readFactGoods(&f)
	u = &unpacker{packed: rest}
	var n [7]int64
	u.readNumbers(n[:])
	f.Until, f.Amount, f.Score, f.Ordered = state.Time(n[0]), state.Decimal(n[1]), n[2], state.Time(n[3])
	for _, text := range [...]*string{&f.Source, &f.ID, &f.Channel, &f.Location, &f.Zone, &f.District, &f.Currency, &f.Staff,
		&f.Order, &f.Receipt, &f.Case, &f.Campaign, &f.Medium, &f.Query, &f.Reason} {
		*text = u.readText()
	}
	if n[4] != 0 {
		f.Destination = &event.Destination{Lat: state.Decimal(n[5]), Lon: state.Decimal(n[6]), Region: u.readText()}
	}
	return f
}
