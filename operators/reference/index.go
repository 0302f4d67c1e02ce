package reference

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

// Item is an SKU as it is found by its GTIN.
type Item struct {
	SKU string `v:"sku"`
}

// Owner is an employee as he is found by what he carries, or by where he works.
type Owner struct {
	Staff string `v:"staff"`
}

// Indexed is kept for each row of an index that a fact stands in, so that it is
// withdrawn when the fact says otherwise.
type Indexed struct {
	Since state.Time `v:"since"` // event time of the version that put it there
}

// ItemRows begins the rows of all SKUs with a GTIN, which may be a shorter one: of
// 8, 12 or 13 digits.
func ItemRows(gtin string) string {
	return hold.Key(strings.Repeat("0", max(0, 14-len(gtin))) + gtin)
}

// OwnerRows begins the rows of all employees who carry something.
func OwnerRows(i event.Identifier) string { return hold.Key(event.IdentifierKey(i)) }

// PostRows begins the rows of all employees of a role at a location. An identifier's
// key has a colon, this has none.
func PostRows(location, role string) string { return hold.Key("post", location, role) }

// FindItem looks up the SKU of a GTIN, the first of several.
func FindItem(r operators.Reader, items operators.Broadcast[Item], gtin string) (sku string) {
	items.Scan(r, ItemRows(gtin), func(_ string, i *Item) bool {
		sku = i.SKU
		return false
	})
	return sku
}

// IsStaff says whether a device or card is an employee's.
func IsStaff(r operators.Reader, owners operators.Broadcast[Owner], i event.Identifier) (staff bool) {
	owners.Scan(r, OwnerRows(i), func(string, *Owner) bool {
		staff = true
		return false
	})
	return staff
}

// itemRows lists where a product is found; the SKU at the end keeps two products
// with one GTIN apart.
func itemRows(e *event.Product) []string {
	if e.Deleted || e.GTIN == "" {
		return nil
	}
	return []string{ItemRows(e.GTIN) + e.SKU}
}

func ownerRows(e *event.Staff, level uint8) (rows []string) {
	if e.Deleted {
		return nil
	}
	if row := PostRows(e.Location, e.Role) + e.Staff; e.Location != "" && e.Role != "" && len(row) <= state.KeyLimitsAt(level).Row {
		rows = append(rows, row)
	}
	for _, i := range e.Own {
		if row := OwnerRows(i) + e.Staff; !slices.Contains(rows, row) {
			rows = append(rows, row)
		}
	}
	return rows
}

// index publishes value in these rows and withdraws it from all others that it was in.
func index[R any](o *Operator, c operators.Context, p operators.Publication[R], rows []string, value R) {
	var gone []string
	o.indexed.Scan(c, "", func(row string, _ *Indexed) bool {
		if !slices.Contains(rows, row) {
			gone = append(gone, row)
		}
		return true
	})
	for _, row := range gone {
		p.Withdraw(c, row)
		o.indexed.Delete(c, row)
	}
	for _, row := range rows {
		if _, there := o.indexed.Get(c, row); !there {
			p.Publish(c, row, value)
			o.indexed.Set(c, row, Indexed{Since: c.EventTime()})
		}
	}
}
