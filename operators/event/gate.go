package event

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// LineEPCs are the tags that the lines of a sale or return name, by the line's index. They are a
// field of the line in every format, but not of [Line], so that orders don't pay for them.
type LineEPCs [][]string

// At returns the EPCs of the line at an index.
func (l LineEPCs) At(i int) []string {
	if i < len(l) {
		return l[i]
	}
	return nil
}

// visitWith visits lines, each with its EPCs.
func (l *LineEPCs) visitWith(v state.Visitor, name string, lines *[]Line) {
	if n := v.BeginList(name, len(*lines)); n != len(*lines) {
		*lines = make([]Line, n)
	}
	for i := range *lines {
		v.BeginStruct("")
		(*lines)[i].Visit(v)
		if v.Level() >= feature.Gates {
			l.visitAt(v, i)
		}
		v.EndStruct()
	}
	v.EndList()
}

// visitAt allocates nothing for a line without EPCs.
func (l *LineEPCs) visitAt(v state.Visitor, i int) {
	if n := v.BeginList("epcs", len(l.At(i))); n != len(l.At(i)) {
		for len(*l) <= i {
			*l = append(*l, nil)
		}
		(*l)[i] = make([]string, n)
	}
	for j := range l.At(i) {
		v.String("", &(*l)[i][j])
	}
	v.EndList()
}

// GoodsBooked ("goods.booked", SKU → gates of the location) is a movement of the ledger whose tags
// may pass an exit or a dock door.
type GoodsBooked struct {
	ID       uint64     `v:"id"` // tells it from other movements of the SKU
	Kind     string     `v:"kind"`
	SKU      string     `v:"sku"`
	Document string     `v:"document"`
	Quantity int64      `v:"quantity"`
	Time     state.Time `v:"time"`
	Arrives  state.Time `v:"arrives"` // of an inbound transfer, if dated
	EPCs     []string   `v:"epcs"`

	IsTotal bool `v:"total" since:"feature.ExitEvidence" rare:"true"` // a sale that may come again with another quantity
}

// Kinds of [GoodsBooked].
const (
	BookedSale        = "sale"
	BookedReturn      = "return"
	BookedShipment    = "shipment"
	BookedReceipt     = "receipt"
	BookedTransferOut = "transfer_out"
	BookedTransferIn  = "transfer_in"
)

// TransferScanned ("transfer.scanned", gates → SKU) receives the goods of a transfer.
type TransferScanned struct {
	Document string     `v:"document"`
	Location string     `v:"location"`
	Seen     int64      `v:"seen"` // so far, so that a repeated message does no harm
	Time     state.Time `v:"time"`
}

// TagTaken ("tag.taken", gates → SKU) says that an alert names a tag as unsold, or no longer does.
type TagTaken struct {
	EPC         string     `v:"epc"`
	Location    string     `v:"location"`
	Time        state.Time `v:"time"` // of the exit read
	IsWithdrawn bool       `v:"withdrawn"`
}

// Kinds of stock alerts from gates.
const (
	AlertUnsoldExit       = "unsold_exit"       // unsold tags have passed an exit
	AlertDeliveryMismatch = "delivery_mismatch" // a dock door and a document differ
	AlertTillsOffline     = "pos_offline"       // goods keep leaving, but no sale arrives
)

// GateReport is what an exit or a dock door adds to a [StockAlert].
type GateReport struct {
	Tags []Tag `v:"tags"` // for `unsold_exit`, up to 500 tags
	// For `delivery_mismatch`, the document type: `receipt`, `transfer_out` or `transfer_in`; empty if there is no
	// document.
	Movement string `v:"movement"`
	// For `delivery_mismatch`, up to 500 SKUs whose quantity differs from the document.
	Differences []DeliveryDifference `v:"differences"`

	// For `unsold_exit`, why the alert was raised.
	Evidence *ExitEvidence `v:"evidence" since:"feature.ExitEvidence" rare:"true"`
}

// ExitEvidence explains an `unsold_exit` alert. It describes the tag with the strongest signal.
type ExitEvidence struct {
	Because string        `v:"because"`  // the evidence in words
	Time    state.Time    `v:"time"`     // when the first tag passed the exit
	RSSI    state.Decimal `v:"rssi_dbm"` // the tag's peak signal strength, or 0 if the reader reports none in dBm
	Reads   int64         `v:"reads"`    // how often the exit read the tag as it passed
	// On how many earlier occasions the exit has recently read the tag.
	EarlierSightings int64 `v:"earlier_sightings"`
	// How long the alert waited for late sales, or 0 if it was raised immediately.
	Waited state.Time `v:"waited_us"`
	// True if the alert waited because the location's POS appeared to be offline.
	WereTillsOffline bool `v:"pos_offline"`
}

// DeliveryDifference is an SKU of which a dock door saw less or more than a document says.
type DeliveryDifference struct {
	SKU      string `v:"sku"`      // the product
	Expected int64  `v:"expected"` // the units that the document lists
	Found    int64  `v:"found"`    // the units read at the dock door
	Missing  int64  `v:"missing"`  // the units listed but not read
	Surplus  int64  `v:"surplus"`  // the units read but not listed
}

// AlertRevised updates a stock alert. "alert.extended" adds RFID tags to the alert. "alert.withdrawn" withdraws the
// alert, entirely or for some tags.
type AlertRevised struct {
	Alert    string `v:"alert"`    // the `id` of the `stock.alert` that is revised
	Kind     string `v:"kind"`     // the alert's kind: `unsold_exit`, `delivery_mismatch` or `pos_offline`
	Location string `v:"location"` // the location
	Document string `v:"document"` // the delivery number, if any
	// In `alert.extended`, additional unsold tags; in `alert.withdrawn`, tags that were not stolen.
	Tags      []Tag `v:"tags"`
	Remaining int64 `v:"remaining"` // the number of tags that are still unsold; if it is 0, the whole alert is withdrawn

	// Why tags are withdrawn. `sold`: a sale, shipment or transfer explains them. `seen_again`: they are in the store.
	// For `pos_offline`, `pos_online`: sales arrive again. `explained`: the departures were not unpaid after all.
	// `replaced`: a newer alert follows.
	Reason string `v:"reason" since:"feature.ExitEvidence" rare:"true"`
}

// Reasons for which an alert, or some of its tags, are withdrawn.
const (
	WithdrawnSold        = "sold"
	WithdrawnSeenAgain   = "seen_again"
	WithdrawnTillsOnline = "pos_online"
	WithdrawnExplained   = "explained"
	WithdrawnReplaced    = "replaced"
)

// DeliveryConfirmed ("delivery.confirmed") reports that the RFID tags read at a dock door exactly match a delivery or
// transfer document.
type DeliveryConfirmed struct {
	Location string `v:"location"` // the location
	Zone     string `v:"zone"`     // the zone of the dock door
	Movement string `v:"movement"` // the document type: `receipt`, `transfer_out` or `transfer_in`
	Document string `v:"document"` // the number of the delivery or transfer
	Units    int64  `v:"units"`    // the number of units
}
