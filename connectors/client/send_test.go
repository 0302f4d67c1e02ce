package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

func TestBatchIsSentInChunks(t *testing.T) {
	for _, tt := range []struct {
		events, failingRequest, confirmed int
		sizes                             []int
	}{
		{0, 0, 0, nil},
		{250, 0, 250, []int{100, 100, 50}},
		{201, 0, 201, []int{100, 101}},
		{350, 3, 200, []int{100, 100, 100}},
	} {
		var sizes []int
		node := handlerTransport(func(w http.ResponseWriter, r *http.Request) {
			var chunk []struct{ ID string }
			if err := json.NewDecoder(r.Body).Decode(&chunk); err != nil {
				t.Error(err)
			}
			if sizes = append(sizes, len(chunk)); len(sizes) == tt.failingRequest {
				respond(http.StatusGatewayTimeout, `{"code":"outcome_unknown","detail":"not confirmed"}`)(w, r)
				return
			}
			var outcomes []string
			for _, e := range chunk {
				outcome := Applied
				if e.ID == "c-150" {
					outcome = Refused
				}
				outcomes = append(outcomes, fmt.Sprintf(`{"outcome":%q}`, outcome))
			}
			respond(http.StatusOK, `{"events":[`+strings.Join(outcomes, ",")+`]}`)(w, r)
		})
		c := newClient(t, Config{Addresses: []string{"node.invalid"}, RetryFor: -1,
			WrapTransport: func(http.RoundTripper) http.RoundTripper { return node }})
		events := make([]Event, tt.events)
		for i := range events {
			events[i] = newCount(fmt.Sprint("c-", i))
		}
		results, err := c.SendBatch(t.Context(), events)
		if len(results) != tt.confirmed || !slices.Equal(sizes, tt.sizes) || IsTemporary(err) != (tt.failingRequest > 0) {
			t.Errorf("SendBatch() = %d results, %v, in requests of %v; want %+v", len(results), err, sizes, tt)
		}
		if refused, ok := errors.AsType[*EventError](err); tt.events > 0 && (!ok || refused.ID != "c-150") {
			t.Errorf("SendBatch(%d events) = %v; want c-150 refused", tt.events, err)
		}
	}
}
