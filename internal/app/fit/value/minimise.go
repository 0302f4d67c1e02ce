package value

import (
	"cmp"
	"errors"
	"math"
	"slices"
)

// vertex is a corner of the simplex, with the function's value there.
type vertex struct {
	at    []float64
	value float64
}

// The search ends after patience steps that together gain no more than minGain.
const (
	firstEdge = 0.05
	minGain   = 1e-9
	patience  = 200
)

// findMinimum searches n dimensions from the origin for a local minimum of a function that is
// bounded below, as in Nelder and Mead, "A Simplex Method for Function Minimization" (1965).
func findMinimum(n int, f func([]float64) float64) ([]float64, error) {
	evaluate := func(at []float64) vertex {
		if value := f(at); !math.IsNaN(value) {
			return vertex{at, value}
		}
		return vertex{at, math.Inf(1)}
	}
	simplex := []vertex{evaluate(make([]float64, n))}
	best := simplex[0].value
	if math.IsInf(best, 0) {
		return nil, errors.New("no finite value to start from")
	}
	for i := range n {
		at := make([]float64, n)
		at[i] = firstEdge
		simplex = append(simplex, evaluate(at))
	}
	for idle := 0; idle < patience; idle++ {
		slices.SortStableFunc(simplex, func(a, b vertex) int { return cmp.Compare(a.value, b.value) })
		if simplex[0].value < best-minGain {
			best, idle = simplex[0].value, 0
		}
		moveSimplex(simplex, evaluate)
	}
	return simplex[0].at, nil
}

// moveSimplex replaces the worst vertex of a sorted simplex, or shrinks it towards the best.
func moveSimplex(simplex []vertex, evaluate func([]float64) vertex) {
	n := len(simplex) - 1
	centre, worst := make([]float64, n), simplex[n]
	for _, v := range simplex[:n] {
		for i, x := range v.at {
			centre[i] += x / float64(n)
		}
	}
	between := func(from, to []float64, share float64) vertex {
		at := make([]float64, n)
		for i := range at {
			at[i] = from[i] + share*(to[i]-from[i])
		}
		return evaluate(at)
	}
	reflected := between(centre, worst.at, -1)
	if reflected.value < worst.value {
		simplex[n] = reflected
	}
	switch {
	case reflected.value < simplex[0].value:
		if expanded := between(centre, worst.at, -2); expanded.value < reflected.value {
			simplex[n] = expanded
		}
	case reflected.value >= simplex[n-1].value:
		if contracted := between(centre, simplex[n].at, 0.5); contracted.value < simplex[n].value {
			simplex[n] = contracted
			return
		}
		for i := 1; i <= n; i++ {
			simplex[i] = between(simplex[0].at, simplex[i].at, 0.5)
		}
	}
}
