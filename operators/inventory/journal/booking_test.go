package journal

import "testing"

func TestDocumentsAreShownAsTheyWereSent(t *testing.T) {
	const hash = "ni:///sha-256;0a1b?ver=CBV2.0"
	for cause, want := range map[Cause]string{
		{Kind: Shipment, Document: "A-1/s-1#00000000000000ff"}:                 "A-1/s-1",
		{Kind: Void, Document: "A-1/"}:                                         "A-1",
		{Kind: Sale, Document: "R/"}:                                           "R/",
		{Kind: EPCIS, Document: hash + "/sold/00614141000012", Detail: "sold"}: hash,
	} {
		if got := cause.showDocument(); got != want {
			t.Errorf("showDocument(%+v) = %q; want %q", cause, got, want)
		}
	}
}

func TestHideOrders(t *testing.T) {
	movements := []Movement{{Cause: "shipment", Document: "A-1", EventID: "e"}, {Cause: "count", Document: "C-1"}, {Cause: "rfid", EventID: "A-1 shipped"}}
	all := Statements{Shelves: []Statement{{ReservedFor: []Holder{{Order: "A-1"}}, History: History{Movements: movements}}}}
	all.HideOrders()
	if all.Shelves[0].ReservedFor != nil || movements[0] != (Movement{Cause: "shipment"}) || movements[1].Document != "C-1" || movements[2].EventID != "" {
		t.Errorf("HideOrders leaves %+v; want only the count's document", all)
	}
}

func TestOldDeficitIsUnrecorded(t *testing.T) {
	a := Answer{Shelf: &Statement{Deficit: 2}}
	new(Journal).ReadHistory(nil, &Question{}, nil, Head{}, &a)
	if got := a.Shelf.History.Older; got != OlderUnrecorded {
		t.Errorf("older = %s; want %s", got, OlderUnrecorded)
	}
}
