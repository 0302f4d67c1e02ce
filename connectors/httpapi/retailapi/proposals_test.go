package retailapi_test

import (
	"fmt"
	"testing"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/proposal"
)

func TestAStoreSeesOnlyItsOwnEndOfATransfer(t *testing.T) {
	const receiver, sender = "'stock':{'available':3,", "'from_stock':{'available':70,"
	for _, c := range []struct {
		token, to, from string
		want            []string
	}{
		{"act", "here", "there", []string{"^200", receiver, sender}},
		{"act@here", "here", "there", []string{"^200", receiver, "'from_stock':null"}},
		{"act@here", "there", "here", []string{"^200", "'stock':null", sender}},
	} {
		item := &proposal.ProposalItem{SKU: "mug", Kind: event.ProposalTransfer, Location: c.to, From: c.from,
			Stock: &proposal.StockFigures{Available: 3}, FromStock: &proposal.StockFigures{Available: 70}}
		f := fakeWithAnswers(nil)
		h := newHandler(t, f, func(cfg *httpapi.Config) {
			addTokens(cfg)
			cfg.Cluster = fakeWithItem{f, item}
		})
		w := callAs(t, h, c.token, "GET /v1/proposals", "")
		wantPatterns(t, c.token+", to "+c.to, fmt.Sprint(w.Code, " ", w.Body), c.want...)
	}
}
