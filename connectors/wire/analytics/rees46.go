package analytics

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/document"
)

// REES46 returns the format of the rows of REES46's public clickstream, one in each record. It claims
// every record that is CSV or looks like a table's row.
func REES46() wire.Format {
	return wire.Format{Text: &wire.Translator{Matches: isREES46Row, Translate: translateREES46, WritesEvent: true}}
}

// translateREES46 converts a row to our JSON. Prices are in US dollars.
// Rows have no id, so their hash serves.
func translateREES46(row []byte, _ int) (json []byte, code string) {
	row = bytes.TrimRight(row, "\r\n") // a resent row may lack the line ending
	r := csv.NewReader(bytes.NewReader(row))
	r.FieldsPerRecord, r.LazyQuotes = len(rees46Columns), false
	fields, err := r.Read()
	if err != nil || int(r.InputOffset()) != len(row) || slices.Equal(fields, rees46Columns) {
		return nil, wire.CodeMalformedRow
	}
	at, ok := strings.CutSuffix(fields[rees46Time], " UTC")
	if !ok {
		return nil, wire.CodeMalformedRow
	}
	sum := sha256.Sum256(row)
	id := hex.EncodeToString(sum[:16])
	name := cmp.Or(rees46Events[fields[rees46Type]], fields[rees46Type])
	t := translation{document.Builder{Text: make([]byte, 0, 2*len(row)+256)}}
	t.BeginObject("")
	t.AddString("type", name)
	t.AddString("id", id)
	t.AddString("source", "rees46")
	t.AddString("time", strings.Replace(at, " ", "T", 1)+"Z")
	t.AddString("channel", "own_online")
	t.AddString("currency", "USD")
	if name == "sale.completed" {
		t.rees46Sale(id, fields)
	} else {
		t.rees46Click(fields)
	}
	t.BeginList("customer")
	t.writeIdentifier("account", fields[rees46User])
	if name == "sale.completed" {
		t.writeIdentifier("session", fields[rees46Session])
	}
	t.EndContainer(']')
	t.EndContainer('}')
	return t.Text, ""
}

// rees46Columns are the columns of REES46's public clickstream CSV.
var rees46Columns = []string{
	"event_time", "event_type", "product_id", "category_id", "category_code", "brand", "price", "user_id", "user_session",
}

// Columns of a row.
const (
	rees46Time = iota
	rees46Type
	rees46Product
	rees46CategoryID
	rees46Category
	rees46Brand
	rees46Price
	rees46User
	rees46Session
)

var rees46Events = map[string]string{
	"view":             "product.viewed",
	"cart":             "cart.added",
	"remove_from_cart": "cart.removed",
	"purchase":         "sale.completed",
}

// rees46Location is the web shop of such purchases; it needs no reference data.
const rees46Location = "rees46"

// isREES46Row reports whether a record is declared to be a row of text, or looks like one.
func isREES46Row(contentType string, value []byte) bool {
	return contentType == "text/csv" || contentType == "" && looksLikeRow(value)
}

// looksLikeRow reports whether a record without a content type is a line of a table, be it a
// header or one with other separators: it has enough cells and opens no JSON object or array.
func looksLikeRow(value []byte) bool {
	if len(value) == 0 || value[0] == '{' || value[0] < ' ' {
		return false
	}
	first := bytes.IndexAny(value, ",;\t{[")
	if first < 0 || value[first] == '{' || value[first] == '[' || len(bytes.TrimSpace(value[:first])) == 0 {
		return false
	}
	cells := 1 + bytes.Count(value, value[first:first+1])
	return cells >= len(rees46Columns) && (value[first] != '\t' || cells < 2*len(rees46Columns)) // Snowplow's rows are wider
}

func (t *translation) rees46Click(fields []string) {
	t.AddString("session", fields[rees46Session])
	t.AddString("sku", fields[rees46Product])
	t.AddString("category", cmp.Or(fields[rees46Category], fields[rees46CategoryID]))
	t.AddString("brand", fields[rees46Brand])
	t.AddString("price", fields[rees46Price])
	if fields[rees46Type] != "remove_from_cart" { // a removal without a quantity removes the whole line
		t.AddNumber("quantity", "1")
	}
}

// rees46Sale makes one receipt per purchase, since rows are not grouped.
func (t *translation) rees46Sale(id string, fields []string) {
	t.AddString("receipt", "rees46-"+id)
	t.AddString("location", rees46Location)
	t.BeginList("lines")
	t.BeginObject("")
	t.AddNumber("line", "1")
	t.AddString("sku", fields[rees46Product])
	t.AddNumber("quantity", "1")
	t.AddString("unit_price", fields[rees46Price])
	t.EndContainer('}')
	t.EndContainer(']')
}
