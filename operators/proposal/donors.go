package proposal

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// A review in steps refills the most urgent few places in each round. For each of them it keeps [maxDonors] places of the same owner that have
// the longest cover, and as many that can spare most. So a place gets a transfer if any other could give one, but the donor may not be
// the one with the longest cover.

// RankedPlace is a place that a review keeps from step to step.
type RankedPlace struct {
	Key   string     `v:"key"`
	Cover state.Time `v:"cover"`
	Units int64      `v:"units"` // that it can spare
}

// Earmarked is what other places' shortages have earmarked of a donor, from passSum to passJudge.
type Earmarked struct {
	Review state.Time `v:"review"` // its start. A row of a review that was given up does not count
	Units  int64      `v:"units"`
}

// Bounds of one round. The bytes matter only if names are very long.
const (
	// Limit (reports): Stock pools that get restocking proposals for one SKU in one step, in a large chain.
	// Beyond (steps): Less urgent pools follow in later steps.
	maxNeedy      = 32
	maxNeedyBytes = 8 << 10
	maxDonorBytes = 32 << 10
)

// fitPlaces returns the first places whose keys have at most so many bytes, but at least one.
func fitPlaces(list []RankedPlace, bytes int) []RankedPlace {
	for i := range list {
		if bytes -= len(list[i].Key); bytes < 0 && i > 0 {
			return list[:i]
		}
	}
	return list
}

func (s *step) rankNeedy(needy []*place) {
	all := slices.Clone(s.review.Needy)
	for _, p := range needy {
		all = append(all, RankedPlace{Key: p.key, Cover: p.estimateCover()})
	}
	slices.SortStableFunc(all, func(a, b RankedPlace) int { return cmp.Compare(a.Cover, b.Cover) })
	s.review.Needy = fitPlaces(all[:min(len(all), maxNeedy)], maxNeedyBytes)
	s.review.HasMoreNeedy = s.review.HasMoreNeedy || len(s.review.Needy) < len(all)
}

func (s *step) noteEarmarks() {
	s.visitEarmarks(func(e Earmark) {
		s.o.earmarked.Set(s.c, e.Place, Earmarked{Review: s.now, Units: s.readEarmarked(e.Place) + e.Units})
	})
}

func (s *step) readEarmarked(key string) int64 {
	if row := s.o.earmarked.Stored(s.c, key); row != nil && row.Review == s.now {
		return row.Units
	}
	return 0
}

func (s *step) ownerOf(p RankedPlace) string {
	return cmp.Or(s.o.Locations.Get(s.c, operators.SplitRowKey(p.Key)[0]), undescribed).Owner
}

// rankDonors takes the earmarks of the step's places, and keeps the best donors for the needy.
func (s *step) rankDonors() {
	wanted := map[string]int{} // by owner
	for _, p := range s.review.Needy {
		wanted[s.ownerOf(p)] += maxDonors
	}
	all, hasEarmarks := slices.Clone(s.review.Donors), s.o.earmarked.HasRows(s.c)
	for i := range s.places {
		p, earmarked := &s.places[i], int64(0)
		if hasEarmarks {
			earmarked = s.readEarmarked(p.key)
			s.o.earmarked.Delete(s.c, p.key)
		}
		if len(wanted) == 0 || wanted[s.locationOf(p).Owner] == 0 {
			continue
		}
		if spare := s.countSpare(p, earmarked); spare > 0 {
			all = append(all, RankedPlace{Key: p.key, Cover: p.estimateCover(), Units: spare})
		}
	}
	s.review.Donors = fitPlaces(s.keepBestDonors(all, wanted), maxDonorBytes)
}

// keepBestDonors keeps so many of each owner by their units, and as many by their cover. It returns the longest cover first.
func (s *step) keepBestDonors(all []RankedPlace, wanted map[string]int) []RankedPlace {
	owners, isKept := map[string]string{}, map[string]bool{} // by key
	for _, p := range all {
		owners[p.Key] = s.ownerOf(p)
	}
	keepFirst := func(compare func(a, b RankedPlace) int) {
		slices.SortFunc(all, func(a, b RankedPlace) int { return cmp.Or(compare(a, b), cmp.Compare(a.Key, b.Key)) })
		taken := map[string]int{}
		for _, p := range all {
			owner := owners[p.Key]
			taken[owner]++
			isKept[p.Key] = isKept[p.Key] || taken[owner] <= wanted[owner]
		}
	}
	keepFirst(func(a, b RankedPlace) int { return cmp.Compare(b.Units, a.Units) })
	keepFirst(func(a, b RankedPlace) int {
		return cmp.Or(cmp.Compare(b.Cover, a.Cover), cmp.Compare(b.Units, a.Units))
	})
	return slices.DeleteFunc(all, func(p RankedPlace) bool { return !isKept[p.Key] })
}

// refillNeedy ends a round. After the last, it also judges the prices.
func (s *step) refillNeedy() {
	r := &s.review
	s.refillRanked(r.Needy, r.Donors)
	s.reportSeen((*appraisal).addPlaces)
	r.Refilled += int64(len(r.Needy))
	if r.HasMoreNeedy && r.Refilled < maxOpened {
		r.Pass, s.sums, s.usualDemands = passSum, nil, 0
	} else {
		if r.HasMoreNeedy {
			s.reviewBy(s.c.LogTime() + state.Second)
		}
		s.reviewPrices()
		s.reportSeen((*appraisal).addRepricings)
		r.Pass = passDemands
	}
	r.Needy, r.Donors, r.HasMoreNeedy = nil, nil, false
}

func (s *step) refillRanked(needy, donors []RankedPlace) {
	var keys []string
	for _, p := range slices.Concat(needy, donors) {
		keys = append(keys, p.Key)
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	s.reloadPlaces(s.readStock(keys...))
	findPlace := func(p RankedPlace) *place {
		i, _ := slices.BinarySearch(keys, p.Key)
		return &s.places[i]
	}
	byOwner := map[string][]*place{}
	for _, ranked := range donors {
		p := findPlace(ranked)
		owner := s.locationOf(p).Owner
		p.spare, byOwner[owner] = ranked.Units, append(byOwner[owner], p)
	}
	for _, ranked := range needy {
		if p := findPlace(ranked); s.isNeedy(p) { // the policy may have changed since
			s.refillPlace(p, byOwner[s.locationOf(p).Owner])
		}
	}
}
