package credit

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/campaign"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Attribution is the part of the [Ledger] that divides a sale's revenue among campaigns.
//
// Each brand's goods are a portion of the sale, and the rest is another. A portion is divided by itself, among the
// campaigns of its brand and of the retailer. So what a brand's campaigns earn depends on no other brand.
type Attribution struct {
	Walk  operators.Out[campaign.Walk]         `name:"path.walked" since:"feature.CampaignReports"`      // to an identifier's paths
	Count operators.Out[event.CampaignCounted] `name:"campaign.counted" since:"feature.CampaignReports"` // to the campaign

	portions operators.Table[Portion] `name:"portions" lifetime:"kept"` // row: see [portionRow]
	leads    operators.Table[Lead]    `name:"leads" lifetime:"kept"`    // row: see [leadRow]
}

// Portion is one brand's goods in a sale, as they are counted for campaigns.
type Portion struct {
	Brand     string        `v:"brand"`
	Day       string        `v:"day"` // of the sale, on which corrections count too
	Amount    state.Decimal `v:"amount"`
	Earners   []Earner      `v:"earners"`   // the heaviest first, and of equal ones the latest
	Shortened bool          `v:"shortened"` // see [campaign.Walk]

	Walk    int64  `v:"walk"`    // the number of the last
	Touches uint64 `v:"touches"` // their hash
}

// Earner is a placement that has a share of a portion.
type Earner struct {
	Placement event.Placement `v:"placement"`
	Weight    state.Decimal   `v:"weight"` // above 0
}

// Lead counts the portions whose first earner a placement is. The sale is one order for it, however many they are.
type Lead struct {
	Portions int64  `v:"portions"`
	Day      string `v:"day"` // on which that order was counted
}

// maxEarners keeps what one return sends to campaigns within the limits of a call, even if all its brands have as many.
//
// Limit (credit): Combinations of campaign, source, medium and channel to which one brand's revenue in a sale is
// attributed.
// Beyond (forgets campaign_earners): The highest-weighted combinations share the revenue. The campaign report shows a
// warning.
const maxEarners = 16

func portionRow(brand string) string { return operators.RowNumber(event.HashContent(nil, brand)) }

func leadRow(x *event.Placement) string {
	return operators.RowNumber(event.HashContent(nil, x.Campaign, x.Brand, x.Source, x.Medium, x.Channel))
}

// findBrand returns the position of a brand's goods, and whether the sale has any.
func (s *Sale) findBrand(brand string) (int, bool) {
	return slices.BinarySearchFunc(s.Brands, brand, func(b event.BrandAmount, name string) int { return cmp.Compare(b.Brand, name) })
}

func (s *Sale) hasBrandsBeyond(before *Sale) bool {
	return slices.ContainsFunc(s.Brands, func(b event.BrandAmount) bool {
		_, isKnown := before.findBrand(b.Brand)
		return !isKnown
	})
}

// keepOwnBrands leaves out the brands that products have got since the sale. It is for when no walk can follow: their
// goods would leave the portion that they are counted in, and come into no other.
func (s *Sale) keepOwnBrands(stated []event.BrandAmount) (own []event.BrandAmount) {
	for _, b := range stated {
		if _, isKnown := s.findBrand(b.Brand); isKnown {
			own = append(own, b)
		}
	}
	return own
}

// sumPortion returns what is left of a brand's goods, or without a brand of all else. The portions add up to the worth.
func (s *Sale) sumPortion(brand string) state.Decimal {
	if at, found := s.findBrand(brand); found {
		return s.Brands[at].Amount
	} else if brand != "" {
		return 0
	}
	rest := s.worth()
	for _, b := range s.Brands {
		rest -= b.Amount
	}
	return rest
}

// forgetSale makes room for another sale under the same number. What was counted stays.
func (a *Attribution) forgetSale(c operators.Context) {
	if c.Level() >= feature.CampaignReports {
		a.portions.DeletePrefix(c, "")
		a.leads.DeletePrefix(c, "")
	}
}

// beginWalks sends a walk for each portion that a request concerns.
func (a *Attribution) beginWalks(c operators.Context, s *Sale, r *event.PathRequest) {
	for _, portion := range append([]event.BrandAmount{{}}, s.Brands...) {
		if r.Until != s.Time || r.Brand != "" && r.Brand != portion.Brand {
			continue
		}
		w := &campaign.Walk{Sale: c.Key(), Brand: portion.Brand, Number: r.Number, From: r.From, Until: r.Until}
		if len(r.Identifiers) == 0 { // a split has taken them all
			a.Walk.Emit(c, nobody, w)
			continue
		}
		w.Next = r.Identifiers[1:]
		a.Walk.Emit(c, r.Identifiers[0], w)
	}
}

// nobody is a key without paths, from which a walk returns empty.
const nobody = "nobody/"

// applyPath divides a portion anew if its touches have changed. Once some of them are lost it stays as it is,
// since otherwise a later flood of advertisements would take the sale from those that had led to it.
func (a *Attribution) applyPath(c operators.Context, s *Sale, day string, w *campaign.Walk, p *event.CreditPolicy) {
	before, _ := a.portions.Get(c, portionRow(w.Brand))
	if w.Number <= before.Walk {
		return
	}
	after := before
	after.Brand, after.Day, after.Amount, after.Walk = w.Brand, cmp.Or(before.Day, day), s.sumPortion(w.Brand), w.Number
	if hash := hashTouches(w.Touches); hash != before.Touches {
		after.Shortened = w.Shortened
		if !w.Shortened || len(before.Earners) == 0 {
			earners := weighTouches(p, w.Touches)
			operators.CountForgotten(c, "campaign_earners", len(earners)-maxEarners)
			after.Earners, after.Touches = earners[:min(len(earners), maxEarners)], hash
			after.Shortened = w.Shortened || len(earners) > maxEarners
		}
	}
	a.countChange(c, s.Currency, &before, &after)
}

func hashTouches(touches []event.CampaignTouch) (hash uint64) {
	for _, t := range touches {
		hash = event.HashContent([]int64{int64(hash), int64(t.Time), t.Kind}, leadRow(&t.Placement))
	}
	return hash
}

// weighTouches returns the earners of a path. The same placement several times in a row is one step.
func weighTouches(p *event.CreditPolicy, touches []event.CampaignTouch) (earners []Earner) {
	var path []step
	var placements []event.Placement
	for _, t := range touches {
		if x := t.Placement; len(path) == 0 || placements[len(path)-1] != x {
			path = append(path, step{name: nameMedium(p, x.Medium, x.Campaign), campaign: x.Campaign})
			placements = append(placements, x)
		}
		if t.Kind != event.TouchShown {
			path[len(path)-1].isClick = true
		}
	}
	for i, weight := range slices.Backward(weighSteps(p, path)) {
		if at := slices.IndexFunc(earners, func(e Earner) bool { return e.Placement == placements[i] }); at >= 0 {
			earners[at].Weight += weight
		} else if weight > 0 {
			earners = append(earners, Earner{placements[i], weight})
		}
	}
	slices.SortStableFunc(earners, func(x, y Earner) int { return cmp.Compare(y.Weight, x.Weight) })
	return earners
}

// followSale counts what has changed in the amounts of a sale.
func (a *Attribution) followSale(c operators.Context, s *Sale) {
	if c.Level() < feature.CampaignReports {
		return
	}
	for _, row := range a.portions.Keys(c, "") {
		before, _ := a.portions.Get(c, row)
		after := before
		after.Amount = s.sumPortion(after.Brand)
		if after.Amount != before.Amount {
			a.countChange(c, s.Currency, &before, &after)
		}
		if _, isSold := s.findBrand(after.Brand); !isSold && after.Brand != "" {
			a.portions.Delete(c, row)
		}
	}
}

// countChange stores a portion, and tells each campaign the difference.
func (a *Attribution) countChange(c operators.Context, currency string, before, after *Portion) {
	a.portions.Set(c, portionRow(after.Brand), *after)
	changes := before.addShares(nil, -1)
	changes = after.addShares(changes, 1)
	for _, change := range changes {
		if change.Orders != 0 {
			var day string
			change.Orders, day = a.addLeads(c, &change.Placement, change.Orders, after.Day)
			if change.Orders != 0 && day != after.Day { // another portion has counted it, under an earlier time zone
				order := &event.CampaignCounted{Placement: change.Placement, Day: day, Currency: currency, Orders: change.Orders}
				a.Count.Emit(c, event.CampaignKey(change.Placement.Campaign), order)
				change.Orders = 0
			}
		}
		if change.Orders != 0 || change.Revenue != 0 || change.Shortened != 0 {
			change.Day, change.Currency = after.Day, currency
			a.Count.Emit(c, event.CampaignKey(change.Placement.Campaign), &change)
		}
	}
}

// addShares adds what the portion's earners get, or with a sign of -1 takes it away. A refund is rounded as a sale is.
func (p *Portion) addShares(changes []event.CampaignCounted, sign int64) []event.CampaignCounted {
	var whole, before state.Decimal
	for _, e := range p.Earners {
		whole += e.Weight
	}
	for i, e := range p.Earners {
		at := slices.IndexFunc(changes, func(n event.CampaignCounted) bool { return n.Placement == e.Placement })
		if at < 0 {
			at, changes = len(changes), append(changes, event.CampaignCounted{Placement: e.Placement})
		}
		share := event.ShareOf(max(p.Amount, -p.Amount), before, e.Weight, whole)
		if p.Amount < 0 {
			share = -share
		}
		changes[at].Revenue += state.Decimal(sign) * share
		changes[at].Orders += sign * countIf(i == 0 && p.Amount > 0)
		changes[at].Shortened += sign * countIf(p.Shortened && p.Amount != 0)
		before += e.Weight
	}
	return changes
}

// addLeads changes the number of portions that a placement leads, and returns the change of its orders with the day on
// which that counts. A new order counts on the portion's day.
func (a *Attribution) addLeads(c operators.Context, x *event.Placement, portions int64, portionDay string) (orders int64, day string) {
	row := leadRow(x)
	before, _ := a.leads.Get(c, row)
	after := Lead{Portions: before.Portions + portions, Day: cmp.Or(before.Day, portionDay)}
	if after.Portions > 0 {
		a.leads.Set(c, row, after)
	} else {
		a.leads.Delete(c, row)
	}
	return countIf(after.Portions > 0) - countIf(before.Portions > 0), after.Day
}
