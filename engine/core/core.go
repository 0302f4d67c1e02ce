package core

import (
	"cmp"
	"errors"
	"fmt"

	"anabranch.dev/engine/core/internal/agenda"
	"anabranch.dev/engine/core/internal/triage"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Core is one replica of a group's state machine. It is not safe for concurrent use.
// It writes only the [groupRow]; every other row belongs to one of its parts.
type Core struct {
	txn *txn

	queryScratches map[state.StageID]*any

	level       *featureLevel
	membership  *membership
	topicList   *topicList
	placement   *placement
	outcomes    *outcomes
	inputs      *inputs
	lanes       *lanes
	outbox      *outbox
	kafka       *kafkaBinding
	watermarks  *watermarks
	agenda      *agenda.Agenda
	timers      *timers
	decisions   *decisions
	conflater   *conflater
	deadLetters *deadLetters
	erasures    *erasures
	broadcasts  *broadcasts
	dispatcher  *dispatcher
	scheduler   *scheduler
	ingester    *ingester
	redriver    *redriver
	republisher *republisher
	importer    *importer
	mover       *mover
	inbox       *inbox
	prefetcher  *prefetcher

	halt *Halt
	held []heldEntry // the entry that halted the group, and all later ones
}

// Config configures a core. All replicas of a group must agree on it, except for Knows.
type Config struct {
	Plan   *topology.Plan
	Codec  state.Codec
	Shards int // in the cluster, without the group shards
	// Reserved is how many of them belong to the stages that decide together; see [state.Sharding].
	Reserved int
	Group    int
	Groups   int
	// GroupOf returns the group of a shard that has never moved.
	GroupOf     func(state.Shard) int
	Incarnation uint64
	Lateness    state.Time // how far watermarks trail events; default 10 s
	Clock       Clock
	// Knows is the highest feature level this replica supports; default [Level].
	Knows uint64
	// Fields selects the fields of an event that a dead letter may show.
	Fields func(e state.Visitable) []operators.Field
}

// Sharding returns how keys are divided among the shards.
func (c *Config) Sharding() state.Sharding {
	return state.Sharding{Shards: c.Shards, Reserved: c.Reserved}
}

// ShardOf returns the shard of a stage's key.
func (c *Config) ShardOf(stage, key string) state.Shard {
	return c.shardOf(key, c.Plan.IsTogether(stage))
}

func (c *Config) shardOf(key string, together bool) state.Shard {
	return c.Sharding().ShardOf(key, together)
}

// totalShards counts the group shards too.
func (c *Config) totalShards() int { return c.Shards + c.Groups }

// Clock is the source of log time.
type Clock string

const (
	// ClockWall takes log time from the leader's stamp on each entry.
	ClockWall Clock = "wall"
	// ClockReplay takes log time from the events, merged over all inputs in event-time order.
	ClockReplay Clock = "replay"
)

// New returns a core that continues from the state in store.
func New(cfg Config, store state.Store) (*Core, error) {
	if cfg.Plan == nil || cfg.Codec == nil || cfg.Shards <= 0 || cfg.Groups <= 0 || cfg.GroupOf == nil {
		return nil, errors.New("core: plan, codec, shards, groups and placement are required")
	}
	if cfg.Reserved < 0 || cfg.Reserved >= cfg.Shards {
		return nil, fmt.Errorf("core: %d of %d shards are reserved", cfg.Reserved, cfg.Shards)
	}
	if cfg.Clock != ClockWall && cfg.Clock != ClockReplay {
		return nil, fmt.Errorf("core: unknown clock %q", cfg.Clock)
	}
	cfg.Lateness = cmp.Or(cfg.Lateness, 10*state.Second)
	cfg.Knows = cmp.Or(cfg.Knows, Level)
	if cfg.Fields == nil {
		cfg.Fields = func(state.Visitable) []operators.Field { return nil }
	}
	c := &Core{txn: newTxn(cfg, store)}
	if level := loadFeatureLevel(c.txn).inForce; level > cfg.Knows {
		return nil, &UnknownLevel{Knows: cfg.Knows, Needs: level}
	}
	c.loadParts()
	return c, nil
}

// loadParts builds all parts from the rows. It also runs after an entry is rolled back, so
// no part has to undo changes to its caches.
func (c *Core) loadParts() {
	c.queryScratches = nil // their caches follow counts of the old parts
	t := c.txn
	group := rowOr(t.groupCell, tabGroup, "", groupRow{})
	t.logTime = group.LogTime

	c.level = loadFeatureLevel(t)
	c.membership = &membership{t}
	c.topicList = &topicList{t}
	c.placement = loadPlacement(t)
	c.outcomes = loadOutcomes(t)
	c.inputs = newInputs(t, c.placement)
	c.lanes = loadLanes(t, c.placement)
	c.outbox = newOutbox(t, c.placement, group.Position, group.Progress)
	c.kafka = &kafkaBinding{t, c.outbox}
	c.watermarks = loadWatermarks(t, c.placement, c.inputs, c.lanes)
	c.agenda = agenda.Load(t.store, t.groupShard)
	c.timers = newTimers(t, c.placement, c.watermarks, c.agenda)
	c.timers.goingLive, _ = t.groupCell.Get(tabGoingLive, "").(*floorRow)
	dedup := &dedup{txn: t, timers: c.timers}
	c.decisions = &decisions{txn: t, placement: c.placement, timers: c.timers}
	c.conflater = loadConflater(t, c.outbox, c.timers, c.decisions, group.Conflate)
	c.deadLetters = &deadLetters{txn: t, placement: c.placement, outbox: c.outbox, indexes: map[state.Shard]*triage.Index{}}
	c.erasures = loadErasures(t, c.placement, c.deadLetters)
	c.broadcasts = loadBroadcasts(t, c.lanes, c.erasures)

	router := newRouter(t, c.placement, c.lanes)
	call := newCall(t, c.watermarks, c.timers, c.decisions, c.conflater, c.erasures, c.broadcasts, router)
	t.dropScratches = func() {
		c.queryScratches = nil
		for _, s := range t.cfg.Plan.Stages {
			*call.scratches[s.ID] = nil
		}
	}
	invoker := &invoker{call: call, outbox: c.outbox, dedup: dedup, decisions: c.decisions, conflater: c.conflater, broadcasts: c.broadcasts, router: router}
	dispatcher := &dispatcher{txn: t, outcomes: c.outcomes, dedup: dedup, changeOrder: &changeOrder{t, c.timers}, deadLetters: c.deadLetters,
		broadcasts: c.broadcasts, router: router, invoker: invoker}
	c.dispatcher = dispatcher
	c.scheduler = &scheduler{txn: t, timers: c.timers, conflater: c.conflater, erasures: c.erasures, dispatcher: dispatcher,
		paused: t.groupCell.Get(tabPaused, "") != nil}
	c.ingester = &ingester{txn: t, placement: c.placement, inputs: c.inputs, watermarks: c.watermarks,
		dispatcher: dispatcher, scheduler: c.scheduler, warmer: newWarmer(t, dispatcher)}
	c.republisher = &republisher{t, c.placement, c.kafka, c.broadcasts, dispatcher, c.scheduler}
	c.redriver = &redriver{t, c.inputs, c.outcomes, c.outbox, c.deadLetters, dispatcher}

	caches := &shardCaches{c.inputs, c.outbox, c.timers, c.decisions, c.conflater, c.deadLetters}
	c.importer = &importer{t, c.placement, c.lanes, c.watermarks, c.erasures, c.broadcasts, caches}
	c.mover = &mover{t, c.placement, c.lanes, c.watermarks, c.erasures, caches, c.importer}
	c.inbox = &inbox{t, c.placement, c.watermarks, c.broadcasts, dispatcher, c.scheduler, c.mover}
	c.prefetcher = &prefetcher{txn: t, placement: c.placement, watermarks: c.watermarks, agenda: c.agenda, timers: c.timers,
		dispatcher: dispatcher, clocksUntil: make([]state.Time, len(c.timers.clocks))}
	for shard := range c.placement.ownedShards {
		caches.loadShard(shard)
		if c.placement.servesShard(shard) {
			caches.loadDueWork(shard)
		}
	}
	c.outbox.loadBlocks()
}

// groupRow gathers the values that change with almost every entry into one write.
type groupRow struct {
	LogTime  state.Time `v:"log_time"`
	Position uint64     `v:"position"` // outbox.position
	Progress int64      `v:"progress"` // outbox.progress
	Conflate state.Time `v:"conflate"` // conflater.due
}

var tabGroup = newTable[groupRow](groupStageName, "group")

// commitEntry stores the open blocks and the group row, and ends the store's entry.
func (c *Core) commitEntry() {
	t := c.txn
	c.decisions.flushIndex()
	c.timers.updateIndex()
	c.agenda.FlushEntry()
	c.timers.flushQueues()
	c.conflater.flushEntry()
	c.outbox.flushEntry()
	c.outbox.copies.flushEntry()
	t.groupCell.Set(tabGroup, "", &groupRow{t.logTime, c.outbox.position, c.outbox.progress, c.conflater.due}, 0)
	t.store.Commit(t.index)
}
