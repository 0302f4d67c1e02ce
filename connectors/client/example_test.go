package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"anabranch.dev/connectors/client"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This example needs a running node, such as that of 'anabranch dev'.
func ExampleClient_PlaceOrder() {
	c, err := client.New(client.Config{Addresses: []string{"localhost:8470"}})
	if err != nil {
		log.Fatal(err)
	}
	placed, err := c.PlaceOrder(context.Background(), "checkout-17", &event.OrderPlaced{
		Order: "W-17", Channel: "own_online", Currency: "EUR",
		Lines: []event.Line{{Line: 1, SKU: "teapot", Quantity: 2, UnitPrice: 24 * state.One}},
	})
	if p, ok := errors.AsType[*client.Problem](err); ok && p.Code == "order_exists" {
		log.Fatal("another order has this number")
	}
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(placed.Lines[0].Outcome, placed.Decision.Because)
}

func ExampleDecodeRecord() {
	value := `{"id": "d-1", "source": "anabranch/shop", "type": "allocation.decided", "key": "W-17", "number": 1,
		"order": "W-17", "lines": [{"sku": "teapot", "parts": [{"location": "harbour", "quantity": 2}]}]}`
	record, err := client.DecodeRecord([]byte("W-17"), []byte(value))
	if err != nil {
		log.Fatal(err)
	}
	if decided, ok := record.Data.(*event.AllocationDecided); ok {
		line := decided.Lines[0]
		fmt.Println(decided.Order, "ships", line.Parts[0].Quantity, line.SKU, "from", line.Parts[0].Location)
	}
	// Output: W-17 ships 2 teapot from harbour
}

func ExampleEvent_MarshalJSON() {
	count := &event.StockCounted{SKU: "teapot", Location: "harbour", Quantity: 0}
	value, err := client.Event{ID: "count-1", Source: "wms", Time: time.Unix(1_800_000_000, 0), Data: count}.MarshalJSON()
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(value))
	// Output:
	// {"id":"count-1","source":"wms","type":"stock.counted","time":"2027-01-15T08:00:00Z","sku":"teapot","location":"harbour","quantity":0}
}
