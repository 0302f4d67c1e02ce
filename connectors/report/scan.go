package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Bounds of a report's memory.
const (
	// Limit (api): Rows of a report.
	// Beyond (refusal): The report is rejected, with the advice to narrow it.
	maxRows      = 50_000
	maxNameBytes = 8 << 20 // of the dimensions of all rows
)

// scan sums the facts of one question. A report may have several: for its total, and for the period before.
type scan struct {
	*query
	plan        *topology.Plan
	view        connectors.View
	reader      operators.Reader // of the key that is being read
	locations   operators.Broadcast[event.Location]
	calendar    policy.Calendar
	classes     map[string]placeClass // by place
	usesClasses bool

	rows     map[string]*row    // by [query.appendKey]
	rowTexts operators.TextSlab // their keys and values. Side by side, they fit into the processor's cache
	keyBytes int                // of all rows
	bases    map[string]int64   // by [scan.joinBaseKey]
	key      []byte
	warnings []string
	limits   []string // if set, they replace the measure's

	// The lines of an order mostly belong to one row, which is then looked up once.
	lastRow *row

	emptyFigures []any // the last result of [scan.listEmptyFigures]

	read        readKey      // of the measure's stage; nil if that is a journal
	journal     *journalScan // if set, reads a journal next
	laterPasses []pass       // after both
	finish      func()       // if set, adds the warnings that are known only at the end

	findMissingTier func(place string) string // if set, returns the city tier of a fact whose place has none

	compareRows func(x, y *row) int // if set, orders the rows in place of their dimensions

	computeRows func() [][]any // if set, returns the rows of a measure whose figures are more than sums and their quotients
}

// beginScan returns a scan that is ready for the keys of its measure's stage.
func beginScan(q *query, plan *topology.Plan, view connectors.View) (*scan, error) {
	s := &scan{query: q, plan: plan, view: view, rows: map[string]*row{}, bases: map[string]int64{}, classes: map[string]placeClass{}}
	s.usesClasses = q.uses(byCityTier) || q.uses(byStoreFormat)
	return s, view.ReadKey(q.findStage(), "", func(r operators.Reader) (err error) {
		s.locations = findBroadcast[event.Location](s, "locations")
		s.read, err = q.measure.begin(s, r)
		return err
	})
}

// readKey gives one key to a pass of this scan.
func (s *scan) readKey(r operators.Reader, read readKey) error {
	s.reader = r
	if err := read(r); err != nil {
		return err
	}
	return s.checkSize()
}

func (s *scan) checkSize() error {
	if !s.isTooLarge() {
		return nil
	}
	return refusef("the report has more than %d rows or %d MiB of names; request fewer dimensions or days, "+
		"or add a filter", maxRows, maxNameBytes>>20)
}

func (s *scan) isTooLarge() bool {
	return max(len(s.rows), len(s.bases)) > maxRows || s.keyBytes > maxNameBytes
}

// add adds a fact's numbers to the sums of its row, unless it is filtered out.
func (s *scan) add(f *fact, addends ...addend) {
	if x := s.ensureRow(f); x != nil {
		x.add(addends...)
	}
}

// ensureRow returns a fact's row, or nil if the fact is filtered out.
func (s *scan) ensureRow(f *fact) *row {
	if s.deriveDimensions(f); !s.admits(f, nil) || s.isTooLarge() {
		return nil
	}
	return s.openRow(f)
}

// openRow returns the row that has a fact's dimensions, which may be new.
func (s *scan) openRow(f *fact) *row {
	if s.lastRow != nil && s.isLastRow(f) {
		return s.lastRow
	}
	s.key = s.appendKey(s.key[:0], f)
	x := s.rows[string(s.key)]
	if x == nil {
		x = newRow(s.layout)
		s.rows[s.rowTexts.New(s.key)] = x
		s.keyBytes += len(s.key)
		x.values = make([]string, len(s.by))
		for i, d := range s.by {
			x.values[i] = s.rowTexts.New([]byte(f[d])) // it may be a part of a page of the journal
		}
	}
	s.lastRow = x
	return x
}

func (s *scan) isLastRow(f *fact) bool {
	for i, d := range s.by {
		if f[d] != s.lastRow.values[i] {
			return false
		}
	}
	return true
}

// addToBase counts a fact for all rows that differ only in the dimensions that the measure always has. So the buyers
// of each category can be compared with the buyers of anything.
func (s *scan) addToBase(f *fact) {
	if s.deriveDimensions(f); s.admits(f, s.measure.always) {
		s.bases[s.joinBaseKey(f)]++
	}
}

// joinBaseKey is [query.appendKey] without the dimensions that the measure always has.
func (s *scan) joinBaseKey(f *fact) string {
	s.key = s.key[:0]
	for _, d := range s.by {
		if !slices.Contains(s.measure.always, d) {
			s.key = operators.AppendRowKey(s.key, f[d])
		}
	}
	return string(s.key)
}

// appendKey appends the key of a fact's row.
func (q *query) appendKey(key []byte, f *fact) []byte {
	for _, d := range q.by {
		key = operators.AppendRowKey(key, f[d])
	}
	return key
}

// describeRow returns the fact that has some values for the question's dimensions.
func (q *query) describeRow(values []string) *fact {
	var f fact
	for i, d := range q.by {
		f[d] = values[i]
	}
	return &f
}

func (s *scan) deriveDimensions(f *fact) {
	month := f[byDay][:min(len(f[byDay]), len(monthLayout))]
	f[byMonth], f[byCohort] = month, month
	if !s.usesClasses {
		return
	}
	class, isKnown := s.classes[f[byPlace]]
	if !isKnown {
		place := strings.Clone(f[byPlace]) // it may be a part of a page of the journal, and the lookup keeps it too
		class = s.classifyPlace(place)
		s.classes[place] = class
	}
	f[byCityTier], f[byStoreFormat] = class.tier, class.format
	if f[byCityTier] == "" && s.findMissingTier != nil {
		f[byCityTier] = s.findMissingTier(f[byPlace])
	}
}

// placeClass has the dimensions that follow from a place.
type placeClass struct{ tier, format string }

func (s *scan) classifyPlace(place string) (class placeClass) {
	if l := s.locations.Get(s.reader, place); l != nil {
		class.format = l.Format
		if l.Tier != 0 {
			class.tier = strconv.FormatInt(l.Tier, 10)
		}
	}
	return class
}

// formatDay returns the day of a time by UTC, or at a place if the question asks for local days.
func (s *scan) formatDay(place string, at state.Time) string {
	if s.LocalDays {
		return s.calendar.DateAtLocation(s.reader, s.locations, place, at)
	}
	return at.Wall().Format(time.DateOnly)
}

func (s *scan) warnIf(holds bool, format string, args ...any) {
	if holds {
		s.warnings = append(s.warnings, fmt.Sprintf(format, args...))
	}
}

// readRows returns the function that calls fn for each row of a table of the measure's stage.
func readRows[R any](s *scan, name string, fn func(r operators.Reader, stored *R)) readKey {
	return readRowsOf(s.plan, s.findStage(), name, fn)
}

func readRowsOf[R any](plan *topology.Plan, stage, name string, fn func(r operators.Reader, stored *R)) readKey {
	table := findTable[R](plan, stage, name)
	return func(r operators.Reader) error {
		table.Scan(r, "", func(_ string, stored *R) bool {
			fn(r, stored)
			return true
		})
		return nil
	}
}

func findTable[R any](plan *topology.Plan, stage, name string) operators.Table[R] {
	return operators.Table[R]{Spec: plan.Table(state.TableID(state.IDOf(stage + "/" + name)))}
}

// findBroadcast must be called within the view, which turns a panic into an error.
func findBroadcast[R any](s *scan, name string) operators.Broadcast[R] {
	for _, stage := range s.plan.Stages {
		for _, port := range stage.Decl.ReadPorts {
			if port.Name == name {
				return operators.Broadcast[R]{ReadPort: port}
			}
		}
	}
	panic("report: no stage reads the broadcast table " + name)
}

func (s *scan) findPolicies() operators.Broadcast[event.Policy] {
	return findBroadcast[event.Policy](s, "policies")
}

func countIf(holds bool) int64 {
	if holds {
		return 1
	}
	return 0
}

// warnIfOff says how to switch on the feature that a measure needs.
func (s *scan) warnIfOff(r operators.Reader, name string) {
	feature := policy.FindSwitch(name)
	s.warnIf(feature.IsOff(r, s.findPolicies()), "%s", feature.Explain())
}
