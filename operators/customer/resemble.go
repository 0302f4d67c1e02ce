package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
)

// Alike is the kind of an alert about two customers who are probably one person. Somebody
// has to look: either it is not certain enough, or both have accounts.
const Alike = "alike"

// resembles says that somebody else may be the same person, unless he is known to be.
func (h *home) resembles(id string, l *event.Likeness) {
	other := l.Name
	if m, here := h.o.members.Get(h.c, l.Other); here {
		other = h.customerID(m.Customer)
	}
	h.propose(id, other)
}

func (h *home) propose(id, other string) {
	if other != id {
		h.o.Alert.Emit(h.c, id, &event.IdentityAlert{Kind: Alike, Customer: id, Other: other})
	}
}

// proposeRefused names, once, who is described alike and still not taken for one.
func (s *settlement) proposeRefused(refused []identity.Refusal) {
	for i := range refused {
		l := &refused[i].Link
		if l.Evidence.Rule != identity.RuleMatched || refused[i].Reason != identity.RefusedKnown && refused[i].Reason != identity.RefusedUnique {
			continue
		}
		s.do(Task{Kind: taskPropose, Key: hold.Key(l.A, l.B), Customer: s.now[l.A], Other: s.now[l.B]})
	}
}

func (h *home) proposeOnce(link, id, other string) {
	if stored, _ := h.o.links.Get(h.c, link); !stored.Proposed {
		stored.Proposed = true
		h.o.links.Set(h.c, link, stored)
		h.propose(id, other)
	}
}

// maxShared is how many properties are named that a customer's goods of a category share.
const maxShared = 3

// trait is a value of an attribute, of how many goods, and how much speaks for it.
type trait struct {
	event.Attribute
	goods, weight int64
}

// agree finds what the goods have in common that a customer deals with in the categories
// he likes: for each attribute the value of most of them, by what he did about them.
func (v *view) agree(p *event.Portrait) {
	goods := slices.Clip(p.Interests)
	for i := range p.Bought {
		if !slices.ContainsFunc(p.Interests, func(x event.Interest) bool { return x.SKU == p.Bought[i].SKU }) {
			goods = append(goods, p.Bought[i])
		}
	}
	for i := range p.Tastes {
		p.Tastes[i].Attributes = shared(v.traits(goods, p.Tastes[i].Category))
	}
}

// traits lists what the goods of a category are like, and who is of it at all under an
// empty value.
func (v *view) traits(goods []event.Interest, category string) (list []trait) {
	for i := range goods {
		x := &goods[i]
		p := v.o.Products.Get(v.r, x.SKU)
		if p == nil || cmp.Or(x.Category, p.Category) != category {
			continue
		}
		for _, a := range p.Attributes {
			if a.Value != "" {
				list = append(list, trait{a, 1, dealings(x)}, trait{event.Attribute{Name: a.Name}, 1, dealings(x)})
			}
		}
	}
	return list
}

// dealings is how much a customer had to do with an SKU.
func dealings(x *event.Interest) int64 {
	n := min(x.Viewed, 8) + 4*min(x.Tried, 4) + 8*min(x.Bought, 4)
	if x.Favourite || x.InCart > 0 {
		n += 4
	}
	return n
}

// shared are the values of several goods that more than half speaks for, the clearest
// first.
func shared(list []trait) (all []event.Attribute) {
	slices.SortFunc(list, func(a, b trait) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Value, b.Value)) })
	var clear []trait
	total := int64(0) // of the attribute, whose empty value comes first
	for len(list) > 0 {
		one := list[0]
		n := 1
		for ; n < len(list) && list[n].Attribute == one.Attribute; n++ {
			one.goods, one.weight = one.goods+1, one.weight+list[n].weight
		}
		list = list[n:]
		if one.Value == "" {
			total = one.weight
		} else if one.goods > 1 && 2*one.weight > total {
			clear = append(clear, one)
		}
	}
	slices.SortStableFunc(clear, func(a, b trait) int { return cmp.Compare(b.weight, a.weight) })
	for _, t := range clear[:min(len(clear), maxShared)] {
		all = append(all, t.Attribute)
	}
	return all
}
