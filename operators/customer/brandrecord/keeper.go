package brandrecord

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Home is what a [Keeper] needs to know of the call and the home that it works in.
type Home interface {
	Context() operators.Context
	ValueRules() *profile.ValueRules
	// FindCustomer returns the customer id of an identifier, or "" if it does not live here.
	FindCustomer(key string) string
}

// Keeper writes the records of homes. It keeps nothing from call to call but memory.
type Keeper struct {
	*Store
	Home Home

	ReviewTimer   operators.Timer // id: brand. It must lead to [Keeper.ReviewDue]
	Policies      operators.Broadcast[event.Policy]
	Products      operators.Broadcast[event.Product]
	ExchangeRates operators.Broadcast[event.ExchangeRate]

	workspace profile.Workspace
	fold      profile.Fold
	calendar  policy.Calendar
}

// AddFact gives each brand its lines of an identifier's fact, and values its customer anew. ownID is the customer
// id that the identifier would found.
func (k *Keeper) AddFact(key, ownID string, f *event.Fact) {
	if !profile.IsActivity(f) {
		return
	}
	lines := k.splitFact(f)
	if profile.IsPurchaseOrRefund(f) {
		lines = k.shareDiscounts(key, ownID, lines)
	}
	slices.SortStableFunc(lines, func(a, b event.Fact) int { return cmp.Compare(a.Brand, b.Brand) })
	for len(lines) > 0 {
		brand, n := lines[0].Brand, 1
		for n < len(lines) && lines[n].Brand == brand {
			n++
		}
		x := k.openRecord(key, ownID, brand, f.Time)
		for i := range lines[:n] {
			k.addLine(x, &lines[i])
		}
		k.records.Put(k.Home.Context(), recordRow(brand, key), x)
		k.reviewUnlessCrowded(brand, f.Time)
		lines = lines[n:]
	}
}

// splitFact returns a fact for each line. They lack whatever depends on the other lines, as the ID of
// a long order's part does, and the case, which another brand's fact may resolve.
func (k *Keeper) splitFact(f *event.Fact) (lines []event.Fact) {
	for item := range f.Goods {
		if item.Brand == "" && item.SKU != "" { // a try-on knows only its SKU
			if p := k.Products.Get(k.Home.Context(), item.SKU); p != nil {
				item.Brand, item.Category = p.Brand, cmp.Or(item.Category, p.Category)
			}
		}
		if item.Brand == "" && !profile.IsEngagement(f) {
			continue
		}
		line := *f
		line.NarrowTo(item)
		line.ID, line.Case = "", ""
		lines = append(lines, line)
	}
	return lines
}

// openRecord returns a copy of a record, which may be new, for something that happened at a time. The caller must store it.
func (k *Keeper) openRecord(key, ownID, brand string, at state.Time) *Record {
	c := k.Home.Context()
	x, known := k.records.Get(c, recordRow(brand, key))
	if !known {
		x = Record{Identifier: key, Brand: brand, ID: deriveID(key, ownID, brand), FirstSeen: at}
		k.timelines.Set(c, detailRow(key, brand), Timeline{Brand: brand})
		k.sendEntry(&x, key)
	}
	x.FirstSeen, x.Changes = min(x.FirstSeen, at), x.Changes+1
	return &x
}

func (k *Keeper) addLine(x *Record, line *event.Fact) {
	if isCorrection(line) && x.History.Partial != "" { // a charge may be the shop's first fact
		k.addCorrection(x, line)
		return
	}
	c, rules, row := k.Home.Context(), k.Home.ValueRules(), detailRow(x.Identifier, x.Brand)
	counted := k.convertLine(x, line)
	k.workspace.AddFact(x.ID, &x.History, line, counted, rules)
	if !x.History.HasFullJournal() {
		return
	}
	stored, _ := k.goods.Get(c, row)
	goods, block := k.workspace.SealJournal(&x.History, stored, rules)
	if goods != nil {
		k.goods.Put(c, row, goods)
	}
	if x.Brand != "" { // the shop has the customer's whole timeline
		k.timelines.Put(c, row, k.timelines.Stored(c, row).withFacts(block.Facts))
	}
}

// convertLine returns a line with its amount in the home currency. A record remembers its own rates, since those of
// an identifier depend on which brand was bought first on a day.
func (k *Keeper) convertLine(x *Record, line *event.Fact) *event.Fact {
	rules := k.Home.ValueRules()
	if !profile.IsPurchaseOrRefund(line) || x.Conversions == nil && rules.Currency == "" {
		return line
	}
	x.Conversions = new(*cmp.Or(x.Conversions, &profile.Conversions{}))
	if x.Conversions.Home != rules.Currency && x.History.Partial != "" {
		_, x.Conversions.LastEarlierDay = k.workspace.ReadPartial(x.ID, &x.History).CountPurchaseDays()
	}
	x.Conversions.Home = rules.Currency
	return x.Conversions.ConvertFact(line, rules, k.findRate).Fact
}

func (k *Keeper) findRate(currency string, day int64) reference.Conversion {
	home := cmp.Or(k.Home.ValueRules().Currency, currency)
	return reference.FindConversion(k.Home.Context(), k.ExchangeRates, currency, home, state.Time(day)*state.Day)
}

// convertWaiting returns a record with the amounts whose rates have come, and stores it if there are any.
func (k *Keeper) convertWaiting(x *Record) *Record {
	c, all := k.Home.Context(), *x.Conversions
	all.Days = slices.Clone(all.Days)
	var late profile.PartialProfile
	for i := range all.Days {
		d := &all.Days[i]
		if d.Rate.IsKnown() {
			continue
		}
		d.Rate = k.findRate(d.Currency, d.Day)
		if d.Rate.IsKnown() {
			d.ReleaseAmounts(c.Level(), k.workspace.ReadPartial(x.ID, &x.History), &late)
		}
	}
	if slices.Equal(all.Days, x.Conversions.Days) {
		return x
	}
	x = new(*x)
	x.Conversions, x.Changes = &all, x.Changes+1
	x.History.AddPartial(&late, k.Home.ValueRules())
	k.records.Put(c, recordRow(x.Brand, x.Identifier), x)
	return x
}
