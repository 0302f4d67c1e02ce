package action

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// stateExpired is how a list shows an open alert whose offer is no longer valid.
const stateExpired = "expired"

// What an alert is about.
const (
	AboutCustomer   = "customer"
	AboutStock      = "stock"
	AboutStore      = "store"
	AboutMasterData = "master_data"
)

// AlertItem is an alert in a list.
type AlertItem struct {
	ID       string     `v:"id"`    // the alert's id
	Time     state.Time `v:"time"`  // log time
	State    string     `v:"state"` // how far the alert has been handled
	About    string     `v:"about"` // what the alert is about
	Kind     string     `v:"kind"`  // the kind of a stock or master data alert, `execution` for a store, or the action for a customer
	Location string     `v:"location"`
	Staff    string     `v:"staff"` // who has taken care of it, or else was last told
	SKU      string     `v:"sku"`
	Customer string     `v:"customer"`
	Outcome  string     `v:"outcome"` // the reported outcome, if any
	Message  string     `v:"message"` // the alert as a human-readable sentence
}

func describeAlerts(read func(operators.Reader, operators.Listing)) []operators.List {
	return []operators.List{{
		Name: "alerts", Help: "Alerts of the last 7 days", Read: read,
		NewItem: func() state.Visitable { return new(AlertItem) },
		Filters: []operators.Filter{
			{Name: "state", Help: "alert state",
				Values: []string{StateOpen, StateAcknowledged, StateAnswered, StateWithdrawn, stateExpired}},
			{Name: "about", Help: "alert subject", Values: []string{AboutCustomer, AboutStock, AboutStore, AboutMasterData}},
			{Name: "kind", Help: "stock alert kind, such as unsold_exit, or action, such as tell_guide"},
			{Name: operators.FilterLocation, Help: "responsible location"},
			{Name: "staff", Help: "employee who was notified or handled the alert"},
			{Name: "sku", Help: "SKU of a stock alert"}, {Name: operators.FilterCustomer, Help: "customer id"}},
	}}
}

func (a *AlertItem) addTo(to operators.Listing) {
	to.Add(a.ID, a.Time)
	for _, tag := range [...][2]string{{"state", a.State}, {"about", a.About}, {"kind", a.Kind}, {operators.FilterLocation, a.Location},
		{"staff", a.Staff}, {"sku", a.SKU}, {operators.FilterCustomer, a.Customer}} {
		to.Tag(tag[0], tag[1])
	}
}

// Lists implements [operators.Lister].
func (o *Operator) Lists() []operators.List { return describeAlerts(o.addAlertItems) }

func (o *Operator) addAlertItems(r operators.Reader, to operators.Listing) {
	o.alerts.Each(r, "", func(_ string, a *Alert) {
		notified := []event.Addressee{a.Offer.To}
		for _, l := range a.Levels {
			notified = append(notified, l.To)
		}
		item := &AlertItem{ID: a.ID, Time: a.Time, State: a.State, About: AboutCustomer, Kind: a.Offer.Action, Location: a.Offer.To.Location,
			Staff: cmp.Or(a.Staff, notified[len(notified)-1].Staff), Customer: r.Key(), Outcome: a.Outcome, Message: a.Offer.Message}
		if a.State == StateOpen && !a.isOpenAt(r.LogTime()) {
			item.State = stateExpired
		}
		if item.addTo(to); item.State == StateOpen {
			to.ReadAgain(a.Offer.Valid)
		}
		for _, who := range notified {
			to.Tag("staff", who.Staff)
			to.Tag(operators.FilterLocation, who.Location)
		}
		to.Show(item)
	})
}

// Lists implements [operators.Lister].
func (o *AlertRouter) Lists() []operators.List { return describeAlerts(o.addAlertItem) }

func (o *AlertRouter) addAlertItem(r operators.Reader, to operators.Listing) {
	a := o.readKeptAlert(r)
	if a == nil {
		return
	}
	item := &AlertItem{ID: a.ID, Time: a.Time, State: a.State, Staff: a.Staff, Outcome: a.Outcome}
	if e := a.Execution; e != nil {
		item.About, item.Kind, item.Location = AboutStore, "execution", e.Location
		item.Message = fmt.Sprintf("The execution score is %s, below the threshold of %s. Its weakest component is %s.", e.Score, e.Bar, e.Weakest)
	} else if m := a.MasterData; m != nil {
		item.About, item.Kind, item.Location = AboutMasterData, m.Kind, m.Location()
		item.Message = describeFault(a)
	} else {
		item.About, item.Kind, item.Location, item.SKU = AboutStock, a.Stock.Kind, a.Stock.Location, a.Stock.SKU
		item.Staff = cmp.Or(a.Staff, a.Stock.Staff)
	}
	if item.addTo(to); to.IsWanted() && a.Stock != nil {
		decimals := cmp.Or(o.Products.Get(r, item.SKU), noProduct).Decimals
		item.Message = describeStockAlert(a.Stock, decimals)
		if a.State == StateWithdrawn && a.Stock.Kind == event.AlertTillsOffline {
			item.Message = describePastOutage(a.WithdrawalReason)
		}
		if s := a.Stock; s.Name != "" || len(s.Variant) > 0 {
			item.Message = event.FormatProduct(s.SKU, s.Name, s.Variant) + ": " + item.Message + o.describeNearest(r, s, decimals)
		}
	}
	if m := a.MasterData; m != nil && m.Kind == event.AlertSharedGTIN {
		for _, sku := range m.Names {
			to.Tag("sku", sku)
		}
	}
	if a.Stock != nil && a.Stock.Staff != item.Staff {
		to.Tag("staff", a.Stock.Staff)
	}
	to.Show(item)
}

// describeFault words an alert about master data, briefly enough for a list. The alert itself has the remedy.
func describeFault(a *Alert) string {
	m := a.MasterData
	names := strings.Join(m.Names, ", ")
	if m.More {
		names += ", …"
	}
	switch {
	case a.WithdrawalReason == event.WithdrawnCorrected:
		return "The master data of " + names + " has been corrected."
	case m.Kind == event.AlertSharedGTIN:
		return "Products " + names + " share GTIN " + m.Subject + ", so all their tags count for " + m.Used + "."
	case m.Kind == event.AlertSharedGLN:
		return "Locations " + names + " share GLN " + m.Subject + ", so all their EPCIS events count for " + m.Used + "."
	case m.Kind == event.AlertSurveyBeacon:
		return "The survey lists beacons that are not registered at this location: " + names + "."
	}
	return "The survey has an invalid signal strength for these beacons: " + names + "."
}

// maxNearest is how many places the sentence of an alert names.
//
// No limit: the alert itself lists the others.
const maxNearest = 3

// describeNearest tells an associate where to send a customer: to an open store if one has the goods, and to the nearest.
func (o *AlertRouter) describeNearest(r operators.Reader, a *event.StockAlert, decimals int64) string {
	if len(a.Places) == 0 {
		return ""
	}
	here := o.Locations.Get(r, a.Location)
	rank := func(p event.StockThere) []int64 {
		l := o.Locations.Get(r, p.Location)
		kind, metres := int64(0), int64(math.MaxInt64)
		if l == nil || l.IsRemote(r) {
			kind = 2
		} else if p.Closed {
			kind = 1
		}
		if l != nil && here != nil && (l.Lat != 0 || l.Lon != 0) {
			metres = reference.Metres(here.Lat, here.Lon, l.Lat, l.Lon)
		}
		return []int64{kind, metres}
	}
	places := slices.Clone(a.Places)
	slices.SortStableFunc(places, func(x, y event.StockThere) int { return slices.Compare(rank(x), rank(y)) })
	var parts []string
	for _, p := range places[:min(len(places), maxNearest)] {
		part := event.FormatUnits(p.ATP, decimals) + " at " + p.Location
		if p.Closed {
			part += " (closed then)"
		}
		parts = append(parts, part)
	}
	return " Nearest: " + strings.Join(parts, ", ") + "."
}

func describeStockAlert(a *event.StockAlert, decimals int64) string {
	units := func(n int64) string { return fmt.Sprintf("%d", event.InUnits(n, decimals)) }
	if step := event.DescribeOverdue(a.Kind); step != "" {
		return "Order " + a.Document + " was not " + step + " in time."
	}
	switch a.Kind {
	case event.AlertDiscrepancy:
		return "The book said " + units(a.Expected) + ", and " + units(a.Found) + " were found."
	case event.AlertOutOfStock:
		return "Out of stock here, with " + units(a.Elsewhere) + " available elsewhere."
	case event.AlertMisplaced:
		return "Goods are in zone " + a.Zone + ", but belong in " + a.Home + "."
	case event.AlertBelowSafety:
		return "The free stock is " + units(a.Here) + ", below the safety stock of " + units(a.SafetyStock) + "."
	case event.AlertUnsoldExit:
		return "Unsold goods have passed the exit. Tags: " + strconv.FormatInt(a.Found, 10) + "." + describeWait(a.Gate)
	case event.AlertTillsOffline:
		return "The POS appears to be offline, so theft alerts are on hold. Departures without a sale: " +
			strconv.FormatInt(a.Found, 10) + "."
	case event.AlertCountIncomplete:
		return describeIncompleteCount(a)
	case event.AlertDeliveryMismatch:
		return "What passed the dock door differs from " + cmp.Or(a.Document, "every document") + "."
	case event.AlertReplenish:
		return "The stock will run out. Reorder " + units(a.Quantity) + "."
	case event.AlertSlowSeller:
		return "The stock of " + units(a.Here) + " is selling slowly."
	case event.AlertPriceDiverges:
		return "The channels ask different prices."
	case event.AlertSupplyReduced:
		return "Supplier order " + a.Document + " was reduced, and backorders now exceed the expected supply."
	case event.AlertSupplyDelayed:
		return "Supplier order " + a.Document + " was postponed while backorders wait."
	case event.AlertSupplyOverdue:
		return "Supplier order " + a.Document + " has missed its date."
	}
	return a.Kind
}

// describePastOutage words a withdrawn alert, which must not say that theft alerts are on hold.
func describePastOutage(reason string) string {
	if reason == event.WithdrawnTillsOnline {
		return "The POS was offline. Sales are arriving again, so theft alerts resume."
	}
	return "The POS appeared to be offline. This alert no longer applies."
}

// describeWait tells staff that the goods left well before the alert, so that nobody is stopped at the door for it.
func describeWait(report *event.GateReport) string {
	if report == nil || report.Evidence == nil || report.Evidence.Waited < state.Minute {
		return ""
	}
	minutes := int64(report.Evidence.Waited / state.Minute)
	if report.Evidence.WereTillsOffline {
		return fmt.Sprintf(" The alert waited %d min for the offline POS.", minutes)
	}
	return fmt.Sprintf(" The alert waited %d min for late sales.", minutes)
}

func describeIncompleteCount(a *event.StockAlert) string {
	if a.Expected == 0 {
		return "Count " + a.Document + " was abandoned or read no goods, so stock is unchanged. Count again."
	}
	if a.Zone == "" {
		return fmt.Sprintf("Count %s read only %d of %d expected tags. Check the handheld's uploads, and count again.",
			a.Document, a.Found, a.Expected)
	}
	return fmt.Sprintf("Count %s read only %d of %d expected tags. Count the uncovered zones again, starting with %s.",
		a.Document, a.Found, a.Expected, a.Zone)
}
