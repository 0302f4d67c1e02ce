package replay_test

import (
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"
	"testing"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

const shards, groups = 8, 2

var buildPlan = sync.OnceValues(retail.Plan)

// shop is a retail cluster of two groups that keeps its logs and erasures. Its snapshot is the empty state.
type shop struct {
	t        *testing.T
	clock    core.Clock
	now      state.Time
	events   int
	parts    []replay.Group
	cores    []*core.Core
	logs     [groups][]loggedEntry
	erasures []replay.Erasure
	inGap    bool // entries are not archived
}

type loggedEntry struct {
	replay.Entry
	bytes []byte
}

var partition = core.Partition{Topic: retail.TopicSales, TopicID: strings.Repeat("0", 32)}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newEmptyShop(t *testing.T, clock core.Clock, plan *topology.Plan) *shop {
	t.Helper()
	s := &shop{t: t, clock: clock, now: 1_795_251_600 * state.Second}
	for id := range groups {
		cfg := core.Config{Plan: plan, Codec: codec.New(), Shards: shards, Group: id, Groups: groups, Incarnation: 1, Clock: clock,
			GroupOf: func(s state.Shard) int { return int(s) % groups }}
		store := memstate.New(core.Tables(plan), cfg.Codec)
		c, err := core.New(cfg, store)
		check(t, err)
		s.cores = append(s.cores, c)
		s.parts = append(s.parts, replay.Group{Config: cfg, Store: store, View: func() (state.Reader, error) { return store.View(), nil }})
	}
	return s
}

// newShop has five units of one product.
func newShop(t *testing.T, clock core.Clock, level uint64) *shop {
	t.Helper()
	plan, err := buildPlan()
	check(t, err)
	s := newEmptyShop(t, clock, plan)
	s.control(*core.NewFoundingRaise(level))
	s.control(core.Control{Kind: core.ControlOpen, Partition: &partition})
	s.produce("erp", "location", &event.Location{Location: "web", Kind: "web", Channel: "own_online", Timezone: "UTC"})
	s.produce("erp", "product", &event.Product{SKU: "hat", Price: state.One, Currency: "EUR"})
	s.produce("erp", "stock.counted", newCount(5))
	return s
}

func newCount(quantity int64) *event.StockCounted {
	return &event.StockCounted{SKU: "hat", Location: "web", Quantity: quantity, Document: fmt.Sprint("count-", quantity)}
}

func (s *shop) apply(group int, items ...core.Item) *core.Output {
	part := s.parts[group]
	e := &core.Entry{Level: s.cores[group].Level(), Time: s.now, Items: items}
	bytes, err := part.Config.Codec.Append(nil, uint8(e.Level), e)
	check(s.t, err)
	logged := loggedEntry{replay.Entry{Index: part.Store.Applied() + 1, Moment: s.now}, bytes}
	out := s.cores[group].Apply(logged.Index, e)
	logged.Digest = &state.Digest{}
	for shard := range state.Shard(shards + groups) {
		*logged.Digest = logged.Digest.Add(part.Store.(*memstate.Store).Digest(shard))
	}
	if !s.inGap {
		s.logs[group] = append(s.logs[group], logged)
	}
	for _, erasure := range out.Erasures {
		s.erasures = append(s.erasures, replay.Erasure{Event: erasure, Group: group, Index: logged.Index})
	}
	return out
}

// control sends a control to all groups. Those that it does not concern refuse it.
func (s *shop) control(k core.Control) {
	for id := range groups {
		s.apply(id, core.Item{Control: &k})
	}
}

// pass lets time pass, and carries the lanes.
func (s *shop) pass(d state.Time) {
	s.now += d
	for id := range groups {
		s.apply(id)
	}
	for s.cores[0].LaneMessages()+s.cores[1].LaneMessages() > 0 {
		for id, c := range s.cores {
			for _, m := range slices.Collect(c.VisitPendingMessages) {
				l := &core.Lane{Incarnation: 1, From: uint64(m.From), To: uint64(m.To), First: m.Number, Messages: []core.Message{*m.Message}}
				out := s.apply(int(m.To)%groups, core.Item{Lane: l})
				s.apply(id, core.Item{LaneAck: &out.LaneAcks[0]})
			}
		}
	}
}

func (s *shop) newEvent(source, kind string, payload state.Visitable) operators.Event {
	s.events++
	s.now += 100 * state.Millisecond
	return operators.Event{Source: source, ID: fmt.Sprint("e-", s.events), Type: kind, Time: s.now, Payload: state.Nested{Value: payload}}
}

// submit offers a command to each group in turn, so the logs have refused ones too.
func (s *shop) submit(source, kind string, payload state.Visitable) {
	s.t.Helper()
	e := s.newEvent(source, kind, payload)
	for id := range groups {
		out := s.apply(id, core.Item{Command: &core.Command{Event: e}})
		if r := out.Replies[0]; r.Outcome != core.OutcomeApplied && r.Code != core.CodeOtherGroup {
			s.t.Fatalf("%s: %+v", kind, r)
		}
	}
	s.pass(0)
}

func (s *shop) findReader() int { return int(s.parts[0].Config.ShardOfPartition(partition)) % groups }

func (s *shop) nextOffset() int64 {
	next, _ := s.cores[s.findReader()].NextOffset(partition)
	return next
}

func (s *shop) produce(source, kind string, payload state.Visitable) {
	e := s.newEvent(source, kind, payload)
	e.Offset = s.nextOffset()
	s.apply(s.findReader(), core.Item{Range: &core.Range{Partition: partition, From: e.Offset, To: e.Offset + 1, Events: []operators.Event{e}}})
	s.pass(0)
}

func (s *shop) openLogs() (logs []replay.Log) {
	for _, log := range s.logs {
		logs = append(logs, func(after uint64) iter.Seq2[replay.Entry, error] {
			return func(yield func(replay.Entry, error) bool) {
				for _, logged := range log {
					e := logged.Entry
					e.Entry = &core.Entry{}
					if e.Index > after && !yield(e, s.parts[0].Config.Codec.Decode(logged.bytes, e.Entry)) {
						return
					}
				}
			}
		})
	}
	return logs
}

func (s *shop) tryRestore(to state.Time, next replay.Continuation) (*shop, replay.Report, error) {
	restored := newEmptyShop(s.t, s.clock, s.parts[0].Config.Plan)
	r, err := replay.New(restored.parts)
	check(s.t, err)
	if _, err := r.ApplyLogs(s.t.Context(), s.openLogs(), replay.Bound{Time: to}); err != nil {
		return nil, replay.Report{}, err
	}
	next.Incarnation, next.Erasures, next.Later = 2, s.erasures, [][]replay.Log{s.openLogs()}
	report, err := r.Continue(s.t.Context(), next)
	restored.cores = []*core.Core{r.Core(0), r.Core(1)}
	return restored, report, err
}

func (s *shop) restore(to state.Time, next replay.Continuation) (*shop, replay.Report) {
	s.t.Helper()
	restored, report, err := s.tryRestore(to, next)
	check(s.t, err)
	return restored, report
}

// findRows returns the operators' rows that contain a text, without those that outlast an erasure.
func (s *shop) findRows(text string) (rows []string) {
	for _, part := range s.parts {
		view := core.WithInlineRows(part.Store.(*memstate.Store).View(), part.Config.Plan, part.Config.Codec)
		for shard := range state.Shard(shards + groups) {
			check(s.t, view.Rows(shard, func(id state.CellID, table *state.Table, row string, v state.Visitable) bool {
				if part.Config.Plan.Table(table.ID) == nil || table.Erase == operators.EraseRemains {
					return true
				}
				value, err := json.Marshal(v)
				check(s.t, err)
				if line := fmt.Sprintf("%s %q %q %s", table, id.Key, row, value); strings.Contains(line, text) {
					rows = append(rows, line)
				}
				return true
			}))
		}
		check(s.t, view.Close())
	}
	return rows
}

// listRecords returns the ids of the undelivered records of a type.
func (s *shop) listRecords(kind string) (ids []string) {
	for _, c := range s.cores {
		for record := range c.VisitPendingRecords {
			if record.Type == kind {
				ids = append(ids, record.ID)
			}
		}
	}
	return ids
}
