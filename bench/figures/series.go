package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// resultSet has the result of each measurement by name.
type resultSet map[string]*result

// series is one figure of each run, in the order of the rounds. It is never empty. Times are in milliseconds.
type series []float64

func (s series) median() float64 {
	sorted := slices.Sorted(slices.Values(s))
	return (sorted[(len(s)-1)/2] + sorted[len(s)/2]) / 2
}

// readSeries reads a figure from each run of a side. The path has the keys of nested objects, separated by dots.
// A figure is in microseconds if one of the keys says so, and is then converted.
func (all resultSet) readSeries(name, side, path string) (series, error) {
	r := all[name]
	if r == nil || len(r.Runs[side]) == 0 {
		return nil, fmt.Errorf("%s has no runs of %s", name, side)
	}
	var s series
	for i, text := range r.Runs[side] {
		var run any
		if err := json.Unmarshal(text, &run); err != nil {
			return nil, err
		}
		figure, ok := sumNumbers(followPath(run, path))
		if !ok {
			return nil, fmt.Errorf("%s: run %d of %s has no figure %s", name, i+1, side, path)
		}
		if strings.Contains(path, "_us") {
			figure /= 1000
		}
		s = append(s, figure)
	}
	return s, nil
}

// followPath returns nil if the path leads nowhere. In a list, a key selects the object whose "what" it is.
func followPath(value any, path string) any {
	for key := range strings.SplitSeq(path, ".") {
		switch parent := value.(type) {
		case map[string]any:
			value = parent[key]
		case []any:
			i := slices.IndexFunc(parent, func(item any) bool { return followPath(item, "what") == key })
			if i < 0 {
				return nil
			}
			value = parent[i]
		default:
			return nil
		}
	}
	return value
}

// sumNumbers returns a number, or the sum of a list of numbers, such as the CPU times of all nodes.
func sumNumbers(value any) (sum float64, ok bool) {
	list, isList := value.([]any)
	if !isList {
		list = []any{value}
	}
	for _, item := range list {
		number, isNumber := item.(float64)
		if !isNumber {
			return 0, false
		}
		sum += number
	}
	return sum, len(list) > 0
}
