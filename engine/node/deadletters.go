package node

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// deadLetters finds, lists (deadletterlist.go) and redrives dead letters. It has no state. It
// reads a shard only on the leader of the group that serves it, and waits while the shard moves.
type deadLetters struct {
	cfg         *Config
	placements  *placements
	replicas    *replicas
	router      *router
	requests    *requests
	topics      *topics
	sideFetcher *sideFetcher
}

func (dl *deadLetters) findLetter(ctx context.Context, id string) (operators.DeadLetter, error) {
	shard, err := dl.shardOfLetter(id)
	if err != nil {
		return operators.DeadLetter{}, err
	}
	q := &idRequest{ID: id}
	a, err := routeToShard(ctx, dl.router, shard, callDeadLetter, idempotent, q, dl.serveFind)
	if err != nil {
		return operators.DeadLetter{}, err
	}
	return a.Letters[0], nil
}

func (dl *deadLetters) serveFind(ctx context.Context, q *idRequest) (*lettersAnswer, error) {
	shard, err := dl.shardOfLetter(q.ID)
	if err != nil {
		return nil, err
	}
	var d *operators.DeadLetter
	id := dl.placements.groupOf(shard)
	err = dl.replicas.withLeader(id, func(g *group.Group) error {
		r, err := g.OpenView(ctx, connectors.Linearizable)
		if err != nil {
			return err
		}
		served, err := dl.readServedShards(r, id)
		switch {
		case err != nil:
		case !slices.Contains(served, shard): // a frozen shard may have changed in its new group
			err = fmt.Errorf("shard %d is on the move, or has moved: %w", shard, core.ErrElsewhere)
		default:
			d, err = core.FindDeadLetter(r, q.ID)
		}
		return errors.Join(err, r.Close())
	})
	switch {
	case err != nil:
		return nil, err
	case d == nil:
		return nil, connectors.ErrNotFound
	}
	return &lettersAnswer{Letters: []operators.DeadLetter{*d}}, nil
}

func (dl *deadLetters) shardOfLetter(id string) (state.Shard, error) {
	shard, ok := core.DeadLetterShard(id)
	if !ok || int(shard) >= dl.cfg.Shards+dl.cfg.Groups {
		return 0, connectors.ErrNotFound
	}
	return shard, nil
}

// readServedShards lists the shards that a group serves according to r, the group's own shard
// last.
func (dl *deadLetters) readServedShards(r state.Reader, id int) ([]state.Shard, error) {
	return core.ReadServed(r, dl.cfg.Shards, id, func(s state.Shard) int { return dl.placements.sharding().FirstGroup(s, dl.cfg.Groups) })
}

// codeRecordGone refuses a redrive whose record the topic no longer has.
const codeRecordGone = "record_gone"

// redriveLetter processes a dead letter again. An event from a topic is reread from Kafka; any
// other message is stored in the dead letter.
func (dl *deadLetters) redriveLetter(ctx context.Context, id string) (connectors.Reply, error) {
	shard, err := dl.shardOfLetter(id)
	if err != nil {
		return connectors.Reply{}, err
	}
	q := &idRequest{ID: id}
	a, err := routeToShard(ctx, dl.router, shard, callRedrive, atMostOnce, q, dl.serveRedrive)
	return a.toReply(), err
}

func (dl *deadLetters) serveRedrive(ctx context.Context, q *idRequest) (*replyAnswer, error) {
	found, err := dl.serveFind(ctx, q)
	if errors.Is(err, connectors.ErrNotFound) {
		return &replyAnswer{Outcome: core.OutcomeRefused, Code: core.CodeDeadLetterUnknown}, nil
	}
	if err != nil {
		return nil, err
	}
	d := &found.Letters[0]
	c := core.Control{Kind: core.ControlRedrive, DeadLetter: d.ID}
	var failed connectors.Reply // of an event that was applied ahead of c
	if d.External {
		events, err := dl.rereadRecord(ctx, d)
		switch {
		case err != nil:
		case d.Type != unmappedType && len(events) == 1 && isUnmapped(&events[0]):
			// The new dead letter would stand for the whole record, of which other events may have been applied.
			return &replyAnswer{Outcome: core.OutcomeRefused, Code: events[0].Reject.Code}, nil
		case d.Type == unmappedType && d.Cause.ID == "" && len(events) > 1:
			c.Event = &events[len(events)-1]
			c.Event.Index = d.Cause.Index
			failed, err = dl.submitAllButLast(ctx, events)
		default:
			c.Event, err = pickEvent(d, events)
		}
		if errors.Is(err, connectors.ErrOutOfRange) || errors.Is(err, connectors.ErrTopicChanged) {
			return &replyAnswer{Outcome: core.OutcomeRefused, Code: codeRecordGone}, nil
		}
		if errors.Is(err, errSeveralEvents) {
			return &replyAnswer{Outcome: core.OutcomeRefused, Code: codeSeveralEvents}, nil
		}
		if err != nil { // the redrive can be repeated
			return nil, fmt.Errorf("redrive %s: %w: %w", d.ID, connectors.ErrUnavailable, err)
		}
	}
	shard, err := dl.shardOfLetter(d.ID)
	if err != nil {
		return nil, err
	}
	var a replyAnswer
	return &a, dl.router.withShardLeader(shard, func(g *group.Group) error {
		r, err := g.SubmitControl(ctx, c)
		if a = replyAnswer(r); failed.DeadLetter != "" && r.Outcome != core.OutcomeRefused {
			a = replyAnswer(failed)
		}
		if err == nil {
			err = misroutedError(r)
		}
		return err
	})
}

// unmappedType is the type that a mapping gives to a record of which it has made no event.
const unmappedType = "record"

func isUnmapped(e *operators.Event) bool {
	return e.Type == unmappedType && e.Reject != nil && e.Reject.Code != operators.CodeIgnored
}

// maxRedrivenEvents is how many events fit into one request, since each waits for the log.
const maxRedrivenEvents = 100

// submitAllButLast applies a record's events as commands, which are duplicates if the redrive is repeated. It
// returns the last reply that names a dead letter. It applies none if one is unreadable, or only for the API.
func (dl *deadLetters) submitAllButLast(ctx context.Context, events []operators.Event) (failed connectors.Reply, _ error) {
	if len(events) > maxRedrivenEvents || slices.ContainsFunc(events, func(e operators.Event) bool {
		in := dl.cfg.Plan.Input(e.Type)
		return e.Reject != nil || in == nil || in.Topic == ""
	}) {
		return failed, errSeveralEvents
	}
	for _, e := range events[:len(events)-1] {
		e.Offset, e.Index = 0, 0
		switch r, err := dl.requests.submitEvent(ctx, e, false); {
		case err != nil:
			return failed, err
		case r.Outcome == core.OutcomeRefused:
			return failed, fmt.Errorf("one of its events was refused with %s", r.Code)
		case r.Outcome == core.OutcomeDeadLetter:
			failed = r
		}
	}
	return failed, nil
}

func (dl *deadLetters) rereadRecord(ctx context.Context, d *operators.DeadLetter) ([]operators.Event, error) {
	at := connectors.PartitionID{Topic: dl.cfg.kafkaName(d.Cause.Topic), TopicID: d.TopicID, Partition: int32(d.Cause.Partition)}
	if err := dl.topics.adoptNewestList(ctx); err != nil {
		return nil, err
	}
	topic := dl.topics.table.Load().findTopic(at.Topic)
	if topic == nil { // it was removed
		return nil, connectors.ErrTopicChanged
	}
	var record connectors.RawRecord
	err := dl.sideFetcher.withFetcher(func(f connectors.Fetcher) (err error) {
		record, err = f.ReadOne(ctx, at, d.Cause.Offset)
		return err
	})
	if record.Partition = at.Partition; err == nil {
		err = topic.prepareRecord(ctx, &record)
	}
	if err != nil {
		return nil, err
	}
	var events []operators.Event
	topic.decoder.Decode(d.Cause.Topic, &record, func(e operators.Event) {
		e.Offset = record.Offset
		events = append(events, e)
	})
	return events, nil
}

// errSeveralEvents means that a redrive, which applies one event, would lose others.
var errSeveralEvents = errors.New("the dead letter stands for several events")

const codeSeveralEvents = "several_events"

// pickEvent finds a dead letter's event among those of its record. Another build, key or region may
// have decoded the record into fewer or more.
func pickEvent(d *operators.DeadLetter, events []operators.Event) (*operators.Event, error) {
	isSame := func(e operators.Event) bool {
		if e.Reject != nil && len(d.Hash) > 0 && slices.Equal(e.Reject.Hash, d.Hash) {
			return true
		}
		return e.ID != "" && e.ID == d.Cause.ID && (d.Cause.Source == "" || e.Source == d.Cause.Source)
	}
	at := int(d.Cause.Index)
	if at >= len(events) || len(events) > 1 && !isSame(events[at]) {
		at = slices.IndexFunc(events, isSame)
	}
	switch {
	case len(d.Hash) > 0 && at+1 < len(events) && (at < 0 || connectors.IsVariant(&events[at+1])):
		return nil, errSeveralEvents
	case at < 0:
		return nil, fmt.Errorf("%w: record %d of %s partition %d has no event %d", connectors.ErrNotFound, d.Cause.Offset, d.Cause.Topic, d.Cause.Partition, d.Cause.Index)
	}
	events[at].Index = d.Cause.Index
	return &events[at], nil
}

type lettersRequest struct {
	Group  uint64                `v:"group"`
	Code   string                `v:"code"`
	Type   string                `v:"type"`
	After  *operators.DeadLetter `v:"after"` // only its id and log time
	Limit  int64                 `v:"limit"`
	Shards []byte                `v:"shards"` // a shardSet
}

type lettersAnswer struct {
	Letters []operators.DeadLetter `v:"letters"`
	More    bool                   `v:"more"`   // there are more than fit into an answer
	Shards  []byte                 `v:"shards"` // a shardSet: the requested shards that the group serves
}
