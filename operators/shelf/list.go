package shelf

import (
	"cmp"
	"encoding/hex"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// CodeCursorInvalid refuses a question whose After is no page's Next.
//
// Dead letter: In a shelf or count session lookup, `after` is not the `next` cursor of an earlier page. Occurs only in
// API responses.
// Remedy: Begin at the first page.
const CodeCursorInvalid = "cursor_invalid"

// stepRows is how many rows one call works through.
const stepRows = 256

// list keeps items in the order of their SKUs, and their differences in the order of zones.
type list struct {
	items       operators.Table[event.ShelfItem]  // by itemKey
	differences operators.Table[event.Difference] // by differenceKey
}

func (l *list) declareTables(d *operators.Declaration, bound operators.Bound) {
	l.items = operators.Keeps[event.ShelfItem](d, "items", bound)
	l.differences = operators.Keeps[event.Difference](d, "differences", bound)
}

// itemKey names an item by its SKU or else by its GTIN, which sorts last.
func itemKey(sku, gtin string) string {
	if sku == "" {
		return operators.RowKey("unknown", gtin)
	}
	return operators.RowKey("sku", sku)
}

// zoneKey sorts zones as they are walked: aisle-2 before aisle-10, and the unknown zone last.
// For that, each run of digits follows its length, up to 9: aisle-2 becomes aisle-12, and aisle-10 becomes aisle-210.
func zoneKey(zone string) string {
	if zone == "" {
		return operators.RowKey("unknown")
	}
	var order []byte
	for i := 0; i < len(zone); {
		end := i
		for end < len(zone) && '0' <= zone[end] && zone[end] <= '9' {
			end++
		}
		if end > i {
			order = append(order, '0'+byte(min(end-i, 9)))
		}
		end = max(end, i+1)
		order, i = append(order, zone[i:end]...), end
	}
	return operators.RowKey("known", string(order))
}

func differenceKey(d *event.Difference) string {
	return zoneKey(d.Zone) + itemKey(d.SKU, d.GTIN) + operators.RowKey(d.Kind, d.Pool)
}

// putItem stores an item, which must not be changed afterwards.
func (l *list) putItem(c operators.Context, item *event.ShelfItem) {
	key := itemKey(item.SKU, item.GTIN)
	l.removeDifferences(c, key)
	l.items.Put(c, key, item)
	for _, d := range item.Differences {
		l.differences.Set(c, differenceKey(&d), d)
	}
}

func (l *list) removeItem(c operators.Context, key string) {
	l.removeDifferences(c, key)
	l.items.Delete(c, key)
}

func (l *list) removeDifferences(c operators.Context, key string) {
	if item := l.items.Stored(c, key); item != nil {
		for i := range item.Differences {
			l.differences.Delete(c, differenceKey(&item.Differences[i]))
		}
	}
}

func (l *list) readPage(r operators.Reader, q *Question) (Page, error) {
	from, err := hex.DecodeString(q.After)
	if err != nil {
		return Page{}, operators.Rejectf(CodeCursorInvalid, "after is not a valid cursor; use the value of next from the previous page")
	}
	p := Page{TotalItems: int64(l.items.Count(r)), TotalDifferences: int64(l.differences.Count(r))}
	limit := int(min(cmp.Or(max(0, q.Limit), DefaultLimit), MaxLimit))
	switch {
	case q.Zone != "":
		p.Differences, p.Next = l.differences.Page(r, zoneKey(q.Zone), string(from), limit)
	case q.Differences:
		p.Differences, p.Next = l.differences.Page(r, "", string(from), limit)
	default:
		p.Items, p.Next = l.items.Page(r, "", string(from), limit)
	}
	p.Next = hex.EncodeToString([]byte(p.Next))
	return p, nil
}

// Question asks a location ("shelf") or a session ("count") for one page of its items or differences.
type Question struct {
	Differences bool   `v:"differences" doc:"list discrepancies by zone instead of items by SKU"`
	Zone        string `v:"zone" maxLength:"1024" doc:"only discrepancies in this zone"`
	After       string `v:"after" pattern:"^([0-9a-f]{2})*$" doc:"cursor: the previous page's next value"`
	Limit       int64  `v:"limit" minimum:"1" maximum:"1000" default:"100"` // 0: [DefaultLimit]; at most [MaxLimit]
}

// Sizes of a page.
const (
	DefaultLimit = 100
	// Limit (api): Items per page of a shelf or count session lookup.
	// Beyond (refusal): A larger `limit` gets 422 `bad_parameter`.
	MaxLimit = 1000
)

// Page is a part of the items or of the differences.
type Page struct {
	TotalItems       int64              `v:"total_items"`       // the number of items on all pages
	TotalDifferences int64              `v:"total_differences"` // the number of differences on all pages
	Items            []event.ShelfItem  `v:"items"`             // this page's items
	Differences      []event.Difference `v:"differences"`       // this page's differences
	Next             string             `v:"next"`              // empty: the last page
}

// ShelfAnswer is a location as it is now.
type ShelfAnswer struct {
	Location string `v:"location"`
	Page     Page   `v:"page"` // one page of the location's items and differences
}

// CountAnswer is a session and what it found.
type CountAnswer struct {
	Count Count `v:"count"` // the count session
	Page  Page  `v:"page"`  // one page of the count's items and differences
}

// Count is the state of a session.
type Count struct {
	Session  string     `v:"session"` // the count session's id
	Status   string     `v:"status"`  // how far the count has progressed
	Location string     `v:"location"`
	Zones    []string   `v:"zones"`   // the zones to count; empty means the whole location
	Readers  []string   `v:"readers"` // the handhelds whose reads belong to the session even if they don't name it
	Started  state.Time `v:"started"` // when the count started
	Ended    state.Time `v:"ended"`   // when the count ended

	Tags         int64 `v:"tags"`         // each once
	Unidentified int64 `v:"unidentified"` // tags with neither a GTIN nor a tag fact
	Outside      int64 `v:"outside"`      // tags in zones that the session does not name
	Late         int64 `v:"late"`         // tags that came after it had closed
	Booked       int64 `v:"booked"`       // SKUs whose book it changed
	Skipped      int64 `v:"skipped"`      // SKUs that could not be compared, as after a newer count

	Packaging int64 `v:"packaging" since:"feature.CountLeftOut"` // tags of cases, pallets and components, which are no units
	Sold      int64 `v:"sold" since:"feature.CountLeftOut"`      // tags that were sold before they were seen

	// The share of the expected tags that it has read, or 0 until it is done.
	ReadRate state.Decimal `v:"read_rate" since:"feature.CountEvidence" rare:"true"`
	// True if it has skipped a part of its scope, or an upload was lost.
	IsIncomplete bool     `v:"incomplete" since:"feature.CountEvidence" rare:"true"`
	Uncovered    []string `v:"uncovered_zones" since:"feature.CountEvidence" rare:"true"` // as far as they are known
	Unjudged     int64    `v:"unjudged" since:"feature.CountEvidence" rare:"true"`        // SKUs whose missed tags lie there
}

// Statuses of a session.
const (
	StatusWaiting   = "waiting" // for its start
	StatusOpen      = "open"
	StatusEnding    = "ending" // it waits for the last batches
	StatusComparing = "comparing"
	StatusDone      = "done"
	StatusCancelled = "cancelled"
	StatusAbandoned = "abandoned" // never started or never ended
	StatusEmpty     = "empty"     // a whole location without one tag: the batches were lost
)
