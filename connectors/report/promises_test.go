package report

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// playOrder tells the story of the order A, which is promised for 2 days from now. Each step is an event type with
// further fields, or a number of days to wait. An edit's fields follow the number of mugs.
func (s *shop) playOrder(terms string, steps []string) {
	s.t.Helper()
	s.LetIdle()
	s.send("location", `"location":"near","kind":"store","lat":"50","lon":"10"`)
	s.send("location", `"location":"far","kind":"store","lat":"51","lon":"10"`)
	s.send("location", `"location":"remote","kind":"store","lat":"53","lon":"10"`)
	for _, location := range []string{"near", "far", "remote"} {
		s.send("stock.counted", `"sku":"mug","location":%q,"quantity":2,"document":"1"`, location)
	}
	terms += fmt.Sprintf(`,"destination":{"lat":"50","lon":"10"},"promised_by":%q`, s.formatIn(2*state.Day))
	s.orderMugs("A", 2, terms)
	for i, step := range steps {
		kind, fields, _ := strings.Cut(step, " ")
		var number int
		_, _ = fmt.Sscan(fields, &number) // it stays 0 for an event's fields
		switch s.Skip(state.Minute); kind {
		case "wait":
			for range number {
				_, err := s.Step(state.Day)
				check(s.t, err)
			}
		case "edit":
			s.orderMugs("A", number, terms)
		case "reopen":
			s.orderMugs("A", number, terms+`,"reopen":true`)
		case "order.cancelled":
			s.send(kind, `"order":"A","document":"%d"%s`, i, fields)
		default:
			s.send(kind, `"order":"A"%s`, fields)
		}
	}
}

func TestBrokenPromiseCountsOnceWhereItWasBroken(t *testing.T) {
	const (
		late, expired  = "wait 3", "wait 16"
		cancel, ship   = "order.cancelled", `order.shipped ,"document":"s"`
		oneMug         = `,"lines":[{"line":1,"sku":"mug","quantity":1}]`
		cancelOne      = "order.cancelled " + oneMug
		void, ready    = `shipment.voided ,"document":"s"`, "order.ready"
		source         = `order.intervened ,"action":"source","author":"desk","reason":"late"`
		moveFar        = `order.intervened ,"action":"move","to":"far","author":"desk","reason":"late"`
		pickup         = `,"pickup":{"location":"near"}`
		nearIsLate     = "[[near 1 0]]"
		rejectNear     = `order.rejected ,"location":"near"`
		rejectFar      = `order.rejected ,"location":"far"`
		rejectRemote   = `order.rejected ,"location":"remote"`
		shipToStore    = `,"pickup":{"location":"near","ship_to_store":true}`
		shipFromFar    = ship + `,"location":"far"`
		twoMugs        = `,"lines":[{"line":1,"sku":"mug","quantity":2}]`
		nothingCounted = "[]"
	)
	for _, c := range []struct {
		name, terms string
		steps       []string
		want        string // the promises and kept promises of each location
	}{
		{"cancelled in time", "", []string{cancel}, nothingCounted},
		{"cancelled late", "", []string{late, cancel}, nearIsLate},
		{"cancelled late unit by unit", "", []string{late, cancelOne, cancelOne}, nearIsLate},
		{"one unit cancelled and one shipped late", "", []string{late, cancelOne, ship}, nearIsLate},
		{"one unit in time and one cancelled late", "", []string{ship + oneMug, late, cancel}, "[[near 2 1]]"},
		{"one unit in time and one removed late", "", []string{ship + oneMug, late, "edit 1"}, "[[near 2 1]]"},
		{"cancelled late and shipped anyway", "", []string{late, cancel, ship + `,"location":"near"`}, nearIsLate},
		{"cancelled late and reopened", "", []string{late, cancel, "reopen 2", ship}, nearIsLate},
		{"expired", "", []string{expired}, nearIsLate},
		{"expired and cancelled", "", []string{expired, cancel}, nearIsLate},
		{"expired and sourced again", "", []string{expired, source, ship}, nearIsLate},
		{"rescued in time", "", []string{rejectNear, ship}, "[[far 1 1]]"},
		{"rejected early and shipped late", "", []string{rejectNear, late, ship}, "[[far 1 0]]"},
		{"rescued late", "", []string{late, rejectNear, ship}, nearIsLate},
		{"rescued late by the third location", "", []string{late, rejectNear, rejectFar, ship}, nearIsLate},
		{"rescued late and voided", "", []string{late, rejectNear, shipFromFar, void + `,"location":"far"`},
			nothingCounted},
		{"rescued late and cancelled", "", []string{late, rejectNear, cancel}, nearIsLate},
		{"moved late", "", []string{late, moveFar, ship}, nearIsLate},
		{"shipped late from elsewhere", "", []string{late, shipFromFar + twoMugs}, nearIsLate},
		{"voided late and shipped again", "", []string{ship, late, void, ship}, nearIsLate},
		{"rejected by all", "", []string{rejectNear, rejectFar, rejectRemote}, "[[remote 1 0]]"},
		{"rejected by all and shipped in time", "", []string{rejectNear, rejectFar, rejectRemote,
			shipFromFar + twoMugs},
			"[[far 1 1]]"},
		{"added after the promise", "", []string{ship, late, "edit 3", `order.shipped ,"document":"t"`},
			"[[ 1 0] [near 1 1]]"},
		{"pickup never ready", pickup, []string{late, cancel}, nearIsLate},
		{"pickup expired", pickup, []string{expired}, nearIsLate},
		{"pickup ready and not collected", pickup, []string{ready, expired}, "[[near 1 1]]"},
		{"pickup ready and cancelled late", pickup, []string{ready, late, cancel}, "[[near 1 1]]"},
		{"source never ships", shipToStore, []string{"edit 3", late, cancel}, "[[far 1 0]]"},
		{"source ships late", shipToStore, []string{"edit 3", late, shipFromFar, ready}, "[[far 1 0]]"},
		{"store is ready late", shipToStore, []string{"edit 3", shipFromFar, late, ready}, nearIsLate},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := openCountingShop(t)
			if c.terms == shipToStore { // without a service, the way to the store would take until the promise
				s.send("delivery_service", `"service":"van","cutoff":"12:00","days":0,"price":"4"`)
			}
			s.playOrder(c.terms, c.steps)
			byFulfiller := s.listPromises(Question{Measure: "fulfilment-by-fulfiller"})
			byOrigin := s.listPromises(Question{Measure: "fulfilment", By: []string{"fulfiller"}})
			if byFulfiller != c.want || byOrigin != c.want {
				t.Errorf("promises = %s by fulfiller and %s by origin; want %s", byFulfiller, byOrigin, c.want)
			}
		})
	}
}

// listPromises returns the first dimension, the promises and the kept promises of the rows that have any.
func (s *shop) listPromises(q Question) string {
	a, rows := s.compute(s.copyTrade(), q), [][]any{}
	for _, cells := range a.Rows {
		row := []any{cells[0]}
		for i, c := range a.Columns {
			if strings.HasPrefix(c.Name, "promises") {
				row = append(row, cells[i])
			}
		}
		if row[1] != int64(0) || row[2] != int64(0) {
			rows = append(rows, row)
		}
	}
	return fmt.Sprint(rows)
}

func TestEarlierLevelDoesNotCountLateCancellations(t *testing.T) {
	s := openShopAt(t, feature.BrokenPromises-1)
	s.send("policy.published", `"name":"reports","reports":{"count_sales":true}`)
	s.playOrder("", []string{"wait 3", "order.cancelled"})
	if got := s.listPromises(Question{Measure: "fulfilment"}); got != "[]" {
		t.Errorf("promises = %s; want none", got)
	}
}

func TestBackorderThatIsCancelledLateBreaksItsPromise(t *testing.T) {
	s := openCountingShop(t)
	s.send("stock.ordered", `"sku":"mug","location":"depot","quantity":5,"supplier_order":"po","arrives":%q`,
		s.formatIn(state.Hour))
	s.orderMugs("A", 2, fmt.Sprintf(`,"backorder":true,"promised_by":%q`, s.formatIn(3*state.Day)))
	s.Skip(4 * state.Day) // the watermark stands still, so the backorder has not ended
	s.send("order.cancelled", `"order":"A"`)
	if got := s.listPromises(Question{Measure: "fulfilment-by-fulfiller"}); got != "[[ 1 0]]" {
		t.Errorf("promises = %s; want one broken promise without a location", got)
	}
}

func TestOnlineSaleKeepsTheTierOfItsDestination(t *testing.T) {
	m := openMall(t, 2)
	m.countSales(true)
	m.send("stock.counted", `"sku":"mug","location":"depot","quantity":9,"document":"1"`)
	const shanghai, jiaxing = `"lat":"31.2","lon":"121.4"`, `"lat":"30.7","lon":"120.7"`
	const desert = `"lat":"-25","lon":"-70"`
	sendLater := func(kind, fields string, args ...any) {
		m.stepTo(m.Now() + state.Minute)
		m.send(kind, fields, args...)
	}
	place := func(order, origin, destination string) {
		sendLater("order.placed",
			`"order":%q,"channel":"own_online","location":%q,"currency":"CNY","destination":{%s},`+
				`"lines":[{"line":1,"sku":"mug","quantity":2,"unit_price":"10"}]`, order, origin, destination)
	}
	for _, o := range [][3]string{{"returned", "web", shanghai}, {"voided", "web", jiaxing}, {"remote", "web", desert},
		{"from a store", "jiaxing", shanghai}} {
		place(o[0], o[1], o[2])
		sendLater("order.shipped", `"order":%q,"document":"s"`, o[0])
	}
	place("returned", "web", jiaxing)
	sendLater("return.received", `"order":"returned","document":"r","location":"depot",`+
		`"lines":[{"line":1,"sku":"mug","quantity":1}]`)
	sendLater("shipment.voided", `"order":"voided","document":"s"`)
	expect := func(measure, column, want string) {
		t.Helper()
		a, got := m.ask(Question{Measure: measure, By: []string{"city_tier"}}), ""
		for _, cells := range a.Rows {
			for i, c := range a.Columns {
				if c.Name == column {
					got += fmt.Sprintf("%v:%v ", cells[0], cells[i])
				}
			}
		}
		if got != want {
			t.Errorf("%s of %s = %q; want %q", column, measure, got, want)
		}
	}
	expect("trade", "net_units", ":2 1:1 3:2 ")
	expect("sales-by-origin", "units", ":2 1:2 3:2 ")
	expect("sales-by-fulfiller", "units", ":6 ")
	expect("returns", "units", "1:1 ")
	expect("fulfilment", "orders", ":1 1:1 3:2 ")
	m.send("location", `"location":"bund","kind":"store","tier":2,"lat":"31.24","lon":"121.49"`)
	expect("trade", "net_units", ":2 2:1 3:2 ")
}
