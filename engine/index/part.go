package index

import (
	"cmp"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/view"
	"anabranch.dev/state"
)

// Part is the first items of a page among those of some groups. Parts travel between nodes.
type Part struct {
	Items     []Item          `v:"items"` // in order
	More      bool            `v:"more"`
	Since     state.Time      `v:"since"`
	Shards    []byte          `v:"shards"` // by shard, 1 if the groups have it
	Positions []GroupPosition `v:"positions"`
}

// Item is an item with its place in the list.
type Item struct {
	Time    state.Time   `v:"time"`
	ID      []byte       `v:"id"`
	KeyHash uint64       `v:"key_hash"`
	Content state.Nested `v:"content"`

	Rank uint64 `v:"rank" since:"feature.RankedLists" rare:"true"`
}

// GroupPosition is a [connectors.Position] on the wire.
type GroupPosition struct {
	Group   uint64     `v:"group"`
	Index   uint64     `v:"index"`
	LogTime state.Time `v:"log_time"`
}

func (it *Item) position() *position {
	return &position{rank: it.Rank, time: it.Time, id: it.ID, keyHash: uint32(it.KeyHash)}
}

func newPart(v *view.View, shards int) *Part {
	part := &Part{Shards: make([]byte, shards)}
	for shard := range shards {
		if v.HasShard(state.Shard(shard)) {
			part.Shards[shard] = 1
		}
	}
	for _, p := range v.Positions() {
		part.Positions = append(part.Positions, GroupPosition{uint64(p.Group), p.Index, p.LogTime})
	}
	return part
}

// MergeParts makes a page of parts that have each group once. It returns [view.ErrShardMissing] unless they also
// have each shard once. The page ends early where a part was cut short.
func (x *Index) MergeParts(q *connectors.PageQuestion, parts []*Part) (page connectors.Page, err error) {
	var items []Item
	owners := make([]int, x.cfg.Shards)
	for _, p := range parts {
		items, page.Since = append(items, p.Items...), max(page.Since, p.Since)
		for shard, has := range p.Shards {
			owners[shard] += int(has)
		}
		for _, at := range p.Positions {
			page.Positions = append(page.Positions, connectors.Position{Group: int(at.Group), Index: at.Index, LogTime: at.LogTime})
		}
	}
	if slices.Min(owners) != 1 || slices.Max(owners) != 1 {
		return page, view.ErrShardMissing
	}
	slices.SortFunc(page.Positions, func(a, b connectors.Position) int { return cmp.Compare(a.Group, b.Group) })
	compare := func(a, b Item) int { return a.position().compare(b.position()) }
	slices.SortFunc(items, compare)
	count, more := min(len(items), q.Limit), len(items) > q.Limit
	for _, p := range parts {
		if p.More {
			last, _ := slices.BinarySearchFunc(items, p.Items[len(p.Items)-1], compare)
			count, more = min(count, last+1), true
		}
	}
	for _, it := range items[:count] {
		if it.Content.Value == nil {
			it.Content.Value = x.lists[q.List].newItem()
			if err := x.cfg.Codec.Decode(it.Content.Raw, it.Content.Value); err != nil {
				return page, fmt.Errorf("item of another node: %w", err)
			}
		}
		page.Items = append(page.Items, it.Content.Value)
	}
	if more {
		page.Next = formatCursor(q, items[count-1].position())
	}
	return page, nil
}
