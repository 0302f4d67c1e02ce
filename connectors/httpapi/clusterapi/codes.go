package clusterapi

// Codes of a [Finding], besides those of alarms.
const (
	// Status problem (notice): The queried node cannot get the status of the other nodes. Query another node.
	codeNodesUnknown = "nodes_unknown"
	// Status problem (stopped): A group has no leader, so it processes nothing. An election is in progress, or the
	// group has no quorum. A node that is cut off from a majority reports this too, although the group may have a leader.
	codeNoLeader = "no_leader"
	// Status problem (stopped): All replicas of a group have halted at a message. `cluster skip` skips that message.
	codeHalted = "halted"
	// Status problem (stopped): Delivery to Kafka has stopped. See the alarm with this code.
	codeProgressLost = "progress_lost"
	// Status problem (stopped): Delivery to Kafka has stopped. See the alarm with this code.
	codeDeliveryStopped = "delivery_stopped"
	// Status problem (late): A leader temporarily cannot deliver to Kafka. Decisions are still made, and are delivered
	// when Kafka is back.
	codeDeliveryWaiting = "delivery_waiting"
	// Status problem (late): A decision has waited for delivery to Kafka for more than 30 seconds.
	codeDeliverySlow = "delivery_slow"
	// Status problem (unsafe): A node is unreachable. The severity drops to `notice` once its replicas are rebuilt
	// elsewhere. If a group loses its quorum, `no_leader` is reported instead.
	codeNodeUnreachable = "node_unreachable"
	// Status problem (stopped): The queried node is waiting for `cluster init`, or cannot join the existing cluster.
	codeNotFormed = "not_formed"
	// Status problem (notice): A node is not ready, for a reason that no other problem explains.
	codeNodeNotReady = "node_not_ready"
	// Status problem (unsafe): A node's clock is more than 500 ms off the other nodes' clocks.
	codeClockOffset = "clock_offset"
	// Status problem (unsafe): Settings that should match on all nodes differ between a node and the queried node.
	codeSettingsDiffer = "settings_differ"
	// Status problem (notice): A new node is being added to one group at a time.
	codeNodeJoining = "node_joining"
	// Status problem (notice): A node is drained, so it transfers leadership of its groups to other nodes.
	codeNodeDrained = "node_drained"
	// Status problem (notice): A node is being removed.
	codeNodeLeaving = "node_leaving"
	// Status problem (unsafe): A replica is corrupt, or its replacement does not vote yet.
	codeReplicaDamaged = "replica_damaged"
	// Status problem (late, stopped or notice): An input topic is not being read. The severity is `stopped` if Kafka
	// has deleted unread records, and `notice` if the topic's start position is in the future.
	codeInputNotRead = "input_not_read"
	// Status problem (notice): Some nodes or groups have a higher feature level than the cluster's active level.
	codeUpgradeUnfinished = "upgrade_unfinished"
	// Status problem (late): The cluster is catching up with its input.
	codeBacklog = "backlog"
	// Status problem (notice): The configured replication factor is not active yet.
	codeFactorWaits = "factor_waits"
	// Status problem (notice): A node removal or replica move is blocked by nodes that are unreachable or short of disk
	// space.
	codeRemovalWaits = "removal_waits"
	// Status problem (notice): A replica move is stalled, which blocks all other replica moves.
	codeMoveWaits = "move_waits"
	// Status problem (notice): A group would lose its quorum if one availability zone failed.
	codeZoneCrowded = "zone_crowded"
)
