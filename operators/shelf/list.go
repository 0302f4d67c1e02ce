package shelf

import (
	"cmp"
	"encoding/hex"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// CodeCursorInvalid refuses a question whose After is no page's Next.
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
		return hold.Key("unknown", gtin)
	}
	return hold.Key("sku", sku)
}

// zoneKey sorts zones as they are walked: aisle-2 before aisle-10, and the unknown zone last.
func zoneKey(zone string) string {
	if zone == "" {
		return hold.Key("unknown")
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
	return hold.Key("known", string(order))
}

func differenceKey(d *event.Difference) string {
	return zoneKey(d.Zone) + itemKey(d.SKU, d.GTIN) + hold.Key(d.Kind, d.Pool)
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
		return Page{}, operators.Rejectf(CodeCursorInvalid, "after is not the next of a page")
	}
	p := Page{TotalItems: int64(l.items.Count(r)), TotalDifferences: int64(l.differences.Count(r))}
	limit := int(min(cmp.Or(max(0, q.Limit), DefaultLimit), MaxLimit))
	switch {
	case q.Zone != "":
		p.Differences, p.Next = readRows(r, l.differences, zoneKey(q.Zone), string(from), limit)
	case q.Differences:
		p.Differences, p.Next = readRows(r, l.differences, "", string(from), limit)
	default:
		p.Items, p.Next = readRows(r, l.items, "", string(from), limit)
	}
	p.Next = hex.EncodeToString([]byte(p.Next))
	return p, nil
}

// readRows returns up to limit rows, and the key of the next if there are more.
func readRows[R any](r operators.Reader, t operators.Table[R], prefix, from string, limit int) (rows []R, next string) {
	t.ScanFrom(r, prefix, max(prefix, from), func(key string, row *R) bool {
		if len(rows) == limit {
			next = key
			return false
		}
		rows = append(rows, *row)
		return true
	})
	return rows, next
}
