package event

import "anabranch.dev/state"

// OutputsPolicy switches the optional state topics on. Each new version republishes the topics that it enables. See
// docs/reference/topics/state-topics.md.
type OutputsPolicy struct {
	// Whether each location's open work on each order is published to `retail.fulfilment-orders`.
	FulfilmentOrders bool `v:"fulfilment_orders"`
	// How long a finished fulfilment order stays on its topic before a tombstone deletes it; 1 second to 30 days.
	KeepFinished state.Time `v:"keep_finished_us"`
	// Whether each customer's current state is published to `retail.customer-states`.
	CustomerStates bool `v:"customer_states"`
}

// DefaultOutputsPolicy returns the built-in policy.
func DefaultOutputsPolicy() *OutputsPolicy { return &OutputsPolicy{KeepFinished: 7 * state.Day} }

func (p *OutputsPolicy) listNeededTopics() (topics []string) {
	if p.FulfilmentOrders {
		topics = append(topics, "fulfilment-orders")
	}
	if p.CustomerStates {
		topics = append(topics, "customer-states")
	}
	return topics
}
