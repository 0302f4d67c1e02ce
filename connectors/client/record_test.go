package client

import (
	"errors"
	"io"
	"net/http"
	"reflect"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestDecodeRecord(t *testing.T) {
	for value, want := range map[string]any{
		`{"id":"d","type":"stock.level","sku":"teapot","added_later":{"a":[1]}}`: &event.StockLevel{SKU: "teapot"},
		`{"id":"d","type":"added.later"}`:                                        nil,
		``:                                                                       new(Tombstone),
	} {
		r, err := DecodeRecord([]byte("k"), []byte(value))
		if err != nil || r.Key != "k" || !reflect.DeepEqual(r.Data, want) {
			t.Errorf("DecodeRecord(%s) = %+v, %v; want the data %+v", value, r, err, want)
		}
	}
}

func TestDecodeInvalidRecord(t *testing.T) {
	for value, want := range map[string]string{
		`{"id":`:      "unexpected end",
		`{"sku":"a"}`: "not an output record",
		`{"id":"d","type":"allocation.decided","lines":[{},{"quantity":"x"}]}`: "lines: item 1: quantity:",
	} {
		_, err := DecodeRecord(nil, []byte(value))
		expectError(t, err, want)
	}
}

func TestDecodeIntoOwnStruct(t *testing.T) {
	type parcel struct {
		Fee     state.Decimal `json:"fee_due,omitempty"`
		Parts   map[string]event.Part
		Skipped string `json:"-"`
	}
	value := `{"id":"d","type":"parcel.sent","fee_due":"1.50","parts":{"a":{"quantity":2}},"skipped":"x"}`
	r, err := DecodeRecord(nil, []byte(value))
	if err != nil {
		t.Fatal(err)
	}
	var got parcel
	want := parcel{Fee: 1_500_000, Parts: map[string]event.Part{"a": {Quantity: 2}}}
	if err := r.Decode(&got); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("Decode() = %+v, %v; want %+v", got, err, want)
	}
	expectError(t, r.Decode(got), "non-pointer")
}

func TestFeedReportsGapsAndTombstones(t *testing.T) {
	node := startNode(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		respond(http.StatusOK, "event: lost\ndata: {\"records\":3}\n\n"+
			"id: d\nevent: customer.deleted\ndata: "+`{"id":"d","type":"customer.deleted","key":"c-1"}`+"\n\n")(w, r)
	})
	feed, err := newClient(t, Config{Addresses: []string{node}}).OpenFeed(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer feed.Close()
	for _, want := range []any{&Lost{3}, new(Tombstone)} {
		if r, err := feed.Next(); err != nil || !reflect.DeepEqual(r.Data, want) {
			t.Errorf("Next() = %+v, %v; want the data %#v", r, err, want)
		}
	}
	if _, err := feed.Next(); !errors.Is(err, io.EOF) {
		t.Errorf("Next() at the end = %v; want EOF", err)
	}
}
