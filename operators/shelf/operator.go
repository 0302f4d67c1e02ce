package shelf

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Operator keeps the shelves of one location, its key.
type Operator struct {
	Changed operators.In[event.PresenceChanged] `name:"presence.changed" call:"updatePresence"`
	Listed  operators.In[event.ShelfItem]       `name:"item.listed" call:"listItem"`
	Tallied operators.In[event.Tally]           `name:"count.tallied" call:"recordTally"`
	Closed  operators.In[event.CountScope]      `name:"count.closed" call:"beginDistribution"`

	Seen         operators.Out[event.ItemSeen]         `name:"item.seen"`         // key SKU
	Counted      operators.Out[event.ItemCounted]      `name:"item.counted"`      // key SKU
	Compared     operators.Out[event.ItemCompared]     `name:"item.compared"`     // key session, for GTINs without a product
	Distributed  operators.Out[event.CountDistributed] `name:"count.distributed"` // key session
	RequestIndex operators.Out[event.IndexRequested]   `name:"index.requested"`

	DeletionChanged   operators.In[reference.DeletionChanged]  `name:"deletion.changed" call:"forwardDeletion" since:"feature.UnfitPlaces"`
	DeletionForwarded operators.Out[reference.DeletionChanged] `name:"deletion.changed" since:"feature.UnfitPlaces"` // key SKU

	Rated       operators.In[event.CountRated]  `name:"count.rated" call:"learnReadRate" since:"feature.CountEvidence"`
	RateLearned operators.Out[event.CountRated] `name:"count.rated" since:"feature.CountEvidence"` // key location

	Products operators.Broadcast[event.Product]  `name:"products"`
	Items    operators.Broadcast[reference.Item] `name:"items"`

	Shelf operators.Query[Question, ShelfAnswer] `name:"shelf" call:"answerShelf" route:"/v1/shelves/{location}" help:"A location's RFID tag counts, compared with system inventory"`

	list
	present       presenceStore                 `opts:"part"`
	joins         operators.Table[Join]         `name:"joins" rows:"maxRows"`              // by GTIN
	unknown       operators.Table[Unknown]      `name:"unknown" rows:"maxRows"`            // by GTIN
	categories    operators.Table[Mark]         `name:"categories" rows:"maxRows"`         // of which a tag was seen
	tallies       operators.Table[event.Tally]  `name:"tallies" lifetime:"tagsKept"`       // by session, item as its tags name it, and zone
	distributions operators.Table[Distribution] `name:"distributions" lifetime:"tagsKept"` // by session

	readRate operators.Table[event.CountRated] `name:"read_rate" rows:"1"`

	joinSteps  operators.Steps `name:"join" call:"joinProducts" bound:"stepRows" pause:"stepPause"`    // id: the next unknown GTIN to look up
	countSteps operators.Steps `name:"step" call:"distributeCount" bound:"stepRows" pause:"stepPause"` // id: session

	deletionSteps operators.Steps `name:"deletion" call:"notifySKUs" bound:"stepRows" pause:"stepPause"` // id: the next item
}

// Mark is a row that only needs to exist.
type Mark struct {
	Since state.Time `v:"since"`
}

// Join is the SKU that a GTIN's tags were last counted for.
type Join struct {
	SKU string `v:"sku"`
}

const (
	// maxRows bounds each table of a location.
	//
	// Limit (stores): Distinct items in one location's RFID shelf view.
	// Beyond (refusal): The event is rejected with `too_many_rows`.
	maxRows = 1 << 24
	// stepPause lets orders pass between the steps of long work.
	stepPause = state.Second / 100
)

func (o *Operator) declareMore(d *operators.Declaration) {
	o.declareTables(d, operators.MaxRows(maxRows))
}

func (o *Operator) listItem(c operators.Context, e *event.ShelfItem) error {
	if o.items.Count(c) == o.unknown.Count(c) { // the location's first SKU
		o.RequestIndex.Emit(c, censusKey, &event.IndexRequested{Location: c.Key()})
	}
	o.putItem(c, e)
	return nil
}

func (o *Operator) answerShelf(r operators.Reader, q *Question) (*ShelfAnswer, error) {
	page, err := o.readPage(r, q)
	if err != nil || page.TotalItems == 0 {
		return nil, err
	}
	for i := range page.Items {
		if item := &page.Items[i]; item.SKU != "" {
			item.GTIN = o.findGTIN(r, item.SKU)
		}
	}
	return &ShelfAnswer{Location: r.Key(), Page: page}, nil
}

func (o *Operator) updatePresence(c operators.Context, e *event.PresenceChanged) error {
	if e.SKU == "" && e.GTIN == "" {
		return nil
	}
	o.present.storeCount(c, e)
	if sku := o.joinItem(c, e.SKU, e.GTIN); sku != "" {
		o.sendPresence(c, sku)
	} else {
		o.listUnknown(c, e.GTIN, nil)
	}
	return nil
}

// findGTIN returns the 14 digits whose tags count for an SKU, or "".
func (o *Operator) findGTIN(r operators.Reader, sku string) string {
	p := o.Products.Get(r, sku)
	if p == nil || p.GTIN == "" || reference.FindCachedItem(r, o.Items, p.GTIN) != sku {
		return ""
	}
	return event.PadGTIN(p.GTIN)
}

func (o *Operator) sendPresence(c operators.Context, sku string) {
	o.Seen.Emit(c, sku, o.sumPresence(c, itemKey(sku, ""), itemKey("", o.findGTIN(c, sku))))
}

// sumPresence adds up the buckets of items.
func (o *Operator) sumPresence(r operators.Reader, items ...string) *event.ItemSeen {
	seen := &event.ItemSeen{Location: r.Key()}
	for _, item := range items {
		for _, p := range o.present.listCounts(r, item) {
			seen.Zones = event.AddTags(seen.Zones, event.ZoneTags{Zone: p.Zone, Pool: p.Pool, Tags: p.Tags})
			if p.Role != event.RoleFitting && !slices.Contains(seen.Shelved, p.Pool) {
				seen.Shelved = append(seen.Shelved, p.Pool)
			}
		}
	}
	return seen
}
