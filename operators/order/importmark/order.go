package importmark

import (
	"errors"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/terms"
)

// Every imported order has the first of these rows, with the details of the file that came first. An open one has both.
const (
	rowPlaced = "history"
	rowOpen   = "open"
)

// MarkPlacement marks an order, whether it is past or open.
func (b *Book) MarkPlacement(c operators.Context, e *event.OrderImported) error {
	if mark := b.Rows.Stored(c, rowPlaced); mark != nil && e.Placed.Reopen && mark.Time != c.EventTime() {
		return operators.Rejectf(CodeImportConflict, "order %s can't be reopened by an import; import only its last version", c.Key())
	}
	return b.markOrder(c, rowPlaced, terms.HashLines(e.Placed.Lines), e)
}

// MarkOpenLines marks what an open order has reserved, shipped and cancelled.
func (b *Book) MarkOpenLines(c operators.Context, e *event.OrderImported) error {
	return b.markOrder(c, rowOpen, hashOpenLines(e), e)
}

func (b *Book) markOrder(c operators.Context, row string, content uint64, e *event.OrderImported) error {
	buyer := identity.BuyerIdentifiers(e.Placed.Customer, e.Placed.PaymentToken)
	sent := Mark{Time: c.EventTime(), Content: content, Details: describeOrder(c.Key(), e, buyer)}
	stored := b.Rows.Stored(c, row)
	switch {
	case stored == nil:
		b.storeMark(c, event.MarkKept{Row: row}, sent, buyer)
		return nil
	case stored.Details == nil && stored.Content == content:
		return operators.ErrDuplicate
	case stored.Details == nil:
		return operators.Rejectf(CodeImportConflict, "order %s was imported with other lines; change it by live events", c.Key())
	}
	err := compareMarks("order", c.Key(), stored, &sent)
	if errors.Is(err, operators.ErrDuplicate) && stored.Content != content {
		return operators.Rejectf(CodeImportConflict, "order %s was imported with other lines (what is reserved, shipped or cancelled); change it by live events", c.Key())
	}
	return err
}

func describeOrder(key string, e *event.OrderImported, buyer []event.Identifier) *Details {
	placed := e.Placed
	d := describeSold(placed.Lines)
	d.Currency, d.Channel = placed.Currency, hashText(placed.Channel)
	d.Location, d.Staff = hashText(placed.Location), hashText(placed.Staff)
	d.Delivery, d.Buyer = hashDelivery(placed), hashBuyer(key, buyer)
	d.IsOpen, d.Shippers = len(e.Open) > 0, hashShippers(e)
	if to := placed.Destination; to != nil {
		// Coordinates can be guessed, and no erasure reaches an order without a buyer. So the hash is too short to find an address.
		d.Destination = max(1, event.HashContent([]int64{int64(to.Lat), int64(to.Lon)}, key, to.Region)>>48)
	}
	return d
}

// hashDelivery hashes how an order is to be served.
func hashDelivery(e *event.OrderPlaced) uint64 {
	pickup := ""
	if e.Pickup != nil {
		pickup = "at " + e.Pickup.Location
	}
	if e.Pickup.MayBeShipped() {
		pickup += ", shipped there"
	}
	if e.PromisedBy == 0 && !e.Backorder && pickup+e.Service+e.LocationGroup+e.Reservation == "" {
		return 0
	}
	return shortenHash(event.HashContent([]int64{int64(e.PromisedBy)}, pickup, e.Service, e.LocationGroup, e.Reservation, strconv.FormatBool(e.Backorder)))
}

func hashShippers(e *event.OrderImported) uint64 {
	var sum uint64
	for i, l := range e.Open {
		for _, p := range l.Shipped {
			if p.Location != "" {
				sum += event.HashContent(nil, e.Placed.Lines[i].SKU, p.Location, p.Pool)
			}
		}
	}
	return shortenHash(sum)
}

// MatchOpenLines returns the position in e.Open for the number of each ordered line. The history and the open orders
// may have an order's rows in different sequences, and so number them differently.
func MatchOpenLines(level uint8, e *event.OrderImported, ordered []event.Line) map[int64]int {
	positions := IndexOpenLines(e)
	isRenumbered := slices.ContainsFunc(ordered, func(l event.Line) bool {
		at, named := positions[l.Line]
		return !named || e.Placed.Lines[at] != l
	})
	if level < feature.ImportDetails || !isRenumbered {
		return positions
	}
	unused := map[event.Line][]int{}
	for at, l := range intake.DropLineNumbers(e.Placed.Lines) {
		unused[l] = append(unused[l], at)
	}
	clear(positions)
	for i, l := range intake.DropLineNumbers(ordered) {
		if equal := unused[l]; len(equal) > 0 {
			positions[ordered[i].Line], unused[l] = equal[0], equal[1:]
		}
	}
	return positions
}

// IndexOpenLines returns the position in Open of each line's number.
func IndexOpenLines(e *event.OrderImported) map[int64]int {
	positions := map[int64]int{}
	for i := range e.Open {
		positions[e.Placed.Lines[i].Line] = i
	}
	return positions
}

// hashOpenLines hashes what an imported order has reserved, shipped and cancelled.
func hashOpenLines(e *event.OrderImported) (sum uint64) {
	for i, l := range e.Open {
		sku := e.Placed.Lines[i].SKU
		var shipped int64
		for _, p := range l.Shipped {
			shipped += p.Quantity
		}
		sum += event.HashContent([]int64{l.Cancelled, shipped}, sku)
		for _, p := range l.Reserved {
			sum += event.HashContent([]int64{p.Quantity}, sku, p.Location, p.Pool)
		}
	}
	return sum
}
