package sim

import (
	"fmt"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// RepublishPaths lists the rare paths that a set of runs with [Config.Republishes] must cover.
var RepublishPaths = []string{"state topic recreated", "state topic compacted", "state topic not readable",
	"republish requested", "republish step refused", "republish step with unknown outcome", "stale key deleted",
	"republish resumed by a new leader"}

// stateTopic is a compacted output topic. Unlike [kafka.records], it keeps what was delivered before a restore.
type stateTopic struct {
	alias    string
	id       string
	log      []*operators.Record
	follower Latest // a consumer that has read every record of this Kafka topic
}

// Latest is a consumer that only keeps the latest record of each key.
type Latest map[string]*operators.Record

// Consumers are the consumers of one state topic.
type Consumers struct {
	Early Latest // has read every record
	Late  Latest // has started at the end of the run, on a compacted log
}

func (l Latest) consumeRecord(rec *operators.Record) {
	if isTombstone(rec) {
		delete(l, rec.Key)
	} else {
		l[rec.Key] = rec
	}
}

func isTombstone(rec *operators.Record) bool {
	_, is := rec.Payload.Value.(*operators.Tombstone)
	return is
}

func startStateTopics(w *world) {
	if !w.cfg.Republishes {
		return
	}
	for _, t := range w.plan.StateTopics {
		w.stateTopics = append(w.stateTopics, &stateTopic{alias: t.Topic, id: "first", follower: Latest{}})
	}
	scheduleStateFault(w)
}

// appendStateRecord takes each committed record of any topic.
func appendStateRecord(w *world, rec *operators.Record) {
	for _, t := range w.stateTopics {
		if t.alias != rec.Topic {
			continue
		}
		t.log = append(t.log, rec)
		t.follower.consumeRecord(rec)
		if isTombstone(rec) && rec.Number == 0 {
			w.countPath("stale key deleted")
		}
	}
}

// compactLog keeps the last record of each key. It drops the tombstones too, as Kafka does after a day.
func (t *stateTopic) compactLog() {
	last := map[string]*operators.Record{}
	for _, rec := range t.log {
		last[rec.Key] = rec
	}
	t.log = slices.DeleteFunc(slices.Clone(t.log), func(rec *operators.Record) bool {
		return last[rec.Key] != rec || isTombstone(rec)
	})
}

// scheduleStateFault plays the administrators of Kafka and of the cluster until healing.
func scheduleStateFault(w *world) {
	w.runAfter(w.randomTime(200*state.Millisecond, 2*state.Second), func() {
		if w.healed != 0 {
			return
		}
		// After the last restore, another reason to republish would hide whether the restore has caused one.
		mayRepublish := w.cfg.Restores == 0 || w.archive.isRestoring()
		switch t, n := w.stateTopics[w.rng.IntN(len(w.stateTopics))], w.rng.IntN(8); {
		case n == 0 && mayRepublish:
			recreateStateTopic(w, t)
		case n == 1 && mayRepublish:
			requestRepublish(w, t)
		default:
			w.countPath("state topic compacted")
			t.compactLog()
		}
		scheduleStateFault(w)
	})
}

// recreateStateTopic waits until every group has seen the first topic, which it takes to be complete.
func recreateStateTopic(w *world, t *stateTopic) {
	for _, g := range w.groups {
		if !g.leader.isActive() {
			return
		}
		if s := core.StateTopicStatusOf(g.leader.r.core, w.plan.StateTopic(t.alias)); s.IsOriginal && s.TopicID == "" {
			return
		}
	}
	w.countPath("state topic recreated")
	w.tracef("state topic %s is recreated", t.alias)
	t.id, t.log, t.follower = newToken(w), nil, Latest{}
}

// requestRepublish reaches only the groups that have a leader, as an interrupted command would.
func requestRepublish(w *world, t *stateTopic) {
	w.countPath("republish requested")
	request := &core.Republish{Topic: t.alias, Step: core.RepublishRequest, Token: newToken(w)}
	for _, g := range w.groups {
		if g.leader.isActive() {
			g.leader.proposeControl(core.Control{Kind: core.ControlRepublish, Republish: request})
		}
	}
}

func newToken(w *world) string {
	w.commands++
	return fmt.Sprintf("<%d>", w.commands)
}

func listConsumers(w *world) map[string]Consumers {
	all := map[string]Consumers{}
	for _, t := range w.stateTopics {
		t.compactLog()
		late := Latest{}
		for _, rec := range t.log {
			late.consumeRecord(rec)
		}
		all[t.alias] = Consumers{Early: t.follower, Late: late}
	}
	return all
}
