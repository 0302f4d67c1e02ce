package mapping

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file tells the core what it needs to know of a database's changes: see [operators.Change].

const (
	// Limit (retention): How long a captured database change waits before removing reserved units, if its mapping sets
	// neither `transactions` nor `grace`.
	// Beyond: Orders that lose units are re-sourced.
	defaultGrace = 10 * state.Second
	// Limit (stock): A mapping's `grace`: how long a captured stock count is delayed if it would remove reserved units.
	// Beyond (refusal): The mapping is rejected.
	maxGrace = state.Hour
)

// capture is what a mapping says about its database.
type capture struct {
	transactions string   // the topic with the ends of this table's transactions
	tables       []string // set if this is that topic: the tables that name it
	grace        state.Time
}

var captureKeys = []string{"transactions", "tables", "grace"}

// compileCapture reads the keys about a database, and takes them out of the mapping.
func (c *compiler) compileCapture(spec object) (db capture) {
	db.grace = defaultGrace
	for _, key := range captureKeys {
		at, value := "mapping."+key, spec[key]
		delete(spec, key)
		switch {
		case value == nil:
		case c.format != formatDebezium:
			c.addFault(at, "this key needs format: debezium")
		case key == "grace":
			db.grace = c.readGrace(at, value)
		case c.types[event.TypeTransactionEnded] == nil:
			c.addFault(at, "this topology does not support database transactions")
		case key == "transactions":
			db.transactions = c.readWord(at, value)
		default:
			db.tables = c.readTables(at, value)
		}
	}
	if db.transactions != "" && db.grace != defaultGrace {
		c.addFault("mapping.grace", "grace cannot be combined with transactions; remove grace")
	}
	if db.tables != nil && (len(spec) > 0 || db.transactions != "" || db.grace != defaultGrace) {
		c.addFault("mapping.tables", `the mapping of the transaction topic accepts only "format" and "tables"`)
	}
	return db
}

func (c *compiler) readGrace(at string, spec any) state.Time {
	text, _ := spec.(string)
	span, err := time.ParseDuration(text)
	if err != nil || span < 0 || span.Microseconds() > int64(maxGrace) {
		c.addFault(at, "write a duration such as 30s or 5m, at most 1h")
	}
	return state.Time(span.Microseconds())
}

func (c *compiler) readTables(at string, spec any) (tables []string) {
	list, _ := spec.([]any)
	if len(list) == 0 {
		c.addFault(at, "write a list of the tables as Debezium names them, such as [public.orders, public.stock]")
	}
	for _, table := range list {
		tables = append(tables, c.readWord(at, table))
	}
	slices.Sort(tables)
	return slices.Compact(tables)
}

const outboxHint = "or have the shop write whole orders to an outbox table; see docs/guides/debezium.md"

// checkOrderRows refuses the rows of orders unless they can be known to be complete.
func (c *compiler) checkOrderRows(rules []*rule, db *capture) {
	for _, r := range rules {
		if r.target.isOrderRow() && db.transactions == "" {
			c.addFault(r.at+".type", `without "transactions", the mapping cannot tell when all of an order's lines `+
				`have arrived: set it to Debezium's transaction topic, %s`, outboxHint)
		}
	}
}

func (t *target) isOrderRow() bool {
	return t != nil && (t.name == "order.header" || t.name == "order.line")
}

// CheckNew implements [connectors.NewChecker].
func (d *Decoder) CheckNew(level uint64, others []connectors.Topic) error {
	hasEnds := slices.ContainsFunc(others, func(t connectors.Topic) bool {
		var spec struct{ Tables []string }
		return t.Name == d.transactions && json.Unmarshal([]byte(t.Mapping), &spec) == nil && spec.Tables != nil
	})
	switch {
	case level < feature.TableChanges && (d.transactions != "" || d.tables != nil || d.grace != defaultGrace):
		return fmt.Errorf("mapping: transactions, tables and grace need feature level %d: run 'anabranch cluster upgrade' first", feature.TableChanges)
	case d.transactions != "" && !hasEnds:
		return fmt.Errorf(`mapping.transactions: topic %q is not configured, or its mapping has no "tables": `+
			`apply the transaction topic's mapping first`, d.transactions)
	}
	return d.refusedIfNew
}

// isRowPerLine reports whether the lines of a rule are one line, whose number is in the row.
func isRowPerLine(lines any) bool {
	if list, ok := lines.([]any); ok && len(list) == 1 {
		lines = list[0]
	}
	line, _ := lines.(object)
	if line["each"] == "$" {
		line, _ = line["fields"].(object)
		return line["line"] != nil && line["line"] != "$position" && !isConstant(line["line"])
	}
	return line["line"] != nil && !isConstant(line["line"])
}

// readEnd makes an event of the end of a transaction.
func (tx *txn) readEnd() {
	end, rows := tx.change.End, int64(0)
	if tx.change.Op != "" && tx.change.Op != opTombstone {
		tx.setFault(wire.CodeMappingFailed,
			`the record is a table row, but a mapping with "tables" is only for Debezium's transaction topic`)
		return
	}
	if end == nil {
		tx.setFault(operators.CodeIgnored, "not the end of a transaction")
		return
	}
	for _, table := range tx.decoder.tables {
		rows += end.Rows[table]
	}
	tx.out = append(tx.out, '{')
	tx.writeMember(`"type":`, makeText(event.TypeTransactionEnded))
	tx.writeMember(`"id":`, makeText(end.Transaction))
	tx.writeMember(`"source":`, tx.decoder.source)
	tx.writeMember(`"time":`, tx.makeTime(cmp.Or(tx.raw.Time, end.Time)))
	envelopeEnd := len(tx.out)
	tx.writeMember(`"database":`, tx.decoder.topic)
	tx.writeMember(`"transaction":`, makeText(end.Transaction))
	tx.writeMember(`"committed_at":`, tx.makeTime(end.Time))
	tx.out = append(strconv.AppendInt(append(tx.out, `"rows":`...), rows, 10), ',')
	tx.decodeEvent(&rule{}, envelopeEnd)
}

// isImpliedByKey reports whether the deletion at hand is a tombstone's, which has only the columns of the key.
func (tx *txn) isImpliedByKey() bool { return tx.isImplied && tx.change.Before == nil }

// canReadTombstone reports whether the key has all that the rules test.
func (tx *txn) canReadTombstone() bool {
	return !slices.ContainsFunc(tx.decoder.rules, func(r *rule) bool { return tx.lacksColumn(r.tested) })
}

func (tx *txn) lacksColumn(paths []*path) bool {
	return slices.ContainsFunc(paths, func(p *path) bool { return p.rootName != "$headers" && p.findValue(tx).Kind == wire.Absent })
}

// deleteFormerItem follows an update that has changed what its row is about, as when a line moves to another order. What the row
// was about before is deleted, provided that the database has sent the old row.
func (tx *txn) deleteFormerItem() {
	if tx.change.Op != "u" || tx.change.Before == nil || tx.decoder.keyPaths == nil || tx.fault != nil && tx.fault.Code != operators.CodeIgnored {
		return
	}
	row, before, id := tx.root, tx.parseOnce(&tx.before, tx.change.Before), tx.makeRecordID()
	hasMoved := slices.ContainsFunc(tx.decoder.keyPaths, func(p *path) bool {
		tx.root = row
		is := p.findValue(tx)
		tx.root = before
		return !bytes.Equal(is.Bytes(), p.findValue(tx).Bytes())
	})
	kept, ignored := len(tx.events), tx.fault
	tx.change.Op, tx.isImplied, tx.id, tx.fault = "d", true, makeText(string(id.Bytes())+"/before"), nil
	if hasMoved {
		tx.applyRules()
	}
	tx.root, tx.change.Op, tx.isImplied, tx.id, tx.fault = row, "u", false, id, nil // a fault of the old row was reported when that was new
	deletions := slices.DeleteFunc(tx.events[kept:], func(gone operators.Event) bool {
		return gone.Change == nil || slices.ContainsFunc(tx.events[:kept], func(e operators.Event) bool { return e.Change != nil && e.Change.Item == gone.Change.Item })
	})
	tx.events = tx.events[:kept+len(deletions)]
	if len(deletions) == 0 {
		tx.fault = ignored
	}
}

// listKeyPaths returns the columns that say what a row is about.
func listKeyPaths(rules []*rule) (paths []*path) {
	for _, r := range rules {
		if !r.canDelete() || r.each != nil {
			continue
		}
		keys, _ := r.target.describeDeletion()
		for _, key := range keys {
			paths = append(paths, r.origins[key]...)
		}
	}
	return paths
}

// describeChange returns what all events of the record have in common.
func (tx *txn) describeChange() operators.Change {
	return operators.Change{Written: cmp.Or(max(0, tx.raw.Time), tx.change.Time), IsSnapshot: tx.change.Op == "r", Grace: tx.decoder.grace}
}

// markState says that an event states what its row now is. keys are the fields that name the row.
func (tx *txn) markState(e *operators.Event, r *rule, keys []string) {
	if e.Reject != nil {
		return
	}
	tx.checkOldRow(r, keys)
	name := itemName{keys: keys, parts: []string{e.Type}}
	e.Payload.Value.Visit(&name)
	change := tx.describeChange()
	change.Item = operators.RowNumber(event.HashContent(nil, name.parts...))
	change.Row, change.Position = tx.change.HashKey(), tx.change.Order
	change.Committed = cmp.Or(tx.change.Time, change.Written)
	change.IsInsert = tx.change.Op == "c"
	change.IsDeletion, change.IsTombstone = tx.isDeletion(), tx.isImpliedByKey()
	change.IsDated = r.time != nil && !tx.isDeletion() && tx.decoder.transactions == "" // a reload may bring an earlier time
	if count, ok := e.Payload.Value.(*event.StockCounted); ok && count.Document != "" {
		change.Document = event.HashContent(nil, count.Document)
	}
	e.Change = &change
}

// checkOldRow refuses a deletion that names its order or SKU by a filler. By default PostgreSQL logs only a deleted row's key, and Debezium
// writes 0 for other numbers that can't be null.
func (tx *txn) checkOldRow(r *rule, keys []string) {
	if tx.change.Op != "d" || tx.key.Kind != wire.Object {
		return
	}
	isPostgreSQL := tx.parseOnce(&tx.source, tx.change.Source).Member("lsn").Kind != wire.Absent
	for _, key := range keys {
		paths := r.origins[key]
		if isPostgreSQL && (key == "order" || key == "sku") && len(paths) == 1 && tx.isFiller(paths[0]) {
			tx.failValue(paths[0].text,
				"the value is 0, because the deletion contains only the row's key; "+replicaIdentityHint)
		}
	}
}

// isFiller reports whether a path names a column that is 0 and no part of the key.
func (tx *txn) isFiller(p *path) bool {
	v := p.findValue(tx)
	return v.Kind == wire.Number && string(v.Bytes()) == "0" && len(p.steps) == 1 && tx.key.Member(p.steps[0].name).Kind == wire.Absent
}

// markTransaction has the record's events wait for their transaction. Those that are refused or ignored count for it too.
func (tx *txn) markTransaction() {
	from := &tx.change
	isFirstSnapshot := from.Op == "r" && from.Snapshot != "incremental"
	all := operators.Transaction{Database: tx.decoder.transactions, ID: from.Transaction, Number: from.Number, Record: string(tx.makeRecordID().Bytes()),
		IsFirstSnapshot: isFirstSnapshot, EndsSnapshot: isFirstSnapshot && from.Snapshot == "last"}
	share := int64(operators.WholeRow / len(tx.events))
	for i := range tx.events {
		e := &tx.events[i]
		if all.ID == "" && !isFirstSnapshot && e.Reject != nil {
			continue
		}
		if e.Change == nil {
			e.Change = new(tx.describeChange())
		}
		e.Change.Transaction = new(all)
		e.Change.Transaction.Share = share
		if i == 0 {
			e.Change.Transaction.Share += int64(operators.WholeRow % len(tx.events))
		}
	}
}

// itemName is the visitor that collects the values of an event's outermost fields with some names.
type itemName struct {
	keys, parts []string
	depth       int
}

func (n *itemName) addPart(name, value string) {
	if n.depth == 0 && slices.Contains(n.keys, name) {
		n.parts = append(n.parts, value)
	}
}

func (n *itemName) Level() uint8                            { return math.MaxUint8 }
func (n *itemName) String(name string, v *string)           { n.addPart(name, *v) }
func (n *itemName) Bytes(name string, v *[]byte)            { n.addPart(name, string(*v)) }
func (n *itemName) Bool(name string, v *bool)               { n.addPart(name, strconv.FormatBool(*v)) }
func (n *itemName) Int(name string, v *int64)               { n.addPart(name, strconv.FormatInt(*v, 10)) }
func (n *itemName) Uint(name string, v *uint64)             { n.addPart(name, strconv.FormatUint(*v, 10)) }
func (n *itemName) Time(name string, v *state.Time)         { n.Int(name, (*int64)(v)) }
func (n *itemName) Decimal(name string, v *state.Decimal)   { n.Int(name, (*int64)(v)) }
func (n *itemName) Nested(string, state.Visitable, *[]byte) {}
func (n *itemName) BeginStruct(string)                      { n.depth++ }
func (n *itemName) EndStruct()                              { n.depth-- }
func (n *itemName) EndOptional()                            { n.depth-- }
func (n *itemName) EndList()                                { n.depth-- }

func (n *itemName) BeginOptional(_ string, isSet bool) bool {
	if isSet {
		n.depth++
	}
	return isSet
}

func (n *itemName) BeginList(_ string, length int) int {
	n.depth++
	return length
}
