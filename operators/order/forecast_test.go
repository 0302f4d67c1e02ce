package order_test

import (
	"slices"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

// The engine asks before anything has validated the event, and does not recover from a panic.
func TestForecastTakesAnyEvent(t *testing.T) {
	for name, tt := range map[string]struct {
		event state.Visitable
		want  []string
	}{
		"another event":  {&event.OrderDecided{}, nil},
		"an empty order": {&event.OrderPlaced{}, nil},
		"empty fields": {
			&event.OrderPlaced{Lines: make([]event.Line, 1), Customer: make([]event.Identifier, 2)},
			[]string{"", ":"},
		},
		"many lines": {
			&event.OrderPlaced{Lines: slices.Repeat([]event.Line{{SKU: "a"}}, 1000)},
			[]string{"a", "a", "a", "a"},
		},
		"unknown types of identifiers": {
			&event.OrderPlaced{Customer: []event.Identifier{{Type: "y", Value: "1"}, {Type: "x", Value: "\xff"}}},
			[]string{"x:\xff"},
		},
	} {
		var got []string
		new(order.Allocation).ForecastKeys(tt.event, func(_ *operators.OutPort, key string) { got = append(got, key) })
		if !slices.Equal(got, tt.want) {
			t.Errorf("ForecastKeys(%s) named %q; want %q", name, got, tt.want)
		}
	}
}
