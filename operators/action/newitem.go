package action

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// An alert names at most one new item: the best of the ranking that is in stock where the customer is.
// Mostly that is the first, so the others are asked for their stock only if it is not.

// newItemsPerRound is how many are then asked at once. Each round lengthens the chain of causes, which is bounded.
const newItemsPerRound = 13

// MaxStockRounds is how often one decision can ask for stock.
const MaxStockRounds = 2 + (MaxRecommended-2)/newItemsPerRound

// isNewItemDue reports whether the next offer needs a new item to keep the policy's share.
func (h *Head) isNewItemDue(others int, share state.Decimal) bool {
	if others == 0 {
		return false
	}
	return state.Decimal(h.New+1)*state.One <= share*state.Decimal(h.Items+int64(others)+1)+state.One/2
}

func isNewItem(it item) bool { return it.New }

// addNewItem adds the best item that the customer has not bought, seen or been offered.
func (tx *txn) addNewItem() {
	if tx.hasUnlistedPurchases() || slices.ContainsFunc(tx.items, isNewItem) {
		return
	}
	if c, stored := tx.r.(operators.Context); !stored || c.Level() >= feature.Recommendations {
		tx.ranksNew = tx.addRankedItems(1)
		return
	}
	k := ranking{o: tx.o, r: tx.r, profile: tx.profile}
	for _, sku := range k.walkCategoryBestsellers {
		if findInterest(tx.profile.Interests, sku) == nil && findInterest(tx.profile.Bought, sku) == nil {
			tx.items = append(tx.items, item{StockLookup: StockLookup{SKU: sku, New: true}})
			return
		}
	}
}

// hasUnlistedPurchases reports whether the profile may have dropped a purchase that is still in its cool-down. It
// drops the oldest first, so that is not so if it knows one from before. Otherwise no item is certain to be new.
func (tx *txn) hasUnlistedPurchases() bool {
	n, after := len(tx.profile.Bought), tx.now-tx.actions.CoolDown
	if n < event.MaxInterests || tx.profile.Bought[n-1].LastBought <= after {
		return false
	}
	for i := range len(tx.profile.Earlier) / event.EarlierPurchaseBytes {
		if event.ReadEarlierPurchase(tx.profile.Earlier, i).Time() <= after {
			return false
		}
	}
	return true
}

// addRankedItems adds the next n new items of the ranking, and reports whether there were any.
func (tx *txn) addRankedItems(n int) (added bool) {
	k := ranking{o: tx.o, r: tx.r, profile: tx.profile, now: tx.now, rest: tx.actions.CoolDown, onlyNew: true, limit: min(tx.newAsked+n, MaxRecommended)}
	k.needsConsent = k.allowsOnlySomeBrands() // an item that can't be offered never rests, and would block the others
	k.rankItems()
	for ; tx.newAsked < len(k.list); tx.newAsked++ {
		x := &k.list[tx.newAsked]
		l := StockLookup{SKU: x.SKU, New: true}
		if x.Reason == reasonTogether {
			l.BoughtWith = x.Because
		}
		tx.items, added = append(tx.items, item{StockLookup: l}), true
	}
	return added
}

// searchNewItem drops all new items but the best in stock. If that is not where the customer is, it adds
// further candidates and returns true: their stock is needed.
func (tx *txn) searchNewItem() (needsStock bool) {
	if !tx.ranksNew {
		return false
	}
	at, _, _ := tx.customerPosition()
	best := slices.IndexFunc(tx.items, func(it item) bool { return it.New && countAvailable(&it.Found, at) > 0 })
	available := best >= 0
	if !available {
		best = slices.IndexFunc(tx.items, func(it item) bool { return it.New && it.Found.Elsewhere > 0 })
	}
	if best = max(best, slices.IndexFunc(tx.items, isNewItem)); best >= 0 {
		kept := tx.items[best]
		tx.items = append(slices.DeleteFunc(tx.items, isNewItem), kept)
	}
	return !available && tx.newAsked < MaxRecommended && tx.addRankedItems(newItemsPerRound)
}

// explainNewItem names the customer's item that the new one is bought with, if there is one.
func (tx *txn) explainNewItem() string {
	if i := slices.IndexFunc(tx.items, isNewItem); i >= 0 && tx.items[i].BoughtWith != "" {
		return " (" + reasonWords[reasonTogether] + tx.o.nameProduct(tx.r, tx.items[i].BoughtWith) + ")"
	}
	return ""
}
