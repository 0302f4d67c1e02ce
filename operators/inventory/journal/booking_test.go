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
