package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// A web shop has no city tier. Its customers take that of the location which is nearest to where their orders go.

// maxTierKilometres is about the reach of a large city.
//
// No limit: a location that is farther away says nothing of a destination, and the report warns of such customers.
const maxTierKilometres = 50

var limitOfOnlineTiers = fmt.Sprintf(
	"If a customer's location has no city tier, the report uses the nearest location with a tier and coordinates "+
		"within %d km of their newest order's destination.", maxTierKilometres)

// tierMap is the locations that have a tier and coordinates, from south to north.
type tierMap []tieredPlace

type tieredPlace struct {
	lat      state.Decimal
	position reference.Position
	tier     int64
}

func readTierMap(r operators.Reader, locations operators.Broadcast[event.Location]) (m tierMap) {
	locations.Scan(r, "", func(_ string, l *event.Location) bool {
		if l.Tier != 0 && (l.Lat != 0 || l.Lon != 0) {
			m = append(m, tieredPlace{l.Lat, reference.NewPosition(l.Lat, l.Lon), l.Tier})
		}
		return true
	})
	slices.SortFunc(m, func(a, b tieredPlace) int { return cmp.Compare(a.lat, b.lat) })
	return m
}

// findTier returns that of the nearest place, or 0 if none is near. Of equally near places the lower number wins.
func (m tierMap) findTier(lat, lon state.Decimal) (tier int64) {
	const metresPerDegree = 111_000 // of latitude; a little less than the truth, so that no place is passed over
	to, nearest := reference.NewPosition(lat, lon), int64(maxTierKilometres*1000)
	middle, _ := slices.BinarySearchFunc(m, lat, func(p tieredPlace, lat state.Decimal) int { return cmp.Compare(p.lat, lat) })
	for _, walk := range [...]struct{ from, step int }{{middle, 1}, {middle - 1, -1}} {
		for i := walk.from; 0 <= i && i < len(m); i += walk.step {
			p := &m[i]
			if int64(max(p.lat-lat, lat-p.lat))*metresPerDegree/int64(state.One) > nearest {
				break
			}
			if metres := p.position.MetresTo(&to); metres < nearest || metres == nearest && (tier == 0 || p.tier < tier) {
				nearest, tier = metres, p.tier
			}
		}
	}
	return tier
}

// findOnlineTier returns the tier of the current customer's destination, for a fact at a place that has none.
func (c *census) findOnlineTier(place string) string {
	to := &c.customer.Facts.Destination
	if len(c.tiers) == 0 || to.Time == 0 || !c.hasPlace(place) {
		return ""
	}
	if c.onlineTier == nil {
		c.onlineTier = new("")
		if tier := c.tiers.findTier(to.Lat, to.Lon); tier != 0 {
			*c.onlineTier = strconv.FormatInt(tier, 10)
		} else {
			c.remote++
		}
	}
	return *c.onlineTier
}

// maxKnownAreas bounds the memory of a report.
//
// No limit: the tier of a further area is computed for each of its entries.
const maxKnownAreas = 1 << 18

// useDestinationTiers gives a journal's facts the tier of their order's destination, if their place has no tier.
func (s *scan) useDestinationTiers(r operators.Reader) {
	if !s.uses(byCityTier) {
		return
	}
	tiers, known := readTierMap(r, s.locations), map[journal.Area]string{0: ""}
	s.findMissingTier = func(string) string {
		area := s.journal.area
		name, isKnown := known[area]
		if isKnown {
			return name
		}
		if tier := tiers.findTier(area.Centre()); tier != 0 {
			name = strconv.FormatInt(tier, 10)
		}
		if len(known) < maxKnownAreas {
			known[area] = name
		}
		return name
	}
}
