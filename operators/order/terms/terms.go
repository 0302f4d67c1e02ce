package terms

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// Terms are the fields of order.placed that say what is ordered, by whom and how it is to be served. The
// event's other fields, order, edit and reopen, say what to do with them.
//
// The tag of a term says how it counts when the order comes again:
//
//	tag       Equal  Hash            an edit
//	fixed     yes    no              leaves it
//	buyer     no     no              leaves it
//	goods     yes    Goods, Content  replaces it
//	content   yes    Content         replaces it
//	unhashed  yes    no              replaces it
//
// A change of a hashed term alone is an edit, so a new term is nearly always content. Tests hold every
// function here, and the rows of package order, to these tags.
type Terms struct {
	Channel  string `term:"fixed"`
	Currency string `term:"fixed"`
	Location string `term:"fixed"`
	Staff    string `term:"fixed"`

	// An order does not keep these, only their [Terms.BuyerKey], and that for a limited time.
	Customer     []event.Identifier `term:"buyer"`
	PaymentToken string             `term:"buyer"`

	Lines         []event.Line       `term:"goods"` // their prices are content, and their numbers unhashed
	Destination   *event.Destination `term:"goods"`
	PromisedBy    state.Time         `term:"content"`
	Pickup        *event.Pickup      `term:"content"`
	Service       string             `term:"content"`
	LocationGroup string             `term:"content"`
	Backorder     bool               `term:"unhashed"`
	Reservation   string             `term:"unhashed"`
}

// Of returns the terms of an event. They share its lists and pointers.
func Of(e *event.OrderPlaced) Terms {
	return Terms{
		Channel: e.Channel, Currency: e.Currency, Location: e.Location, Staff: e.Staff,
		Customer: e.Customer, PaymentToken: e.PaymentToken,
		Lines: e.Lines, Destination: e.Destination, PromisedBy: e.PromisedBy,
		Pickup: e.Pickup, Service: e.Service, LocationGroup: e.LocationGroup, Backorder: e.Backorder, Reservation: e.Reservation,
	}
}

// Equal reports whether two orders have the same terms, whoever their buyers are. Lines may come in any sequence.
func (t *Terms) Equal(u *Terms) bool {
	return t.Channel == u.Channel && t.Currency == u.Currency && t.Location == u.Location && t.Staff == u.Staff &&
		t.PromisedBy == u.PromisedBy && t.Backorder == u.Backorder && t.Reservation == u.Reservation &&
		t.LocationGroup == u.LocationGroup && t.HasDestination(u.Destination) && t.HasDelivery(u.Pickup, u.Service) &&
		slices.Equal(sortLines(t.Lines), sortLines(u.Lines))
}

// HasDestination reports whether the order goes to this address.
func (t *Terms) HasDestination(to *event.Destination) bool { return isSame(t.Destination, to) }

// HasDelivery reports whether the order names this pickup and this delivery service.
func (t *Terms) HasDelivery(pickup *event.Pickup, service string) bool {
	return isSame(t.Pickup, pickup) && t.Service == service
}

func isSame[T comparable](a, b *T) bool { return a == b || a != nil && b != nil && *a == *b }

func sortLines(lines []event.Line) []event.Line {
	return slices.SortedFunc(slices.Values(lines), func(x, y event.Line) int { return cmp.Compare(x.Line, y.Line) })
}

// HasBuyer reports whether the order names a customer or a means of payment.
func (t *Terms) HasBuyer() bool { return len(t.Customer) > 0 || t.PaymentToken != "" }

// BuyerKey returns the key of the buyer's strongest identifier, or "" if the order names none.
func (t *Terms) BuyerKey() string {
	return identity.AnchorKey(identity.BuyerIdentifiers(t.Customer, t.PaymentToken))
}

// Hashes tell the versions of an order apart.
type Hashes struct {
	Goods   uint64 // of what goes where. Two systems that report one order agree on this much
	Content uint64 // of that, and of all else that makes a new version
}

// Hash hashes the terms. Each line and each option adds a hash of its own to a sum. The sequence of the
// lines therefore does not matter, and an option that is not set leaves the hashes as they were before it existed.
func (t *Terms) Hash() Hashes {
	to := cmp.Or(t.Destination, &event.Destination{})
	destination := event.HashContent([]int64{int64(to.Lat), int64(to.Lon)}, to.Region)
	h := Hashes{
		Goods:   destination + HashQuantities(t.Lines),
		Content: event.HashContent([]int64{int64(destination), int64(t.PromisedBy)}) + HashLines(t.Lines),
	}
	if t.Pickup != nil {
		h.Content += event.HashContent(nil, "pickup", t.Pickup.Location)
	} else if t.Service != "" {
		h.Content += event.HashContent(nil, "service", t.Service)
	}
	if t.Pickup.MayBeShipped() {
		h.Content += event.HashContent(nil, "ship_to_store")
	}
	if t.LocationGroup != "" {
		h.Content += event.HashContent(nil, "location_group", t.LocationGroup)
	}
	return h
}

// HashLines hashes the SKUs, quantities and prices of lines, whatever their sequence and numbers. An import
// recognises a repeated order or sale by this part of the content alone.
func HashLines(lines []event.Line) (sum uint64) {
	for _, l := range lines {
		sum += event.HashContent([]int64{l.Quantity, int64(l.UnitPrice)}, l.SKU)
	}
	return sum
}

// HashQuantities is [HashLines] without the prices.
func HashQuantities(lines []event.Line) (sum uint64) {
	for _, l := range lines {
		sum += event.HashContent([]int64{l.Quantity}, l.SKU)
	}
	return sum
}

// ParkedEdit is what a new version of an order that has to wait says besides its lines.
type ParkedEdit struct {
	Number      int64              `v:"number"` // of the order's edits, from 1
	Destination *event.Destination `v:"destination"`
	PromisedBy  state.Time         `v:"promised_by"`
	Backorder   bool               `v:"backorder"`

	Pickup      *event.Pickup `v:"pickup" since:"feature.OrderOptions" rare:"true"`
	Service     string        `v:"service" since:"feature.OrderOptions" rare:"true"`
	Reservation string        `v:"reservation" since:"feature.OrderOptions" rare:"true"`
	Reopen      bool          `v:"reopen" since:"feature.OrderOptions" rare:"true"`

	LocationGroup string `v:"location_group" since:"feature.LocationGroups" rare:"true"`

	IsDelayed bool `v:"delayed" since:"feature.DelayedOrders" rare:"true"` // its record was, so its attempt may wait for stock

	// IsLate says that the edit arrived after a cancellation with a later time.
	IsLate bool `v:"late" since:"feature.LineIdentity" rare:"true"`
}

// StoreTerms writes the terms that an edit replaces. Its lines are those of the parked event.
func (e *ParkedEdit) StoreTerms(t *Terms) {
	e.Destination, e.PromisedBy, e.Backorder = t.Destination, t.PromisedBy, t.Backorder
	e.Pickup, e.Service, e.Reservation, e.LocationGroup = t.Pickup, t.Service, t.Reservation, t.LocationGroup
}

// ReadTerms replaces those terms in t.
func (e *ParkedEdit) ReadTerms(t *Terms) {
	t.Destination, t.PromisedBy, t.Backorder = e.Destination, e.PromisedBy, e.Backorder
	t.Pickup, t.Service, t.Reservation, t.LocationGroup = e.Pickup, e.Service, e.Reservation, e.LocationGroup
}
