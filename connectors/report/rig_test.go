package report

import (
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	creditfeature "anabranch.dev/topology/retail/credits"
)

// shop runs the retail topology in two groups, whose messages to each other a test can hold back.
type shop struct {
	*operatortest.Rig
	t    *testing.T
	plan *topology.Plan
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openShop(t *testing.T) *shop { return openShopAt(t, feature.Newest) }

func openShopAt(t *testing.T, level uint64) *shop {
	plan := storytest.BuildPlan(t, &creditfeature.Feature{})
	rig, err := operatortest.NewRigAt(level, 2, plan, 20_000*state.Day)
	check(t, err)
	return &shop{rig, t, plan}
}

func (s *shop) send(kind, fields string, args ...any) {
	s.t.Helper()
	e := s.plan.Input(kind).Port.New()
	check(s.t, wire.UnmarshalVerbatim(fmt.Appendf(nil, "{"+fields+"}", args...), e))
	effects, err := s.Tell(kind, e, operatortest.Envelope{})
	check(s.t, err)
	for _, r := range effects.Records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			s.t.Fatalf("%s: %+v", kind, d)
		}
	}
}

func (s *shop) copyStages(stages ...string) stageCopy {
	v := stageCopy{}
	check(s.t, s.Stored(func(row state.StoredRow) {
		for _, stage := range stages {
			if row.Cell.Stage == s.plan.Stage(stage).ID {
				v[stage+"/"+row.Cell.Key] = &keyCopy{stage: stage, key: row.Cell.Key, tables: map[*state.Table][]operators.ListedRow{}}
			}
		}
	}))
	for _, k := range v {
		check(s.t, s.Rows(k.stage, k.key, func(t *state.Table, row string, value state.Visitable) {
			k.tables[t] = append(k.tables[t], operators.ListedRow{Key: row, Value: value})
		}))
	}
	return v
}

func (s *shop) compute(v stageCopy, q Question) *Answer {
	s.t.Helper()
	a, err := Compute(s.t.Context(), Source{s.plan, v}, q, nil)
	check(s.t, err)
	return a
}

// stageCopy is a view of some stages, without broadcast tables.
type stageCopy map[string]*keyCopy

func (v stageCopy) OpenView(context.Context, connectors.Consistency) (connectors.View, error) {
	return v, nil
}
func (v stageCopy) Positions() []connectors.Position { return make([]connectors.Position, 2) }
func (v stageCopy) Close() error                     { return nil }

func (v stageCopy) ReadKey(stage, key string, fn func(operators.Reader) error) error {
	return fn(cmp.Or(v[stage+"/"+key], &keyCopy{key: key}))
}

func (v stageCopy) ScanStage(_ context.Context, stage string, _ func(int, int), fn func(operators.Reader) error) (err error) {
	for _, k := range v {
		if k.stage == stage && err == nil {
			err = fn(k)
		}
	}
	return err
}

// FindShards has a first shard other than 0, as most stages do.
func (v stageCopy) FindShards(string) (first state.Shard, count int) { return 5, 3 }

func (v stageCopy) ScanKeys(_ context.Context, stage string, shard state.Shard, from string, fn func(operators.Reader) bool) error {
	first, count := v.FindShards(stage)
	for _, name := range slices.Sorted(maps.Keys(v)) {
		k := v[name]
		isInShard := shard == first+state.Shard(crc32.ChecksumIEEE([]byte(name))%uint32(count))
		if k.stage == stage && isInShard && k.key >= from && !fn(k) {
			break
		}
	}
	return nil
}

type keyCopy struct {
	operators.Reader
	stage, key string
	tables     map[*state.Table][]operators.ListedRow
}

func (k *keyCopy) Key() string                                       { return k.key }
func (k *keyCopy) CountRows(t *state.Table) int                      { return len(k.tables[t]) }
func (k *keyCopy) BroadcastRow(*state.Table, string) state.Visitable { return nil }

func (k *keyCopy) ScanBroadcast(*state.Table, string, string, func(string, state.Visitable) bool) {}

func (k *keyCopy) Row(t *state.Table, key string) state.Visitable {
	if at := slices.IndexFunc(k.tables[t], func(row operators.ListedRow) bool { return row.Key == key }); at >= 0 {
		return k.tables[t][at].Value
	}
	return nil
}

func (k *keyCopy) ScanRows(t *state.Table, prefix, _ string, fn func(string, state.Visitable) bool) {
	for _, row := range k.tables[t] {
		if strings.HasPrefix(row.Key, prefix) && !lendRow(row, fn) {
			return
		}
	}
}

// lendRow overwrites a page of the journal once it has been read, as a store does.
func lendRow(row operators.ListedRow, fn func(string, state.Visitable) bool) bool {
	page, isPage := row.Value.(*journal.Page)
	if !isPage {
		return fn(row.Key, row.Value)
	}
	lent := &journal.Page{Packed: slices.Clone(page.Packed)}
	defer clear(lent.Packed)
	return fn(row.Key, lent)
}
