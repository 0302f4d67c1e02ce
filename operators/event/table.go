package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// OrderHeader ("order.header") is a row of an order header table, for databases that store order lines separately.
type OrderHeader struct {
	_ operators.Input `type:"order.header"`

	Order        string       `v:"order" privacy:"shown" rules:"id,key"`      // the order's number
	Channel      string       `v:"channel" privacy:"shown" rules:"channel"`   // the sales channel; required unless the row is deleted
	Location     string       `v:"location" privacy:"shown" rules:"key"`      // the location that took the order
	Staff        string       `v:"staff" privacy:"kept" rules:"key"`          // the employee who took the order
	Currency     string       `v:"currency" privacy:"shown" rules:"currency"` // the currency of the lines' prices; required unless the row is deleted
	Customer     []Identifier `v:"customer"`                                  // the buyer
	PaymentToken string       `v:"payment_token" privacy:"pseudonym"`         // the tokenised payment method
	Destination  *Destination `v:"destination"`                               // the delivery destination, as in `order.placed`
	PromisedBy   state.Time   `v:"promised_by"`                               // the promised time, as in `order.placed`
	Backorder    bool         `v:"backorder"`                                 // allows backorders, as in `order.placed`
	Pickup       *Pickup      `v:"pickup"`                                    // requests store pickup, as in `order.placed`
	Service      string       `v:"service" privacy:"shown" rules:"key"`       // the delivery service, as in `order.placed`
	// The reservation to take over, as in `order.placed`.
	Reservation   string `v:"reservation" privacy:"shown" rules:"key"`
	LocationGroup string `v:"location_group" privacy:"shown" rules:"key"` // restricts sourcing to this location group
	// True if the order should reserve no stock, because it is deleted, cancelled, finished or unpaid.
	Deleted bool `v:"deleted"`
}

// OrderLine ("order.line") is a row of an order line table.
type OrderLine struct {
	_ operators.Input `type:"order.line"`

	Order string `v:"order" privacy:"shown" rules:"id,key"` // the order's number
	// The line number, or any id unique within the order. The order's lines are renumbered unless all ids are numbers
	// from 1 to 1,000,000,000.
	Line      string        `v:"line" privacy:"shown" rules:"id,key"`
	SKU       string        `v:"sku" privacy:"shown" rules:"key"`                // the product; required unless the row is deleted
	Quantity  int64         `v:"quantity" privacy:"shown" rules:"quantity,zero"` // the ordered units; 0 removes the line
	UnitPrice state.Decimal `v:"unit_price" privacy:"shown"`                     // the unit price: 0 for free goods, negative for a discount
	Decimals  int64         `v:"decimals"`                                       // the product's `decimals`: 0, or 3 for weighed goods
	Deleted   bool          `v:"deleted"`                                        // true removes the line from the order
}

// TypeTransactionEnded is the type of [TransactionEnded].
const TypeTransactionEnded = "transaction.ended"

// TransactionEnded ("transaction.ended") reports how many rows a database transaction changed. The mapping for
// Debezium's transaction topic produces it.
type TransactionEnded struct {
	_ operators.Input `type:"transaction.ended"`

	Database    string `v:"database" privacy:"shown" rules:"required,key"`    // the name of Debezium's transaction topic
	Transaction string `v:"transaction" privacy:"shown" rules:"required,key"` // the transaction's id
	// The number of row changes in the tables that Anabranch reads. With 0, the event counts as a duplicate.
	Rows        int64      `v:"rows" privacy:"shown"`
	CommittedAt state.Time `v:"committed_at"` // the commit time, by the database's clock
}
