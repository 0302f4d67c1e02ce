package erasuretest

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// remnant is a row of the docs' list, with the tables that it stands for.
type remnant struct {
	text    string   // a part of the row that no other has
	kind    nameKind // which those tables may have
	keys    []string // tables that may have the person in a cell's key
	content []string // tables that may have them in a row or its key
	// lifetime is for a row that gives no number. It is 0 if the remnant may stay for ever.
	lifetime state.Time
}

type nameKind uint8

const (
	pseudonym nameKind = iota
	customerID
)

var remnants = []remnant{
	{text: "Each identifier's pseudonym", kind: pseudonym, keys: []string{"identifier/place", "trail/absences", "visit/absences", "trail/erasures", "visit/erasures"}},
	{text: "request that left an identifier", kind: pseudonym, keys: []string{"identifier/decided_erasures"}},
	{text: "of events about each identifier", kind: pseudonym, keys: []string{"!cell/seen", "!cell/register"}},
	{text: "`order.header`", kind: pseudonym, content: []string{"order_rows/buyers", "transactions/events"}},
	{text: "ids of alerts", kind: customerID, content: []string{"alert/owners", "!decision/decision", "!decision/block"}},
	{text: "updates of the customer's value", kind: customerID, keys: []string{"directory/entries"}},
	{text: "its merges and splits", kind: customerID, keys: []string{"action/heads"}, content: []string{"action/others"}},
	{text: "coupon claims", kind: customerID, keys: []string{"wallet/heads"}},
	{text: "[segments]", kind: customerID, keys: []string{"membership/emptied"}},
	{text: "output records", kind: customerID, keys: []string{"!cell/numbers", "!cell/number"}},
	{text: "waiting list for reminders", kind: customerID, content: []string{"inventory/watchers"}},
	{text: "sourced for the first time", kind: pseudonym, content: []string{"allocation/buyers"}, lifetime: state.Minute},
	{text: "employee's own", kind: pseudonym, content: []string{"reference/indexed", "reference/broadcast:staff", "reference/broadcast:owners"}},
	{text: "person's orders"}, // this and the next eight name nobody
	{text: "[Tracking numbers]"},
	{text: "Hashes of the tracking numbers"},
	{text: "[brands]"},
	{text: "[imported]"},
	{text: "[stock history]"},
	{text: "[Attribution]"},
	{text: "orders in report data"},
	{text: "person's searches"},
}

// The core keeps a row for each cell, and a timer for its rows that expire. Either may have the key of a
// cell that is listed.
const (
	CellTable  = "!cell/cell"
	timerTable = "!timer/due"
)

// Audit collects the rows that name the erased person.
type Audit struct {
	names     []string              // pseudonyms and customer ids
	lifetimes map[string]state.Time // by remnant's text; 0 for ever
	kinds     map[string]nameKind   // by name
	traces    []trace
}

type trace struct {
	table, name string
	cell        state.CellID
	row         string
	inContent   bool
}

var lifetimePattern = regexp.MustCompile(`(\d+) (hours|days)`)

// NewAudit reads the list from the docs, and fails unless each of its rows is a known one. root is the module's folder.
func NewAudit(t testing.TB, root string, p *wire.Pseudonymiser) *Audit {
	t.Helper()
	a := &Audit{lifetimes: map[string]state.Time{}, kinds: map[string]nameKind{}}
	for _, typ := range Types {
		name, _ := p.Pseudonym(typ, Gone)
		a.addName(name, pseudonym)
		for erasures := range int64(3) {
			a.addName(identity.CustomerID(typ+":"+name, erasures), customerID)
		}
	}
	page, err := os.ReadFile(root + "/docs/operate/privacy.md")
	if err != nil {
		t.Fatal(err)
	}
	_, list, _ := strings.Cut(string(page), "| What remains after an erasure | For how long |\n|---|---|\n")
	list, _, _ = strings.Cut(list, "\n\n")
	for row := range strings.Lines(list) {
		what, howLong, _ := strings.Cut(row, " | ")
		at := slices.IndexFunc(remnants, func(r remnant) bool { return strings.Contains(what, r.text) })
		if at < 0 {
			t.Fatalf("the docs list %q as remaining; add it to remnants", what)
		}
		a.lifetimes[remnants[at].text] = cmp.Or(parseLifetime(howLong), remnants[at].lifetime)
	}
	if len(a.lifetimes) != len(remnants) {
		t.Fatalf("the docs list %q as remaining; want all %d remnants", slices.Sorted(maps.Keys(a.lifetimes)), len(remnants))
	}
	return a
}

func (a *Audit) addName(name string, kind nameKind) {
	a.names, a.kinds[name] = append(a.names, name), kind
}

func parseLifetime(text string) state.Time {
	m := lifetimePattern.FindStringSubmatch(text)
	if m == nil {
		return 0
	}
	n, _ := strconv.Atoi(m[1]) // the pattern has only digits
	return state.Time(n) * map[string]state.Time{"hours": state.Hour, "days": state.Day}[m[2]]
}

// Names returns the person's pseudonyms and customer ids.
func (a *Audit) Names() []string { return a.names }

// AddRow looks for the person in a stored row, and reports whether they are in its content.
func (a *Audit) AddRow(table string, cell state.CellID, row string, value []byte) (inContent bool) {
	for _, name := range a.names {
		found := strings.Contains(row, name) || bytes.Contains(value, []byte(name))
		if found || strings.Contains(cell.Key, name) {
			a.traces = append(a.traces, trace{table, name, cell, row, found})
		}
		inContent = inContent || found
	}
	return inContent
}

// Finish returns the tables that hold the person, and a fault for each that the docs do not allow so long after the
// person's last event. It forgets the rows.
func (a *Audit) Finish(age state.Time) (tables, faults []string) {
	listed := map[string]bool{} // by name: it is the key of a listed row
	for _, t := range a.traces {
		listed[t.name] = listed[t.name] || !t.inContent && a.isListed(&t, age)
	}
	for _, t := range a.traces {
		isBookkeeping := listed[t.name] && (t.table == timerTable || t.table == CellTable && !t.inContent)
		if !isBookkeeping && !a.isListed(&t, age) {
			faults = append(faults, fmt.Sprintf("table %s holds %s at key %q, row %q, which docs/operate/privacy.md does not list", t.table, t.name, t.cell.Key, t.row))
		}
		tables = append(tables, t.table)
	}
	a.traces = nil
	slices.Sort(tables)
	slices.Sort(faults)
	return slices.Compact(tables), slices.CompactFunc(faults, func(x, y string) bool { return strings.Fields(x)[1] == strings.Fields(y)[1] })
}

func (a *Audit) isListed(t *trace, age state.Time) bool {
	return slices.ContainsFunc(remnants, func(r remnant) bool {
		lifetime := a.lifetimes[r.text]
		isOver := lifetime != 0 && age > lifetime+lifetime/16 // the core rounds an expiry up
		return r.kind == a.kinds[t.name] && !isOver && (slices.Contains(r.content, t.table) || !t.inContent && slices.Contains(r.keys, t.table))
	})
}
