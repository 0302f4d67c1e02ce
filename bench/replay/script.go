package replay

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Script is a data set as events, in event-time order.
type Script struct {
	Name   string
	Events []Event
	Totals Totals
	// LeftOut counts what the files hold and Events does not, by a description of it.
	LeftOut map[string]int
	// Notes tell the user what was assumed, and which lines nodes will refuse.
	Notes []string

	faults int
	err    error // the first from addEvent or endTable
}

// Event is one record to write.
type Event struct {
	Topic string // alias
	Key   string // Kafka key; on the reference topic type/id
	Time  time.Time
	Value []byte // JSON
	Line  int    // in a file of events
	// Undated means that the value has no readable time, and Time is only a position.
	Undated bool
	// AnyAge means that nodes take the event however old it is.
	AnyAge bool
	// Loaded means that the topic holds the record already, so [Load] skips it.
	Loaded bool

	bare bool // source and time travel in headers
}

// Totals summarise a script, for comparison with the cluster's output.
type Totals struct {
	Rows, Invoices, Orders, BadRows int
	Cancelled, Returned, NoOrder    int   // cancellation lines by what they became
	Amount                          int64 // Σ quantity × unit price over all rows, in millionths
}

// addEvent appends an event; body holds the fields beside the envelope. An encoding
// error is kept for finish to return.
func (s *Script) addEvent(topic, key, kind, id string, at time.Time, body any) {
	envelope := struct {
		ID     string `json:"id"`
		Source string `json:"source"`
		Type   string `json:"type"`
		Time   string `json:"time"`
	}{id, s.Name, kind, at.UTC().Format(time.RFC3339Nano)}
	head, headErr := json.Marshal(envelope)
	fields, err := json.Marshal(body)
	if err = errors.Join(headErr, err); err != nil {
		s.err = cmp.Or(s.err, fmt.Errorf("event %s: %w", id, err))
		return
	}
	value := append(head[:len(head)-1], ',')
	value = append(value, fields[1:]...)
	s.Events = append(s.Events, Event{Topic: topic, Key: key, Time: at, Value: value})
}

// finish sorts the events stably by event time and drops those outside the options'
// period. Reference data and opening counts are never too early.
func (s *Script) finish(opts Options) (*Script, error) {
	if s.err != nil {
		return nil, s.err
	}
	all := len(s.Events)
	if all == 0 && len(s.LeftOut) == 0 {
		return nil, fmt.Errorf("%s: the data set is empty", s.Name)
	}
	slices.SortStableFunc(s.Events, func(a, b Event) int { return a.Time.Compare(b.Time) })
	s.Events = slices.DeleteFunc(s.Events, func(e Event) bool {
		early := !opts.From.IsZero() && e.Time.Before(opts.From) && e.Topic != "reference" && e.Topic != "stock"
		return early || !opts.To.IsZero() && !e.Time.Before(opts.To)
	})
	s.LeaveOut("events outside the period", all-len(s.Events))
	return s, nil
}

// Options select and adapt the events of a data set.
type Options struct {
	Sales bool      // invoices become sale.completed instead of order.placed
	Stock float64   // opening stock as a multiple of the demand; 0: 1.05
	From  time.Time // leave earlier events out
	To    time.Time // leave rows and events of this time and later out
	// ReplayClock leaves out events that would take their time from the moment of loading.
	ReplayClock bool
	// Now is the cluster's time, for a file without times.
	Now time.Time
	// Plan, if set, adds the event types that its operators declare.
	Plan *topology.Plan
}

const rowsOutsidePeriod = "rows outside the period"

// LeaveOut counts n rows or events that are not loaded.
func (s *Script) LeaveOut(what string, n int) {
	if n == 0 {
		return
	}
	if s.LeftOut == nil {
		s.LeftOut = map[string]int{}
	}
	s.LeftOut[what] += n
}

// maxFaults bounds the faulty lines in Notes.
const maxFaults = 20

func (s *Script) addFault(path string, line int, cause string) {
	if s.faults++; s.faults <= maxFaults {
		s.Notes = append(s.Notes, fmt.Sprintf("%s:%d: %s", path, line, cause))
	} else if s.faults == maxFaults+1 {
		s.Notes = append(s.Notes, path+": further faulty lines are not listed")
	}
}

// endTable keeps a table's notes, and its error for finish to return.
func (s *Script) endTable(t *textfile.Table) {
	s.Notes, s.err = append(s.Notes, t.Notes()...), cmp.Or(t.Err(), s.err)
}

// findFile returns path itself or, in a folder, the named file or its .gz.
func findFile(path, name string) string {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return path
	}
	path = filepath.Join(path, name)
	if _, err := os.Stat(path + ".gz"); err == nil {
		return path + ".gz"
	}
	return path
}

// row is one line of the Online Retail data set: a UK gift wholesaler's
// invoices, see UCI Machine Learning Repository, data set 352.
type row struct {
	invoice  string
	line     int // position in its invoice, from 1
	sku      string
	quantity int64
	at       time.Time
	price    string
	micros   int64
	customer string
	country  string
}

// isInvalid reports whether an order with this row would be refused.
func (r *row) isInvalid() bool { return r.quantity <= 0 || r.micros < 0 }

// readUCI reads online_retail.csv(.gz). It orders the rows by time, as they are published,
// because a cancellation must follow its invoice.
func (s *Script) readUCI(path string) (rows []row, err error) {
	t, err := textfile.OpenTable(findFile(path, "online_retail.csv"), "InvoiceNo", "StockCode", "Quantity", "InvoiceDate", "UnitPrice", "CustomerID", "Country")
	if err != nil {
		return nil, err
	}
	defer t.Close()
	position := map[string]int{}
	for t.Next() {
		r := row{invoice: t.RequiredID(0), sku: t.RequiredID(1), micros: t.Millionths(4), quantity: t.Int(2), at: t.Time(3), customer: t.ID(5), country: t.Text(6)}
		position[r.invoice]++
		r.line, r.price = position[r.invoice], state.Decimal(r.micros).String()
		rows = append(rows, r)
	}
	s.endTable(t)
	slices.SortStableFunc(rows, func(a, b row) int { return a.at.Compare(b.at) })
	return rows, t.Err()
}

// place is a location of the replayed wholesaler: the data set names none, so
// eight are laid out over its market.
type place struct {
	id, kind, channel, region, zone string
	lat, lon                        float64
	shipping, handling              string
}

// places are the eight locations stock is spread over.
var places = []place{
	{"london", "warehouse", "own_online", "UK-LDN", "Europe/London", 51.5074, -0.1278, "3.20", "0.12"},
	{"birmingham", "store", "own_store", "UK-WMD", "Europe/London", 52.4862, -1.8904, "3.60", "0.18"},
	{"manchester", "store", "own_store", "UK-NW", "Europe/London", 53.4808, -2.2426, "3.60", "0.18"},
	{"leeds", "store", "own_store", "UK-YRK", "Europe/London", 53.8008, -1.5491, "3.60", "0.18"},
	{"glasgow", "store", "franchise_store", "UK-SCT", "Europe/London", 55.8642, -4.2518, "3.90", "0.20"},
	{"bristol", "store", "own_store", "UK-SW", "Europe/London", 51.4545, -2.5879, "3.60", "0.18"},
	{"dublin", "store", "franchise_store", "IE-L", "Europe/Dublin", 53.3498, -6.2603, "4.20", "0.20"},
	{"rotterdam", "warehouse", "own_online", "NL-ZH", "Europe/Amsterdam", 51.9244, 4.4777, "4.80", "0.14"},
}

// homeTowns are the destinations within the UK. The data set has no towns, so each
// customer gets a fixed one.
var homeTowns = [][2]float64{
	{51.51, -0.13}, {51.45, -0.97}, {50.82, -0.14}, {51.28, 0.52}, {52.21, 0.12}, {52.63, 1.30},
	{51.75, -1.26}, {50.91, -1.40}, {51.45, -2.59}, {50.38, -4.14}, {51.48, -3.18}, {51.62, -3.94},
	{52.49, -1.89}, {52.95, -1.15}, {52.64, -1.13}, {53.38, -1.47}, {53.48, -2.24}, {53.41, -2.98},
	{53.80, -1.55}, {53.96, -1.08}, {54.98, -1.61}, {55.95, -3.19}, {55.86, -4.25}, {54.60, -5.93},
}

// countries are the centres of the other destination countries.
var countries = map[string][2]float64{
	"Australia": {-25.3, 133.8}, "Austria": {47.5, 14.6}, "Bahrain": {26.1, 50.6}, "Belgium": {50.5, 4.5},
	"Brazil": {-14.2, -51.9}, "Canada": {56.1, -106.3}, "Channel Islands": {49.4, -2.4}, "Cyprus": {35.1, 33.4},
	"Czech Republic": {49.8, 15.5}, "Denmark": {56.3, 9.5}, "EIRE": {53.4, -8.2}, "European Community": {50.1, 9.7},
	"Finland": {61.9, 25.7}, "France": {46.2, 2.2}, "Germany": {51.2, 10.5}, "Greece": {39.1, 21.8},
	"Hong Kong": {22.4, 114.1}, "Iceland": {65.0, -19.0}, "Israel": {31.0, 34.9}, "Italy": {41.9, 12.6},
	"Japan": {36.2, 138.3}, "Lebanon": {33.9, 35.9}, "Lithuania": {55.2, 23.9}, "Malta": {35.9, 14.4},
	"Netherlands": {52.1, 5.3}, "Norway": {60.5, 8.5}, "Poland": {51.9, 19.1}, "Portugal": {39.4, -8.2},
	"RSA": {-30.6, 22.9}, "Saudi Arabia": {23.9, 45.1}, "Singapore": {1.4, 103.8}, "Spain": {40.5, -3.7},
	"Sweden": {60.1, 18.6}, "Switzerland": {46.8, 8.2}, "USA": {37.1, -95.7}, "United Arab Emirates": {23.4, 53.8},
}
