package report

import (
	"context"
	"errors"
	"fmt"
	"math/big"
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

// Source is where reports are read from.
type Source struct {
	Plan   *topology.Plan
	Viewer connectors.Viewer
}

// Bounds of a report's memory.
const (
	// Limit (api): Rows of a report.
	// Beyond (refusal): The report is refused, with the advice to narrow it.
	maxRows      = 50_000
	maxNameBytes = 8 << 20 // of the dimensions of all rows
)

// openTimeout ends the wait for a replica that does not catch up.
const openTimeout = 30 * time.Second

// scan is the working state of one report.
type scan struct {
	*query
	plan      *topology.Plan
	view      connectors.View
	reader    operators.Reader // of the key that is being read
	locations operators.Broadcast[event.Location]

	rows      map[string]*row  // by [scan.joinKey]
	bases     map[string]int64 // likewise, without the dimensions that the measure always has
	key       []byte
	nameBytes int
	warnings  []string
	limits    []string // if set, they replace the measure's

	laterPasses []pass // after that over the stage of the measure
	finish      func() // if set, adds the warnings that are known only at the end

	computeRows func() [][]any // if set, returns the rows of a measure whose figures are more than sums and their quotients
}

// row has unbounded sums, because a year's sales in some currencies do not fit into 64 bits of millionths.
type row struct {
	values []string // of the dimensions that were asked for
	base   string   // its key in the bases
	sums   []big.Int
}

// Compute answers a question. progress may be nil.
func Compute(ctx context.Context, from Source, asked Question, progress func(done, total int)) (_ *Answer, err error) {
	q, err := checkQuestion(asked)
	if err != nil {
		return nil, err
	}
	opening, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	view, err := from.Viewer.OpenView(opening, q.Consistency)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, view.Close()) }()
	s := &scan{query: q, plan: from.Plan, view: view, rows: map[string]*row{}, bases: map[string]int64{}}
	var read readKey
	err = view.ReadKey(q.measure.stage, "", func(r operators.Reader) (err error) {
		s.locations = findBroadcast[event.Location](s, "locations")
		read, err = q.measure.begin(s, r)
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := s.runPasses(ctx, append([]pass{{q.measure.stage, read}}, s.laterPasses...), progress); err != nil {
		return nil, err
	}
	if s.finish != nil {
		s.finish()
	}
	return s.buildAnswer(), nil
}

// pass reads all keys of a stage.
type pass struct {
	stage string
	read  readKey
}

func (s *scan) runPasses(ctx context.Context, passes []pass, progress func(done, total int)) error {
	for i, p := range passes {
		noteShard := func(done, shards int) {
			if progress != nil {
				progress(i*shards+done, len(passes)*shards)
			}
		}
		err := s.view.ScanStage(ctx, p.stage, noteShard, func(r operators.Reader) error {
			s.reader = r
			if err := p.read(r); err != nil || !s.isTooLarge() {
				return err
			}
			return refusef("the answer has more than %d rows or %d MiB of names; ask for fewer dimensions or days, or add a filter", maxRows, maxNameBytes>>20)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *scan) isTooLarge() bool {
	return max(len(s.rows), len(s.bases)) > maxRows || s.nameBytes > maxNameBytes
}

// add adds a fact's numbers to the sums of its row, unless it is filtered out.
func (s *scan) add(f *fact, numbers ...int64) {
	if x := s.ensureRow(f, len(numbers)); x != nil {
		x.addNumbers(numbers)
	}
}

// addAmount is [scan.add] for a measure whose last sum is money.
func (s *scan) addAmount(f *fact, amount state.WideDecimal, numbers ...int64) {
	if x := s.ensureRow(f, len(numbers)+1); x != nil {
		x.addNumbers(numbers)
		money := &x.sums[len(numbers)]
		money.Add(money, amount.Millionths())
	}
}

// ensureRow returns a fact's row, or nil if the fact is filtered out.
func (s *scan) ensureRow(f *fact, sums int) *row {
	if s.deriveDimensions(f); !s.admits(f, nil) || s.isTooLarge() {
		return nil
	}
	x := s.rows[string(s.joinKey(f, nil))]
	if x == nil {
		x = &row{sums: make([]big.Int, sums)}
		s.rows[string(s.key)], s.nameBytes = x, s.nameBytes+len(s.key)
		x.base = string(s.joinKey(f, s.measure.always))
		for _, d := range s.by {
			x.values = append(x.values, strings.Clone(f[d])) // it may be a part of a large stored row
		}
	}
	return x
}

func (x *row) addNumbers(numbers []int64) {
	for i, n := range numbers {
		x.sums[i].Add(&x.sums[i], big.NewInt(n))
	}
}

// addToBase counts a fact for all rows that differ only in the dimensions that the measure always has. So the buyers
// of each category can be compared with the buyers of anything.
func (s *scan) addToBase(f *fact) {
	if s.deriveDimensions(f); s.admits(f, s.measure.always) {
		s.bases[string(s.joinKey(f, s.measure.always))]++
	}
}

func (s *scan) joinKey(f *fact, ignored []dimension) []byte {
	s.key = s.key[:0]
	for _, d := range s.by {
		if !slices.Contains(ignored, d) {
			s.key = operators.AppendRowKey(s.key, f[d])
		}
	}
	return s.key
}

func (s *scan) deriveDimensions(f *fact) {
	month := f[byDay][:min(len(f[byDay]), len(monthLayout))]
	f[byMonth], f[byCohort] = month, month
	if !s.uses(byCityTier) && !s.uses(byStoreFormat) {
		return
	}
	if l := s.locations.Get(s.reader, f[byPlace]); l != nil {
		if f[byStoreFormat] = l.Format; l.Tier != 0 {
			f[byCityTier] = strconv.FormatInt(l.Tier, 10)
		}
	}
}

func (s *scan) warnIf(holds bool, format string, args ...any) {
	if holds {
		s.warnings = append(s.warnings, fmt.Sprintf(format, args...))
	}
}

// readRows returns the function that calls fn for each row of a table of the measure's stage.
func readRows[R any](s *scan, name string, fn func(r operators.Reader, stored *R)) readKey {
	return readRowsOf(s.plan, s.measure.stage, name, fn)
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
