package gate

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Operator watches the tills, exits and dock doors of one location, its key.
type Operator struct {
	Judged operators.In[Passage]           `name:"passage.judged" call:"recordPassage"`
	Booked operators.In[event.GoodsBooked] `name:"goods.booked" call:"recordMovement" shared:"true"`

	Nearby    operators.In[NearbyTag]        `name:"tag.nearby" call:"recordNearby" since:"feature.ExitEvidence"`
	SoldFound operators.In[event.TagFound]   `name:"tag.found" call:"recordSoldTag" since:"feature.ExitEvidence"`
	Rated     operators.In[event.CountRated] `name:"count.rated" call:"recordReadRate" since:"feature.CountEvidence"`

	Alert           operators.Out[event.StockAlert]        `name:"stock.alert" topic:"alerts"`        // key location
	Extended        operators.Out[event.AlertRevised]      `name:"alert.extended" topic:"alerts"`     // key location
	Withdrawn       operators.Out[event.AlertRevised]      `name:"alert.withdrawn" topic:"alerts"`    // key location
	Confirmed       operators.Out[event.DeliveryConfirmed] `name:"delivery.confirmed" topic:"alerts"` // key location
	AlertRegistered operators.Out[event.AlertRegistered]   `name:"alert.told"`                        // key decision id
	Marked          operators.Out[event.TagMarked]         `name:"tag.marked"`                        // key EPC
	Covered         operators.Out[TagCovered]              `name:"tag.covered"`                       // key EPC
	Scanned         operators.Out[event.TransferScanned]   `name:"transfer.scanned"`                  // key SKU

	Taken operators.Out[event.TagTaken] `name:"tag.taken" since:"feature.ExitEvidence"` // key SKU

	Sensors operators.Query[operators.NoQuestion, Sensors] `name:"sensors" call:"answerSensors" route:"/v1/sensors/{location}" help:"What a location has learned about its RFID readers and its POS"`

	Heard    operators.Publication[reference.Gate] `name:"heard" shared:"true"`
	Index    reference.GateIndex                   `opts:"part"`
	Products operators.Broadcast[event.Product]    `name:"products"`
	Policies operators.Broadcast[event.Policy]     `name:"policies"`

	sales     operators.Table[Movement] `name:"sales" lifetime:"passagesKept"`     // also shipments and returns; by kind, SKU, end and id
	freight   operators.Table[Movement] `name:"freight" lifetime:"freightKept"`    // receipts and transfers, likewise
	passages  operators.Table[Verdict]  `name:"passages" lifetime:"passagesKept"`  // at tills and exits, by SKU, time, role and EPC
	incidents operators.Table[Incident] `name:"incidents" lifetime:"passagesKept"` // by zone and start
	suspects  operators.Table[Suspect]  `name:"suspects" lifetime:"passagesKept"`  // by incident and EPC
	changes   operators.Table[Ref]      `name:"changes" lifetime:"passagesKept"`   // the suspects that the next report must read, likewise
	shares    operators.Table[Share]    `name:"shares" lifetime:"passagesKept"`    // of pooled shipments, by the rows that they would have
	searches  operators.Table[Search]   `name:"searches" lifetime:"passagesKept"`  // that go on in steps, by passage
	offers    operators.Table[Offer]    `name:"offers" lifetime:"passagesKept"`    // likewise, by movement

	doors       operators.Table[Door]             `name:"doors" lifetime:"learnedKept"` // by zone
	tills       operators.Table[Tills]            `name:"tills" rows:"1" lifetime:"learnedKept"`
	alertTally  operators.Table[AlertTally]       `name:"alert_tally" rows:"1" lifetime:"learnedKept"`
	readRate    operators.Table[event.CountRated] `name:"read_rate" rows:"1" lifetime:"learnedKept"`
	nearby      operators.Table[NearbyTag]        `name:"nearby" lifetime:"nearbyKept"`            // by EPC
	openReturns operators.Table[OpenReturns]      `name:"open_returns" lifetime:"openReturnsKept"` // by SKU
	firstFound  operators.Table[FirstFound]       `name:"first_found" lifetime:"openReturnsKept"`  // by EPC

	docked     operators.Table[Ref]       `name:"docked" lifetime:"state.Day"`       // passages that were counted → load
	loads      operators.Table[Load]      `name:"loads" lifetime:"freightKept"`      // by start and first tag
	lots       operators.Table[Lot]       `name:"lots" lifetime:"freightKept"`       // by SKU and load
	loadLots   operators.Table[Ref]       `name:"load_lots" lifetime:"freightKept"`  // by load and SKU → lot
	unmatched  operators.Table[Unmatched] `name:"unmatched" lifetime:"freightKept"`  // by SKU
	deliveries operators.Table[Delivery]  `name:"deliveries" lifetime:"freightKept"` // by kind and document
	lines      operators.Table[Ref]       `name:"lines" lifetime:"freightKept"`      // by delivery, SKU and id → freight

	comparisons operators.Table[Comparison]               `name:"comparisons" lifetime:"freightKept"` // that go on in steps, by delivery
	differences operators.Table[event.DeliveryDifference] `name:"differences" lifetime:"freightKept"` // that they have found, by delivery and SKU

	buyerTimer   operators.Timer `name:"buyer" call:"closeSale"`       // id: sale
	lingerTimer  operators.Timer `name:"linger" call:"retryOldSale"`   // id: passage
	quietTimer   operators.Timer `name:"quiet" call:"closeLoad"`       // id: load
	surplusTimer operators.Timer `name:"surplus" call:"assignSurplus"` // id: load

	incidentSteps operators.Steps `name:"incident" call:"reportIncident"`                                    // id: incident
	matchSteps    operators.Steps `name:"match" call:"matchLots" stepped_since:"feature.SteppedScans"`       // id: SKU
	reportSteps   operators.Steps `name:"report" call:"reportDelivery" stepped_since:"feature.SteppedScans"` // id: delivery
	searchSteps   operators.Steps `name:"search" call:"continueSearch" bound:"stepRows" stepped_since:"feature.SteppedScans"`
	offerSteps    operators.Steps `name:"offer" call:"continueOffer" bound:"stepRows" stepped_since:"feature.SteppedScans"`
}

// Ref points to a row of another table.
type Ref struct {
	Row string `v:"row"`
}

const (
	// passagesKept is how late a sale can arrive and still withdraw an alert.
	passagesKept = 3 * state.Day
	// freightKept is as long as the ledger knows document numbers.
	freightKept = 31 * state.Day
)

func (o *Operator) recordPassage(c operators.Context, p *Passage) error {
	if p.Role != event.RoleTill && !o.Index.HasGate(c, c.Key(), p.Role) {
		o.Heard.Publish(c, operators.RowKey(c.Key(), p.Role), reference.Gate{Role: p.Role})
		o.Heard.Publish(c, c.Key(), reference.Gate{})
	}
	switch {
	case p.Role == event.RoleDock:
		o.addToLoad(c, p)
	case c.Level() < feature.ExitEvidence:
		o.judgePassage(c, p)
	case p.Role == event.RoleExit:
		o.judgeExit(c, p)
	default:
		o.noteSale(c, p.Time) // a till's antenna clears its tags even while its sales don't arrive
		o.judgePassage(c, p)
	}
	return nil
}

func (o *Operator) readPolicy(c operators.Context) *event.GatesPolicy {
	return &policy.Stock(c, o.Policies).Stock.Gates
}

// emitAlert sends an alert, registers it for responses and returns its decision id.
func (o *Operator) emitAlert(c operators.Context, a *event.StockAlert) string {
	a.Location = c.Key()
	id := o.Alert.Emit(c, c.Key(), a)
	o.AlertRegistered.Emit(c, id, event.RegisterStockAlert(c.Level(), id, a))
	return id
}

// reviseAlert sends a change of an alert through Extended or Withdrawn, and to where the alert is looked up.
func (o *Operator) reviseAlert(c operators.Context, out operators.Out[event.AlertRevised], r *event.AlertRevised) {
	out.Emit(c, c.Key(), r)
	switch {
	case c.Level() < feature.StockAlertLookup:
	case out.OutPort == o.Withdrawn.OutPort:
		o.AlertRegistered.Emit(c, r.Alert, &event.AlertRegistered{Alert: r.Alert, Withdrawn: r})
	default:
		o.AlertRegistered.Emit(c, r.Alert, &event.AlertRegistered{Alert: r.Alert, Extended: r})
	}
}

// timeKey is a part of a row key that sorts by time. Its sign bit is flipped, so that negative times come first.
func timeKey(t state.Time) string { return operators.RowNumber(uint64(t) ^ 1<<63) }

func timeBetween(a, b state.Time) state.Time { return max(a-b, b-a) }
