package monitor

import (
	"context"
	"strconv"
	"time"

	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/internal/lib/metrics"
	"anabranch.dev/state"
)

// EmitMetrics emits the metrics that are read from the node's state at each scrape. Those that
// are counted as things happen are in package metrics. A comment above a metric follows its help text in the manual.
func (rp *Reporter) EmitMetrics(emit metrics.Emit) {
	ctx, cancel := context.WithTimeout(context.Background(), scrapeTimeout)
	defer cancel()
	emit("anabranch_node_ready", "1 when this node is ready to process events.",
		metrics.Gauge, boolToFloat(rp.readiness.WhyNotReady() == ""))
	if alarms, err := rp.alarms.listAlarms(ctx); err == nil { // else missing in this scrape
		counts := map[bool]float64{}
		for _, a := range alarms {
			counts[a.Critical]++
		}
		emitLevel := func(level string, count float64) {
			// The `level` is `critical` or `warning`. See docs/operate/on-call.md#alarms.
			emit("anabranch_node_alarms", "This node's active alarms, as in 'cluster status'.",
				metrics.Gauge, count, "level", level)
		}
		emitLevel("critical", counts[true])
		emitLevel("warning", counts[false])
	}
	rp.alarms.emitWarningMetrics(emit)
	rp.emitPeerMetrics(emit)
	// This is the sum over the node's groups. See docs/reference/features/lists.md#the-index.
	emit("anabranch_index_bytes", "Memory used by the list index.", metrics.Gauge, float64(rp.index.Bytes()))
	for slot := range rp.replicas.ListHeldSlots() {
		rp.emitSlotMetrics(slot, emit)
		if g := slot.Group(); g != nil {
			if s, err := g.Status(ctx); err == nil { // else missing in this scrape
				emitGroupMetrics(emit, &s)
			}
		}
	}
}

// scrapeTimeout bounds how long a scrape waits for a busy group.
const scrapeTimeout = 2 * time.Second

func emitGroupMetrics(emit metrics.Emit, s *group.Status) {
	label := []string{"group", strconv.Itoa(s.Group)}
	gauge := func(name, help string, v float64) { emit(name, help, metrics.Gauge, v, label...) }
	gauge("anabranch_group_leader", "1 when this node leads the group.", boolToFloat(s.Role == "leader"))
	// **Page someone.**
	gauge("anabranch_group_halted", "1 when a broken invariant has halted the group.", boolToFloat(s.Halted != ""))
	gauge("anabranch_group_apply_lag_entries", "Committed entries not yet applied.", indexLag(s.Commit, s.Applied))
	gauge("anabranch_state_write_lag_entries", "Applied log entries whose rows are not yet written to disk.",
		indexLag(s.Applied, s.Written))
	gauge("anabranch_log_since_snapshot_bytes", "Log written since the last snapshot.", float64(s.LogBytes))
	// **Page if it stays above 0 for a minute.**
	gauge("anabranch_outbox_depth_records", "Output records that Kafka has not yet confirmed.", float64(s.OutboxRecords))
	gauge("anabranch_outbox_depth_bytes", "Size of the output records that Kafka has not yet confirmed.",
		float64(s.OutboxBytes))
	// It grows while the receiving group has no leader, or a shard is moving.
	gauge("anabranch_lane_depth_messages", "Unacknowledged messages to other shards.", float64(s.LaneMessages))
	age := float64(s.OutboxAge) / float64(state.Second)
	// During a backlog, age counts from the last delivery.
	gauge("anabranch_outbox_age_seconds",
		"Age of the oldest output record not yet in Kafka. Under the replay clock, age counts from event time.", age)
	gauge("anabranch_core_dead_letters_kept", "Dead letters that the group currently stores.", float64(s.DeadLettered))
	gauge("anabranch_core_shards_frozen", "Shards moving to another group. Events for their keys wait.",
		float64(s.ShardsFrozen))
	behind := 0.0
	if s.CatchUp != nil {
		behind = max(0, time.Since(s.CatchUp.Reached.Wall()).Seconds())
	}
	// See docs/operate/on-call.md#catching-up.
	gauge("anabranch_source_behind_seconds",
		"During a backlog, the age of the Kafka records that the leader is processing. Otherwise 0.", behind)
	for _, src := range s.Sources {
		if src.End >= 0 {
			// `topic` is the topic's alias.
			emit("anabranch_source_lag_records", "Consumer lag: the partition's offsets that are not yet applied.",
				metrics.Gauge, float64(max(0, src.End-src.Next)), "group", label[1], "topic", src.Partition.Topic, "partition", strconv.FormatInt(src.Partition.Partition, 10))
		}
	}
}

func (rp *Reporter) emitPeerMetrics(emit metrics.Emit) {
	id := rp.dir.Identity()
	emit("anabranch_node_members", "Nodes in the cluster.", metrics.Gauge, float64(len(id.Members)))
	// See docs/operate/growing.md#how-replicas-move.
	emit("anabranch_node_replica_moves", "Pending replica moves, including the move in progress.", metrics.Gauge,
		float64(rp.layoutController.CountMoves()))
	// See docs/operate/growing.md#healing. **Page if it stays above 0.**
	emit("anabranch_node_replicas_lost", "Replicas of lost nodes that are not yet rebuilt.", metrics.Gauge,
		float64(rp.layoutController.CountLostReplicas()))
	reached := 0.0
	for _, m := range id.Members {
		reached += boolToFloat(m.ID == rp.cfg.ID || rp.peers.ViewOf(m.ID).IsFresh())
	}
	// **Page if nodes are missing for minutes.**
	emit("anabranch_node_members_reached", "Nodes that this node can reach, including itself.", metrics.Gauge, reached)
	if off, ok := rp.peers.ClockOffset(); ok {
		// Reported with three or more nodes. Beyond ±1 the node steps down as leader. **Page beyond ±0.5.**
		emit("anabranch_node_clock_offset_seconds", "How far this node's clock is ahead of the cluster's median.",
			metrics.Gauge, off.Seconds())
	}
	stats := rp.transport.Port().Stats()
	emit("anabranch_peer_streams", "Open Raft streams from and to other nodes.", metrics.Gauge, float64(stats.Streams))
	for reason, count := range stats.Refused {
		emit("anabranch_peer_refused_total", "Rejected connections to the peer port.",
			metrics.Counter, float64(count), "reason", string(reason))
	}
	rp.router.ForEachForwarded(func(method, outcome string, calls int) {
		// The outcomes are `ok`, `error` (including not found), `not_leader` and `unreachable` (both retried), and
		// `broken` (the outcome is unknown).
		emit("anabranch_node_forwarded_calls_total",
			"Requests forwarded to another node.", metrics.Counter, float64(calls), "call", method, "outcome", outcome)
	})
}

func (rp *Reporter) emitSlotMetrics(s *replica.Slot, emit metrics.Emit) {
	now := s.LoadState()
	g := now.Group
	label := []string{"group", strconv.Itoa(s.GroupID())}
	// Their files are in `quarantine`. **Check the disk.**
	emit("anabranch_group_quarantines_total", "Damaged replicas that were replaced since the node started.",
		metrics.Counter, float64(now.Quarantines), label...)
	// It is 0 again once the replica is replaced. **Page if it stays 1 for minutes.**
	emit("anabranch_group_damaged", "1 while the replica on this node is damaged.", metrics.Gauge, boolToFloat(now.Damage != "" && g == nil), label...)
	if g == nil {
		return
	}
	// It is 0 while a new replica is joining and does not count towards the quorum.
	emit("anabranch_group_votes", "1 when the replica on this node votes.", metrics.Gauge, boolToFloat(g.IsVoter()), label...)
	if !g.Leading() {
		return
	}
	for _, m := range rp.dir.Identity().Members {
		v := rp.peers.ViewOf(m.ID)
		if behind, ok := v.LagOf(s.GroupID()); ok {
			// Only the leader reports this metric, polling about once a second.
			emit("anabranch_group_follower_lag_entries", "Committed log entries that a follower has not yet applied.",
				metrics.Gauge, float64(behind), append(label, "node", m.ID)...)
		}
	}
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

func indexLag(ahead, behind uint64) float64 { return float64(max(ahead, behind) - behind) }
