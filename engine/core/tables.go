package core

import (
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strconv"

	"anabranch.dev/engine/core/internal/agenda"
	"anabranch.dev/engine/core/internal/changelog"
	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/engine/core/internal/timerqueue"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
	"anabranch.dev/topology"
)

// Tables lists every table in a store for this plan: the plan's, and those that the core's
// parts declare in their files.
func Tables(plan *topology.Plan) []*state.Table {
	return slices.Concat(plan.Tables(), []*state.Table{
		tabPosition, tabCounter, tabIgnored, tabGroup, tabWatermark, tabWatermarkPending, tabWatermarkAnnounced, tabWatermarkReceived,
		tabOutbox, tabOutboxHead, tabLane, tabLaneHead, tabInbox, tabPlacement, tabMove, tabPublished, tabReceived,
		tabDue, tabDeadLetter, tabDeadLetterHead, tabConflate, tabDecision, tabSeen, tabSeenList, keymeta.TabNumber, keymeta.TabNumberList,
		tabTimer, keymeta.TabLegacy, tabMembers, tabTopics, tabGoingLive, tabPaused, tabLevel, tabErased, tabErasing,
		tabOutboxBlock, tabOutboxHeads, tabConflateBlock, tabDecisionBlock, keymeta.TabCell,
	}, agenda.Tables(), timerqueue.Tables(), []*state.Table{tabBurst, tabSoughtName, tabSearchHead, tabErasedName, tabLastChange, tabFounded},
		[]*state.Table{changelog.TabRun, changelog.TabMark, tabLaneSent, tabLaneAcked, tabInboxApplied},
		[]*state.Table{tabKafka, tabCopiesHead, tabCopy, tabStateTopic, tabRepublishMark})
}

// expiringTables lists the tables with a lifetime, by the stage whose cells hold them.
func expiringTables(plan *topology.Plan) map[state.StageID][]*state.Table {
	tables := map[state.StageID][]*state.Table{stageDecision: {tabDecision, tabDecisionBlock}}
	for _, s := range plan.Stages {
		tables[s.ID] = []*state.Table{tabSeen, tabSeenList, tabBurst, keymeta.TabNumber, keymeta.TabNumberList, tabLastChange}
		for _, t := range s.Decl.Tables {
			if t.Lifetime > 0 {
				tables[s.ID] = append(tables[s.ID], t)
			}
		}
	}
	return tables
}

// findInlineTable returns nil if the plan no longer has the table.
func findInlineTable(plan *topology.Plan, id uint64) *state.Table {
	if id == uint64(tabSeenList.ID) {
		return tabSeenList
	}
	return plan.Table(state.TableID(id))
}

func newTableFinder(plan *topology.Plan) keymeta.TableFinder {
	return func(id uint64) *state.Table { return findInlineTable(plan, id) }
}

// WithInlineRows returns a view of a store in which inline rows are rows of their tables, as
// operators see them.
func WithInlineRows(r state.Reader, plan *topology.Plan, codec state.Codec) state.Reader {
	isOperator := map[state.StageID]bool{}
	for _, s := range plan.Stages {
		isOperator[s.ID] = true
	}
	return keymeta.NewView(r, codec, newTableFinder(plan), func(id state.CellID) bool { return isOperator[id.Stage] && id.Key != broadcastKey })
}

// The core's stage names begin with "!", which an operator's can't. Parts share these two.
const (
	groupStageName = "!group"          // tables in the group cell: key "" of the group shard
	cellStageName  = keymeta.StageName // tables that the core keeps inside operators' cells
)

var stageGroup = stageID(groupStageName)

// GroupShard returns a group's own shard, which never moves. It holds what exists once
// per group: log time, feature level, placement, watermarks, broadcast tables and members.
func GroupShard(shards, group int) state.Shard { return state.Shard(shards + group) }

func groupCellID(shards, group int) state.CellID {
	return state.CellID{Shard: GroupShard(shards, group), Stage: stageGroup}
}

func stageID(name string) state.StageID { return state.StageID(state.IDOf(name)) }

func newTable[R any, P interface {
	*R
	state.Visitable
}](stage, name string, bounds ...operators.Bound) *state.Table {
	t := state.NewTable(stage, name, func() state.Visitable { return P(new(R)) })
	for _, bound := range bounds {
		bound(t)
	}
	return t
}

// allowLargeRows is the bound of tables whose rows hold a whole record or message.
func allowLargeRows(t *state.Table) { t.MaxBytes = state.MaxOutboxBytes }

// rowOr returns a copy of a row, or fallback if there is none.
func rowOr[R any](cell state.Cell, t *state.Table, key string, fallback R) R {
	if row, ok := any(cell.Get(t, key)).(*R); ok {
		return *row
	}
	return fallback
}

// listCellKeys is for changing a stage's cells, which [state.Store.Cells] does not allow.
func listCellKeys(store state.Store, shard state.Shard, stage state.StageID) (keys []string) {
	store.Cells(shard, stage, func(key string, _ state.Cell) bool {
		keys = append(keys, key)
		return true
	})
	return keys
}

// numberRow is the last number of a sequence.
type numberRow struct {
	Last uint64 `v:"last"`
}

// queueHead describes an outbox or a lane, which holds the numbers Acked+1 to Next-1.
type queueHead struct {
	Next  uint64 `v:"next"`
	Acked uint64 `v:"acked"`
}

func readQueueHead(cell state.Cell, t *state.Table) queueHead {
	return rowOr(cell, t, "", queueHead{Next: 1})
}

func (h queueHead) countUnacked() uint64 { return h.Next - 1 - h.Acked }

// unackedRows yields the rows of a queue with their numbers. It does not scan, because a
// scan would walk over the tombstones of everything acknowledged recently.
func unackedRows[R any](cell state.Cell, t *state.Table, h queueHead) iter.Seq2[uint64, *R] {
	return func(yield func(uint64, *R) bool) {
		for n := h.Acked + 1; n < h.Next; n++ {
			if row, ok := any(cell.Get(t, packing.NumberKey(n))).(*R); ok && !yield(n, row) {
				return
			}
		}
	}
}

// portKey returns the row key: port's id (4 bytes, big endian) | key.
func portKey(port uint32, key string) string {
	var b [4]byte
	binary.BigEndian.PutUint32(b[:], port)
	return string(b[:]) + key
}

func shardKey(s state.Shard) string { return fmt.Sprintf("%04x", uint16(s)) }

func parseShardKey(key string) (state.Shard, bool) {
	s, err := strconv.ParseUint(key, 16, 16)
	return state.Shard(s), err == nil
}

// byShard adapts fn to a scan of a table whose row keys are shards.
func byShard[R any](fn func(state.Shard, *R)) func(string, state.Visitable) bool {
	return func(key string, v state.Visitable) bool {
		if s, ok := parseShardKey(key); ok {
			fn(s, any(v).(*R))
		}
		return true
	}
}
