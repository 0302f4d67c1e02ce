package main

import "fmt"

// Parts of the store benchmark.
const (
	partExits  = "exits"
	partCounts = "counts"
	partVisits = "visits"
)

// storeComparison holds the results of the stores that a part needs. The others are nil.
type storeComparison struct {
	part string // empty for all

	noisy, clean              *storeResult
	wrongBook, hardTags, deep *storeResult
}

// storeResult is one store at both levels.
type storeResult struct {
	history           *storeHistory
	current, baseline *storeScore
}

// storeScore has the scores that apply to a store. The others are nil.
type storeScore struct {
	exits      *exitScore
	counts     *countScore
	visits     *visitScore
	rejections map[rejection]int
}

func (c *storeComparison) hasPart(part string) bool { return c.part == "" || c.part == part }

// compareStores runs one part, or all parts if part is empty.
func compareStores(seed uint64, part string) (*storeComparison, error) {
	c := &storeComparison{part: part}
	noisy := noisyStore
	switch part {
	case partExits, partCounts:
		noisy = noisy.withoutPhones()
	case partVisits:
		noisy = noisy.withPhonesOnly()
	}
	for _, run := range []struct {
		isNeeded bool
		scenario scenario
		result   **storeResult
	}{
		{true, noisy, &c.noisy},
		{c.hasPart(partExits), cleanStore, &c.clean},
		{c.hasPart(partCounts), wrongBookStore, &c.wrongBook},
		{c.hasPart(partCounts), hardTagStore, &c.hardTags},
		{c.hasPart(partCounts), deepStore, &c.deep},
	} {
		if !run.isNeeded {
			continue
		}
		var err error
		if *run.result, err = runStore(seed, run.scenario); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func runStore(seed uint64, s scenario) (r *storeResult, err error) {
	r = &storeResult{history: generateStore(seed, s)}
	if r.current, err = scoreStore(currentLevel, r.history); err != nil {
		return nil, err
	}
	if r.baseline, err = scoreStore(baselineLevel, r.history); err != nil {
		return nil, err
	}
	return r, nil
}

func scoreStore(level uint64, h *storeHistory) (*storeScore, error) {
	o, err := observeStore(level, h)
	if err != nil {
		return nil, fmt.Errorf("%q at level %d: %w", h.name, level, err)
	}
	score := &storeScore{rejections: o.rejections}
	if h.departures > 0 && !h.isOnlyCounted {
		score.exits = scoreExits(h, o)
	}
	if len(h.counts) > fifthCountDay {
		score.counts = scoreCounts(h, o)
	}
	if h.hasPhones {
		score.visits = scoreVisits(h, o)
	}
	return score, nil
}

func (c *storeComparison) listResults() (results []*storeResult) {
	for _, r := range []*storeResult{c.noisy, c.clean, c.wrongBook, c.hardTags, c.deep} {
		if r != nil {
			results = append(results, r)
		}
	}
	return results
}
