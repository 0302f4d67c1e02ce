package retailapi

import (
	"slices"
	"testing"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/topology"
)

// In a topology without RFID every tag is unknown. The sale has happened, so it must not be rejected for its tags.
func TestBrandsSaleWithTagsNeedsNoRFID(t *testing.T) {
	sender := tenancy.NewSender(&access.Caller{Brands: []string{"north"}}, backend.NewStages(new(topology.Plan), nil))
	sale := &event.SaleCompleted{Receipt: "R1", EPCs: event.LineEPCs{{"3034257BF7194E4000001A85"}}}
	dropped, err := sender.AdoptEvent(new(operators.Event), func() error { return sender.AdoptSale(t.Context(), sale) })
	if want := []string{"lines[].epcs"}; err != nil || !slices.Equal(dropped, want) {
		t.Errorf("AdoptEvent(a sale with a tag) = %q, %v; want %q, nil", dropped, err, want)
	}
}
