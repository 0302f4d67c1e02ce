package inventory

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// A storefront asks what an SKU has in a location group or at some locations, and may follow on a topic whether it has any.

// MaxAskedLocations bounds the locations of an [AvailabilityQuestion].
//
// Limit (api): SKUs per availability request. The same limit applies to locations.
// Beyond (refusal): The request is rejected with `bad_parameter`.
const MaxAskedLocations = 100

// AvailabilityQuestion ("stocked") asks for an SKU's ATP in a location group, or at some locations. With neither it is about all.
type AvailabilityQuestion struct {
	LocationGroup string   `v:"location_group"`
	Locations     []string `v:"locations"`
}

// Availability answers an [AvailabilityQuestion].
type Availability struct {
	SKU       string        `v:"sku"`
	ATP       int64         `v:"atp"`       // the units available to promise at all the locations together
	Stocked   int64         `v:"stocked"`   // how many of them can promise anything
	Locations []LocationATP `v:"locations"` // those that were named, in their order

	IsUnknownGroup bool `v:"unknown_group" rare:"true"` // no location is in the group
}

// AvailabilityList is the availability of several SKUs.
type AvailabilityList struct {
	SKUs []Availability `v:"skus"` // in the order in which they were asked for
}

// LocationATP is what all pools of a location can promise together.
type LocationATP struct {
	Location string `v:"location"`
	ATP      int64  `v:"atp"`
}

func (o *Operator) answerStorefront(r operators.Reader, q *AvailabilityQuestion) (*Availability, error) {
	tx, a := o.beginQuery(r), &Availability{SKU: r.Key()}
	if len(q.Locations) == 0 {
		a.IsUnknownGroup = q.LocationGroup != "" && !reference.HasLocationGroup(r, o.Members, q.LocationGroup)
		a.ATP, a.Stocked = tx.finder.sumGroup(q.LocationGroup, tx.rules.atp)
		return a, nil
	}
	status := tx.indexer.readIndexState()
	for i, location := range q.Locations[:min(len(q.Locations), MaxAskedLocations)] {
		atp := tx.finder.sumLocation(location, status)
		a.Locations = append(a.Locations, LocationATP{Location: location, ATP: atp})
		if !slices.Contains(q.Locations[:i], location) {
			a.ATP, a.Stocked = a.ATP+atp, a.Stocked+min(atp, 1)
		}
	}
	return a, nil
}

// sumLocation returns a location's ATP, if possible from the index.
func (fd *finder) sumLocation(location string, status indexState) (atp int64) {
	if fd.isDeleted(location) {
		return 0
	}
	if number := fd.o.index.Numbers.Get(fd.c, location); status == indexBuilt && number != nil {
		if entry := fd.o.index.readEntry(fd.c, int(number.Number)); entry != 0 && entry&entryInexact == 0 {
			return entry.units()
		}
	}
	for _, s := range fd.listAround(location, status) {
		if s.Location == location {
			atp += fd.rules.atp(s)
		}
	}
	return atp
}

// isInGroup reports whether a location is in a location group. All are in the one without a name.
func (fd *finder) isInGroup(location, group string) bool {
	if group == "" {
		return true
	}
	l := fd.o.lookupLocation(fd.c, location)
	return l != nil && slices.Contains(l.Groups, group)
}

// sumGroup returns the units of a location group, and how many of its locations have any. unitsOf must give the ATP of a shelf
// without undecided holds.
func (fd *finder) sumGroup(group string, unitsOf func(*Shelf) int64) (units, stocked int64) {
	var shelves []*Shelf
	if s := fd.findStocked(); s != nil {
		s.keepGroup(group)
		shelves, units, stocked = s.listRead(), s.sumUnread(), int64(s.set.Count())
	} else {
		shelves = fd.listShelves()
	}
	for pools := range splitByLocation(shelves) {
		var here int64
		for _, s := range pools {
			here += max(0, unitsOf(s))
		}
		if here > 0 && fd.isInGroup(pools[0].Location, group) && !fd.isDeleted(pools[0].Location) {
			units, stocked = units+here, stocked+1
		}
	}
	return units, stocked
}

// GroupStock is what was last published of an SKU in a location group.
type GroupStock struct {
	InStock bool `v:"in_stock"`
}

// announceGroups publishes that the SKU has come into stock or gone out of it in a followed group. Undecided holds count as
// free, or the last unit would go and come with every order that fails to get it.
//
// The simple way is to sum each group after each change. But only a shelf that has just run empty can end what was published
// as in stock, and only one with stock what was published as out.
func (fd *finder) announceGroups() {
	for _, group := range fd.followedGroups {
		last, isKnown := fd.o.groupStocks.Get(fd.c, group)
		mayDiffer := slices.ContainsFunc(fd.shelves, func(sh *shelf) bool {
			hasStock := fd.rules.decidedATP(&sh.row) > 0
			mayHaveEnded := !hasStock && (sh.atp > 0 || sh.before.Marks.Undecided > 0)
			if fd.isDeleted(sh.at.Location) { // its groups are no longer known
				return last.InStock && (sh.atp > 0 || sh.before.Marks.Undecided > 0)
			}
			return (!isKnown || last.InStock && mayHaveEnded || !last.InStock && hasStock) && fd.isInGroup(sh.at.Location, group)
		})
		if !mayDiffer {
			continue
		}
		units, _ := fd.sumGroup(group, fd.rules.decidedATP)
		if isKnown && last.InStock == (units > 0) {
			continue
		}
		fd.o.groupStocks.Set(fd.c, group, GroupStock{InStock: units > 0})
		fd.o.AvailabilityChanged.Emit(fd.c, event.JoinRecordKey(fd.c.Key(), group),
			&event.AvailabilityChanged{SKU: fd.c.Key(), LocationGroup: group, InStock: units > 0, ATP: units})
	}
}
