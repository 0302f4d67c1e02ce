package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/gateway"
	"anabranch.dev/engine/node/internal/ingest"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// DeadLetters finds, lists (deadletterlist.go), redrives and dismisses dead letters. It has no state. It
// reads a shard only on the leader of the group that serves it, and waits while the shard moves.
type DeadLetters struct {
	cfg         *config.Config
	placements  *replica.Placements
	replicas    *replica.Set
	router      *rpc.Router
	requests    *gateway.Requests
	sideFetcher *ingest.SideFetcher
}

// NewDeadLetters returns the server of dead letters.
func NewDeadLetters(
	cfg *config.Config, placements *replica.Placements, replicas *replica.Set, router *rpc.Router,
	requests *gateway.Requests, sideFetcher *ingest.SideFetcher,
) *DeadLetters {
	return &DeadLetters{cfg: cfg, placements: placements, replicas: replicas, router: router, requests: requests,
		sideFetcher: sideFetcher}
}

// FindLetter returns a dead letter with its payload decoded, or [connectors.ErrNotFound].
func (dl *DeadLetters) FindLetter(ctx context.Context, id string) (operators.DeadLetter, error) {
	shard, err := dl.shardOfLetter(id)
	if err != nil {
		return operators.DeadLetter{}, err
	}
	q := &rpc.IDRequest{ID: id}
	a, err := rpc.RouteToShard(ctx, dl.router, shard, callDeadLetter, rpc.Idempotent, q, dl.serveFind)
	if err != nil {
		return operators.DeadLetter{}, err
	}
	d := a.Letters[0]
	dl.decodePayload(&d)
	return d, nil
}

func (dl *DeadLetters) serveFind(ctx context.Context, q *rpc.IDRequest) (*lettersAnswer, error) {
	shard, err := dl.shardOfLetter(q.ID)
	if err != nil {
		return nil, err
	}
	var d *operators.DeadLetter
	id := dl.placements.GroupOf(shard)
	err = dl.replicas.WithLeader(id, func(g *group.Group) error {
		r, err := g.OpenView(ctx, connectors.Linearizable)
		if err != nil {
			return err
		}
		served, err := dl.readServedShards(r, id)
		switch {
		case err != nil:
		case !slices.Contains(served, shard): // a frozen shard may have changed in its new group
			err = fmt.Errorf("shard %d is moving or has moved: %w", shard, core.ErrElsewhere)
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

func (dl *DeadLetters) shardOfLetter(id string) (state.Shard, error) {
	shard, ok := core.DeadLetterShard(id)
	if !ok || int(shard) >= dl.cfg.Shards+dl.cfg.Groups {
		return 0, connectors.ErrNotFound
	}
	return shard, nil
}

// readServedShards lists the shards that a group serves according to r, the group's own shard
// last.
func (dl *DeadLetters) readServedShards(r state.Reader, id int) ([]state.Shard, error) {
	return core.ReadServed(r, dl.cfg.Shards, id, func(s state.Shard) int { return dl.placements.Sharding().FirstGroup(s, dl.cfg.Groups) })
}

// codeRecordGone refuses a redrive whose record the topic no longer has.
const codeRecordGone = "record_gone"

// RedriveLetter processes a dead letter again. An event from a topic is reread from Kafka; any
// other message is stored in the dead letter.
func (dl *DeadLetters) RedriveLetter(ctx context.Context, id string) (connectors.Reply, error) {
	shard, err := dl.shardOfLetter(id)
	if err != nil {
		return connectors.Reply{}, err
	}
	q := &rpc.IDRequest{ID: id}
	a, err := rpc.RouteToShard(ctx, dl.router, shard, callRedrive, rpc.AtMostOnce, q, dl.serveRedrive)
	return a.ToReply(), err
}

func (dl *DeadLetters) serveRedrive(ctx context.Context, q *rpc.IDRequest) (*rpc.ReplyAnswer, error) {
	found, err := dl.serveFind(ctx, q)
	if errors.Is(err, connectors.ErrNotFound) {
		return &rpc.ReplyAnswer{Outcome: core.OutcomeRefused, Code: core.CodeDeadLetterUnknown}, nil
	}
	if err != nil {
		return nil, err
	}
	d := &found.Letters[0]
	if refusal := dl.screenLetter(d); refusal != nil {
		return refusal, nil
	}
	c := core.Control{Kind: core.ControlRedrive, DeadLetter: d.ID}
	var failed connectors.Reply // of an event that was applied ahead of c
	if d.External {
		events, err := dl.sideFetcher.RereadRecord(ctx, d)
		switch {
		case err != nil:
		case d.Type != unmappedType && len(events) == 1 && isUnmapped(&events[0]):
			// The new dead letter would stand for the whole record, of which other events may have been applied.
			return &rpc.ReplyAnswer{Outcome: core.OutcomeRefused, Code: events[0].Reject.Code}, nil
		case d.Type == unmappedType && d.Cause.ID == "" && len(events) > 1:
			c.Event = &events[len(events)-1]
			c.Event.Index = d.Cause.Index
			failed, err = dl.submitAllButLast(ctx, events)
		default:
			c.Event, err = pickEvent(d, events)
		}
		if errors.Is(err, connectors.ErrOutOfRange) || errors.Is(err, connectors.ErrTopicChanged) {
			return &rpc.ReplyAnswer{Outcome: core.OutcomeRefused, Code: codeRecordGone}, nil
		}
		if errors.Is(err, errSeveralEvents) {
			return &rpc.ReplyAnswer{Outcome: core.OutcomeRefused, Code: codeSeveralEvents}, nil
		}
		if err != nil { // the redrive can be repeated
			return nil, fmt.Errorf("%w: %w", connectors.ErrUnavailable, err)
		}
	}
	shard, err := dl.shardOfLetter(d.ID)
	if err != nil {
		return nil, err
	}
	var a rpc.ReplyAnswer
	return &a, dl.router.WithShardLeader(shard, func(g *group.Group) error {
		r, err := g.SubmitControl(ctx, c)
		a = rpc.ReplyAnswer(r)
		if failed.DeadLetter != "" && r.Outcome != core.OutcomeRefused {
			a = rpc.ReplyAnswer(failed)
		}
		if err == nil {
			err = rpc.MisroutedError(r)
		}
		return err
	})
}

// screenLetter screens the event of the API that a dead letter holds, which an earlier build may have let into the log.
// The port tells its type, because the letter of an event that was skipped between groups names none.
func (dl *DeadLetters) screenLetter(d *operators.DeadLetter) *rpc.ReplyAnswer {
	in := dl.cfg.Plan.In(uint32(d.Port))
	if d.External || in == nil {
		return nil
	}
	if input := dl.cfg.Plan.Input(in.Name); input == nil || input.Port != in {
		return nil // it is an operator's message
	}
	return dl.requests.ScreenEvent(in.Name, d.Payload)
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
func (dl *DeadLetters) submitAllButLast(ctx context.Context, events []operators.Event) (failed connectors.Reply, _ error) {
	if len(events) > maxRedrivenEvents || slices.ContainsFunc(events, func(e operators.Event) bool {
		in := dl.cfg.Plan.Input(e.Type)
		return e.Reject != nil || in == nil || in.Topic == ""
	}) {
		return failed, errSeveralEvents
	}
	for _, e := range events[:len(events)-1] {
		e.Offset, e.Index = 0, 0
		switch r, err := dl.requests.SubmitEvent(ctx, e, false); {
		case err != nil:
			return failed, err
		case r.Outcome == core.OutcomeRefused:
			return failed, fmt.Errorf("one of the record's events was rejected with %s", r.Code)
		case r.Outcome == core.OutcomeDeadLetter:
			failed = r
		}
	}
	return failed, nil
}

// errSeveralEvents means that a redrive, which applies one event, would lose others.
var errSeveralEvents = errors.New("cannot redrive the dead letter: its Kafka record now decodes to several events, " +
	"and the redrive cannot apply them all")

const codeSeveralEvents = "several_events"

// pickEvent finds a dead letter's event among those of its record. Another build, key or region may
// have decoded the record into fewer or more.
func pickEvent(d *operators.DeadLetter, events []operators.Event) (*operators.Event, error) {
	isSame := func(e operators.Event) bool {
		if e.Reject != nil && len(d.Hash) > 0 && slices.Equal(e.Reject.Hash, d.Hash) {
			return true
		}
		hasID := e.ID == d.Cause.ID || e.FindRepeat(d.Cause.ID) > 0
		return e.ID != "" && hasID && (d.Cause.Source == "" || e.Source == d.Cause.Source)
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
