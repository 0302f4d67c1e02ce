package client

import (
	"time"

	"anabranch.dev/state"
)

// These outputs have no struct in package event. The structs of feature.off and worklist.suggested are copies, because
// their operators' packages link the policy compiler. TestClientDecodesEveryOutput keeps the copies equal.

// DeadLetter ("message.dead_lettered") reports an event or internal message that could not be applied. See
// docs/reference/topics/dead-letters.md.
type DeadLetter struct {
	Reason    string            `json:"reason"`     // the code
	Stage     string            `json:"stage"`      // the stage in which the message failed
	Failed    string            `json:"failed"`     // the message's type
	FailedKey string            `json:"failed_key"` // the message's key
	Origin    DeadLetterOrigin  `json:"origin"`
	Hash      []byte            `json:"hash"`   // the keyed hash of a record that could not be decoded
	Fields    map[string]string `json:"fields"` // values that help you find the event
}

// DeadLetterOrigin is the input event that led to a dead letter.
type DeadLetterOrigin struct {
	Cause
	TopicID string    `json:"topic_id"`
	Index   int64     `json:"index"` // the event's position in its batch
	Time    time.Time `json:"time"`
}

// FeatureOff ("feature.off") reports that an event was sent for a disabled feature.
type FeatureOff struct {
	Feature   string `v:"feature"`    // the feature's name
	EventType string `v:"event_type"` // the type of the event that was sent
	Effect    string `v:"effect"`     // what does not happen while the feature is off
	Command   string `v:"command"`    // the command that enables the feature
	// If set, no further `feature.off` is published for this event type before this time.
	QuietUntil state.Time `v:"quiet_until"`
}

// Worklist ("worklist.suggested") lists a location's proposals for one day, ranked by money at stake. See
// docs/reference/features/worklists.md.
type Worklist struct {
	Location      string             `v:"location"`       // the location, or `head-office` for price proposals
	Day           string             `v:"day"`            // the location's local day
	Currency      string             `v:"currency"`       // the currency of all amounts outside `lines`
	Stake         state.Decimal      `v:"stake"`          // the money at stake in all items
	Spend         state.Decimal      `v:"spend"`          // the total cost of goods for all items
	MaxItems      int64              `v:"max_items"`      // the daily item limit
	MaxSpend      state.Decimal      `v:"max_spend"`      // the daily budget for goods; 0 means unlimited
	AcceptedItems int64              `v:"accepted_items"` // the number of items accepted on this day, which counts towards `max_items`
	AcceptedSpend state.Decimal      `v:"accepted_spend"` // the accepted items' cost of goods, which counts towards `max_spend`
	Items         []WorklistItem     `v:"items"`          // the tasks, highest `stake` first
	LeftOut       []WorklistOmission `v:"left_out"`       // the proposals that are not on the list, by reason
}

// WorklistItem is one thing to do: all transfers from one location, or another proposal for one SKU.
type WorklistItem struct {
	Kind     string         `v:"kind"`     // `transfer`, `replenish`, `add`, `deepen`, `remove`, `price_up` or `price_down`
	From     string         `v:"from"`     // for a combined transfer, the sending location
	SKU      string         `v:"sku"`      // the product; empty for a transfer
	Query    string         `v:"query"`    // instead of an SKU, the text of searches that found nothing
	Stake    state.Decimal  `v:"stake"`    // the money at stake
	Spend    state.Decimal  `v:"spend"`    // the cost of the goods
	Unpriced bool           `v:"unpriced"` // true if a line is missing a price or exchange rate, and so counts as 0
	Lines    []WorklistLine `v:"lines"`    // the proposals
}

// WorklistLine is one proposal.
type WorklistLine struct {
	SKU        string        `v:"sku"`        // the product
	Query      string        `v:"query"`      // instead of an SKU, the text of searches that found nothing
	Pool       string        `v:"pool"`       // the pool that the proposal is for
	FromPool   string        `v:"from_pool"`  // for a transfer, the sending pool
	Campaign   string        `v:"campaign"`   // the campaign for which a price should change
	Quantity   int64         `v:"quantity"`   // the units to be moved, bought, repriced or cleared
	Decimals   int64         `v:"decimals"`   // 3 for weighed goods, whose quantity is in thousandths, and otherwise 0
	Price      state.Decimal `v:"price"`      // the current price, or 0 if none is known
	Suggested  state.Decimal `v:"suggested"`  // the new price
	Stake      state.Decimal `v:"stake"`      // the money at stake
	Currency   string        `v:"currency"`   // the currency of this line's amounts
	Confidence string        `v:"confidence"` // `low`, `medium` or `high`, or empty if none is stated
}

// WorklistOmission counts the proposals that are not on a list for one reason.
type WorklistOmission struct {
	Reason    string        `v:"reason"`    // why the proposals were omitted
	Proposals int64         `v:"proposals"` // the number of omitted proposals
	Stake     state.Decimal `v:"stake"`     // the money at stake; 0 for accepted, declined or unranked proposals
}
