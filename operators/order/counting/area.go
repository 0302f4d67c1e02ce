package counting

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/statistics/journal"
)

// FindArea returns the area in which reports count the order. It is 0 while no location has a city tier, so that a
// retailer without tiers stores nothing for them.
func (k *Counter) FindArea(c operators.Context) journal.Area {
	h := k.Rows.Head
	x := h.ReadExtras()
	if x.SalesArea != 0 {
		return journal.Area(x.SalesArea - 1)
	}
	if h.Destination == nil && x.Store == "" {
		return 0
	}
	if refreshes := k.Shared.CountRefreshes(); refreshes != k.refreshes {
		k.refreshes = refreshes
		k.refreshTiers(c)
	}
	if !k.hasTiers {
		return 0
	}
	to := FindDestination(c, h, k.Writer.Locations)
	if to == nil {
		return 0
	}
	return journal.NewArea(to.Lat, to.Lon)
}

// FindDestination returns where an order goes, or nil. A pickup without coordinates of its own goes to its store.
func FindDestination(
	c operators.Context, h *orderrow.Head, locations operators.Broadcast[event.Location],
) *event.Destination {
	to, name := h.Destination, h.ReadExtras().Store
	if name == "" || to != nil && (to.Lat != 0 || to.Lon != 0) || c.Level() < feature.BrokenPromises {
		return to
	}
	store := locations.Get(c, name)
	if store == nil || store.Lat == 0 && store.Lon == 0 {
		return to
	}
	return &event.Destination{Lat: store.Lat, Lon: store.Lon, Region: store.Region}
}

func (k *Counter) refreshTiers(c operators.Context) {
	if c.Level() < feature.BrokenPromises {
		k.hasTiers, k.locationsSeen = false, operators.TableVersion{}
		return
	}
	if !k.locationsSeen.Update(c, k.Writer.Locations.ReadPort) {
		return
	}
	k.hasTiers = false
	k.Writer.Locations.Scan(c, "", func(_ string, l *event.Location) bool {
		k.hasTiers = l.Tier != 0 && (l.Lat != 0 || l.Lon != 0)
		return !k.hasTiers
	})
}

// KeepArea must precede a change of the destination or the pickup store. Once goods have shipped, their void or return
// must be counted in the area of their sale.
func (k *Counter) KeepArea(c operators.Context) {
	if c.Level() >= feature.BrokenPromises && k.Rows.HasShipped() {
		area := k.FindArea(c)
		k.Rows.Head.EditExtras().SalesArea = int64(area) + 1
	}
}

// DescribeSale returns what a return of the order is subtracted from.
func (k *Counter) DescribeSale(c operators.Context) journal.Sale {
	return journal.Sale{Origin: k.Rows.Head.Location, Channel: k.Rows.Head.Channel, Area: k.FindArea(c)}
}
