package leader

import (
	"bytes"
	"maps"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Republisher chooses the steps that make one state topic equal to a group's rows. It first has the core publish the
// records of every shard that is behind. It then reads the topic, and has the core check each key whose latest record
// did not come from that walk. All progress is in the core, so a new leader only repeats the reading.
//
// A driver carries out [Republisher.NextAction], reports the result, pauses, and repeats.
type Republisher struct {
	topic    *topology.StateTopic
	sharding state.Sharding
	newToken func() string

	edition  string
	toWalk   []core.ShardRef
	search   *staleSearch // nil until the walk has ended
	finished placementSum // with which nothing was left to do in this edition
}

// staleSearch finds the keys that may no longer belong on the topic.
type staleSearch struct {
	tokens map[state.Shard][]byte // of the shards' walks
	index  uint64                 // what the steps have emitted by this entry,
	time   state.Time             // and by this log time, must be delivered before the reading and before the end
	found  map[string]struct{}    // during the reading
	keys   []string               // after the reading; what remains to be checked
	isRead bool

	hasDeleted bool // since index
}

// placementSum changes whenever the set of served shards does. It is never zero.
type placementSum struct {
	versions uint64
	frozen   int
}

// RepublishAction is what a driver must do next.
type RepublishAction struct {
	Kind    RepublishKind
	Control *core.Control
}

// RepublishKind is the kind of a [RepublishAction].
type RepublishKind int

// The kinds of action.
const (
	RepublishIdle    RepublishKind = iota // nothing is left to do; ask again in a few seconds
	RepublishWait                         // work waits for delivery; ask again soon
	RepublishPropose                      // propose the control, and call FinishControl
	RepublishRead                         // pass all records of the topic to AddRecord, and call FinishRead
)

// A step waits while the group has more than this to send, so that a republish never stops the input.
const (
	republishOutboxRecords = defaultOutboxRecords / 10
	republishOutboxBytes   = 8 << 20
	republishLaneMessages  = defaultLaneMessages / 4
)

// maxStaleKeyBytes bounds the keys of one step. Other producers may have written keys of any length.
const maxStaleKeyBytes = 64 << 10

// NewRepublisher returns the republisher of one leadership. newToken must return a text that no record contains.
func NewRepublisher(topic *topology.StateTopic, sharding state.Sharding, newToken func() string) *Republisher {
	return &Republisher{topic: topic, sharding: sharding, newToken: newToken}
}

// NextAction only reads the core. topicID is the current id of the Kafka topic, or "" if the topic does not exist.
func (r *Republisher) NextAction(c *core.Core, topicID string) RepublishAction {
	if c.Level() < feature.StateTopics || topicID == "" || c.IsPaused() {
		return RepublishAction{}
	}
	status := core.StateTopicStatusOf(c, r.topic)
	switch {
	case !status.IsOn:
		return RepublishAction{}
	case status.TopicID != topicID:
		return r.proposeStep(core.Republish{Step: core.RepublishBind, TopicID: topicID})
	case status.Edition != r.edition:
		r.edition, r.toWalk, r.search, r.finished = status.Edition, nil, nil, placementSum{}
	}
	r.dropWalked(c, status)
	if len(r.toWalk) == 0 && r.search == nil {
		r.surveyShards(c, status)
	}
	switch records, size := c.OutboxDepth(); {
	case len(r.toWalk) == 0 && r.search == nil:
		return RepublishAction{}
	case records > republishOutboxRecords, size > republishOutboxBytes, c.LaneMessages() > republishLaneMessages:
		return RepublishAction{Kind: RepublishWait}
	case len(r.toWalk) > 0:
		shards := slices.Clone(r.toWalk[:min(len(r.toWalk), core.MaxRepublishStep)])
		return r.proposeStep(core.Republish{Step: core.RepublishWalk, Token: r.newToken(), Shards: shards})
	}
	return r.continueSearch(c, status)
}

func (r *Republisher) proposeStep(step core.Republish) RepublishAction {
	step.Topic, step.Edition = r.topic.Topic, r.edition
	return RepublishAction{RepublishPropose, &core.Control{Kind: core.ControlRepublish, Republish: &step}}
}

// dropWalked takes the shards that need no further step off the front of the list.
func (r *Republisher) dropWalked(c *core.Core, status core.StateTopicStatus) {
	for ; len(r.toWalk) > 0; r.toWalk = r.toWalk[1:] {
		shard := state.Shard(r.toWalk[0].Shard)
		if !c.ServesShard(shard) {
			continue
		}
		if phase, _ := core.RepublishPhaseOf(c, r.topic, status, shard); phase == core.RepublishWalking {
			return
		}
	}
}

// surveyShards finds the work that is left. It reads a row of each shard, so it skips that if nothing has changed.
func (r *Republisher) surveyShards(c *core.Core, status core.StateTopicStatus) {
	placements := sumPlacements(c)
	if placements == r.finished {
		return
	}
	tokens := map[state.Shard][]byte{}
	for _, shard := range listStageShards(c, r.topic, r.sharding) {
		switch phase, token := core.RepublishPhaseOf(c, r.topic, status, shard); {
		case !c.ServesShard(shard):
		case phase == core.RepublishWalking:
			r.toWalk = append(r.toWalk, core.ShardRef{Shard: uint64(shard)})
		case phase == core.RepublishWalked:
			tokens[shard] = []byte(token)
		}
	}
	switch {
	case len(r.toWalk) > 0:
	case len(tokens) > 0:
		r.search = &staleSearch{tokens: tokens, index: status.Index, time: c.LogTime()}
	case placements.frozen == 0: // a shard that thaws may be behind
		r.finished = placements
	}
}

func sumPlacements(c *core.Core) placementSum {
	sum := placementSum{versions: 1}
	for _, p := range c.Placements() {
		sum.versions += p.Version
		if c.IsFrozen(p.Shard) {
			sum.frozen++
		}
	}
	return sum
}

// listStageShards returns the shards of a group in which the topic's stage can have keys.
func listStageShards(c *core.Core, t *topology.StateTopic, sharding state.Sharding) []state.Shard {
	first, count := sharding.Range(t.Stage.Together)
	return slices.DeleteFunc(c.Shards(), func(s state.Shard) bool { return s < first || int(s-first) >= count })
}

func (r *Republisher) continueSearch(c *core.Core, status core.StateTopicStatus) RepublishAction {
	s := r.search
	if s.hasDeleted && len(s.keys) == 0 {
		s.index, s.time, s.hasDeleted = status.Index, c.LogTime(), false
	}
	switch {
	case len(s.keys) == 0 && c.HasUnacked(s.index, s.time): // a stale record or a tombstone may still be on its way
		return RepublishAction{Kind: RepublishWait}
	case !s.isRead:
		s.found = map[string]struct{}{}
		return RepublishAction{Kind: RepublishRead}
	case len(s.keys) > 0:
		s.hasDeleted = true
		return r.proposeStep(core.Republish{Step: core.RepublishDelete, Keys: s.takeKeys()})
	}
	var shards []core.ShardRef
	for _, shard := range slices.Sorted(maps.Keys(s.tokens)) {
		shards = append(shards, core.ShardRef{Shard: uint64(shard)})
	}
	r.search = nil
	return r.proposeStep(core.Republish{Step: core.RepublishFinish, Shards: shards})
}

func (s *staleSearch) takeKeys() (keys []string) {
	n := 0
	for size := 0; n < min(len(s.keys), core.MaxRepublishStep) && size < maxStaleKeyBytes; n++ {
		size += len(s.keys[n])
	}
	keys, s.keys = s.keys[:n:n], s.keys[n:]
	return keys
}

// FinishControl takes the result of a proposal. After a refusal or an unknown outcome, the topic is read again.
func (r *Republisher) FinishControl(wasApplied bool) {
	if !wasApplied {
		r.search = nil
	}
}

// AddRecord takes the records of each partition in order. The value of a tombstone is nil.
func (r *Republisher) AddRecord(key string, value []byte) {
	token, isOurs := r.search.tokens[r.sharding.ShardOf(r.topic.OwnerOf(key), r.topic.Stage.Together)]
	switch {
	case !isOurs:
	case value == nil, bytes.Contains(value, token): // the token is in the record's cause
		delete(r.search.found, key)
	case !planted.Is("leader: stale keys stay on a state topic"):
		r.search.found[key] = struct{}{}
	}
}

// FinishRead says whether the topic was read to its end. Otherwise a later action reads it again.
func (r *Republisher) FinishRead(isComplete bool) {
	s := r.search
	if isComplete {
		s.keys, s.isRead = slices.Sorted(maps.Keys(s.found)), true
	}
	s.found = nil
}

// RepublishProgress counts a group's shards by how far they have come with a state topic.
type RepublishProgress struct {
	IsOn                     bool
	Shards, Walked, Finished int // the finished shards count as walked too
}

// MeasureRepublish only reads the core.
func MeasureRepublish(c *core.Core, t *topology.StateTopic, sharding state.Sharding) RepublishProgress {
	status := core.StateTopicStatusOf(c, t)
	progress := RepublishProgress{IsOn: status.IsOn}
	for _, shard := range listStageShards(c, t, sharding) {
		phase, _ := core.RepublishPhaseOf(c, t, status, shard)
		progress.Shards++
		if phase >= core.RepublishWalked {
			progress.Walked++
		}
		if phase == core.RepublishFinished {
			progress.Finished++
		}
	}
	return progress
}
