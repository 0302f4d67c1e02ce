package placeset

import (
	"slices"

	"anabranch.dev/operators"
)

// Registry numbers locations, under the one key [RegistryKey].
type Registry struct {
	Asked   operators.In[NumbersRequested] `name:"numbers.asked" call:"assignNumbers" since:"feature.PlaceSearch"`
	Numbers operators.Publication[Number]  `name:"place_numbers" since:"feature.PlaceSearch"` // row: location

	next operators.Table[Number] `name:"next" rows:"1"`
}

// RegistryKey is the key of the [Registry].
const RegistryKey = "places"

// MaxNumbered bounds the numbers, since a stock event may name any location.
//
// No limit: an order asks for the stock of every further location that has its goods. That is slower, and gives the same decision.
const MaxNumbered = 1 << 16

// NumbersRequested ("numbers.asked", SKU → registry) names locations that have no number yet, each once. The answer is the broadcast.
type NumbersRequested struct {
	Locations []string `v:"locations"`
	IsOverdue bool     `v:"is_overdue"` // the asker's group may have lost the broadcast in a recovery, so it is sent again
}

// Number is a location's number.
type Number struct {
	Number int64 `v:"number"`
}

func (o *Registry) assignNumbers(c operators.Context, e *NumbersRequested) error {
	next, _ := o.next.Get(c, "")
	first := next
	for _, location := range slices.Compact(slices.Sorted(slices.Values(e.Locations))) {
		switch known := o.Numbers.Get(c, location); {
		case known == nil && next.Number < MaxNumbered:
			o.Numbers.Publish(c, location, next)
			next.Number++
		case known != nil && e.IsOverdue:
			o.Numbers.Publish(c, location, *known)
		}
	}
	if next != first {
		o.next.Set(c, "", next)
	}
	return nil
}
