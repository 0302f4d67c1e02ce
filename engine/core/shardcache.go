package core

import "anabranch.dev/state"

// shardCaches loads and unloads a shard in the parts that cache its rows: at start, and when
// the shard freezes, thaws, arrives or leaves. They write what a move needs.
type shardCaches struct {
	inputs      *inputs
	outbox      *outbox
	timers      *timers
	decisions   *decisions
	conflater   *conflater
	deadLetters *deadLetters
}

// loadShard loads what is cached for every owned shard.
func (c *shardCaches) loadShard(s state.Shard) {
	c.inputs.loadShard(s)
	c.outbox.loadShard(s)
	c.deadLetters.loadShard(s)
}

// loadDueWork loads what is cached only for served shards.
func (c *shardCaches) loadDueWork(s state.Shard) {
	c.timers.loadShard(s)
	c.conflater.loadLegacyShard(s)
}

// prepareMove sorts a shard out of the group's blocks, before it freezes. Its records stay there
// until they are acknowledged, and the new group makes its own reminders.
func (c *shardCaches) prepareMove(s state.Shard) {
	if c.outbox.inBlocks {
		c.conflater.flushAll()
		c.decisions.copyToShard(s)
		c.outbox.storeShardHead(s)
	}
	c.timers.exportQueued(s)
	c.conflater.unloadLegacyShard(s)
}

func (c *shardCaches) resumeShard(s state.Shard) {
	c.loadDueWork(s)
	c.conflater.scheduleBacklog()
	c.timers.agenda.ResumeParked(c.timers.logTime)
	c.timers.importQueued(s)
}

func (c *shardCaches) unloadShard(s state.Shard) {
	c.conflater.unloadLegacyShard(s)
	if !c.timers.placement.frozen[s] && c.outbox.inBlocks { // only in a recovered cluster
		c.conflater.flushAll()
		c.timers.exportQueued(s)
	}
	c.inputs.unloadShard(s)
	c.outbox.unloadShard(s)
	c.deadLetters.unloadShard(s)
}

func (c *shardCaches) outboxHead(s state.Shard) queueHead { return c.outbox.shards[s].queueHead }
