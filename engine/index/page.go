package index

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/view"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// CheckQuestion returns the error of a question that this node answers for no group.
func (x *Index) CheckQuestion(q *connectors.PageQuestion) error {
	switch {
	case x.lists[q.List] == nil:
		return fmt.Errorf("%w: list %s", connectors.ErrNotFound, q.List)
	case x.cfg.MaxBytes <= 0:
		return connectors.ErrNoIndex
	case q.Limit < 1:
		return fmt.Errorf("the limit is %d; want 1 or more", q.Limit)
	}
	_, err := parseCursor(q)
	return err
}

// ReadPart reads the page that a list would have if there were only some of this node's groups.
func (x *Index) ReadPart(ctx context.Context, q *connectors.PageQuestion, groups []int) (*Part, error) {
	if err := x.CheckQuestion(q); err != nil {
		return nil, err
	}
	for c := q.Consistency; ; c = connectors.Linearizable {
		if err := x.awaitChanges(ctx, c, groups); err != nil {
			return nil, err
		}
		if part, err := x.searchGroups(ctx, q, groups); !errors.Is(err, errNotIndexed) {
			return part, err
		}
	}
}

func (x *Index) searchGroups(ctx context.Context, q *connectors.PageQuestion, groups []int) (part *Part, err error) {
	l := x.lists[q.List]
	after, err := parseCursor(q)
	if err != nil {
		return nil, err
	}
	v, err := x.cfg.OpenView(ctx, connectors.Stale, groups)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	part = newPart(v, x.cfg.Shards)
	filters := newFilterSets(q.Filters)
	// The rows may be newer than the index, and then refute some candidates.
	for wanted := q.Limit + 1; ctx.Err() == nil; wanted = min(2*wanted, q.Limit+maxRefuted) {
		var found []candidate
		if found, part.Since, err = x.findCandidates(l, part.Shards, newSearch(l, q, after, wanted)); err != nil {
			return nil, err
		}
		if err := readItems(v, filters, found); err != nil {
			return nil, err
		}
		for i, c := range found {
			if part.More = c.item != nil && len(part.Items) == q.Limit; part.More {
				return part, nil
			}
			if after = &found[i].position; c.item != nil {
				part.Items = append(part.Items, Item{Time: c.time, ID: c.id, KeyHash: uint64(c.keyHash), Rank: c.rank,
					Content: state.Nested{Value: c.item}})
			}
		}
		if len(found) < wanted {
			return part, nil
		}
	}
	return nil, ctx.Err()
}

// maxRefuted bounds the candidates that one search finds beyond those of a page.
const maxRefuted = 4096

// filterSets holds the values of each filter. One may have thousands, such as the SKUs of a brand.
type filterSets map[string]map[string]bool

func newFilterSets(filters map[string][]string) filterSets {
	sets := filterSets{}
	for name, values := range filters {
		sets[name] = make(map[string]bool, len(values))
		for _, value := range values {
			sets[name][value] = true
		}
	}
	return sets
}

// readItems sets the item of each candidate that its rows confirm. It reads each key once.
func readItems(v *view.View, filters filterSets, found []candidate) error {
	type cell struct {
		source *source
		key    string
	}
	cells := map[cell]map[string]*candidate{}
	for i, c := range found {
		at := cell{c.source, string(c.key)}
		if cells[at] == nil {
			cells[at] = map[string]*candidate{}
		}
		cells[at][string(c.id)] = &found[i]
	}
	for at, wanted := range cells {
		if err := v.ReadKey(at.source.stage, at.key, func(r operators.Reader) error {
			at.source.read(r, &itemReader{filters: filters, wanted: wanted})
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// itemReader is the [operators.Listing] that takes the items of a page.
type itemReader struct {
	filters filterSets
	wanted  map[string]*candidate // by id
	current *candidate
	met     []string // the filters that it has a tag for
	hasRank bool
}

// Add implements [operators.Listing], as do the methods below.
func (r *itemReader) Add(id string, _ state.Time) {
	r.current, r.met, r.hasRank = r.wanted[id], r.met[:0], false
}

func (r *itemReader) Tag(filter, value string) {
	if r.current == nil || value == "" {
		return
	}
	for _, name := range [...]string{filter, operators.FilterOnly + filter} {
		if r.filters[name][value] && !slices.Contains(r.met, name) {
			r.met = append(r.met, name)
		}
	}
}

func (r *itemReader) ReadAgain(state.Time) {}

// Rank implements [operators.ItemRanker]. An item whose rank has just changed keeps the place that the index gave it.
func (r *itemReader) Rank(uint64) { r.hasRank = true }

func (r *itemReader) IsWanted() bool {
	return r.current != nil && len(r.met) == len(r.filters) && (r.hasRank || r.current.rank == 0)
}

func (r *itemReader) Selects(filter, value string) bool {
	values, filtered := r.filters[filter]
	return !filtered || values[value]
}

func (r *itemReader) Show(item state.Visitable) {
	if r.IsWanted() {
		r.current.item = item
	}
}

// formatCursor ends with a checksum that covers the list's name and its sort order, so that a cursor that is cut off
// or misplaced is refused. A cursor is short enough for a URL, and means the same on every node. It is this in
// base64url, in big endian:
//
//	rank 8, only if sorted by rank | time 8 | hash of the key 4 | id | checksum 4
func formatCursor(q *connectors.PageQuestion, p *position) string {
	var b []byte
	name := q.List
	if q.ByRank {
		b, name = binary.BigEndian.AppendUint64(b, p.rank), name+" by rank"
	}
	b = append(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(b, uint64(p.time)), p.keyHash), p.id...)
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(b, hashTag(name, string(b))))
}

func parseCursor(q *connectors.PageQuestion) (*position, error) {
	if q.After == "" {
		return nil, nil
	}
	p := &position{}
	b, err := base64.RawURLEncoding.DecodeString(q.After)
	if q.ByRank && len(b) >= rankBytes {
		p.rank, b = binary.BigEndian.Uint64(b), b[rankBytes:]
	}
	if err != nil || len(b) < 16 {
		return nil, connectors.ErrBadCursor
	}
	p.time, p.keyHash, p.id = state.Time(binary.BigEndian.Uint64(b)), binary.BigEndian.Uint32(b[8:]), b[12:len(b)-4]
	if formatCursor(q, p) != q.After {
		return nil, connectors.ErrBadCursor
	}
	return p, nil
}
