package importfile

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/state"
)

// Preview shows how the files were understood.
type Preview struct {
	Files       []*FilePreview      `json:"files"`
	Sums        []*Sum              `json:"sums,omitempty"`
	Identifiers []IdentifierPreview `json:"identifiers,omitempty"`
}

// FilePreview shows how one file was read.
type FilePreview struct {
	File     string          `json:"file"`
	Rows     int             `json:"rows"`
	Mapping  string          `json:"mapping,omitempty"`
	Encoding string          `json:"encoding,omitempty"`
	Zone     string          `json:"timezone,omitempty"` // if some time needed it
	Used     []ColumnPreview `json:"used_columns,omitempty"`
	Unused   []string        `json:"unused_columns,omitempty"`
	Samples  []Sample        `json:"samples,omitempty"`
}

// ColumnPreview shows what a column is read as. Without fields, it only decides about rows.
type ColumnPreview struct {
	Column      string   `json:"column"`
	Fields      []string `json:"fields,omitempty"`
	DecimalMark string   `json:"decimal_mark,omitempty"`
	DateOrder   string   `json:"date_order,omitempty"`
}

// Describe returns the column's name, followed by its fields if they are named differently.
func (c ColumnPreview) Describe() string {
	fields := strings.NewReplacer("lines.", "", ".value", "").Replace(strings.Join(c.Fields, " and "))
	if fields == "" || isNamed(fields, c.Column) {
		return c.Column
	}
	return c.Column + " as " + fields
}

// Sample is one of a file's first events in short, with its identifiers masked.
type Sample struct {
	Line  int    `json:"line"`
	Event string `json:"event"`
}

// Sum adds up the events of one type and currency. Weighed goods count in whole units, and discounts as none.
type Sum struct {
	Type     string    `json:"type"`
	Currency string    `json:"currency,omitempty"`
	Events   int       `json:"events"`
	Units    Total     `json:"units"`
	Amount   Total     `json:"amount"`
	First    time.Time `json:"first,omitzero"`
	Last     time.Time `json:"last,omitzero"`
}

// Total is an exact sum.
type Total struct{ state.WideDecimal }

// MarshalJSON writes a string, as the API does for money.
func (t Total) MarshalJSON() ([]byte, error) { return json.Marshal(t.String()) }

// IdentifierPreview shows the identifiers of one type.
type IdentifierPreview struct {
	Type     string          `json:"type"`
	Among    string          `json:"among"`
	Distinct int             `json:"distinct"`
	Frequent []FrequentValue `json:"most_frequent"`
}

// FrequentValue is a masked identifier, and where it first occurs.
type FrequentValue struct {
	Position
	Value  string `json:"value"`
	Events int    `json:"events"`
}

const (
	shownItems = 3
	// maxShownKinds bounds the tables if a wrong column gives each row another type or currency.
	maxShownKinds = 200
	otherKinds    = "(other)"
)

// readDecimal returns 0 for what is no number, which a node refuses.
func readDecimal(v wire.Value, name string) state.Decimal {
	n, _ := textfile.ParseMillionths(readMember(v, name))
	return state.Decimal(n)
}

func (p *Preview) findSum(label, currency string) *Sum {
	if i := slices.IndexFunc(p.Sums, func(s *Sum) bool { return s.Type == label && s.Currency == currency }); i >= 0 {
		return p.Sums[i]
	}
	if len(p.Sums) >= maxShownKinds && (label != otherKinds || currency != "") {
		return p.findSum(otherKinds, "")
	}
	p.Sums = append(p.Sums, &Sum{Type: label, Currency: currency})
	return p.Sums[len(p.Sums)-1]
}

func (p *Preview) addEvent(row *Row, e wire.Value, isWeighedCount bool) {
	currency := ""
	if row.Phase == phaseTrade {
		currency = strings.ToUpper(readMember(e, "currency"))
	}
	s := p.findSum(row.Label(), currency)
	s.Events++
	if at := row.Time.Wall(); row.Time > state.Day {
		if s.First.IsZero() || at.Before(s.First) {
			s.First = at
		}
		if at.After(s.Last) {
			s.Last = at
		}
	}
	if row.Type == TypeCount {
		s.addGoods(e, isWeighedCount)
	}
	for _, line := range e.Member("lines").All {
		s.addGoods(line, isWeighed(line))
	}
	row.from.file.preview.addSample(row, e)
}

func (s *Sum) addGoods(v wire.Value, isWeighed bool) {
	units, price := readDecimal(v, "quantity"), state.Decimal(0)
	if s.Type != TypeCount {
		price = readDecimal(v, "unit_price")
	}
	amount := price.Times(int64(units / state.One))
	if isWeighed {
		thousandths := int64(units / state.One)
		amount = (price / 1000).Times(thousandths).Add((price % 1000 * state.Decimal(thousandths) / 1000).Widen())
		units /= 1000
	}
	s.Amount.WideDecimal = s.Amount.Add(amount)
	if price >= 0 || s.Type == typeReturned { // whose minus sign is usually that of a refund
		s.Units.WideDecimal = s.Units.Add(units.Widen())
	}
}

// sampleFields are those of an event that a sample shows. Others may hold personal data.
var sampleFields = strings.Fields("time order receipt document sku location pool quantity price channel currency purpose medium granted")

func (f *FilePreview) addSample(row *Row, e wire.Value) {
	at, _ := slices.BinarySearchFunc(f.Samples, row.Line, func(s Sample, line int) int { return cmp.Or(s.Line-line, -1) })
	if at >= shownItems {
		return
	}
	parts := []string{row.Type}
	for _, name := range sampleFields {
		if text := readMember(e, name); text != "" {
			parts = append(parts, name+"="+text)
		}
	}
	for _, id := range listIdentifiers(e) {
		parts = append(parts, id.typ+"="+id.mask())
	}
	var lines []string
	for _, l := range e.Member("lines").All {
		if len(lines) == shownItems {
			lines = append(lines, fmt.Sprintf("%d more", e.Member("lines").Len()-shownItems))
			break
		}
		line := readMember(l, "quantity") + " × " + readMember(l, "sku")
		if isWeighed(l) {
			line = (readDecimal(l, "quantity") / 1000).String() + " × " + readMember(l, "sku")
		}
		if l.Member("unit_price").Kind != wire.Absent {
			line += " at " + readDecimal(l, "unit_price").String()
		}
		lines = append(lines, line)
	}
	if lines != nil {
		parts = append(parts, "("+strings.Join(lines, ", ")+")")
	}
	f.Samples = slices.Insert(f.Samples, at, Sample{row.Line, strings.Join(parts, " ")})
	f.Samples = f.Samples[:min(len(f.Samples), shownItems)]
}

func (p *Preview) addIdentifiers(t *typeFrequencies, among string) {
	if t.distinct == 0 || len(p.Identifiers) == maxShownKinds {
		return
	}
	shown := IdentifierPreview{Type: t.typ, Among: among, Distinct: t.distinct}
	for _, f := range t.top[:min(len(t.top), shownItems)] {
		shown.Frequent = append(shown.Frequent, FrequentValue{f.first.locate(), f.mask(), f.events})
	}
	p.Identifiers = append(p.Identifiers, shown)
}
