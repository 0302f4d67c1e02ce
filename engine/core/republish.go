package core

import (
	"fmt"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// republisher is the part that makes a state topic equal to the rows again; see [operators.StatePublisher]. The leader
// proposes each step, because only the leader can read the topic and see how fast delivery is.
//
// An edition stands for everything after which a topic may differ from the rows: the incarnation, the Kafka topic, the
// operator's settings and an administrator's request. Each shard has a mark that says how far it has come with an
// edition. The mark moves with its shard, so the groups need no coordination, and a new leader resumes the work.
//
// Invariant: a step decides by the rows as they are when it is applied, and uses the shard's own outbox. Otherwise a
// step could overwrite a newer record, or delete a key that has come back since the leader read the topic.
type republisher struct {
	*txn
	placement  *placement
	kafka      *kafkaBinding
	broadcasts *broadcasts
	dispatcher *dispatcher
	scheduler  *scheduler
}

// Republish is the content of a [ControlRepublish].
type Republish struct {
	Topic   string     `v:"topic"` // alias
	Step    string     `v:"step"`
	TopicID string     `v:"topic_id"` // bind
	Token   string     `v:"token"`    // request and walk: a text that has not been used before
	Edition string     `v:"edition"`  // walk, delete and finish are refused if the edition has changed
	Shards  []ShardRef `v:"shards"`   // walk and finish
	Keys    []string   `v:"keys"`     // delete
}

// ShardRef is a shard in a stored list.
type ShardRef struct {
	Shard uint64 `v:"shard"`
}

// Steps of a [Republish].
const (
	RepublishBind    = "bind"    // record the id of the Kafka topic
	RepublishRequest = "request" // begin a new edition
	RepublishWalk    = "walk"    // publish the next records of the shards again
	RepublishDelete  = "delete"  // write tombstones for those of the record keys that the operator does not have
	RepublishFinish  = "finish"  // record that the topic has no stale key of the shards
)

// Codes with which a [Republish] is refused.
const (
	CodeTopicOff       = "topic_off"
	codeEditionChanged = "edition_changed"
)

// MaxRepublishStep bounds the keys and records of one step, and so the time for which decisions wait.
const MaxRepublishStep = 32

// RepublishSource is the source in the cause of republished records. The id is the token of the shard's walk.
const RepublishSource = "anabranch:republish"

// RepublishPhase says how far a shard has come with the current edition.
type RepublishPhase uint64

// The phases, in their order.
const (
	RepublishWalking  RepublishPhase = iota // records remain to be published
	RepublishWalked                         // the topic may still have stale keys
	RepublishFinished                       // the topic equals the rows
)

var (
	tabStateTopic    = newTable[stateTopicRow](groupStageName, "state_topic") // row key: alias
	tabRepublishMark = newTable[republishMark]("!republish", "mark")          // row key: alias
	stageRepublish   = stageID(tabRepublishMark.Stage)
)

type stateTopicRow struct {
	TopicID     string `v:"topic_id"`
	WasReplaced bool   `v:"replaced"` // there was another Kafka topic before
	Request     string `v:"request"`  // the token of the last request
}

type republishMark struct {
	Edition string `v:"edition"`
	Token   string `v:"token"`
	Phase   uint64 `v:"phase"`
	Key     string `v:"key"`  // where the walk continues
	From    string `v:"from"` // the operator's cursor in that key
}

// StateTopicStatus is what a group knows about a state topic.
type StateTopicStatus struct {
	IsOn    bool
	TopicID string // of the Kafka topic; empty until it is recorded
	Edition string
	// IsOriginal says that the topic has had every record since the cluster was formed, so nothing is republished.
	IsOriginal bool
	Index      uint64 // of the last applied entry
}

// StateTopicStatusOf returns what a group knows about a state topic.
func StateTopicStatusOf(c *Core, t *topology.StateTopic) StateTopicStatus {
	return c.republisher.describeTopic(t)
}

// RepublishPhaseOf returns a shard's phase in the edition of a status, and the token of its walk.
func RepublishPhaseOf(c *Core, t *topology.StateTopic, s StateTopicStatus, shard state.Shard) (RepublishPhase, string) {
	if s.IsOriginal {
		return RepublishFinished, ""
	}
	var mark republishMark
	c.txn.store.Look(state.CellID{Shard: shard, Stage: stageRepublish}, func(cell state.Cell) {
		mark = readMark(cell, t, s.Edition)
	})
	return RepublishPhase(mark.Phase), mark.Token
}

// readMark returns an empty mark if the stored mark is of another edition.
func readMark(cell state.Cell, t *topology.StateTopic, edition string) republishMark {
	mark := rowOr(cell, tabRepublishMark, t.Topic, republishMark{})
	if mark.Edition != edition {
		return republishMark{Edition: edition}
	}
	return mark
}

func (p *republisher) describeTopic(t *topology.StateTopic) StateTopicStatus {
	cell := p.openGroupCell()
	row, switches := rowOr(cell, tabStateTopic, t.Topic, stateTopicRow{}), p.kafka.readBinding().Switches
	settings, incarnation := int64(1), p.cfg.Incarnation
	if t.Edition != nil {
		settings = t.Edition(newQueryReader(p.txn, p.broadcasts, groupCellID(p.cfg.Shards, p.cfg.Group), cell))
	}
	if planted.Is("core: a restore republishes nothing") {
		incarnation = 1
	}
	return StateTopicStatus{
		IsOn:       settings != 0,
		TopicID:    row.TopicID,
		Edition:    fmt.Sprintf("%d/%d/%s/%d/%s", incarnation, switches, row.TopicID, settings, row.Request),
		IsOriginal: t.Edition == nil && incarnation == 1 && switches == 0 && !row.WasReplaced && row.Request == "",
		Index:      p.index,
	}
}

func (p *republisher) applyStep(k *Republish) (code string) {
	if p.level < feature.StateTopics || k == nil {
		return "control_unknown"
	}
	t := p.cfg.Plan.StateTopic(k.Topic)
	if t == nil {
		return "topic_unknown"
	}
	switch status := p.describeTopic(t); {
	case !status.IsOn:
		return CodeTopicOff
	case k.Step == RepublishBind, k.Step == RepublishRequest:
		p.changeEdition(k)
		return ""
	case k.Edition != status.Edition:
		return codeEditionChanged
	case p.scheduler.paused:
		return CodePaused
	}
	switch k.Step {
	case RepublishWalk:
		p.walkShards(t, k)
	case RepublishDelete:
		return p.deleteStaleKeys(t, k)
	case RepublishFinish:
		p.finishShards(t, k)
	default:
		return "control_unknown"
	}
	return ""
}

func (p *republisher) changeEdition(k *Republish) {
	row := rowOr(p.groupCell, tabStateTopic, k.Topic, stateTopicRow{})
	if k.Step == RepublishRequest {
		row.Request = k.Token
	} else {
		row.WasReplaced = row.WasReplaced || row.TopicID != "" && row.TopicID != k.TopicID
		row.TopicID = k.TopicID
	}
	p.groupCell.Set(tabStateTopic, k.Topic, &row, 0)
}

// editMarks calls edit for the marks of the served shards in a phase, until edit returns false.
func (p *republisher) editMarks(
	t *topology.StateTopic, k *Republish, phase RepublishPhase, edit func(state.Shard, *republishMark) bool,
) {
	for _, ref := range k.Shards {
		shard := state.Shard(ref.Shard)
		if ref.Shard >= uint64(p.cfg.Shards) || !p.placement.servesShard(shard) {
			continue
		}
		mark := readMark(p.openCell(shard, stageRepublish, ""), t, k.Edition)
		if RepublishPhase(mark.Phase) != phase {
			continue
		}
		goesOn := edit(shard, &mark)
		p.openCell(shard, stageRepublish, "").Set(tabRepublishMark, t.Topic, &mark, 0)
		if !goesOn {
			return
		}
	}
}

func (p *republisher) finishShards(t *topology.StateTopic, k *Republish) {
	p.editMarks(t, k, RepublishWalked, func(_ state.Shard, mark *republishMark) bool {
		mark.Phase = uint64(RepublishFinished)
		return true
	})
}
