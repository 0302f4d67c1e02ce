package customer

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// view is read-only access to the rows of one home, shared by calls and queries.
type view struct {
	o         *Operator
	r         operators.Reader
	rules     *ValueRules
	large     *Large // nil in a small home
	workspace *workspace

	traitPolicy *event.TraitsPolicy
}

// resident is a member with its key.
type resident struct {
	key      string
	formerID string // its customer's id when it was read
	Member
}

func (r *resident) asMember() identity.Member {
	return identity.Member{Key: r.key, Name: r.OwnID, First: r.FirstSeen}
}

// allResidents returns the members that are not erased, sorted by key.
func (v *view) allResidents() []resident {
	return v.appendResidents(make([]resident, 0, v.o.members.Count(v.r)))
}

func (v *view) appendResidents(list []resident) []resident {
	label, id := "", ""
	v.o.members.Each(v.r, "", func(row string, m *Member) {
		if !m.Erased {
			if m.Customer != label {
				label, id = m.Customer, v.customerID(m.Customer)
			}
			list = append(list, resident{row, id, *m})
		}
	})
	return list
}

// appendMembers appends a customer's members. In a large home id is the label.
func (v *view) appendMembers(list []resident, id string) []resident {
	v.o.members.Each(v.r, "", func(row string, m *Member) {
		if m.Customer == id && !m.Erased {
			list = append(list, resident{row, m.Customer, *m})
		}
	})
	return list
}

func (v *view) allLinks() []identity.Link {
	list := make([]identity.Link, 0, v.o.links.Count(v.r))
	v.o.links.Each(v.r, "", func(_ string, l *Link) {
		list = append(list, identity.Link{A: l.A, B: l.B, Evidence: l.Evidence, Strict: l.Strict})
	})
	return list
}

func asMembers(list []resident) []identity.Member {
	all := make([]identity.Member, 0, len(list))
	for i := range list {
		all = append(all, list[i].asMember())
	}
	return all
}

// readResidents returns the members with these keys, sorted and without duplicates.
func (v *view) readResidents(keys ...string) (list []resident) {
	for _, key := range keys {
		if m := v.o.members.Stored(v.r, key); m != nil && !m.Erased {
			list = append(list, resident{key, v.customerID(m.Customer), *m})
		}
	}
	slices.SortFunc(list, func(a, b resident) int { return strings.Compare(a.key, b.key) })
	return slices.CompactFunc(list, func(a, b resident) bool { return a.key == b.key })
}

// founderIndex returns the index of the member that id was derived from, or -1.
func founderIndex(list []resident, id string) int {
	return slices.IndexFunc(list, func(r resident) bool { return r.OwnID == id })
}
