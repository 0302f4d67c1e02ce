// Package media computes how much each medium contributes to purchases, from the paths that people took.
//
// The paths are read as a Markov chain of first order. A medium's removal effect is the share of
// all purchases that would be lost if every path ended on reaching it. Start at [Chain].
package media

import "slices"

// Chain counts steps between media. Its zero value is empty.
type Chain struct {
	Media []string // state i+1 is medium i, and state 0 is the start

	steps  map[[2]int]float64
	visits map[int]float64
	bought map[int]float64 // right after a state
}

// AddPath counts the people who met some media in this order, and then did or did not buy.
func (c *Chain) AddPath(media []string, bought, left int64) {
	people, at := float64(bought+left), 0
	if people == 0 {
		return
	}
	if c.steps == nil {
		c.steps, c.visits, c.bought = map[[2]int]float64{}, map[int]float64{}, map[int]float64{}
	}
	c.visits[at] += people
	for _, name := range media {
		next := slices.Index(c.Media, name) + 1
		if next == 0 {
			c.Media = append(c.Media, name)
			next = len(c.Media)
		}
		c.steps[[2]int{at, next}] += people
		c.visits[next] += people
		at = next
	}
	c.bought[at] += float64(bought)
}

// ComputeRemovalEffects returns that of each of the Media, or nil if nobody has bought.
//
// The purchases that are lost without a medium are those of the people who reach it, so its effect is
// P(reach it) · P(buy from there) / P(buy). All three follow exactly from the expected visits.
func (c *Chain) ComputeRemovalEffects() (effects []float64) {
	visits := c.expectVisits()
	buyFrom := func(from int) (chance float64) {
		for state, times := range visits[from] {
			chance += times * c.bought[state] / c.visits[state]
		}
		return chance
	}
	for state := 1; state < len(visits) && buyFrom(0) > 0; state++ {
		effects = append(effects, visits[0][state]/visits[state][state]*buyFrom(state)/buyFrom(0))
	}
	return effects
}

// expectVisits returns how often a person who is in one state is expected in each: the inverse of I − Q, where Q
// has the chances of the steps. Every path ends, so Gauss-Jordan elimination meets no zero on the diagonal.
func (c *Chain) expectVisits() [][]float64 {
	m := make([][]float64, len(c.visits))
	for from := range m {
		m[from] = make([]float64, len(m))
		for to := range m {
			m[from][to] = -c.steps[[2]int{from, to}] / c.visits[from]
		}
		m[from][from]++
	}
	for k, pivot := range m {
		scale := pivot[k]
		pivot[k] = 1
		for j := range pivot {
			pivot[j] /= scale
		}
		for i, row := range m {
			if factor := row[k]; i != k {
				row[k] = 0
				for j := range row {
					row[j] -= factor * pivot[j]
				}
			}
		}
	}
	return m
}
