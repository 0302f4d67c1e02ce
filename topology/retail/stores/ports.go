package stores

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// Feature is all that is learned from tags.
// Other features connect to these ports; see [topology.Feature].
type Feature struct {
	Tag      tagPorts
	Checkout checkoutPorts
	Gate     gatePorts
}

type tagPorts struct {
	Sighted operators.In[event.TagSighted]
}

type checkoutPorts struct {
	Marked operators.In[event.TagMarked]
}

type gatePorts struct {
	Booked operators.In[event.GoodsBooked]
	Heard  operators.Publication[reference.Gate]
}

func (s *stages) exportPorts() Feature {
	return Feature{
		Tag:      tagPorts{Sighted: s.tag.Sighted},
		Checkout: checkoutPorts{Marked: s.checkout.Marked},
		Gate:     gatePorts{Booked: s.gate.Booked, Heard: s.gate.Heard},
	}
}
