package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// historyStore keeps the facts of each identifier: its partial, its goods and its timeline. Package profile
// explains the form of a [profile.History]. An identifier with the rows of an earlier level is read from those, and
// gets a history with its next fact.
type historyStore struct {
	*call
	legacy *legacyRows
	blocks *blockStore

	histories   operators.Table[profile.History]
	packedGoods operators.Table[profile.PackedGoods]

	workspace profile.Workspace
}

// findHistory returns nil for an identifier without facts, or with the rows of an earlier level.
func (hs *historyStore) findHistory(key string) *profile.History {
	if hs.meter != nil && hs.histories.Count(hs.r) == 0 { // unlike a read, this is not work in a large home
		return nil
	}
	return hs.histories.Stored(hs.r, key)
}

// storeFact adds a fact to its identifier. counted is the same fact with its amounts converted. It may change m,
// which it does not store.
func (hs *historyStore) storeFact(key string, m *Member, f, counted *event.Fact) {
	var h profile.History
	if stored := hs.findHistory(key); stored != nil {
		h = *stored
	} else if hs.c.Level() < feature.CustomerHistory {
		hs.legacy.addLegacyFact(key, m, f)
		return
	} else if hs.legacy.findLegacyPartial(key) != nil {
		h = hs.convertLegacyRows(key)
	}
	hs.addToHistory(key, m, h, f, counted)
}

func (hs *historyStore) addToHistory(key string, m *Member, h profile.History, f, counted *event.Fact) {
	hs.workspace.AddFact(key, &h, f, counted, hs.policies.value)
	if profile.IsActivity(f) {
		m.TimelineRows = max(m.TimelineRows, 1)
	}
	if h.HasFullJournal() {
		hs.sealJournal(key, &h)
	}
	hs.histories.Put(hs.c, key, &h)
	if hs.workspace.Forgotten != (profile.Forgotten{}) {
		hs.countForgotten()
	}
}

// countForgotten reports what the limits of a partial and of its goods have dropped.
func (hs *historyStore) countForgotten() {
	lost := hs.workspace.Forgotten
	hs.workspace.Forgotten = profile.Forgotten{}
	operators.CountForgotten(hs.c, "profile_skus", lost.SKUs)
	operators.CountForgotten(hs.c, "profile_earlier_purchases", lost.Earlier)
	operators.CountForgotten(hs.c, "profile_brands", lost.Brands)
	operators.CountForgotten(hs.c, "profile_categories", lost.Categories)
	operators.CountForgotten(hs.c, "profile_purchases", lost.Purchases)
	operators.CountForgotten(hs.c, "profile_cases", lost.Cases)
	operators.CountForgotten(hs.c, "profile_anonymous_days", lost.Anonymous)
	operators.CountForgotten(hs.c, "profile_visits", lost.Stays)
	operators.CountForgotten(hs.c, "profile_cart_changes", lost.CartChanges)
	operators.CountForgotten(hs.c, "profile_purchase_days", lost.Days)
}

// sealJournal folds the journal into the goods, and makes it a block of the timeline.
func (hs *historyStore) sealJournal(key string, h *profile.History) {
	stored, _ := hs.packedGoods.Get(hs.c, key)
	goods, block := hs.workspace.SealJournal(h, stored, hs.policies.value)
	if goods != nil {
		hs.packedGoods.Put(hs.c, key, goods)
	}
	hs.blocks.appendBlock(hs.c, key, h, block)
	lines := h.SealedLines
	hs.blocks.trimBlocks(hs.c, key, h, hs.keepsPurchases())
	operators.CountForgotten(hs.c, "timeline_facts", int(lines-h.SealedLines))
}

// convertLegacyRows replaces an identifier's partial, goods and timeline by a history, which the caller must store.
func (hs *historyStore) convertLegacyRows(key string) profile.History {
	part := hs.legacy.wholeLegacyPartial(key)
	hs.legacy.deleteLegacyPartial(key)
	hs.packedGoods.Put(hs.c, key, hs.workspace.PackGoods(new(part.InlineGoods())))
	h := profile.NewHistory(part)
	hs.blocks.storeLines(hs.c, key, &h, listNewestLines(hs.legacy.takeLegacyTimeline(key)), false)
	return h
}

// amendPartial adds to the partial of an identifier that has a history, without a fact.
func (hs *historyStore) amendPartial(key string, more *profile.PartialProfile) {
	h := *hs.findHistory(key)
	h.AddPartial(more, hs.policies.value)
	hs.histories.Put(hs.c, key, &h)
}

// readPartial returns an identifier's partial without its goods, or nil. It must not be changed, and is
// valid until the next call.
func (hs *historyStore) readPartial(key string) *profile.PartialProfile {
	if h := hs.findHistory(key); h != nil {
		return hs.workspace.ReadPartial(key, h)
	}
	return hs.legacy.findLegacyPartial(key)
}

// wholePartial returns an identifier's partial including its goods.
func (hs *historyStore) wholePartial(key string) *profile.PartialProfile {
	h := hs.findHistory(key)
	if h == nil {
		return hs.legacy.wholeLegacyPartial(key)
	}
	stored, _ := hs.packedGoods.Get(hs.r, key)
	return h.UnpackWithGoods(stored, hs.policies.value)
}

// addToRanker gives a ranker the rows that have an identifier's goods and brands.
func (hs *historyStore) addToRanker(r *profile.Ranker, key string) {
	if h := hs.findHistory(key); h != nil {
		r.AddHistory(h, hs.packedGoods.Stored(hs.c, key))
	} else if part := hs.legacy.findLegacyPartial(key); part != nil {
		r.AddLegacyPartial(part, hs.legacy.readLegacyBase(key, part))
	}
}

// readTimeline returns an identifier's timeline, oldest first.
func (hs *historyStore) readTimeline(key string) []event.Fact {
	h := hs.findHistory(key)
	if h == nil {
		return listNewestLines(hs.legacy.readLegacyTimeline(key))
	}
	return listNewestLines(profile.AppendFacts(hs.blocks.readBlocks(hs.r, key), h.Journal))
}

// keepsPurchases reports whether those that leave a timeline in this call go to its log. An import would otherwise push
// out most of what it brings.
func (hs *historyStore) keepsPurchases() bool {
	return hs.c.Level() >= feature.PurchaseLog && (hs.policies.countsSales || operators.IsImport(hs.c))
}

// appendKeptFacts appends all that is known of an identifier's facts: its timeline, and the purchases before that.
func (hs *historyStore) appendKeptFacts(facts []event.Fact, key string) []event.Fact {
	h := hs.findHistory(key)
	if h == nil {
		return append(facts, hs.legacy.readLegacyTimeline(key)...)
	}
	if h.SealedLines > 0 {
		facts = hs.blocks.appendKeptFacts(hs.r, facts, key)
	}
	return profile.AppendFacts(facts, h.Journal)
}

// maxTimelines is how many identifiers' timelines a query reads.
//
// No limit: the MaxTimeline most recently active ones would be enough, and twice as many leave room for hidden facts.
const maxTimelines = 2 * MaxTimeline

// latestActive lists the identifiers whose facts make up a customer's timeline, sorted.
func (hs *historyStore) latestActive(list []resident) (keys []string) {
	for i := range list {
		if list[i].TimelineRows > 0 {
			keys = append(keys, list[i].key)
		}
	}
	if len(keys) <= maxTimelines {
		return keys
	}
	newest := make(map[string]state.Time, len(keys))
	for _, key := range keys {
		if p := hs.readPartial(key); p != nil {
			newest[key] = p.Newest
		}
	}
	slices.SortFunc(keys, func(a, b string) int { return cmp.Or(cmp.Compare(newest[b], newest[a]), cmp.Compare(a, b)) })
	slices.Sort(keys[:maxTimelines])
	return keys[:maxTimelines]
}

// HandedHistory is a [profile.History] with the rows that belong to it.
type HandedHistory struct {
	History profile.History     `v:"history"`
	Goods   profile.PackedGoods `v:"goods"`
	Blocks  []profile.FactBlock `v:"blocks"`

	Conversions *profile.Conversions `v:"conversions" since:"feature.HomeCurrency" rare:"true"`
	Purchases   []PurchasePage       `v:"purchases" since:"feature.PurchaseLog" rare:"true"`
}

// takeHistory deletes an identifier's history, which the caller has put into handed, and adds its goods, blocks and log.
func (hs *historyStore) takeHistory(key string, handed *HandedHistory) {
	handed.Goods, _ = hs.packedGoods.Get(hs.c, key)
	if handed.History.SealedLines > 0 {
		handed.Blocks, handed.Purchases = hs.blocks.takeBlocks(hs.c, key), hs.blocks.log.TakePages(hs.c, key)
	}
	hs.packedGoods.Delete(hs.c, key)
	hs.histories.Delete(hs.c, key)
}

// storeHistory stores a handed history and its goods.
func (hs *historyStore) storeHistory(key string, handed *HandedHistory) {
	hs.histories.Set(hs.c, key, handed.History)
	if handed.Goods.Goods != "" {
		hs.packedGoods.Set(hs.c, key, handed.Goods)
	}
}
