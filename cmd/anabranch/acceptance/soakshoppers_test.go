package acceptance

import (
	"context"
	"fmt"
	"strings"
	"time"

	"anabranch.dev/topology/retail"
)

// The shoppers come to the kiosk, which has nothing of the orders' SKU A. B is delivered and
// sold there, C is counted, and T has tags.
const (
	openingUnits   = 100_000 // of B: sales may overtake deliveries, and must never find too little
	deliveredUnits = 3       // for each shopper
	soldUnits      = 2       // to each shopper
	pingsPerVisit  = 3
	kioskBeacon    = "f7826da6-4fa2-4e98-8024-bc5b71e0893e"
)

// kioskZones are those of the reader's antennas, from antenna 1 on.
var kioskZones = []string{"wall", "table"}

// openKiosk sends the reference data and stock that the shoppers' events need.
func openKiosk(s *shop) {
	s.t.Helper()
	s.send(retail.TopicReference, envelope("product", "product-B")+`"sku":"B"}`)
	s.send(retail.TopicReference, envelope("product", "product-C")+`"sku":"C"}`)
	s.send(retail.TopicReference, envelope("product", "product-T")+`"sku":"T","gtin":"80614141123458"}`)
	s.send(retail.TopicReference, envelope("beacon", "beacon")+fmt.Sprintf(`"beacon":"%s/1/1","location":"kiosk"}`, kioskBeacon))
	for i, zone := range kioskZones {
		s.send(retail.TopicReference, envelope("reader", "reader-"+zone)+fmt.Sprintf(`"reader":"shelf","antenna":%d,"location":"kiosk","zone":%q}`, i+1, zone))
	}
	s.send(retail.TopicStock, envelope("stock.counted", "count-B")+fmt.Sprintf(`"sku":"B","location":"kiosk","quantity":%d}`, openingUnits))
	s.send(retail.TopicStock, envelope("stock.counted", "count-C")+`"sku":"C","location":"kiosk","quantity":0}`)
	s.flush()
}

// shopperTag is the tag that an antenna reads while the n-th shopper is there, and never again:
// a second read would hide the loss of the first.
func shopperTag(n, antenna int) string {
	return fmt.Sprint("urn:epc:id:sgtin:0614141.812345.", n*len(kioskZones)+antenna)
}

// sendShopperLocked sends the next shopper's events, some on every stream. Each leaves a trace
// of its own, which is the same in any order of arrival; see [soak.checkStreams].
func (l *soakLoad) sendShopperLocked(ctx context.Context) error {
	n, now := len(l.shoppers), time.Now()
	l.shoppers = append(l.shoppers, now)
	name := fmt.Sprint("shopper-", n)
	who := func(kind string) string { return fmt.Sprintf(`{"type":%q,"value":%q}`, kind, name) }
	event := func(kind, fields string, args ...any) string {
		return envelope(kind, name+"/"+kind) + fmt.Sprintf(fields, args...) + "}"
	}
	// The pings share a record: a long outage between them would rightly leave no visit.
	var pings []string
	for i := range pingsPerVisit {
		at := now.Add(time.Duration(i+1-pingsPerVisit) * time.Second).UTC().Format(time.RFC3339Nano)
		pings = append(pings, fmt.Sprintf(`{"id":"%s/ping-%d","source":"acceptance","type":"beacon.ping","time":%q,`+
			`"device":%[1]q,"beacon":{"uuid":%[4]q,"major":1,"minor":1},"rssi_dbm":-60}`, name, i, at, kioskBeacon))
	}
	for _, r := range []struct{ topic, key, value string }{
		{retail.TopicClicks, name, event("product.viewed", `"customer":[%s],"sku":"A","channel":"own_online"`, who("cookie"))},
		{retail.TopicBeacons, name, strings.Join(pings, "\n")},
		{retail.TopicIdentities, name, event("consent.changed", `"identifiers":[%s],"purpose":"marketing","granted":true`, who("device"))},
		{retail.TopicIdentities, name, event("identity.linked", `"identifiers":[%s,%s,%s],"authenticated":true,"rule":"login"`,
			who("cookie"), who("device"), who("loyalty"))},
		{retail.TopicInteractions, name, event("code.scanned", `"code":"poster","customer":[%s],"sku":"C","channel":"social"`, who("device"))},
		{retail.TopicSales, name, event("sale.completed", `"receipt":%q,"channel":"own_store","location":"kiosk","currency":"CNY","customer":[%s],`+
			`"lines":[{"line":1,"sku":"B","quantity":%d,"unit_price":"10.00"}]`, name, who("loyalty"), soldUnits)},
		{retail.TopicStock, name, event("stock.received", `"sku":"B","location":"kiosk","quantity":%d`, deliveredUnits)},
		// Counts share a key, so that they stay in order and each finds one unit more than the book.
		{retail.TopicStock, "C", event("stock.counted", `"sku":"C","location":"kiosk","quantity":%d,"document":"count-%09d"`, n+1, n)},
		{retail.TopicRFID, "shelf", event("tag.read", `"reader":"shelf","antenna":1,"epc":%q`, shopperTag(n, 1))},
		{retail.TopicRFID, "shelf", event("tags.read", `"reader":"shelf","reads":[{"antenna":2,"epc":%q}]`, shopperTag(n, 2))},
	} {
		if err := l.queueLocked(ctx, r.topic, r.key, r.value); err != nil {
			return err
		}
	}
	return nil
}

// countEvents is how many events were sent, once the load has ended.
func (l *soakLoad) countEvents() int64 {
	return l.shop.sent() + int64(len(l.shoppers))*(pingsPerVisit-1)
}
