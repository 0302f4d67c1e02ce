package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/engine/peer"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ListLetters lists the oldest dead letters of the cluster that match f. Each shard's come
// from the group that serves it, so none is missed or listed twice while shards move.
func (dl *DeadLetters) ListLetters(ctx context.Context, f connectors.DeadLetterFilter) ([]operators.DeadLetter, error) {
	found := &oldestLetters{limit: f.Limit}
	if found.limit <= 0 {
		found.limit = defaultLetters
	}
	q := lettersRequest{Code: f.Code, Type: f.Type, Limit: int64(found.limit)}
	if id, at, ok := connectors.ParseDeadLetterCursor(f.After); ok {
		q.After = &operators.DeadLetter{ID: id, LogTime: at}
	} else if f.After != "" {
		d, err := dl.FindLetter(ctx, f.After)
		if err != nil {
			return nil, fmt.Errorf("continue the list after dead letter %s: %w", f.After, err)
		}
		q.After = &operators.DeadLetter{ID: d.ID, LogTime: d.LogTime}
	}
	all := newShardSet(dl.cfg.Shards + dl.cfg.Groups)
	for s := range dl.cfg.Shards + dl.cfg.Groups {
		all.add(state.Shard(s))
	}
	q.Shards = all
	if err := dl.collectLetters(ctx, &q, found); err != nil {
		return nil, err
	}
	found.sortAndTrim()
	list := make([]operators.DeadLetter, len(found.letters))
	for i, d := range found.letters {
		list[i] = *d
	}
	return list, nil
}

const (
	defaultLetters  = 100                 // listed if no limit is given
	maxLettersBytes = peer.MaxMessage / 2 // in one answer to another node
)

// collectLetters adds the dead letters of q's shards to found, following shards that move.
func (dl *DeadLetters) collectLetters(ctx context.Context, q *lettersRequest, found *oldestLetters) error {
	bounded, cancel := context.WithTimeout(ctx, rpc.LeaderTimeout)
	defer cancel()
	rest := []*lettersRequest{q}
	for {
		var elsewhere []*lettersRequest
		for _, r := range rest {
			for _, part := range dl.splitByGroup(r) {
				left, err := dl.collectFromGroup(ctx, part, found)
				if err != nil {
					return err
				}
				elsewhere = append(elsewhere, left...)
			}
		}
		if len(elsewhere) == 0 {
			return nil
		}
		rest = elsewhere
		if s, _ := shardSet(rest[0].Shards).min(); !dl.router.AwaitRetry(bounded, s) {
			return fmt.Errorf("%w: dead letters of shard %d: the shard is moving to another group",
				connectors.ErrUnavailable, s)
		}
	}
}

// splitByGroup divides a request among the groups that are believed to have its shards.
func (dl *DeadLetters) splitByGroup(q *lettersRequest) (parts []*lettersRequest) {
	shards := make([]shardSet, dl.cfg.Groups)
	for s := range shardSet(q.Shards).all() {
		id := dl.placements.GroupOf(s)
		if shards[id] == nil {
			shards[id] = newShardSet(dl.cfg.Shards + dl.cfg.Groups)
		}
		shards[id].add(s)
	}
	for id, set := range shards {
		if set != nil {
			part := *q
			part.Group, part.Shards = uint64(id), set
			parts = append(parts, &part)
		}
	}
	return parts
}

// collectFromGroup pages through one group's dead letters. It returns requests for the shards
// that the group does not serve, or stopped serving between pages.
func (dl *DeadLetters) collectFromGroup(ctx context.Context, q *lettersRequest, found *oldestLetters) (left []*lettersRequest, err error) {
	for {
		a, err := rpc.RouteToGroup(ctx, dl.router, int(q.Group), callDeadLetters, rpc.Idempotent, q, dl.serveList)
		if err != nil {
			return nil, err
		}
		rest := *q
		rest.Shards = shardSet(q.Shards).without(a.Shards)
		if _, ok := shardSet(rest.Shards).min(); ok {
			left = append(left, &rest)
		}
		for i := range a.Letters {
			found.add(&a.Letters[i])
		}
		q.Limit -= int64(len(a.Letters))
		if !a.More || q.Limit <= 0 {
			return left, nil
		}
		q.Shards = a.Shards
		last := a.Letters[len(a.Letters)-1]
		q.After = &operators.DeadLetter{ID: last.ID, LogTime: last.LogTime}
	}
}

// serveList lists the oldest dead letters of a group that is led here, as many as fit into an
// answer.
func (dl *DeadLetters) serveList(ctx context.Context, q *lettersRequest) (*lettersAnswer, error) {
	id := int(q.Group)
	found, a := &oldestLetters{limit: int(max(1, q.Limit))}, &lettersAnswer{}
	err := dl.replicas.WithLeader(id, func(g *group.Group) error {
		r, err := g.OpenView(ctx, connectors.Linearizable)
		if err != nil {
			return err
		}
		served, err := dl.readServedShards(r, id)
		if err != nil {
			return errors.Join(err, r.Close())
		}
		asked, both := shardSet(q.Shards), newShardSet(dl.cfg.Shards+dl.cfg.Groups)
		served = slices.DeleteFunc(served, func(s state.Shard) bool { return !asked.has(s) })
		for _, s := range served {
			both.add(s)
		}
		a.Shards = both
		err = core.ListDeadLetters(r, served, func(d *operators.DeadLetter) bool {
			if (q.Code == "" || q.Code == d.Code) && (q.Type == "" || q.Type == d.Type) &&
				(q.After == nil || compareLetters(d, q.After) > 0) {
				found.add(d)
			}
			return ctx.Err() == nil
		})
		return errors.Join(err, r.Close(), ctx.Err())
	})
	if err != nil {
		return nil, err
	}
	found.sortAndTrim()
	size := 0
	for _, d := range found.letters {
		size += dl.cfg.Codec.Size(core.Level, d)
		if size > maxLettersBytes && len(a.Letters) > 0 {
			a.More = true
			break
		}
		a.Letters = append(a.Letters, *d)
	}
	return a, nil
}

// compareLetters orders dead letters by age, the oldest first.
func compareLetters(a, b *operators.DeadLetter) int {
	return cmp.Or(cmp.Compare(a.LogTime, b.LogTime), cmp.Compare(a.ID, b.ID))
}

// oldestLetters selects the limit oldest of many dead letters, holding at most twice as many.
type oldestLetters struct {
	letters []*operators.DeadLetter
	limit   int
}

func (o *oldestLetters) add(d *operators.DeadLetter) {
	o.letters = append(o.letters, d)
	if len(o.letters)/2 >= o.limit {
		o.sortAndTrim()
	}
}

func (o *oldestLetters) sortAndTrim() {
	slices.SortFunc(o.letters, compareLetters)
	o.letters = o.letters[:min(len(o.letters), o.limit)]
}
