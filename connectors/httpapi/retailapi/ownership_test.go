package retailapi_test

import (
	"bufio"
	"regexp"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/state"
)

// Orders, reservations, counts and readers are tested on a real node, by TestServeWithRoles.
func TestAnswersBelongToLocations(t *testing.T) {
	for location, want := range map[string]int{"here": 200, "there": 403, "": 403} {
		h := newHandler(t, fakeWithAnswers(map[string]state.Visitable{
			"tag/status":    &rfid.TagStatus{Location: location},
			"coupon/coupon": &coupon.State{Place: location},
			"action/alert":  &action.Alert{Offer: event.ActionOffered{To: event.Addressee{Location: location}}},
		}), addTokens)
		for route, body := range map[string]string{"GET /v1/tags/a": "", "GET /v1/coupons/a": "", "GET /v1/alerts/a": "",
			"POST /v1/events": `{"id":"1","type":"alert.acknowledged","alert":"a"}`} {
			if w := callAs(t, h, "all@here", route, body); w.Code != want || strings.Contains(w.Body.String(), "there") {
				t.Errorf("%s at %q = %d %s; want %d", route, location, w.Code, w.Body, want)
			}
		}
		if w := callAs(t, h, "act", "GET /v1/alerts/a", ""); !strings.Contains(w.Body.String(), "needs the role customers") {
			t.Errorf("an alert about a customer without that role = %d %s", w.Code, w.Body)
		}
	}
}

func TestWorklistsBelongToLocations(t *testing.T) {
	h := newHandler(t, fakeWithAnswers(map[string]state.Visitable{"worklist/worklist": &worklist.Worklist{Location: "here"}}), addTokens)
	for _, test := range []struct {
		token, location, from, outcome string
		read, answer                   int
	}{
		{"all@here", "here", "there", "accepted", 200, 200},
		{"all@here", "there", "here", "declined", 403, 200},
		{"all@here", "there", "here", "accepted", 403, 403},
		{"all@here", "there", "yonder", "declined", 403, 403},
		{"act", "here", "there", "accepted", 200, 200},
		{"orders", "here", "there", "declined", 403, 403},
	} {
		read := callAs(t, h, test.token, "GET /v1/worklists/"+test.location, "")
		answer := callAs(t, h, test.token, "POST /v1/events",
			`{"id":"1","type":"proposal.answered","kind":"transfer","location":"`+test.location+`","from":"`+test.from+`","outcome":"`+test.outcome+`"}`)
		if read.Code != test.read || answer.Code != test.answer {
			t.Errorf("read, answer = %d, %d; want %+v", read.Code, answer.Code, test)
		}
	}
}

func TestLiveFeedIsFiltered(t *testing.T) {
	f := &fake{Watched: make(chan connectors.Watched)}
	address, _ := serve(t, newHandler(t, f, addTokens))
	want := map[string]string{"all": "abcdefgh", "all@here": "abdfg", "orders": "abc", "orders@here": "ab", "stock@here": "d",
		"act": "f", "customers": "h", "customers@here": "", "operate": ""}
	feeds := map[string]*bufio.Reader{}
	for token := range want {
		feeds[token] = openFeedAs(t, address, token, "")
	}
	f.EmitRecord("a", "allocation.decided", &event.AllocationDecided{Origin: event.Origin{Location: "here"}})
	f.EmitRecord("b", "allocation.decided", &event.AllocationDecided{Lines: []event.DecidedLine{{Parts: []event.Part{{Location: "here"}}}}})
	f.EmitRecord("c", "allocation.decided", &event.AllocationDecided{})
	f.EmitRecord("d", "stock.level", &event.StockLevel{Location: "here"})
	f.EmitRecord("e", "stock.level", &event.StockLevel{Location: "there"})
	f.EmitRecord("f", "stock.alert", &event.StockAlert{Location: "here"})
	f.EmitRecord("g", "action.offered", &event.ActionOffered{To: event.Addressee{Location: "here"}})
	f.EmitRecord("h", "customer.value", &event.CustomerValue{})
	f.Watched <- connectors.Watched{Lost: 1} // which every reader is told
	for token, feed := range feeds {
		got := ""
		for _, id := range regexp.MustCompile(`(?m)^id: (.)$`).FindAllStringSubmatch(readUntil(t, feed, "event: lost"), -1) {
			got += id[1]
		}
		if got != want[token] {
			t.Errorf("%s reads the records %q; want %q", token, got, want[token])
		}
	}
}
