package customer

import (
	"math"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// A small home reads all of a customer's identifiers for each event. A large one keeps an
// index of what that would give. The index is derived: repartition.go builds it anew from
// members, links, partials and consents, which are the same rows in both kinds of home.

// Summary is a customer of a large home. His members and his rows of the index carry a label,
// the id that he had when it was built, so that giving him another id rewrites none of them.
// The row under that other id has the label alone.
type Summary struct {
	Label      string              `v:"label"`
	Traits     identity.Traits     `v:"traits"`
	Weakest    *event.LinkEvidence `v:"weakest"` // in canonical order he is whole after this link
	Media      []string            `v:"media"`
	Identified bool                `v:"identified"` // by more than payments
}

// MemberRef names an identifier.
type MemberRef struct {
	Key string `v:"key"`
}

// summary finds a customer by his label or id. It is empty if there is none.
func (v *view) summary(name string) Summary {
	s, known := v.o.summaries.Get(v.r, hold.Key(name))
	if known && s.Label != name {
		s, _ = v.o.summaries.Get(v.r, hold.Key(s.Label))
	}
	return s
}

func (h *home) storeSummary(s *Summary) {
	h.o.summaries.Set(h.c, hold.Key(s.Label), *s)
	if s.Traits.ID != s.Label {
		h.o.summaries.Set(h.c, hold.Key(s.Traits.ID), Summary{Label: s.Label})
	}
}

// customerID is the id of the customer who has a label.
func (v *view) customerID(label string) string {
	if v.large != nil {
		if s := v.summary(label); s.Label != "" {
			return s.Traits.ID
		}
	}
	return label
}

// indexMember adds all that an identifier has brought to its customer's rows of the index.
func (h *home) indexMember(key string) {
	m, _ := h.o.members.Get(h.c, key)
	s := h.summary(m.Customer)
	before := s
	if s.Label == "" { // he has just come, and stays who he was until the home is partitioned
		s.Label, s.Traits.ID = m.Customer, m.Customer
	}
	if m.Name == s.Traits.ID {
		s.Traits.Oldest = key
		h.resumeFading(&m)
	}
	if medium := mediumOf[identity.TypeOf(key)]; medium != "" && !slices.Contains(s.Media, medium) {
		s.Media = append(slices.Clip(s.Media), medium)
		slices.Sort(s.Media)
	}
	s.Identified = s.Identified || identity.TypeOf(key) != payment
	if s.Label != before.Label || s.Traits.Oldest != before.Traits.Oldest || len(s.Media) != len(before.Media) || s.Identified != before.Identified {
		h.storeSummary(&s)
	}
	if m.Customer != s.Label {
		h.relabel(key, s.Label)
	}
	if part := h.wholePartial(key); part.Newest != 0 {
		h.addToTotal(s.Label, part)
	}
	h.indexStay(s.Label, key, Stay{}, m.Stay)
	if m.Consents > 0 {
		h.o.consents.Scan(h.c, hold.Key(key), func(_ string, said *event.Consent) bool {
			h.indexConsent(s.Label, said)
			return true
		})
	}
}

func (h *home) relabel(key, label string) {
	m, _ := h.o.members.Get(h.c, key)
	m.Customer = label
	h.o.members.Set(h.c, key, m)
}

// total is the fold of a customer's partials. Its SKUs have a row of their own: with all
// lists full of long names one row would not hold it.
func (v *view) total(label string) *Partial {
	total, _ := v.o.totals.Get(v.r, hold.Key(label))
	if goods := v.o.totals.Stored(v.r, hold.Key(label, "skus")); goods != nil {
		total.SKUs = goods.SKUs
	}
	return &total
}

func (h *home) addToTotal(label string, part *Partial) {
	total := h.total(label)
	total.Accumulate(part, overflow{h.c, h.o.evicted, label})
	if len(part.SKUs) > 0 {
		h.o.totals.Put(h.c, hold.Key(label, "skus"), &Partial{SKUs: total.SKUs})
	}
	total.SKUs = nil
	h.o.totals.Put(h.c, hold.Key(label), total)
}

// maxEvicted is how many entries a home keeps beside its totals. More are forgotten, as
// those are that a partial has no room for.
const maxEvicted = 100_000

// overflow keeps what one customer's total has evicted.
type overflow struct {
	c     operators.Context
	table operators.Table[Evicted]
	label string
}

// Put implements [Overflow].
func (o overflow) Put(name string, e Evicted) {
	if row := hold.Key(o.label, name); len(row) <= state.KeyLimitsAt(o.c.Level()).Row && o.table.Count(o.c) < maxEvicted {
		o.table.Set(o.c, row, e)
	}
}

// Take implements [Overflow].
func (o overflow) Take(name string) Evicted {
	row := hold.Key(o.label, name)
	e, known := o.table.Get(o.c, row)
	if known {
		o.table.Delete(o.c, row)
	}
	return e
}

func (h *home) indexConsent(label string, said *event.Consent) {
	row := consentRow(label, said)
	if before, known := h.o.latestConsents.Get(h.c, row); !known || holds(said, &before) {
		h.o.latestConsents.Set(h.c, row, *said)
	}
}

func (v *view) indexedConsents(label string) (all []event.Consent) {
	v.o.latestConsents.Scan(v.r, hold.Key(label), func(_ string, said *event.Consent) bool {
		all = append(all, *said)
		return true
	})
	return all
}

// stayKinds are what [presence] looks for, and among how many of the newest.
var stayKinds = [...]struct {
	name   string
	newest int
	since  func(*Stay) state.Time // 0 if it is over
}{
	{"visit", 1, func(s *Stay) state.Time { return openSince(s.Arrived, s.Left) }},
	{"district", 4, func(s *Stay) state.Time { return openSince(s.DistrictEnter, s.DistrictLeft) }},
	{"staff", 1, func(s *Stay) state.Time { return s.Served }},
}

func openSince(began, ended state.Time) state.Time {
	if began > ended {
		return began
	}
	return 0
}

// indexStay lists an identifier by the stays that it is in, the newest first.
func (h *home) indexStay(label, key string, before, now Stay) {
	for _, kind := range stayKinds {
		row := func(t state.Time) string {
			return hold.Key(label, kind.name, hold.Number(uint64(math.MaxInt64-t)), key)
		}
		was, is := kind.since(&before), kind.since(&now)
		if was != is && was != 0 {
			h.o.stays.Delete(h.c, row(was))
		}
		if was != is && is != 0 {
			h.o.stays.Set(h.c, row(is), MemberRef{key})
		}
	}
}

// representatives lists the identifiers that have to be read of a customer: all in a small
// home; in a large one that which he is named after, and those that say where he is.
// The list is good until the next is asked for.
func (h *home) representatives(id string) []resident {
	if h.large == nil {
		h.listed = h.appendMembers(h.listed[:0], id)
		return h.listed
	}
	s := h.summary(id)
	if s.Traits.ID != id {
		return nil
	}
	keys := []string{s.Traits.Oldest}
	for _, kind := range stayKinds {
		left := kind.newest
		if h.o.stays.Count(h.r) > 0 {
			h.o.stays.Scan(h.r, hold.Key(s.Label, kind.name), func(_ string, m *MemberRef) bool {
				keys, left = append(keys, m.Key), left-1
				return left > 0
			})
		}
	}
	return h.residents(keys...)
}

// residents reads those of some identifiers that live here, each once, sorted by key.
func (v *view) residents(keys ...string) (list []resident) {
	for _, key := range keys {
		if m := v.o.members.Stored(v.r, key); m != nil && !m.Erased {
			list = append(list, resident{key, v.customerID(m.Customer), *m})
		}
	}
	slices.SortFunc(list, func(a, b resident) int { return strings.Compare(a.key, b.key) })
	return slices.CompactFunc(list, func(a, b resident) bool { return a.key == b.key })
}

// clearIndex deletes some rows of the index that have a prefix, and says whether none is left.
func (h *home) clearIndex(prefix string) bool {
	c, o := h.c, h.o
	return deleteSome(c, o.summaries, prefix) && deleteSome(c, o.totals, prefix) && deleteSome(c, o.evicted, prefix) &&
		deleteSome(c, o.latestConsents, prefix) && deleteSome(c, o.stays, prefix) &&
		deleteSome(c, o.awaited, prefix) && deleteSome(c, o.withdrawn, prefix)
}

// deletedAtOnce is how many rows of a table one task deletes.
const deletedAtOnce = 128

func deleteSome[R any](c operators.Context, t operators.Table[R], prefix string) (done bool) {
	rows := firstRows(c, t, prefix, deletedAtOnce)
	for _, row := range rows {
		t.Delete(c, row)
	}
	return len(rows) < deletedAtOnce
}

func firstRows[R any](c operators.Context, t operators.Table[R], prefix string, n int) (rows []string) {
	if t.Count(c) > 0 {
		t.Scan(c, prefix, func(row string, _ *R) bool {
			rows = append(rows, row)
			return len(rows) < n
		})
	}
	return rows
}
