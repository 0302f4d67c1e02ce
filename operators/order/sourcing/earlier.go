package sourcing

import (
	"slices"

	"anabranch.dev/state"
)

// Earlier is what the order's earlier attempts have left, as far as that changes the costs of a later one.
type Earlier struct {
	HasParcel      bool         // so each new parcel is a split
	Open           []OpenParcel // further units can join these
	HasMissingSKUs bool         // some location may have rejected only some SKUs
}

// OpenParcel is a parcel or pickup that nobody has begun to pick.
type OpenParcel struct {
	Location string
	Attempt  int64  // that has reserved its first units
	Capacity string // the key of the capacity that it takes, or ""
	Service  string // its delivery service, or ""
}

// admits reports whether units can join the parcel, given how their place would send them. Both may be nil.
func (o *OpenParcel) admits(s *Schedule) bool {
	return o != nil && (o.Service == "" || s == nil || s.Service == nil || s.Service.Service == o.Service)
}

// FindOpen returns the open parcel of a location, or nil. The receiver may be nil.
func (e *Earlier) FindOpen(location string) *OpenParcel {
	if e == nil {
		return nil
	}
	if at := slices.IndexFunc(e.Open, func(p OpenParcel) bool { return p.Location == location }); at >= 0 {
		return &e.Open[at]
	}
	return nil
}

// IsLaterParcel reports whether even the first parcel of a plan is a split. The split is then part of each place's cost.
func (r *Request) IsLaterParcel() bool { return r.Earlier != nil && r.Earlier.HasParcel }

// priceLaterSplit returns what a new parcel costs more because the order has another.
func (r *Request) priceLaterSplit() state.Decimal {
	if r.IsLaterParcel() {
		return r.Policy.SplitPerParcel
	}
	return 0
}

// applyEarlier takes the costs of a parcel off the places that have an open one, and adds the split to the others.
// Rules that read a line are yet to be evaluated, and still add their costs.
func (m *Market) applyEarlier() {
	for k := range m.Places {
		if p := &m.Places[k]; p.Capacity == "" && m.Earlier.FindOpen(p.Location).admits(p.Schedule) {
			p.Shipping, p.Distance, p.Risk, p.RuleCost, p.Added, p.Joins = 0, 0, 0, 0, nil, true
		} else {
			p.Split = m.priceLaterSplit()
		}
	}
}

// nameOpenParcels names the places of the open parcels, which may cost less than their bounds. They come after the
// suppliers, so that they never take the room of a place that fills a unit.
func (w *widener) nameOpenParcels() {
	for _, open := range w.m.Earlier.Open {
		w.nameLocation(open.Location)
	}
}
