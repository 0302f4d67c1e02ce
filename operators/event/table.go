package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// OrderHeader ("order.header") is an order's row in a table whose lines are in another.
type OrderHeader struct {
	_ operators.Input `type:"order.header"`

	Order         string       `v:"order" privacy:"shown" rules:"id,key"`       // the order's number
	Channel       string       `v:"channel" privacy:"shown" rules:"channel"`    // the sales channel; required unless the row is deleted
	Location      string       `v:"location" privacy:"shown" rules:"key"`       // where it was taken
	Staff         string       `v:"staff" privacy:"kept" rules:"key"`           // who took it
	Currency      string       `v:"currency" privacy:"shown" rules:"currency"`  // the currency of the lines' prices; required unless the row is deleted
	Customer      []Identifier `v:"customer"`                                   // the buyer
	PaymentToken  string       `v:"payment_token" privacy:"pseudonym"`          // stands for the means of payment
	Destination   *Destination `v:"destination"`                                // as in `order.placed`
	PromisedBy    state.Time   `v:"promised_by"`                                // as in `order.placed`
	Backorder     bool         `v:"backorder"`                                  // as in `order.placed`
	Pickup        *Pickup      `v:"pickup"`                                     // as in `order.placed`
	Service       string       `v:"service" privacy:"shown" rules:"key"`        // as in `order.placed`
	Reservation   string       `v:"reservation" privacy:"shown" rules:"key"`    // as in `order.placed`
	LocationGroup string       `v:"location_group" privacy:"shown" rules:"key"` // as in `order.placed`
	Deleted       bool         `v:"deleted"`                                    // true if the order is to have no goods, because it is deleted, cancelled, finished or not paid yet
}

// OrderLine ("order.line") is a row in a table of orders' lines.
type OrderLine struct {
	_ operators.Input `type:"order.line"`

	Order     string        `v:"order" privacy:"shown" rules:"id,key"`           // the order's number
	Line      string        `v:"line" privacy:"shown" rules:"id,key"`            // the line's number, or any other id within its order. Unless all of an order's are numbers from 1 to 1,000,000,000, the lines are numbered anew
	SKU       string        `v:"sku" privacy:"shown" rules:"key"`                // the product; required unless the row is deleted
	Quantity  int64         `v:"quantity" privacy:"shown" rules:"quantity,zero"` // 0 takes the line off the order
	UnitPrice state.Decimal `v:"unit_price" privacy:"shown"`                     // 0 for free goods, and below 0 for a discount
	Decimals  int64         `v:"decimals"`                                       // as in the product: 0, or 3 for weighed goods
	Deleted   bool          `v:"deleted"`                                        // true takes the line off the order
}

// TypeTransactionEnded is the type of [TransactionEnded].
const TypeTransactionEnded = "transaction.ended"

// TransactionEnded ("transaction.ended") says how many rows a database's transaction has changed. The mapping
// of Debezium's topic of transactions makes it.
type TransactionEnded struct {
	_ operators.Input `type:"transaction.ended"`

	Database    string     `v:"database" privacy:"shown" rules:"required,key"`    // the name of that topic
	Transaction string     `v:"transaction" privacy:"shown" rules:"required,key"` // the transaction's id
	Rows        int64      `v:"rows" privacy:"shown"`                             // the changes in the tables that are read; if there are none, the event counts as a duplicate
	CommittedAt state.Time `v:"committed_at"`                                     // by the database's clock
}
