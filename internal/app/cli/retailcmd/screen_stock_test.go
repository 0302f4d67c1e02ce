package retailcmd

import (
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestScreenWordsStockRecords(t *testing.T) {
	outlook, tags := event.Outlook{Free: 2, PerDay: 3 * state.One / 2}, []event.Tag{{SKU: "mug"}, {SKU: "lamp"}, {SKU: "mug"}}
	unsold := func(e event.ExitEvidence) *event.StockAlert {
		return &event.StockAlert{Kind: event.AlertUnsoldExit, Zone: "door", Gate: &event.GateReport{Tags: tags[:1], Evidence: &e}}
	}
	for typ, records := range map[string]map[string]state.Visitable{
		"stock.alert": {
			"S1 discrepancy mug: 3 in system inventory, 9 found": &event.StockAlert{Kind: event.AlertDiscrepancy, Location: "S1", SKU: "mug", Expected: 3, Found: 9},
			"misplaced 1 × mug at window: take to wall":          &event.StockAlert{Kind: event.AlertMisplaced, SKU: "mug", Found: 1, Zone: "window", Home: "wall"},
			"sold out mug: 4 elsewhere":                          &event.StockAlert{Kind: event.AlertOutOfStock, SKU: "mug", Elsewhere: 4},
			"low mug: 1 free, safety stock 2":                    &event.StockAlert{Kind: event.AlertBelowSafety, SKU: "mug", Here: 1, SafetyStock: 2},
			"unsold 1 × lamp, 2 × mug left by door":              &event.StockAlert{Kind: event.AlertUnsoldExit, Zone: "door", Gate: &event.GateReport{Tags: tags}},
			"replenish order 9 × mug: 2 free, 1.50 sold a day":   &event.StockAlert{Kind: event.AlertReplenish, SKU: "mug", Quantity: 9, Outlook: &outlook},
			"slow seller mug: 0 free, 0.00 sold a day (low confidence)": &event.StockAlert{Kind: event.AlertSlowSeller, SKU: "mug",
				Outlook: &event.Outlook{Confidence: event.ConfidenceLow}},
			"slow seller mug: 2 free, 1.50 sold a day": &event.StockAlert{Kind: event.AlertSlowSeller, SKU: "mug", Outlook: &outlook},
			"mismatch D1: 3 × mug instead of 4": &event.StockAlert{Kind: event.AlertDeliveryMismatch, Document: "D1",
				Gate: &event.GateReport{Differences: []event.DeliveryDifference{{SKU: "mug", Expected: 4, Found: 3}}}},
			"unsold 1 × mug left by door: 6 reads at up to -48 dBm, 2 earlier sightings; waited 5m0s for late sales": unsold(
				event.ExitEvidence{Reads: 6, RSSI: -48 * state.One, EarlierSightings: 2, Waited: 5 * state.Minute}),
			"unsold 1 × mug left by door: 1 read; waited 2h0m0s for the offline POS": unsold(
				event.ExitEvidence{Reads: 1, Waited: 2 * state.Hour, WereTillsOffline: true}),
			"POS offline 6 departures since the last sale; theft alerts are on hold": &event.StockAlert{
				Kind: event.AlertTillsOffline, Found: 6},
			"incomplete count C1 read 30 of 120 expected tags; count again, starting with back": &event.StockAlert{
				Kind: event.AlertCountIncomplete, Document: "C1", Expected: 120, Found: 30, Zone: "back"},
			"incomplete count C1 was abandoned or read no goods; stock is unchanged": &event.StockAlert{
				Kind: event.AlertCountIncomplete, Document: "C1"},
			"price gap mug: 1.00 in social, 2.00": &event.StockAlert{Kind: event.AlertPriceDiverges, SKU: "mug",
				Prices: []event.ChannelPrice{{Channel: "social", Price: state.One}, {Price: 2 * state.One}}},
		},
		"alert.extended": {"unsold also 1 × mug, 4 in all": &event.AlertRevised{Tags: tags[:1], Remaining: 4}},
		"alert.withdrawn": {
			"withdrawn the alert about the offline POS: sales are arriving again, so theft alerts resume": &event.AlertRevised{
				Kind: event.AlertTillsOffline, Reason: event.WithdrawnTillsOnline},
			"withdrawn the alert about 1 × mug; 3 still unsold": &event.AlertRevised{Tags: tags[:1], Remaining: 3},
			"withdrawn the alert about 1 × mug: seen in the store again": &event.AlertRevised{
				Tags: tags[:1], Reason: event.WithdrawnSeenAgain},
			"withdrawn the alert about 1 × mug: sold, shipped or transferred; 3 still unsold": &event.AlertRevised{
				Tags: tags[:1], Remaining: 3, Reason: event.WithdrawnSold},
		},
		"delivery.confirmed": {"confirmed D1: 4 units passed the dock": &event.DeliveryConfirmed{Document: "D1", Units: 4}},
		"transfer.suggested": {"suggested send 5 × mug to S2: 2 free, 1.50 sold a day": &event.TransferSuggested{SKU: "mug", To: "S2", Quantity: 5, Outlook: outlook}},
		"price.suggested": {"suggested mark mug up from 1.00 to 2.00 CNY: 2 free, 1.50 sold a day": &event.PriceSuggested{
			SKU: "mug", Kind: event.PriceUp, Price: state.One, Suggested: 2 * state.One, Currency: "CNY", Outlook: outlook}},
		"master_data.alert": {"master data a and b share a GTIN; resend one": &event.MasterDataAlert{
			Names: []string{"a", "b"}, Detail: "a and b share a GTIN", Remedy: "resend one"}},
		"assortment.suggested": {`suggested add "teapot": 0 here; nearby 0 ordered online, 0 asked for, 7 searched for`: &event.AssortmentSuggested{
			Kind: event.AssortmentAdd, Query: "teapot", Searched: 7}},
	} {
		for want, record := range records {
			var out strings.Builder
			value := wire.MarshalEvent(&operators.Event{Type: typ, Time: state.Day, Payload: state.Nested{Value: record}})
			isStock, err := newScreen(&out, false).printFormatted(value)
			if _, got, _ := strings.Cut(strings.Join(strings.Fields(out.String()), " "), " "); !isStock || err != nil || got != want {
				t.Errorf("%s = %q, %v; want %q", value, got, err, want)
			}
		}
	}
}
