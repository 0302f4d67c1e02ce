package replay

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math"
	"slices"
	"strconv"
	"time"
)

// uci turns the rows of the Online Retail data set into events.
type uci struct {
	script   *Script
	opts     Options
	invoices []*invoice
	byID     map[string]*invoice
	book     map[string][]*invoice // (sku, customer) → orders, oldest first
}

// UCI reads the Online Retail data set. Invoices become orders, shipped a day later. A
// cancellation line applies to the customer's newest earlier order that still covers its
// quantity: as a cancellation before shipping, as a return afterwards. Without such an
// order it is a plain return. Invalid rows become separate events.
func UCI(path string, opts Options) (*Script, error) {
	s := &Script{Name: "uci-online-retail"}
	rows, err := s.readUCI(path)
	if err != nil {
		return nil, err
	}
	opts.Stock = cmp.Or(opts.Stock, 1.05)
	if !opts.To.IsZero() {
		all := len(rows)
		rows = slices.DeleteFunc(rows, func(r row) bool { return !r.at.Before(opts.To) })
		s.LeaveOut(rowsOutsidePeriod, all-len(rows))
	}
	u := &uci{script: s, opts: opts, byID: map[string]*invoice{}, book: map[string][]*invoice{}}
	if len(rows) == 0 {
		return s.finish(opts)
	}
	u.addReferenceData(rows)
	u.addRows(rows)
	u.addInvoices()
	return s.finish(opts)
}

// shipsAfter is how long after it was placed an order is shipped.
const shipsAfter = 24 * time.Hour

// referenceLead is how long before the first row the reference data are dated. Opening
// counts follow an hour later.
const referenceLead = 24 * time.Hour

// invoice is an order of the data set, with the quantities that cancellations have left.
type invoice struct {
	id   string
	at   time.Time
	rows []*row
	left []int64 // per row: neither cancelled nor returned
	// toShip is the quantity not cancelled before the shipment.
	toShip int64
}

// addReferenceData adds locations, products and opening counts.
func (u *uci) addReferenceData(rows []row) {
	at := rows[0].at.Add(-referenceLead)
	for _, p := range places {
		u.script.addEvent("reference", "location/"+p.id, "location", "location-"+p.id, at, map[string]any{
			"location": p.id, "kind": p.kind, "channel": p.channel, "lat": p.lat, "lon": p.lon, "region": p.region, "timezone": p.zone,
			"takes_returns": true, "shipping_cost": p.shipping, "handling_cost": p.handling, "pools": []string{"store"}})
	}
	demand, price := map[string]int64{}, map[string]string{}
	var skus []string
	for i := range rows {
		r := &rows[i]
		if _, known := demand[r.sku]; !known {
			skus = append(skus, r.sku)
			demand[r.sku] = 0
		}
		if r.invoice[0] != 'C' && r.invoice[0] != 'A' && !r.isInvalid() {
			demand[r.sku] += r.quantity
			if r.micros > 0 { // a gift says nothing about the list price
				price[r.sku] = r.price
			}
		}
	}
	slices.Sort(skus)
	for _, sku := range skus {
		body := map[string]any{"sku": sku, "currency": "GBP", "return_days": 400}
		if price[sku] != "" {
			body["price"] = price[sku]
		}
		u.script.addEvent("reference", "product/"+sku, "product", "product-"+sku, at, body)
		u.addStockCounts(sku, int64(math.Ceil(float64(demand[sku])*u.opts.Stock)), at.Add(time.Hour))
	}
}

// addStockCounts spreads a SKU's opening stock evenly. The SKU's hash decides where the
// remainder goes.
func (u *uci) addStockCounts(sku string, total int64, at time.Time) {
	n := int64(len(places))
	first := int64(hashString(sku) % uint32(n))
	for i := range n {
		p := places[(first+i)%n]
		quantity := total / n
		if i < total%n {
			quantity++
		}
		u.script.addEvent("stock", sku, "stock.counted", "opening-"+sku+"-"+p.id, at, map[string]any{
			"sku": sku, "location": p.id, "pool": "store", "quantity": quantity, "document": "opening-" + p.id})
	}
}

// addRows collects invoices and turns all other rows into events, in file order.
func (u *uci) addRows(rows []row) {
	s := u.script
	seen := map[string]bool{}
	for i := range rows {
		r := &rows[i]
		s.Totals.Rows++
		s.Totals.Amount += r.quantity * r.micros
		if !seen[r.invoice] {
			seen[r.invoice] = true
			s.Totals.Invoices++
		}
		switch {
		case r.invoice[0] == 'A':
			s.Totals.BadRows++
			s.addEvent("sales", r.invoice, "account.adjusted", rowID(r), r.at, map[string]any{
				"order": r.invoice, "currency": "GBP", "lines": orderLines([]*row{r})})
		case r.invoice[0] == 'C':
			u.addCancellation(r)
		case r.isInvalid():
			s.Totals.BadRows++
			u.addOrder(fmt.Sprintf("%s/%d", r.invoice, r.line), rowID(r), r.at, []*row{r}, false) // a receipt would take a write-off for a return
		default:
			u.addToInvoice(r)
		}
	}
}

func rowID(r *row) string { return r.invoice + "/" + strconv.Itoa(r.line) }

func bookKey(r *row) string { return r.sku + "\x00" + r.customer }

func (u *uci) addToInvoice(r *row) {
	v := u.byID[r.invoice]
	if v == nil {
		v = &invoice{id: r.invoice, at: r.at}
		u.byID[r.invoice] = v
		u.invoices = append(u.invoices, v)
		u.script.Totals.Orders++
	}
	v.rows, v.left = append(v.rows, r), append(v.left, r.quantity)
	v.toShip += r.quantity
	if b := u.book[bookKey(r)]; len(b) == 0 || b[len(b)-1] != v {
		u.book[bookKey(r)] = append(b, v)
	}
}

// addInvoices adds an order for each invoice and, a day later, its shipment.
func (u *uci) addInvoices() {
	for _, v := range u.invoices {
		u.addOrder(v.id, v.id, v.at, v.rows, u.opts.Sales)
		if u.opts.Sales || v.toShip == 0 {
			continue
		}
		at := v.at.Add(shipsAfter)
		u.script.addEvent("sales", v.id, "order.shipped", "ship-"+v.id, at,
			map[string]any{"order": v.id, "document": "ship-" + v.id})
	}
}

func hashString(s string) uint32 {
	h := fnv.New32a()
	h.Write([]byte(s))
	return h.Sum32()
}

// addOrder adds an order, or a sale in its place.
func (u *uci) addOrder(order, id string, at time.Time, rows []*row, asSale bool) {
	body := map[string]any{"channel": "own_online", "location": "london", "currency": "GBP", "lines": orderLines(rows)}
	if c := rows[0].customer; c != "" {
		body["customer"] = []map[string]any{{"type": "loyalty", "value": c}}
	}
	if asSale {
		body["receipt"] = order
		u.script.addEvent("sales", order, "sale.completed", id, at, body)
		return
	}
	body["order"] = order
	lat, lon := u.destinationOf(rows[0])
	body["destination"] = map[string]any{"lat": lat, "lon": lon, "region": rows[0].country}
	u.script.addEvent("sales", order, "order.placed", id, at, body)
}

func orderLines(rows []*row) []map[string]any {
	all := make([]map[string]any, len(rows))
	for i, r := range rows {
		all[i] = map[string]any{"line": r.line, "sku": r.sku, "quantity": r.quantity, "unit_price": r.price}
	}
	return all
}

// destinationOf returns the customer's fixed town, or the centre of a foreign country.
func (u *uci) destinationOf(r *row) (lat, lon float64) {
	if at, ok := countries[r.country]; ok {
		return at[0], at[1]
	}
	home := homeTowns[hashString(r.customer)%uint32(len(homeTowns))]
	return home[0], home[1]
}

// addCancellation turns a cancellation line into a cancellation or a return; see [UCI].
func (u *uci) addCancellation(r *row) {
	quantity := -r.quantity
	body := map[string]any{"document": rowID(r), "currency": "GBP"}
	v, parts := u.deductFromOrder(r, quantity)
	if v == nil || u.opts.Sales {
		u.script.Totals.NoOrder++
		body["location"], body["channel"] = "london", "own_online"
		body["lines"] = []map[string]any{{"line": 1, "sku": r.sku, "quantity": quantity, "unit_price": r.price}}
		u.script.addEvent("sales", rowID(r), "return.received", rowID(r), r.at, body)
		return
	}
	body["order"], body["lines"] = v.id, parts
	if r.at.Before(v.at.Add(shipsAfter)) {
		u.script.Totals.Cancelled++
		v.toShip -= quantity
		u.script.addEvent("sales", v.id, "order.cancelled", rowID(r), r.at, body)
		return
	}
	u.script.Totals.Returned++
	body["location"], body["channel"] = "london", "own_online"
	u.script.addEvent("sales", v.id, "return.received", rowID(r), r.at, body)
}

// deductFromOrder finds the customer's newest earlier order with enough of the SKU left
// and deducts the quantity.
func (u *uci) deductFromOrder(r *row, quantity int64) (*invoice, []map[string]any) {
	orders := u.book[bookKey(r)]
	for i := len(orders) - 1; i >= 0; i-- {
		v := orders[i]
		var left int64
		for j, line := range v.rows {
			if line.sku == r.sku {
				left += v.left[j]
			}
		}
		if left >= quantity {
			return v, deductFromLines(v, r, quantity)
		}
	}
	return nil, nil
}

// deductFromLines takes the lines with the cancellation's price first. Otherwise the event's line number and its price
// could name different lines.
func deductFromLines(v *invoice, r *row, quantity int64) []map[string]any {
	var parts []map[string]any
	for _, needsPrice := range []bool{true, false} {
		for j, line := range v.rows {
			part := min(quantity, v.left[j])
			if line.sku != r.sku || part == 0 || needsPrice && line.micros != r.micros {
				continue
			}
			v.left[j] -= part
			quantity -= part
			parts = append(parts, map[string]any{"line": line.line, "sku": r.sku, "quantity": part, "unit_price": r.price})
		}
	}
	return parts
}
