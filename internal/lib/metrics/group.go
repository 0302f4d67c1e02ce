package metrics

import (
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Group is the instruments of one group on this node. Its methods are safe for
// any goroutine.
type Group struct {
	decision, commit, apply, fsync prometheus.Observer
	entryBytes, entryItems         prometheus.Observer

	records, outcomes    *prometheus.CounterVec
	deadLetters, ignored *prometheus.CounterVec
	forgotten            *prometheus.CounterVec
	elections            prometheus.Counter
	faults               *prometheus.CounterVec
	deliveries, lanes    *prometheus.CounterVec
	label                string

	mu       sync.Mutex                    // guards counters and byStage
	counters map[recordKind]recordCounters // a vector would check and hash the labels each time
	byStage  map[string]prometheus.Counter // of lanes
}

type recordKind struct{ eventType, outcome string }

type recordCounters struct{ records, outcomes prometheus.Counter }

type groupVectors struct {
	decision, commit, apply, fsync, entryBytes, entryItems *prometheus.HistogramVec
	records, outcomes, deadLetters, ignored, forgotten     *prometheus.CounterVec
	elections, faults, deliveries, lanes                   *prometheus.CounterVec
}

// registerAll declares the metrics. A comment above one follows its help text in the manual.
func (v *groupVectors) registerAll(reg *prometheus.Registry) {
	histogram := func(name, help string) *prometheus.HistogramVec {
		return registerHistogram(reg, name, help, "group")
	}
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		c := prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, append([]string{"group"}, labels...))
		reg.MustRegister(c)
		return c
	}
	// One sample is taken per Kafka fetch and per API event.
	v.decision = histogram("anabranch_group_decision_latency_seconds",
		"Time from an event's arrival in memory until it is replicated and applied.")
	v.commit = histogram("anabranch_group_commit_latency_seconds", "Time from proposing a log entry to its commit.")
	v.apply = histogram("anabranch_group_apply_seconds", "Time to apply one log entry.")
	v.fsync = histogram("anabranch_log_fsync_seconds", "Duration of a log file fsync.")
	v.entryBytes = histogram("anabranch_group_entry_bytes", "Size of proposed entries.")
	v.entryItems = histogram("anabranch_group_entry_events", "Events and commands in proposed entries.")
	v.records = counter("anabranch_outbox_records_total", "Output records by event type.", "type")
	// An allocation is `allocated`, `backordered`, `partial` (some lines failed) or `failed`. A stock level with more
	// reserved than on hand is `oversold`. Other outcomes are the reason for a suppressed action, the `reason` of an
	// assigned or ended contact, and the `change` of an `order.changed`. **Page on `oversold`.**
	v.outcomes = counter("anabranch_outbox_outcomes_total",
		"Output records that have an outcome, by type and outcome.", "type", "outcome")
	v.deadLetters = counter("anabranch_core_dead_letters_total", "Dead letters by reason.", "code")
	// See docs/reference/topics/formats.md#analytics-tools.
	v.ignored = counter("anabranch_core_ignored_events_total", "Ignored analytics events, by type.", "type")
	// The [limits](limits.md) say what each `limit` means.
	v.forgotten = counter("anabranch_core_forgotten_total", "Items dropped or omitted because a limit was reached.", "limit")
	// If orders and stock share reserved shards, an order is decided in one Raft commit, so it adds no messages for the
	// stages `allocation`, `inventory` and `capacity`. See docs/internals/architecture.md#shards.
	v.lanes = counter("anabranch_lane_messages_total",
		"Internal messages that waited for a later commit, usually in another group, by destination stage.", "stage")
	v.elections = counter("anabranch_group_elections_total", "Times this node became leader.")
	// `part` says what failed: `log`, `state`, `apply`, `query`, `propose`, `restore`, `sink` (Kafka output), `digest`
	// (a mismatch between replicas), `scrub` (a check of stored state) or `stall` (a hung disk).
	v.faults = counter("anabranch_group_faults_total", "Faults that stopped a replica or its delivery.", "part")
	// The operations are `open`, `send`, and the progress topic's `check` and `repair`. The outcomes are `ok`,
	// `fenced`, `maybe` (unknown, and looked up afterwards), `retry`, `refused`, `too_large` and `permanent`. Writes
	// that are `refused` or `too_large` are retried: see docs/operate/kafka.md#rejected-writes. **Page on
	// `permanent`.**
	v.deliveries = counter("anabranch_delivery_operations_total",
		"Kafka output operations by outcome.", "operation", "outcome")
}

// Group returns the instruments of a group.
func (r *Registry) Group(group int) *Group {
	v, label := &r.groups, strconv.Itoa(group)
	return &Group{
		decision: v.decision.WithLabelValues(label), commit: v.commit.WithLabelValues(label),
		apply: v.apply.WithLabelValues(label), fsync: v.fsync.WithLabelValues(label),
		entryBytes: v.entryBytes.WithLabelValues(label), entryItems: v.entryItems.WithLabelValues(label),
		records: v.records, outcomes: v.outcomes, deadLetters: v.deadLetters, elections: v.elections.WithLabelValues(label),
		ignored: v.ignored, forgotten: v.forgotten, faults: v.faults, deliveries: v.deliveries, lanes: v.lanes, label: label, counters: map[recordKind]recordCounters{},
		byStage: map[string]prometheus.Counter{},
	}
}

// ObserveDecision notes how long an event took from arrival to its replicated effect.
func (g *Group) ObserveDecision(took time.Duration) { g.decision.Observe(took.Seconds()) }

// ObserveCommit notes how long an entry took from proposal to commit.
func (g *Group) ObserveCommit(took time.Duration) { g.commit.Observe(took.Seconds()) }

// ObserveApply notes how long applying an entry took.
func (g *Group) ObserveApply(took time.Duration) { g.apply.Observe(took.Seconds()) }

// ObserveSync notes how long a sync of a log file took.
func (g *Group) ObserveSync(took time.Duration) { g.fsync.Observe(took.Seconds()) }

// ObserveProposal notes an entry's size.
func (g *Group) ObserveProposal(bytes, events int) {
	g.entryBytes.Observe(float64(bytes))
	g.entryItems.Observe(float64(events))
}

// CountRecord counts an outgoing record and what it decided, "" for nothing.
func (g *Group) CountRecord(eventType, outcome string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	c, ok := g.counters[recordKind{eventType, outcome}]
	if !ok {
		c.records = g.records.WithLabelValues(g.label, eventType)
		if outcome != "" {
			c.outcomes = g.outcomes.WithLabelValues(g.label, eventType, outcome)
		}
		g.counters[recordKind{eventType, outcome}] = c
	}
	c.records.Inc()
	if c.outcomes != nil {
		c.outcomes.Inc()
	}
}

// CountLaneMessage counts a message to a stage that was put on a lane.
func (g *Group) CountLaneMessage(stage string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	c := g.byStage[stage]
	if c == nil {
		c = g.lanes.WithLabelValues(g.label, stage)
		g.byStage[stage] = c
	}
	c.Inc()
}

// CountDeadLetter counts a dead letter.
func (g *Group) CountDeadLetter(code string) { g.deadLetters.WithLabelValues(g.label, code).Inc() }

// CountIgnored counts an event that is of no use here.
func (g *Group) CountIgnored(eventType string) { g.ignored.WithLabelValues(g.label, eventType).Inc() }

// CountForgotten counts what a limit has dropped or left out.
func (g *Group) CountForgotten(limit string, n int) {
	g.forgotten.WithLabelValues(g.label, limit).Add(float64(n))
}

// CountElection counts a leadership.
func (g *Group) CountElection() { g.elections.Inc() }

// CountFault counts what stopped a replica, or a part of it.
func (g *Group) CountFault(part string) { g.faults.WithLabelValues(g.label, part).Inc() }

// CountDelivery counts an operation on the sink: open or send, and ok or why not.
func (g *Group) CountDelivery(operation, outcome string) {
	g.deliveries.WithLabelValues(g.label, operation, outcome).Inc()
}
