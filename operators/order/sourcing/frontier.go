package sourcing

import (
	"bytes"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// Frontier is how far the search among the places of a large chain has come. The order keeps it from step to step. Its
// zero value is the start, and its lists are replaced, never changed.
type Frontier struct {
	Named []string `v:"named"` // the locations in the market, in order. Every SKU has been asked about all of them

	// The places that were named, and left the market because they could not matter.
	Dropped    []byte `v:"dropped"` // a packed set
	HasDropped bool   `v:"has_dropped"`
	IsCrowded  bool   `v:"is_crowded"` // some left only for lack of room
	Relied     []byte `v:"relied"`     // a packed set of the SKUs, by position, of which the others then had enough
	After      string `v:"after"`      // places without a number were named up to this one

	Steps  int64 `v:"steps"`  // that have named places by their bounds
	Losses int64 `v:"losses"` // how often such an SKU has turned out to lack after all
	Room   int64 `v:"room"`   // for names, if the answers have overflowed; see [Frontier.Narrow]

	// What the order settles for, because it can't be filled otherwise.
	LaterDays int64 `v:"later_days"` // a place that is full may send so many days later
	Rank      int64 `v:"rank"`       // places up to this rank are named too

	// What is done only once.
	HasTriedNearest bool `v:"has_tried_nearest"` // see [widener.nameNearParts]
	HasExplained    bool `v:"has_explained"`     // see [widener.nameObjections]

	Rest Rest `v:"rest"` // set at the end

	Split *SplitSearch `v:"split" since:"feature.OptimalSplits" rare:"true"`
}

// Rest is what a search knows of the places that are not in the market.
type Rest struct {
	Places    int64         `v:"places"`     // that may have some of the goods, and do not rank last
	Bound     state.Decimal `v:"bound"`      // the least that one of them costs which may have them all, if there is one
	HasWhole  bool          `v:"has_whole"`  // there is one
	HasNearer bool          `v:"has_nearer"` // it may be nearer than the chosen place
	IsCut     bool          `v:"is_cut"`     // some could matter, but the market had no room for them

	IsUnproven bool `v:"is_unproven" since:"feature.OptimalSplits" rare:"true"` // some may allow a cheaper split
}

// Step is what the order must ask before the search can go on. If it is empty, the market's choice is the best.
type Step struct {
	Loads   []string // these keys of capacities
	Stock   bool     // its SKUs, about [Frontier.Named]
	Surveys bool     // and for new surveys with that
	Again   bool     // nobody, unless a capacity is open now: the market is to be loaded and widened again
}

// MaxSuppliers bounds the places that stay in the market of a search from step to step. A line keeps all its parts in one row.
//
// Limit (orders): Fulfilling locations per sourcing decision in a large chain; fewer with long names, large quantities
// or several pools per location.
// Beyond (refusal): The order is partly filled from the locations with the most stock. The decision's reason reports
// the limit.
const MaxSuppliers = 1000

// The room of a market is a weight: that of a place is about the bytes of its part in such a row.
const (
	leastNameWeight = 32
	fullRoom        = MaxSuppliers * leastNameWeight * 5 / 4 // see [widener.thinOut]
	leastRoom       = 4 * leastNameWeight
)

// LineRoom is the weight of the parts that all attempts together may give a line.
const LineRoom = 256 << 10

// WhyCut is what a decision's reason says if [Rest.IsCut].
const WhyCut = "needs more places than one order can have"

// weighName returns how much of the room a location takes.
func weighName(location string) int { return leastNameWeight + max(0, len(location)-10) }

func weighNames(locations []string) (weight int) {
	for _, location := range locations {
		weight += weighName(location)
	}
	return weight
}

// weighRoom returns the weight of the places that a market may have.
func (m *Market) weighRoom() int {
	if m.Frontier.Room != 0 {
		return int(m.Frontier.Room)
	}
	return max(leastRoom, min(fullRoom, LineRoom-m.Occupied))
}

// countRoom returns how many places with short names that is.
func (m *Market) countRoom() int { return m.weighRoom() / leastNameWeight }

// Narrow starts the search again with less room, after an answer has overflowed. It reports false if only one place is named.
func (f *Frontier) Narrow() bool {
	if len(f.Named) < 2 {
		return false
	}
	*f = Frontier{Room: int64(weighNames(f.Named) * 3 / 4)}
	return true
}

// Reopen lets the places that were dropped be named again. That is needed whenever costs or stock may have changed. The
// SKUs must then be asked for new surveys.
func (f *Frontier) Reopen() {
	f.Dropped, f.HasDropped, f.Relied, f.After, f.Split = nil, false, nil, "", nil
}

// IsNamed reports whether a location is in the market.
func (f *Frontier) IsNamed(location string) bool {
	_, isNamed := slices.BinarySearch(f.Named, location)
	return isNamed
}

// AppendNamed appends the offers of an SKU that lists all its places, as far as those are in the market.
func (f *Frontier) AppendNamed(to, listed []event.Available) []event.Available {
	for i := range listed {
		if f.IsNamed(listed[i].Location) {
			to = append(to, listed[i])
		}
	}
	return to
}

// stockedPlaces are the places outside the market that may have one SKU, and may serve it.
type stockedPlaces struct {
	some     placeset.Set
	plenty   placeset.Set // see [event.StockSurvey]
	isEnough bool
	others   []string // without a number, after [Frontier.After]
	hasMore  bool

	all    placeset.Set // some, and those that rank last or are in another location group
	target int64        // what the market can fill, in its decimals
	lacks  bool         // the market has too little of it
}

// readSurvey fills the sets from an SKU's answer. One with few shelves has listed them all instead of a survey.
func (s *stockedPlaces) readSurvey(sku *SKU, n *Network, after string) {
	if v := sku.Survey; v != nil {
		first, isLast := slices.BinarySearch(v.Others, after)
		if isLast {
			first++
		}
		s.all, s.isEnough = s.all.Unpack(v.Some), v.IsEnough
		if bytes.Equal(v.Plenty, v.Some) { // as for one unit; copying is quicker
			s.plenty = s.plenty.CopyOf(s.all)
		} else {
			s.plenty = s.plenty.Unpack(v.Plenty)
		}
		s.others, s.hasMore = append(s.others[:0], v.Others[first:]...), v.HasMore
		return
	}
	s.all, s.plenty, s.others, s.hasMore = s.all[:0], s.plenty[:0], s.others[:0], false
	var units int64
	for i := range sku.Listed { // the pools of a location are adjacent
		at := &sku.Listed[i]
		units += potentialATP(at)
		if i+1 < len(sku.Listed) && sku.Listed[i+1].Location == at.Location {
			continue
		}
		switch place, isNumbered := n.Atlas.FindNumber(at.Location); {
		case units == 0:
		case isNumbered && units >= sku.Quantity:
			s.all, s.plenty = s.all.With(place), s.plenty.With(place)
		case isNumbered:
			s.all = s.all.With(place)
		case at.Location > after:
			s.others = append(s.others, at.Location)
		}
		units = 0
	}
	s.isEnough = len(s.plenty) > 0
}

// narrowTo keeps of a set the places that may have so many of the SKU's units, in the market's decimals.
func (s *stockedPlaces) narrowTo(set placeset.Set, units, quantity int64) placeset.Set {
	switch {
	case units < quantity:
		return set.And(s.some)
	case s.isEnough:
		return set.And(s.plenty)
	}
	return set[:0]
}

// BoundBytes returns at least the stored size of what a resource has told a search. The survey may be nil.
func BoundBytes(survey *event.StockSurvey, loads placeset.Loads) (bytes int) {
	const header = 8 // of a list or string
	for _, page := range loads {
		bytes += header + len(page)
	}
	if survey == nil {
		return bytes
	}
	for _, location := range survey.Others {
		bytes += header + len(location)
	}
	return bytes + 4*header + len(survey.Some) + len(survey.Plenty)
}
