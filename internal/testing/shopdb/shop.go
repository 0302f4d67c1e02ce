// Package shopdb is a shop's database for tests of change data capture: random transactions in SQL (shop.go), what Debezium
// has made of them (recording.go), and what a cluster that reads those records must show (check.go).
//
// It keeps its own copy of the tables, and knows nothing of how changes are applied. Start at [NewHistory].
package shopdb

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// Schema is SQL that PostgreSQL and MySQL both take. A row of stock has an id of its own, so a reload replaces it under another key.
// The archive is not read. A snapshot takes it first, and so comes to the other tables long after it has begun.
const Schema = `
CREATE TABLE archive (id int PRIMARY KEY);
CREATE TABLE products (sku varchar(20) PRIMARY KEY, cents int);
CREATE TABLE stock (id int PRIMARY KEY, sku varchar(20), site varchar(20), units int, UNIQUE (sku, site));
CREATE TABLE orders (number varchar(20) PRIMARY KEY, status varchar(20));
CREATE TABLE order_lines (number varchar(20), line int, sku varchar(20), units int, cents int, PRIMARY KEY (number, line));
CREATE TABLE signals (id varchar(42) PRIMARY KEY, type varchar(32), data varchar(2048));
`

// TableNames are the tables that are mapped.
var TableNames = []string{"products", "stock", "orders", "order_lines"}

// FormatTopics returns the topics for 'topic apply', given the name that the database gives its schema.
func FormatTopics(schema string) string {
	return strings.ReplaceAll(`
topic: erp.transaction
input: stock
start: earliest
mapping: {format: debezium, tables: [SCHEMA.products, SCHEMA.stock, SCHEMA.orders, SCHEMA.order_lines]}
---
topic: erp.SCHEMA.products
input: reference
mapping:
  format: debezium
  transactions: erp.transaction
  type: product
  fields: {sku: $.sku, price: {from: $.cents, divide: 100}, currency: EUR}
---
topic: erp.SCHEMA.stock
input: stock
start: earliest
mapping:
  format: debezium
  transactions: erp.transaction
  type: stock.counted
  fields: {sku: $.sku, location: $.site, quantity: $.units}
---
topic: erp.SCHEMA.orders
input: sales
start: earliest
mapping:
  format: debezium
  transactions: erp.transaction
  type: order.header
  fields: {order: $.number, channel: own_online, currency: EUR, deleted: {when: {$.status: cancelled}}}
---
topic: erp.SCHEMA.order_lines
input: sales
start: earliest
mapping:
  format: debezium
  transactions: erp.transaction
  type: order.line
  fields: {order: $.number, line: $.line, sku: $.sku, quantity: $.units, unit_price: {from: $.cents, divide: 100}}
`, "SCHEMA", schema)
}

// Place is an SKU at a site.
type Place struct{ SKU, Site string }

// Line is what an order has of an SKU.
type Line struct{ Units, Cents int64 }

// Tables is what a reader of the database sees. It has no empty shelves and no cancelled orders.
type Tables struct {
	Prices map[string]int64 // in cents
	Stock  map[Place]int64
	Orders map[string]map[string]Line // by number and SKU
}

// History is a database's first rows and its transactions. In every committed state, each SKU has the units that
// its orders ask for, and seldom more than a few beyond that.
type History struct {
	FirstRows    string
	Transactions []string
	Last         Tables

	versions map[string][]map[string]Line // of each order that ever had lines: one for each transaction that changed it
}

// LastSKU is the product that the last transaction inserts.
const LastSKU = "last"

const (
	skuCount    = 24
	firstCount  = 16 // orders
	archiveRows = 1000
)

var sites = []string{"north", "south"}

// SKUs lists the products that ever have stock.
func SKUs() (skus []string) {
	for n := range skuCount {
		skus = append(skus, fmt.Sprintf("k%02d", n))
	}
	return skus
}

// shop writes a history.
type shop struct {
	random *rand.Rand
	schema string
	sql    strings.Builder // of the open transaction
	ids    int

	prices map[string]int64
	stock  map[Place]stockRow
	orders map[string]*order
}

type stockRow struct {
	id    int
	units int64
}

type order struct {
	isCancelled bool
	lines       map[string]lineRow // by SKU
}

type lineRow struct {
	Line
	number int
}

// NewHistory makes the history of a seed. Two of its transactions ask Debezium for an incremental snapshot.
func NewHistory(seed uint64, schema string, transactions int) *History {
	s := &shop{random: rand.New(rand.NewPCG(seed, 0)), schema: schema, prices: map[string]int64{}, stock: map[Place]stockRow{}, orders: map[string]*order{}}
	h := &History{versions: map[string][]map[string]Line{}}
	for _, sku := range SKUs() {
		s.changePrice(sku)
		s.setStock(Place{sku, sites[0]}, s.random.Int64N(3))
		s.setStock(Place{sku, sites[1]}, s.random.Int64N(3))
	}
	for range firstCount {
		s.insertOrder()
	}
	for id := range archiveRows {
		s.runSQL("INSERT INTO archive VALUES (%d)", id)
	}
	h.FirstRows = s.commit(h)
	for n := range transactions - 1 {
		if n == transactions/3 || n == transactions*3/5 {
			s.requestSnapshot()
		} else {
			s.changeSomething()
		}
		h.Transactions = append(h.Transactions, s.commit(h))
	}
	s.changePrice(LastSKU)
	h.Transactions = append(h.Transactions, s.commit(h))
	return h
}

func (s *shop) runSQL(format string, args ...any) { fmt.Fprintf(&s.sql, format+";\n", args...) }

func (s *shop) takeID() int {
	s.ids++
	return s.ids
}

func pickOne[T any](s *shop, list []T) T { return list[s.random.IntN(len(list))] }

// changeSomething changes at most one order that exists, since two that trade their goods can't both be served first.
func (s *shop) changeSomething() {
	sku := pickOne(s, SKUs())
	switch n := s.random.IntN(40); {
	case n < 1:
		s.reloadStock()
	case n < 2:
		s.reloadProductsAndLines()
	case n < 5:
		s.changePrice(sku)
	case n < 6:
		s.runSQL("DELETE FROM products WHERE sku = '%s'", sku)
		delete(s.prices, sku)
	case n < 12:
		s.moveStock(SKUs()[s.random.IntN(skuCount/3)]) // so that rows move back before a reload
	case n < 16:
		s.replaceStock(Place{sku, pickOne(s, sites)})
	case n < 20:
		s.cutStock(sku)
	case n < 28 || len(s.orders) == 0:
		for range 1 + s.random.IntN(2) {
			s.insertOrder()
		}
	default:
		s.editOrder(pickOne(s, slices.Sorted(maps.Keys(s.orders))))
	}
}

// commit brings the stock that orders lack, and returns the transaction.
func (s *shop) commit(h *History) string {
	for _, sku := range SKUs() {
		if at := (Place{sku, pickOne(s, sites)}); s.countSpare(sku) < 0 {
			s.setStock(at, s.stock[at].units-s.countSpare(sku))
		}
	}
	now := s.readTables()
	for number := range maps.Keys(now.Orders) {
		if !maps.Equal(now.Orders[number], h.Last.Orders[number]) {
			h.versions[number] = append(h.versions[number], now.Orders[number])
		}
	}
	h.Last = now
	sql := "BEGIN;\n" + s.sql.String() + "COMMIT;\n"
	s.sql.Reset()
	return sql
}

func (s *shop) readTables() Tables {
	t := Tables{Prices: maps.Clone(s.prices), Stock: map[Place]int64{}, Orders: map[string]map[string]Line{}}
	for at, row := range s.stock {
		if row.units > 0 {
			t.Stock[at] = row.units
		}
	}
	for number, o := range s.orders {
		if o.isCancelled || len(o.lines) == 0 {
			continue
		}
		t.Orders[number] = map[string]Line{}
		for sku, l := range o.lines {
			t.Orders[number][sku] = l.Line
		}
	}
	return t
}

// countSpare returns the units that no order asks for.
func (s *shop) countSpare(sku string) (units int64) {
	for _, site := range sites {
		units += s.stock[Place{sku, site}].units
	}
	for _, o := range s.orders {
		if !o.isCancelled {
			units -= o.lines[sku].Units
		}
	}
	return units
}

func (s *shop) changePrice(sku string) {
	cents := 100 + s.random.Int64N(9900)
	if s.prices[sku] == 0 {
		s.runSQL("INSERT INTO products VALUES ('%s', %d)", sku, cents)
	} else {
		s.runSQL("UPDATE products SET cents = %d WHERE sku = '%s'", cents, sku)
	}
	s.prices[sku] = cents
}

func (s *shop) setStock(at Place, units int64) {
	row, exists := s.stock[at]
	if exists {
		s.runSQL("UPDATE stock SET units = %d WHERE id = %d", units, row.id)
	} else {
		row.id = s.takeID()
		s.runSQL("INSERT INTO stock VALUES (%d, '%s', '%s', %d)", row.id, at.SKU, at.Site, units)
	}
	s.stock[at] = stockRow{row.id, units}
}

func (s *shop) deleteStock(at Place) (units int64) {
	units = s.stock[at].units
	s.runSQL("DELETE FROM stock WHERE id = %d", s.stock[at].id)
	delete(s.stock, at)
	return units
}

// replaceStock takes a row's units away and gives them back: under its key, or under a new one. It may then delete the row.
func (s *shop) replaceStock(at Place) {
	units := s.stock[at].units
	for range 1 + s.random.IntN(2) {
		if s.random.IntN(2) == 0 {
			s.setStock(at, 0)
		} else {
			s.deleteStock(at)
		}
		s.setStock(at, units+s.random.Int64N(2))
	}
	if s.countSpare(at.SKU) >= s.stock[at].units && s.random.IntN(2) == 0 {
		s.deleteStock(at)
	}
}

func (s *shop) moveStock(sku string) {
	n := s.random.IntN(2)
	from, to := Place{sku, sites[n]}, Place{sku, sites[1-n]}
	_, hasRow := s.stock[to]
	if row, canMove := s.stock[from]; canMove && !hasRow {
		s.runSQL("UPDATE stock SET site = '%s' WHERE id = %d", to.Site, row.id)
		s.stock[to] = row
		delete(s.stock, from)
		return
	}
	s.setStock(to, s.deleteStock(from)+s.stock[to].units)
}

// cutStock takes the spare units, as far as one site has them.
func (s *shop) cutStock(sku string) {
	at := Place{sku, pickOne(s, sites)}
	s.setStock(at, s.stock[at].units-min(s.stock[at].units, max(0, s.countSpare(sku))))
}

func (s *shop) reloadStock() {
	before := s.stock
	s.stock = map[Place]stockRow{}
	s.runSQL("DELETE FROM stock")
	for _, sku := range SKUs() {
		for _, site := range sites {
			s.setStock(Place{sku, site}, before[Place{sku, site}].units)
		}
	}
}

func (s *shop) reloadProductsAndLines() {
	s.runSQL("DELETE FROM products")
	s.runSQL("DELETE FROM order_lines")
	for _, sku := range slices.Sorted(maps.Keys(s.prices)) {
		s.runSQL("INSERT INTO products VALUES ('%s', %d)", sku, s.prices[sku])
	}
	for _, number := range slices.Sorted(maps.Keys(s.orders)) {
		lines := s.orders[number].lines
		for _, sku := range slices.Sorted(maps.Keys(lines)) {
			s.runSQL("INSERT INTO order_lines VALUES ('%s', %d, '%s', %d, %d)", number, lines[sku].number, sku, lines[sku].Units, lines[sku].Cents)
		}
	}
}

func (s *shop) insertOrder() {
	number := fmt.Sprintf("W-%d", s.takeID())
	s.orders[number] = &order{lines: map[string]lineRow{}}
	s.runSQL("INSERT INTO orders VALUES ('%s', 'open')", number)
	for range 1 + s.random.IntN(4) {
		s.setLine(number, pickOne(s, SKUs()))
	}
}

func (s *shop) setLine(number, sku string) {
	l, exists := s.orders[number].lines[sku]
	l.Line = Line{Units: 1 + s.random.Int64N(3), Cents: 100 + s.random.Int64N(900)}
	if exists {
		s.runSQL("UPDATE order_lines SET units = %d, cents = %d WHERE number = '%s' AND line = %d", l.Units, l.Cents, number, l.number)
	} else {
		l.number = s.takeID()
		s.runSQL("INSERT INTO order_lines VALUES ('%s', %d, '%s', %d, %d)", number, l.number, sku, l.Units, l.Cents)
	}
	s.orders[number].lines[sku] = l
}

func (s *shop) editOrder(number string) {
	o := s.orders[number]
	skus := slices.Sorted(maps.Keys(o.lines))
	switch n := s.random.IntN(8); {
	case n == 0:
		s.runSQL("DELETE FROM order_lines WHERE number = '%s'", number)
		s.runSQL("DELETE FROM orders WHERE number = '%s'", number)
		delete(s.orders, number)
	case n == 1 || o.isCancelled:
		o.isCancelled = !o.isCancelled
		s.runSQL("UPDATE orders SET status = '%s' WHERE number = '%s'", map[bool]string{false: "open", true: "cancelled"}[o.isCancelled], number)
	case n < 4 && len(skus) > 0: // as when a picker finds goods damaged
		sku := pickOne(s, skus)
		s.runSQL("DELETE FROM order_lines WHERE number = '%s' AND line = %d", number, o.lines[sku].number)
		delete(o.lines, sku)
		s.cutStock(sku)
	default:
		for range 1 + s.random.IntN(3) {
			s.setLine(number, pickOne(s, append(skus, pickOne(s, SKUs()))))
		}
	}
}

func (s *shop) requestSnapshot() {
	tables := `"` + s.schema + "." + strings.Join(TableNames, `", "`+s.schema+".") + `"`
	s.runSQL(`INSERT INTO signals VALUES ('%d', 'execute-snapshot', '{"data-collections": [%s]}')`, s.takeID(), tables)
}
