package customer

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

// legacyRows keeps the facts of identifiers that have had none since feature.CustomerHistory. Such an identifier
// has no history, but a row for its partial, one for the base of its goods, and one for each fact of its timeline.
type legacyRows struct {
	*call

	partials operators.Table[profile.PartialProfile]
	goods    operators.Table[profile.Goods]
	timeline operators.Table[event.Fact]
}

// findLegacyPartial returns an identifier's partial as it is stored, or nil.
func (lr *legacyRows) findLegacyPartial(key string) *profile.PartialProfile {
	return lr.partials.Stored(lr.r, key)
}

// readLegacyBase returns the goods to which a partial's journal adds.
func (lr *legacyRows) readLegacyBase(key string, part *profile.PartialProfile) profile.Goods {
	if part.HasInlineGoods() {
		return part.InlineGoods()
	}
	base, _ := lr.goods.Get(lr.r, key)
	return base
}

// addLegacyFact is addToHistory below feature.CustomerHistory.
func (lr *legacyRows) addLegacyFact(key string, m *Member, f *event.Fact) {
	part, _ := lr.partials.Get(lr.c, key)
	if profile.IsActivity(f) {
		lr.addLegacyTimelineRow(key, m, &part, f)
	}
	part.JournalFact(f, lr.policies.value)
	switch {
	case lr.c.Level() < feature.GoodsJournal:
		part.SetGoods(part.ReplayJournal(part.InlineGoods()))
	case part.HasFullJournal() || part.HasInlineGoods():
		lr.goods.Set(lr.c, key, part.ReplayJournal(lr.readLegacyBase(key, &part)))
		part.SetGoods(profile.Goods{})
	}
	lr.partials.Put(lr.c, key, &part)
}

func (lr *legacyRows) wholeLegacyPartial(key string) *profile.PartialProfile {
	part, _ := lr.partials.Get(lr.r, key)
	part.SetGoods(part.ReplayJournal(lr.readLegacyBase(key, &part)))
	return &part
}

func (lr *legacyRows) deleteLegacyPartial(key string) {
	lr.partials.Delete(lr.c, key)
	lr.goods.Delete(lr.c, key)
}

// takeLegacyRows deletes and hands over an identifier's partial, goods and timeline.
func (lr *legacyRows) takeLegacyRows(p *HandedMember) {
	p.Partial = *lr.wholeLegacyPartial(p.Identifier)
	p.Member.TimelineRows, p.Partial.TimelineRows = p.Member.TimelineRows+p.Partial.TimelineRows, 0
	p.Timeline = lr.takeLegacyTimeline(p.Identifier)
	lr.deleteLegacyPartial(p.Identifier)
}

func (lr *legacyRows) storeLegacyRows(p *HandedMember) {
	lr.partials.Set(lr.c, p.Identifier, p.Partial)
	for i := range p.Timeline {
		lr.timeline.Set(lr.c, factRow(p.Identifier, &p.Timeline[i]), p.Timeline[i])
	}
}

// Below feature.CustomerHistory each fact of a timeline has a row, but the lines of a
// shipment share one, which stays until none of them is among the newest. Among facts of the same
// time and document, that row counts as the oldest.

func factRow(key string, f *event.Fact) string {
	return operators.RowKey(key, operators.RowNumber(uint64(f.Time)), f.Source, f.BaseID(), f.Kind, f.SKU)
}

// addLegacyTimelineRow stores a fact and drops the oldest. Facts are counted in part, which unlike the
// member is rewritten by every fact anyway. part must not include f yet.
func (lr *legacyRows) addLegacyTimelineRow(key string, m *Member, part *profile.PartialProfile, f *event.Fact) {
	row, added := factRow(key, f), int64(0)
	if f.Time <= part.Newest {
		if before := lr.timeline.Stored(lr.c, row); before != nil && !f.IsJoined() {
			return
		} else if before != nil {
			f, added = f.WithLines(listNewestLines([]event.Fact{*before, *f})), -int64(before.CountLines())
		}
	}
	lr.timeline.Put(lr.c, row, f)
	added += int64(f.CountLines())
	added -= lr.dropOldestFacts(key, m.TimelineRows+part.TimelineRows+added-MaxTimeline)
	if m.TimelineRows == 0 || lr.c.Level() < feature.GoodsJournal {
		m.TimelineRows += added
	} else {
		part.TimelineRows += added
	}
}

// dropOldestFacts deletes rows of up to excess facts, and returns how many facts those were.
func (lr *legacyRows) dropOldestFacts(key string, excess int64) int64 {
	if excess <= 0 {
		return 0
	}
	rows, left := []string(nil), excess
	lr.timeline.Scan(lr.c, operators.RowKey(key), func(row string, f *event.Fact) bool {
		n := int64(f.CountLines())
		if n > left {
			return false
		}
		rows, left = append(rows, row), left-n
		return left > 0
	})
	lr.timeline.DeleteKeys(lr.c, rows)
	return excess - left
}

func (lr *legacyRows) readLegacyTimeline(key string) (rows []event.Fact) {
	lr.timeline.Each(lr.r, operators.RowKey(key), func(_ string, f *event.Fact) {
		rows = append(rows, *f)
	})
	return rows
}

func (lr *legacyRows) takeLegacyTimeline(key string) []event.Fact {
	return lr.timeline.TakePrefix(lr.c, operators.RowKey(key))
}

func (lr *legacyRows) deleteLegacyTimeline(key string) {
	lr.timeline.DeletePrefix(lr.c, operators.RowKey(key))
}
