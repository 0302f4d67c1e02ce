package core

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/engine/core/internal/blocklist"
	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
	"anabranch.dev/topology"
)

// Inspect checks offline that a group's rows keep the invariants of the core's parts:
// outboxes and lanes have no gaps, the timer index matches the timers, and every event has
// an outcome. It only reads. shards are those that have rows. Violations go to fault; a
// returned error is the reader's.
func Inspect(cfg Config, r state.Reader, shards []state.Shard, fault func(place, what string)) (err error) {
	n := &inspector{cfg: cfg, reader: r, report: fault, stages: map[state.StageID]*topology.Stage{}, outcomes: map[string]counterRow{}, ignored: map[string]int64{}, drained: true}
	defer func() {
		if p := recover(); p != nil {
			f, ok := p.(*state.Fault)
			if !ok {
				panic(p)
			}
			n.faultf("%v", f.Err)
		}
	}()
	for _, s := range cfg.Plan.Stages {
		n.stages[s.ID] = s
	}
	group, err := r.Get(groupCellID(cfg.Shards, cfg.Group), tabGroup, "")
	if err != nil {
		return err
	}
	if row, ok := group.(*groupRow); ok {
		n.group = *row
	} else if len(shards) > 0 {
		n.faultf("group %d has rows, and no row of its own", cfg.Group)
	}
	if err := n.readPlacement(); err != nil {
		return err
	}
	if err := n.readBlocks(); err != nil {
		return err
	}
	for _, shard := range shards {
		if err := n.inspectShard(shard); err != nil {
			return err
		}
	}
	n.compareOutcomes()
	return nil
}

// inspector holds what [Inspect] has seen so far.
type inspector struct {
	cfg    Config
	reader state.Reader
	report func(place, what string)
	stages map[state.StageID]*topology.Stage

	group     groupRow
	owners    map[state.Shard]int  // of shards that have moved
	partial   map[state.Shard]bool // being imported or swept
	drained   bool                 // no lane has a message on it
	positions []*positionRow
	outcomes  map[string]counterRow // by origin
	ignored   map[string]int64      // by origin
	inBlocks  map[state.Shard]*shardInBlocks
	meta      keymeta.Meta // reused
	expiry    expiryCheck
	list      blockListCheck

	// Reset for each shard.
	remindedAt    map[uint64]state.Time // by hashCell
	shard         state.Shard
	outbox        queueCheck
	lanes         map[string]*queueCheck // by the key of the receiving shard
	letters       int64                  // dead letters found
	lastLetterID  string
	head          deadLetterHead
	position      uint64 // of the last record
	index         map[indexRow]bool
	wanted        map[indexRow]string // index rows that must exist, and for what
	timersCounted map[state.CellID]uint64
	timersFound   map[state.CellID]uint64
}

// indexRow is a row in a shard's index of timers.
type indexRow struct{ clock, row string }

func (n *inspector) faultf(format string, args ...any) {
	n.report(fmt.Sprintf("shard %d", n.shard), fmt.Sprintf(format, args...))
}

func (n *inspector) inspectShard(shard state.Shard) error {
	n.shard = shard
	n.outbox, n.lanes = queueCheck{name: "outbox"}, map[string]*queueCheck{}
	n.letters, n.lastLetterID, n.head, n.position = 0, "", deadLetterHead{}, 0
	n.index, n.wanted = map[indexRow]bool{}, map[indexRow]string{}
	n.timersCounted, n.timersFound = map[state.CellID]uint64{}, map[state.CellID]uint64{}
	if n.partial[shard] {
		return nil
	}
	if !n.ownsShard(shard) {
		n.faultf("has rows, and is not one of group %d's", n.cfg.Group)
		return nil
	}
	n.beginShardInBlocks()
	if err := n.reader.Rows(shard, n.checkRow); err != nil {
		return err
	}
	n.enterCell(state.CellID{})
	n.endBlockList()
	n.endShardInBlocks()
	for _, to := range slices.Sorted(maps.Keys(n.lanes)) {
		n.checkHead(n.lanes[to])
	}
	n.checkHead(&n.outbox)
	if n.head.Count != n.letters {
		n.faultf("%d dead letters are counted, %d are there", n.head.Count, n.letters)
	}
	n.compareTimers()
	return nil
}

func (n *inspector) ownsShard(shard state.Shard) bool {
	if int(shard) >= n.cfg.Shards {
		return shard == GroupShard(n.cfg.Shards, n.cfg.Group)
	}
	if group, moved := n.owners[shard]; moved {
		return group == n.cfg.Group
	}
	return n.cfg.GroupOf(shard) == n.cfg.Group
}

func (n *inspector) readPlacement() error {
	n.owners = map[state.Shard]int{}
	moved, err := ReadPlacements(n.reader, n.cfg.Shards, n.cfg.Group)
	for _, p := range moved {
		n.owners[p.Shard] = p.Group
	}
	if err != nil {
		return err
	}
	n.partial, err = ReadPartialShards(n.reader, n.cfg.Shards, n.cfg.Group)
	return err
}

func (n *inspector) checkRow(id state.CellID, t *state.Table, row string, value state.Visitable) bool {
	if s := n.stages[id.Stage]; s != nil && id.Key != broadcastKey && n.cfg.shardOf(id.Key, s.Together) != id.Shard {
		n.faultf("%s at %q belongs to shard %d", t, id.Key, n.cfg.shardOf(id.Key, s.Together))
	}
	if n.enterCell(id); t.Lifetime > 0 {
		n.expiry.table = t
	}
	switch v := value.(type) {
	case *keymeta.CellRow:
		n.checkCellRow(id, v)
	case *blocklist.Block:
		if t.ID != tabDecisionBlock.ID { // those have gaps while they expire
			n.checkSealed(row, v)
		}
	case *operators.Record:
		n.checkRecord(row, v)
	case *queueHead:
		if t.ID == tabOutboxHead.ID {
			n.outbox.queueHead = *v
		} else {
			n.findLaneCheck(id.Key).queueHead = *v
		}
	case *counterPage:
		n.readLaneCounters(t, row, v)
	case *laneRow:
		n.checkLaneMessage(id.Key, row, v)
	case *operators.DeadLetter:
		n.checkDeadLetter(row, v)
	case *deadLetterHead:
		n.head = *v
	case *keymeta.Row:
		if next := v.NextDue(); next != 0 {
			at := timerRef{CellID: id, port: portMeta}
			n.wanted[indexRow{logClockKey, at.dueKey(next)}] = fmt.Sprintf("register of %q", id.Key)
		}
		n.timersCounted[id], n.expiry.isScheduled = v.TimerRows, v.Expiry != 0
	case *timerRow:
		n.checkTimerRow(id, row, v)
	case *dueRow:
		n.index[indexRow{id.Key, row}] = true
	case *positionRow:
		n.checkPosition(id.Key, v)
	case *counterRow:
		n.outcomes[row] = *v
	case *ignoredRow:
		n.ignored[row] = v.Ignored
	}
	return true
}

// checkRecord allows a time after log time, which may have been rewound.
func (n *inspector) checkRecord(row string, r *operators.Record) {
	number, ok := packing.ParseNumberKey(row)
	if !ok || r.Outbox != number || r.Shard != uint64(n.shard) {
		n.faultf("outbox %x holds record %d of shard %d", row, r.Outbox, r.Shard)
	}
	if r.Position <= n.position || r.Position > n.group.Position {
		n.faultf("outbox %d: its position is %d; the one before has position %d, the group is at %d",
			number, r.Position, n.position, n.group.Position)
	}
	n.position = r.Position
	if v := NewPayload(n.cfg.Plan, r); v != nil && r.Payload.Value == nil && n.cfg.Codec.Decode(r.Payload.Raw, v) != nil {
		n.faultf("outbox %d: payload of %s is not readable", number, r.Type)
	}
	n.checkNumber(&n.outbox, number)
}

func (n *inspector) findLaneCheck(to string) *queueCheck {
	if n.lanes[to] == nil {
		n.lanes[to] = &queueCheck{name: "lane to " + to}
	}
	return n.lanes[to]
}

func (n *inspector) readLaneCounters(t *state.Table, row string, page *counterPage) {
	page.visitCounters(row, func(to state.Shard, number uint64) {
		switch t.ID {
		case tabLaneSent.ID:
			n.findLaneCheck(shardKey(to)).Next = number + 1
		case tabLaneAcked.ID:
			n.findLaneCheck(shardKey(to)).Acked = number
		}
	})
}

func (n *inspector) checkLaneMessage(to, row string, v *laneRow) {
	if to == "" && len(row) > 2 { // see [laneRows.messageKey]
		to, row = shardKey(state.Shard(binary.BigEndian.Uint16([]byte(row)))), row[2:]
	}
	n.drained = false
	number, ok := packing.ParseNumberKey(row)
	if !ok || v.Index > n.reader.Index() {
		n.faultf("lane to %s: %x is of entry %d, the state is at %d", to, row, v.Index, n.reader.Index())
	}
	n.checkNumber(n.findLaneCheck(to), number)
}

func (n *inspector) checkDeadLetter(row string, d *operators.DeadLetter) {
	n.letters++
	if shard, ok := DeadLetterShard(d.ID); d.ID != row || !ok || shard != n.shard || d.ID <= n.lastLetterID {
		n.faultf("dead letter %q is %q", row, d.ID)
	}
	n.lastLetterID = d.ID
}

func (n *inspector) checkPosition(name string, p *positionRow) {
	if p.Partition.String() != name || n.cfg.ShardOfPartition(p.Partition) != n.shard || p.Next < 0 || p.Events < 0 || p.High > n.group.LogTime {
		n.faultf("position %q is of %s: next %d, %d events, highest time %s", name, &p.Partition, p.Next, p.Events, p.High)
	}
	n.positions = append(n.positions, p)
}

func (n *inspector) checkTimerRow(id state.CellID, row string, v *timerRow) {
	n.timersFound[id]++
	if len(row) < 4 {
		n.faultf("timer %x of %q has no port", row, id.Key)
		return
	}
	at := timerRef{id, binary.BigEndian.Uint32([]byte(row)), row[4:]}
	port := n.cfg.Plan.Timer(at.port)
	if port == nil {
		return // the plan no longer has it
	}
	clock := logClockKey
	if port.Clock == operators.EventClock {
		clock = port.Stage
	}
	n.wanted[indexRow{clock, at.dueKey(v.Due)}] = fmt.Sprintf("timer %s %q of %q", port.Name, at.id, id.Key)
}

// compareTimers compares the index with the timers, both ways.
func (n *inspector) compareTimers() {
	byRow := func(a, b indexRow) int { return cmp.Or(cmp.Compare(a.clock, b.clock), cmp.Compare(a.row, b.row)) }
	for _, want := range slices.SortedFunc(maps.Keys(n.wanted), byRow) {
		if !n.index[want] {
			n.faultf("%s is not in the index of timers, for %s", n.wanted[want], parseDueTime(want.row))
		}
		delete(n.index, want)
	}
	for _, extra := range slices.SortedFunc(maps.Keys(n.index), byRow) {
		if len(extra.row) < 17 {
			n.faultf("index of timers: row %x", extra.row)
			continue
		}
		at, due := parseDueKey(n.shard, extra.row)
		if at.port != portMeta && n.cfg.Plan.Timer(at.port) == nil {
			continue
		}
		n.faultf("index of timers names %q for %s, which has none then", at.Key, due)
	}
	byCell := func(a, b state.CellID) int { return cmp.Compare(a.Key, b.Key) }
	for _, id := range slices.SortedFunc(maps.Keys(n.timersFound), byCell) {
		if _, ok := n.timersCounted[id]; !ok {
			n.faultf("%q has %d timers, and no register", id.Key, n.timersFound[id])
		}
	}
	for _, id := range slices.SortedFunc(maps.Keys(n.timersCounted), byCell) {
		if n.timersCounted[id] != n.timersFound[id] {
			n.faultf("register of %q counts %d timers with rows of their own, %d are there", id.Key, n.timersCounted[id], n.timersFound[id])
		}
	}
}

// compareOutcomes checks that every event of a partition is ignored or has another outcome.
// That needs a single group with empty lanes; otherwise some are counted elsewhere or later.
func (n *inspector) compareOutcomes() {
	if n.cfg.Groups != 1 || !n.drained {
		return
	}
	for _, p := range n.positions {
		name := p.Partition.String()
		o := n.outcomes[name]
		if sum := o.Applied + o.Duplicates + o.DeadLetters; sum != p.Events-n.ignored[name] {
			n.report(name, fmt.Sprintf("%d events, but %d applied + %d duplicates + %d dead letters = %d",
				p.Events-n.ignored[name], o.Applied, o.Duplicates, o.DeadLetters, sum))
		}
	}
}

// queueCheck collects the head and the numbers of an outbox or a lane.
type queueCheck struct {
	name string
	queueHead
	first, last uint64 // numbers found, 0 if none
}

func (n *inspector) checkNumber(q *queueCheck, number uint64) {
	switch {
	case q.first == 0:
		q.first = number
	case number != q.last+1:
		n.faultf("%s: number %d follows %d", q.name, number, q.last)
	}
	q.last = number
}

// checkHead compares the numbers found with the head.
func (n *inspector) checkHead(q *queueCheck) {
	head := q.Next != 0 || q.Acked != 0
	switch {
	case !head && q.first == 0:
	case !head:
		n.faultf("%s: numbers %d to %d are there, and no head", q.name, q.first, q.last)
	case q.Acked >= q.Next:
		n.faultf("%s: acknowledged up to %d, the next number is %d", q.name, q.Acked, q.Next)
	case q.first == 0 && q.Next > q.Acked+1, q.first != 0 && (q.first != q.Acked+1 || q.last+1 != q.Next):
		n.faultf("%s: numbers %d to %d should be there, %d to %d are", q.name, q.Acked+1, q.Next-1, q.first, q.last)
	}
}
