package retailapi

import (
	"cmp"
	"context"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// linkCheck keeps the events of one body from joining two known customers. Identifiers that come together
// are linked, and a store may use that to attach a new identifier, or an anonymous visitor's, to a customer.
type linkCheck struct {
	homes   *homeFinder
	holders map[string]*holder // by the key of an identifier
}

// linkFields points to the fields of an event whose identifiers will be linked.
type linkFields struct {
	name         string // of identifiers, in the response's list of dropped fields
	identifiers  *[]event.Identifier
	paymentToken *string // nil unless the event is a purchase
}

func customerLinks(customer *[]event.Identifier) linkFields { return buyerLinks(customer, nil) }

func buyerLinks(customer *[]event.Identifier, paymentToken *string) linkFields {
	return linkFields{"customer", customer, paymentToken}
}

// holder is who has some identifiers once the body's earlier events are applied. Otherwise two
// events could join two customers through a new identifier.
type holder struct {
	keys    []string
	isKnown bool // before this body, they had an identifier that names a person
}

// dropOtherCustomers leaves an event with the identifiers of at most one known customer. A purchase keeps its buyer.
// Any other event keeps its strongest identifier, at whose key a retry is recognised.
func (k *linkCheck) dropOtherCustomers(ctx context.Context, fields linkFields) (dropped []string, err error) {
	if fields.identifiers == nil {
		return nil, nil
	}
	named, token := fields.identifiers, cmp.Or(fields.paymentToken, new(string))
	all := identity.BuyerIdentifiers(*named, *token)
	if len(all) < 2 || !identity.CanStore(all) { // it links nothing
		return nil, nil
	}
	all = identity.StrongestFirst(all)
	if fields.paymentToken != nil && k.homes.stages.HasLevel(feature.Subjects) {
		if all, err = k.putBuyerFirst(ctx, all); err != nil {
			return nil, err
		}
	}
	first := &holder{}
	for _, id := range all {
		other, err := k.findHolder(ctx, event.IdentifierKey(id))
		if err != nil {
			return nil, err
		}
		if other == first || !other.isKnown || !first.isKnown {
			first = k.joinHolders(first, other)
			continue
		}
		if at := slices.Index(*named, id); at >= 0 {
			*named = slices.Concat((*named)[:at], (*named)[at+1:])
			dropped = append(dropped, fields.name)
		}
		if id.Value == *token {
			*token = ""
			dropped = append(dropped, "payment_token")
		}
	}
	return dropped, nil
}

// putBuyerFirst moves a purchase's subject to the front if the purchase names several known customers.
// Otherwise a family's phone number would displace the buyer's own email address.
func (k *linkCheck) putBuyerFirst(ctx context.Context, ids []event.Identifier) ([]event.Identifier, error) {
	known := map[*holder]bool{}
	for _, id := range ids {
		h, err := k.findHolder(ctx, event.IdentifierKey(id))
		if err != nil {
			return nil, err
		}
		if h.isKnown {
			known[h] = true
		}
	}
	if len(known) < 2 {
		return ids, nil
	}
	buyer, _, err := k.homes.findSubject(ctx, ids, customer.Question{})
	if buyer == "" {
		return ids, err
	}
	at := slices.IndexFunc(ids, func(id event.Identifier) bool { return event.IdentifierKey(id) == buyer })
	return slices.Concat(ids[at:at+1], ids[:at], ids[at+1:]), nil
}

// joinHolders returns the holder that has the identifiers of both.
func (k *linkCheck) joinHolders(a, b *holder) *holder {
	if a == b {
		return a
	}
	if len(a.keys) < len(b.keys) {
		a, b = b, a
	}
	for _, key := range b.keys {
		k.holders[key] = a
	}
	a.keys = append(a.keys, b.keys...)
	a.isKnown = a.isKnown || b.isKnown
	return a
}

func (k *linkCheck) findHolder(ctx context.Context, key string) (*holder, error) {
	if h := k.holders[key]; h != nil {
		return h, nil
	}
	members, err := k.listMembers(ctx, key)
	if err != nil {
		return nil, err
	}
	h := &holder{keys: slices.Concat(members, []string{key}), isKnown: slices.ContainsFunc(members, identity.NamesPerson)}
	for _, member := range h.keys {
		k.holders[member] = h
	}
	return h, nil
}

// listMembers returns the keys of all identifiers of a customer, or none if the key is nobody's.
func (k *linkCheck) listMembers(ctx context.Context, key string) ([]string, error) {
	place, err := k.homes.readPlace(ctx, key)
	if err != nil {
		return nil, err
	}
	members, err := queryMember[customer.Members](ctx, k.homes, "members", &customer.Question{Identifier: key}, place)
	if members == nil {
		return nil, err
	}
	return members.Keys, nil
}
