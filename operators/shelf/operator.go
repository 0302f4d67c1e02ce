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
	Changed operators.In[event.PresenceChanged]
	Listed  operators.In[event.ShelfItem]
	Tallied operators.In[event.Tally]
	Closed  operators.In[event.CountScope]

	Seen         operators.Out[event.ItemSeen]         // key SKU
	Counted      operators.Out[event.ItemCounted]      // key SKU
	Compared     operators.Out[event.ItemCompared]     // key session, for GTINs without a product
	Distributed  operators.Out[event.CountDistributed] // key session
	RequestIndex operators.Out[event.IndexRequested]

	Products operators.Broadcast[event.Product]
	Items    operators.Broadcast[reference.Item]

	Shelf operators.Query[Question, ShelfAnswer]

	list
	present       presenceStore
	joins         operators.Table[Join]         // by GTIN
	unknown       operators.Table[Unknown]      // by GTIN
	categories    operators.Table[Mark]         // of which a tag was seen
	tallies       operators.Table[event.Tally]  // by session, item as its tags name it, and zone
	distributions operators.Table[Distribution] // by session

	joinTimer operators.Timer // id: the next unknown GTIN to look up
	stepTimer operators.Timer // id: session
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
	maxRows = 1 << 24
	// stepPause lets orders pass between the steps of long work.
	stepPause = state.Second / 100
)

// Declare implements [operators.Operator].
func (o *Operator) Declare(d *operators.Declaration) {
	bound := operators.MaxRows(maxRows)
	o.declareTables(d, bound)
	o.present.declareTables(d, bound)
	o.joins = operators.Keeps[Join](d, "joins", bound)
	o.unknown = operators.Keeps[Unknown](d, "unknown", bound)
	o.categories = operators.Keeps[Mark](d, "categories", bound)
	o.tallies = operators.Keeps[event.Tally](d, "tallies", operators.Lifetime(tagsKept))
	o.distributions = operators.Keeps[Distribution](d, "distributions", operators.Lifetime(tagsKept))

	o.Seen = operators.Emits[event.ItemSeen](d, "item.seen")
	o.Counted = operators.Emits[event.ItemCounted](d, "item.counted")
	o.Compared = operators.Emits[event.ItemCompared](d, "item.compared")
	o.Distributed = operators.Emits[event.CountDistributed](d, "count.distributed")
	o.RequestIndex = operators.Emits[event.IndexRequested](d, "index.requested")

	o.Changed = operators.On(d, "presence.changed", o.updatePresence)
	o.Listed = operators.On(d, "item.listed", o.listItem)
	o.Tallied = operators.On(d, "count.tallied", o.recordTally)
	o.Closed = operators.On(d, "count.closed", o.beginDistribution)

	o.Products = operators.Reads[event.Product](d, "products")
	o.Items = operators.Reads[reference.Item](d, "items")
	o.joinTimer = operators.OnTimer(d, "join", operators.LogClock, o.joinProducts)
	o.stepTimer = operators.OnTimer(d, "step", operators.LogClock, o.distributeCount)
	o.Shelf = operators.Answers(d, "shelf", o.answerShelf)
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
