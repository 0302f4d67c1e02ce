package customer

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// roster is who lives in a home: the members, their links, and the customer that each belongs to.
// Its tables are shared: every part of a [txn] may write members and links.
type roster struct {
	*call
	stays *stayIndex

	members   operators.Table[Member]
	links     operators.Table[Link]
	summaries operators.Table[Summary]

	excluded  *Member    // a member that this call has removed as shared or staff
	memberBuf []resident // see relevantMembers
}

// allResidents returns the members that are not erased, sorted by key.
func (ro *roster) allResidents() []resident {
	return ro.appendResidents(make([]resident, 0, ro.members.Count(ro.r)))
}

func (ro *roster) appendResidents(list []resident) []resident {
	label, id := "", ""
	ro.members.Each(ro.r, "", func(row string, m *Member) {
		if !m.Erased {
			if m.Customer != label {
				label, id = m.Customer, ro.customerID(m.Customer)
			}
			list = append(list, resident{row, id, *m})
		}
	})
	return list
}

// appendMembers appends a customer's members. In a large home id is the label.
func (ro *roster) appendMembers(list []resident, id string) []resident {
	ro.members.Each(ro.r, "", func(row string, m *Member) {
		if m.Customer == id && !m.Erased {
			list = append(list, resident{row, m.Customer, *m})
		}
	})
	return list
}

// readResidents returns the members with these keys, sorted and without duplicates.
func (ro *roster) readResidents(keys ...string) (list []resident) {
	for _, key := range keys {
		if m := ro.members.Stored(ro.r, key); m != nil && !m.Erased {
			list = append(list, resident{key, ro.customerID(m.Customer), *m})
		}
	}
	slices.SortFunc(list, func(a, b resident) int { return strings.Compare(a.key, b.key) })
	return slices.CompactFunc(list, func(a, b resident) bool { return a.key == b.key })
}

// relevantMembers returns the members that a profile needs: all in a small home; in a large
// one the founder and those that decide presence. The next call overwrites the list.
func (ro *roster) relevantMembers(id string) []resident {
	if ro.large == nil {
		ro.memberBuf = ro.appendMembers(ro.memberBuf[:0], id)
		return ro.memberBuf
	}
	s := ro.findSummary(id)
	if s.Traits.ID != id {
		return nil
	}
	return ro.readResidents(ro.stays.listPresenceKeys(s.Label, s.Traits.Founder)...)
}

func (ro *roster) allLinks() []identity.Link {
	list := make([]identity.Link, 0, ro.links.Count(ro.r))
	ro.links.Each(ro.r, "", func(_ string, l *Link) {
		list = append(list, l.asLink())
	})
	return list
}

func (ro *roster) hasAbsentLink() (absent bool) {
	ro.links.Each(ro.c, "", func(_ string, l *Link) {
		absent = absent || ro.members.Stored(ro.c, l.A) == nil || ro.members.Stored(ro.c, l.B) == nil
	})
	return absent
}

// connectedMembers returns the members connected with key by links made up to a time.
func (ro *roster) connectedMembers(key string, until state.Time) []string {
	if ro.large == nil && ro.members.Count(ro.c) == 1 {
		return []string{key}
	}
	var links []identity.Link
	ro.links.Each(ro.c, "", func(_ string, l *Link) {
		if l.Since <= until {
			links = append(links, identity.Link{A: l.A, B: l.B})
		}
	})
	return findConnected(key, links, asMembers(ro.allResidents()))
}

// findConnected returns the members that links connect with key, which is one of them.
func findConnected(key string, links []identity.Link, members []identity.Member) []string {
	parts := identity.Components(links, members)
	i := slices.IndexFunc(parts, func(p identity.Customer) bool { return containsSorted(p.Members, key) })
	return parts[i].Members
}

// countLimitedLinks returns the links that count towards [maxHomeLinks]. The few of a small home do not.
func (ro *roster) countLimitedLinks() int64 {
	if ro.large == nil || ro.c.Level() < feature.SteppedScans {
		return 0
	}
	return int64(ro.links.Count(ro.c))
}

func (ro *roster) exceedsSize(members, links int) bool {
	return ro.members.Count(ro.c) > members || ro.links.Count(ro.c) > links
}

// findSummary looks a customer up by label or id. The result is empty if there is none.
func (ro *roster) findSummary(name string) Summary {
	s, known := ro.summaries.Get(ro.r, operators.RowKey(name))
	if known && s.Label != name {
		s, _ = ro.summaries.Get(ro.r, operators.RowKey(s.Label))
	}
	return s
}

func (ro *roster) storeSummary(s *Summary) {
	ro.summaries.Set(ro.c, operators.RowKey(s.Label), *s)
	if s.Traits.ID != s.Label {
		ro.summaries.Set(ro.c, operators.RowKey(s.Traits.ID), Summary{Label: s.Label})
	}
}

// customerID resolves a label.
func (ro *roster) customerID(label string) string {
	if ro.large != nil {
		if s := ro.findSummary(label); s.Label != "" {
			return s.Traits.ID
		}
	}
	return label
}

// ensureMember stores a member that is new.
func (ro *roster) ensureMember(key string, m *Member) {
	if ro.members.Stored(ro.c, key) == nil {
		ro.members.Set(ro.c, key, *m)
	}
}

func (ro *roster) relabelMember(key, label string) {
	m, _ := ro.members.Get(ro.c, key)
	m.Customer = label
	ro.members.Set(ro.c, key, m)
}

func (ro *roster) storeVersion(key string, version int64) {
	if m, here := ro.members.Get(ro.c, key); here {
		m.Version = version
		ro.members.Set(ro.c, key, m)
	}
}
