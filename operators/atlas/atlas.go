package atlas

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Atlas is the numbered places with their reference data. Set its tables once, and call [Atlas.Refresh] before each use.
// Without Numbers it has no places, and only its Edition follows the locations.
type Atlas struct {
	Locations operators.Broadcast[event.Location]
	Deletions operators.Broadcast[reference.Deletion] // may be left out
	Numbers   operators.Broadcast[placeset.Number]

	Places  []Place      // by number
	Located placeset.Set // those that have coordinates
	Deleted placeset.Set
	Edition uint64 // changes whenever a location or a number may have

	byName  map[string]int
	groups  map[string]placeset.Set // by location group
	regions []region                // the first is the whole

	numbersSeen, locationsSeen, deletionsSeen operators.TableVersion
}

// Place is a numbered location.
type Place struct {
	Location string
	Row      *event.Location // nil if reference data don't describe it

	position  reference.Position
	axes      [3]int32 // of the position, in metres
	isLocated bool
	rank      int32 // its position among all places in order of name
}

// Refresh follows the broadcast tables. Other tables may change as often as they like.
func (a *Atlas) Refresh(r operators.Reader) {
	isRenumbered := a.Numbers.ReadPort != nil && a.numbersSeen.Update(r, a.Numbers.ReadPort)
	isRedescribed := a.locationsSeen.Update(r, a.Locations.ReadPort)
	hasOtherDeletions := a.Deletions.ReadPort != nil && a.deletionsSeen.Update(r, a.Deletions.ReadPort)
	if isRenumbered {
		a.readNumbers(r)
	}
	if !isRenumbered && !isRedescribed && !hasOtherDeletions {
		return
	}
	a.Edition++
	if a.Deletions.ReadPort != nil {
		a.Deleted = CollectRows(a.Deleted[:0], a, r, a.Deletions)
	}
	if hasMoved := a.readLocations(r); hasMoved || isRenumbered {
		a.buildTree()
	}
}

// readNumbers lists the places up to the first number that has no location, or two. That happens only in a cluster that
// was recovered from groups of different moments. The later places then count as having no number.
func (a *Atlas) readNumbers(r operators.Reader) {
	places, end, rank := a.Places[:0], placeset.MaxNumbered, int32(0)
	a.Numbers.Scan(r, "", func(location string, n *placeset.Number) bool {
		for len(places) <= int(n.Number) {
			places = append(places, Place{})
		}
		if places[n.Number].Location != "" {
			end = min(end, int(n.Number))
		}
		places[n.Number] = Place{Location: location, rank: rank}
		rank++
		return true
	})
	if gap := slices.IndexFunc(places, func(p Place) bool { return p.Location == "" }); gap >= 0 {
		end = min(end, gap)
	}
	a.Places, a.byName = places[:min(end, len(places))], nil
	if len(a.Places) > 0 {
		a.byName = make(map[string]int, len(a.Places))
	}
	for n := range a.Places {
		a.byName[a.Places[n].Location] = n
	}
}

// readLocations gives each place its row, and reports whether any has other coordinates than before.
func (a *Atlas) readLocations(r operators.Reader) (hasMoved bool) {
	a.Located, a.groups = a.Located[:0], nil
	for n := range a.Places {
		p := &a.Places[n]
		row := a.Locations.Get(r, p.Location)
		if to := coordinatesOf(row); to != coordinatesOf(p.Row) {
			p.position, p.isLocated = reference.NewPosition(to.Lat, to.Lon), to != Point{}
			p.axes, hasMoved = p.position.InMetres(), true
		}
		p.Row = row
		if p.isLocated {
			a.Located = a.Located.With(n)
		}
		for i := 0; row != nil && i < len(row.Groups); i++ {
			if a.groups == nil {
				a.groups = map[string]placeset.Set{}
			}
			a.groups[row.Groups[i]] = a.groups[row.Groups[i]].With(n)
		}
	}
	return hasMoved
}

func coordinatesOf(row *event.Location) Point {
	if row == nil {
		return Point{}
	}
	return Point{Lat: row.Lat, Lon: row.Lon}
}

// FindNumber returns a location's number.
func (a *Atlas) FindNumber(location string) (place int, isNumbered bool) {
	place, isNumbered = a.byName[location]
	return place, isNumbered
}

// KeepGroup keeps of a set the places of a location group, in the set's memory. A group without a name has all.
func (a *Atlas) KeepGroup(set placeset.Set, group string) placeset.Set {
	if group == "" {
		return set
	}
	return set.And(a.groups[group])
}

// IsBefore reports whether a place at some cost is better than a ranked one. It is quicker than [Ranked.IsBefore].
func (a *Atlas) IsBefore(place int, cost state.Decimal, other Ranked) bool {
	return cost < other.Cost || cost == other.Cost && a.Places[place].rank < a.Places[other.Place].rank
}

// CollectRows adds to a set the numbered places that have a row in a table by location.
func CollectRows[R any](set placeset.Set, a *Atlas, r operators.Reader, table operators.Broadcast[R]) placeset.Set {
	if len(a.Places) == 0 {
		return set
	}
	table.Scan(r, "", func(location string, _ *R) bool {
		if n, isNumbered := a.FindNumber(location); isNumbered {
			set = set.With(n)
		}
		return true
	})
	return set
}

// region is some places that are near each other.
type region struct {
	places    []int32  // their numbers
	halves    [2]int32 // positions in [Atlas.regions]; zero if it is not divided
	low, high [3]int32 // the corners of its box, if isLocated
	isLocated bool     // all its places have coordinates
	firstRank int32    // the lowest rank of their names
}

// regionPlaces is how many places a region may have without being divided.
const regionPlaces = 16

func (a *Atlas) buildTree() {
	a.regions = a.regions[:0]
	if len(a.Places) == 0 {
		return
	}
	numbers := make([]int32, len(a.Places))
	for n := range numbers {
		numbers[n] = int32(n)
	}
	a.addRegion(numbers)
}

// addRegion adds a region and then its halves, and returns its position.
func (a *Atlas) addRegion(numbers []int32) int32 {
	first, located := &a.Places[numbers[0]], 0
	g := region{places: numbers, low: first.axes, high: first.axes, firstRank: first.rank}
	for _, n := range numbers {
		p := &a.Places[n]
		g.firstRank = min(g.firstRank, p.rank)
		for axis, at := range p.axes {
			g.low[axis], g.high[axis] = min(g.low[axis], at), max(g.high[axis], at)
		}
		if p.isLocated {
			located++
		}
	}
	g.isLocated = located == len(numbers)
	at := len(a.regions)
	a.regions = append(a.regions, g)
	if len(numbers) > regionPlaces {
		cut := a.sortForDivision(&g, located)
		a.regions[at].halves = [2]int32{a.addRegion(numbers[:cut]), a.addRegion(numbers[cut:])}
	}
	return int32(at)
}

// sortForDivision sorts a region's places, and returns where its second half begins. Places without coordinates are
// near everything, so they are set apart first. The others are divided along the longest side of their box.
func (a *Atlas) sortForDivision(g *region, located int) (cut int) {
	longest := 0
	for axis := range g.low {
		if g.high[axis]-g.low[axis] > g.high[longest]-g.low[longest] {
			longest = axis
		}
	}
	slices.SortFunc(g.places, func(m, n int32) int {
		p, q := &a.Places[m], &a.Places[n]
		switch {
		case p.isLocated && !q.isLocated:
			return -1
		case !p.isLocated && q.isLocated:
			return 1
		}
		return cmp.Or(cmp.Compare(p.axes[longest], q.axes[longest]), cmp.Compare(p.rank, q.rank))
	})
	if located > 0 && !g.isLocated {
		return located
	}
	return len(g.places) / 2
}
