package activity

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A row with a lifetime costs its key two more rows, for the timer that deletes it, and each order
// has a key of its own. So from level 2 on the buyer's one timer expires all of his orders.

const (
	ownerLevel  = 2
	expiryGrain = orderKnown / 32 // between two looks at a buyer's orders, at least
)

// OrderOwner ("order.owner") is whose an order is: nobody's once it has expired.
type OrderOwner struct {
	Who []event.Identifier `v:"who"`
}

// OwnedOrder is an order that knows its buyer.
type OwnedOrder struct {
	Expires state.Time `v:"expires"` // log time
}

// claimOrder tells an order whose it is, unless he has more than one call could forget.
func (o *Interactions) claimOrder(c operators.Context, e *event.OrderTold, told *event.PersonTold) {
	key, owned := event.OrderKey(e.Order), o.owned.Count(c)
	switch {
	case owned+o.orders.Count(c) >= maxCases && o.orders.Stored(c, key) == nil:
	case c.Level() < ownerLevel:
		o.orders.Set(c, key, CaseOf{Time: e.Time})
		o.CaseOpen.Emit(c, key, withoutItems(told))
	default:
		if owned == 0 {
			o.expiry.Set(c, "", c.LogTime()+orderKnown)
		}
		o.owned.Set(c, key, OwnedOrder{Expires: c.LogTime() + orderKnown})
		o.Owner.Emit(c, key, &OrderOwner{Who: told.Identifiers[:1:1]})
	}
}

func (o *Interactions) expireOrders(c operators.Context, _ string) error {
	var expired []string
	next := state.Time(0)
	o.owned.Scan(c, "", func(key string, x *OwnedOrder) bool {
		if x.Expires <= c.LogTime() {
			expired = append(expired, key)
		} else {
			next = sooner(next, x.Expires)
		}
		return true
	})
	for _, key := range expired {
		o.owned.Delete(c, key)
		o.Owner.Emit(c, key, &OrderOwner{})
	}
	if next != 0 {
		o.expiry.Set(c, "", max(next, c.LogTime()+expiryGrain))
	}
	return nil
}

// setOwner keeps whose an order is, and tells him what has waited for that.
func (o *Cases) setOwner(c operators.Context, e *OrderOwner) error {
	if len(e.Who) == 0 {
		o.owners.Delete(c, "")
		return nil
	}
	if early := o.orders.Stored(c, rowCase); early != nil {
		for i := range early.Waiting {
			o.tell(c, e.Who, &early.Waiting[i])
		}
		o.orders.Delete(c, rowCase)
	}
	o.owners.Put(c, "", e)
	return nil
}
