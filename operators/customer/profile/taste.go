package profile

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
)

// maxSharedAttributes is how many attributes a taste names.
//
// No limit: a taste is described by its strongest attributes.
const maxSharedAttributes = 3

// attributeVote is the support for one value of a product attribute.
type attributeVote struct {
	event.Attribute
	goods, weight int64
}

// AddSharedAttributes adds to each taste the attribute values that most of the customer's
// products in that category share, weighted by engagement.
func AddSharedAttributes(p *event.CustomerProfile, findProduct func(sku string) *event.Product) {
	goods := slices.Clip(p.Interests)
	for i := range p.Bought {
		if !slices.ContainsFunc(p.Interests, func(x event.Interest) bool { return x.SKU == p.Bought[i].SKU }) {
			goods = append(goods, p.Bought[i])
		}
	}
	for i := range p.Tastes {
		p.Tastes[i].Attributes = majorityAttributes(collectVotes(goods, p.Tastes[i].Category, findProduct))
	}
}

// collectVotes returns one vote per product and attribute, and one under the empty value for
// the attribute's total.
func collectVotes(goods []event.Interest, category string, findProduct func(sku string) *event.Product) (list []attributeVote) {
	for i := range goods {
		x := &goods[i]
		p := findProduct(x.SKU)
		if p == nil || cmp.Or(x.Category, p.Category) != category {
			continue
		}
		for _, a := range p.Attributes {
			if a.Value != "" {
				list = append(list, attributeVote{a, 1, engagementWeight(x)}, attributeVote{event.Attribute{Name: a.Name}, 1, engagementWeight(x)})
			}
		}
	}
	return list
}

func engagementWeight(x *event.Interest) int64 {
	n := min(x.Viewed, 8) + 4*min(x.Tried, 4) + 8*min(x.Bought, 4)
	if x.Favourite || x.InCart > 0 {
		n += 4
	}
	return n
}

// majorityAttributes returns the values that several products share and that have more than
// half of the weight, strongest first.
func majorityAttributes(list []attributeVote) (all []event.Attribute) {
	slices.SortFunc(list, func(a, b attributeVote) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Value, b.Value))
	})
	var winners []attributeVote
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
			winners = append(winners, one)
		}
	}
	slices.SortStableFunc(winners, func(a, b attributeVote) int { return cmp.Compare(b.weight, a.weight) })
	for _, t := range winners[:min(len(winners), maxSharedAttributes)] {
		all = append(all, t.Attribute)
	}
	return all
}
