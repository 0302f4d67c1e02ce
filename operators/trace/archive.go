package trace

import (
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Archive keeps the texts of the events of ten minutes. Its key is a [PeriodOf].
type Archive struct {
	Archived operators.In[Entry]          `name:"epcis.archived" call:"storeEntry"`
	Indexed  operators.Out[IndexRow]      `name:"epcis.indexed"` // key: [KeyPeriods] or an [IDKey]
	Page     operators.Query[Range, Page] `name:"page" call:"readPage"`

	entries   operators.Table[Entry] `name:"entries" lifetime:"Kept"`        // by position, with the body's first piece
	pieces    operators.Table[Entry] `name:"pieces" lifetime:"Kept+grace"`   // by position and number: the further pieces
	announced operators.Table[mark]  `name:"announced" lifetime:"state.Day"` // one row, while the index is sure to list the period
}

// Entry ("epcis.archived", event → archive) is a stored event.
type Entry struct {
	Position string     `v:"position"` // unique, and sorts by event time
	Hash     string     `v:"hash"`
	EventID  string     `v:"event_id"`
	Recorded state.Time `v:"recorded"`
	Body     []byte     `v:"body"`
}

// Range asks for the first or last rows in [From, Until).
type Range struct {
	From       string `v:"from"`
	Until      string `v:"until"` // empty: no bound
	Descending bool   `v:"descending"`
}

// Page answers a [Range]. The index fills in only positions.
type Page struct {
	Entries []Entry `v:"entries"`
	More    bool    `v:"more"`
}

const (
	pieceBytes  = 48 << 10
	pageEntries = 256
	pageBytes   = 512 << 10
	// grace is by how much rows outlast those that they serve, which may expire days late.
	grace = 7 * state.Day
)

// PositionOf returns a position before all events of a time.
func PositionOf(t state.Time) string { return t.Wall().UTC().Format("20060102150405.000") }

// IsPosition reports whether text can be an event's position.
func IsPosition(text string) bool { return positionPattern.MatchString(text) }

var positionPattern = regexp.MustCompile(`^\d{14}\.\d{3}[!-~]{1,128}$`)

// PeriodOf returns the key of the archive that holds a position.
func PeriodOf(position string) string { return position[:min(len(position), len("yyyymmddhhm"))] }

const hashScheme = "ni:///sha-256"

func formatPosition(t state.Time, e *event.EPCISEvent) string {
	return PositionOf(t) + strings.TrimPrefix(e.Hash, hashScheme) + PositionOf(e.Declared)
}

func (o *Archive) storeEntry(c operators.Context, e *Entry) error {
	if o.entries.Stored(c, e.Position) != nil {
		if c.Level() >= feature.EPCISEventIDs { // this copy may be the first with an eventID
			o.Indexed.Emit(c, IDKey(e.EventID), &IndexRow{Row: e.Position})
		}
		return nil
	}
	var number uint64
	for piece := range slices.Chunk(e.Body, pieceBytes) {
		if number == 0 {
			o.entries.Set(c, e.Position, Entry{Recorded: e.Recorded, Body: piece})
		} else {
			o.pieces.Set(c, e.Position+e.Recorded.String()+operators.RowNumber(number), Entry{Body: piece})
		}
		number++
	}
	for _, id := range slices.Compact([]string{e.Hash, e.EventID}) {
		o.Indexed.Emit(c, IDKey(id), &IndexRow{Row: e.Position})
	}
	if o.announced.Count(c) == 0 {
		o.announced.Set(c, "", mark{c.LogTime()})
		o.Indexed.Emit(c, KeyPeriods, &IndexRow{Row: c.Key()})
	}
	return nil
}

func (o *Archive) readPage(r operators.Reader, q *Range) (*Page, error) {
	page, size := listPositions(r, o.entries, q), 0
	for i := range page.Entries {
		e := &page.Entries[i]
		first := o.entries.Stored(r, e.Position)
		e.Recorded, e.Body = first.Recorded, slices.Clone(first.Body)
		o.pieces.Each(r, e.Position+e.Recorded.String(), func(_ string, piece *Entry) { e.Body = append(e.Body, piece.Body...) })
		if size += len(e.Body); size > pageBytes && i > 0 {
			return &Page{Entries: page.Entries[:i], More: true}, nil
		}
	}
	return page, nil
}

func listPositions[R any](r operators.Reader, table operators.Table[R], q *Range) *Page {
	var rows []string
	table.ScanFrom(r, "", q.From, func(row string, _ *R) bool {
		if q.Until != "" && row >= q.Until {
			return false
		}
		rows = append(rows[max(0, len(rows)-pageEntries):], row)
		return q.Descending || len(rows) <= pageEntries
	})
	if q.Descending {
		slices.Reverse(rows)
	}
	page := &Page{More: len(rows) > pageEntries}
	for _, row := range rows[:min(len(rows), pageEntries)] {
		page.Entries = append(page.Entries, Entry{Position: row})
	}
	return page
}

// SkipPast narrows the range to what follows a position.
func (q *Range) SkipPast(position string) {
	if !q.Descending {
		q.From = max(q.From, position+" ")
	} else if q.Until == "" || position < q.Until {
		q.Until = position
	}
}
