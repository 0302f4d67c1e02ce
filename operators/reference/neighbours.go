package reference

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NeighboursKey is the key of an SKU's neighbours.
func NeighboursKey(e *event.Neighbours) string { return "neighbours/" + e.SKU }

func (o *Operator) updateNeighbours(c operators.Context, e *event.Neighbours) error {
	newest, err := publishLatest(o, c, o.NeighbourLists, e.SKU, e, e.Deleted, checkNeighbours)
	if !newest {
		return err
	}
	var rows []string
	if !e.Deleted && e.Popularity > 0 {
		rows = append(rows, operators.RowNumber(uint64(state.One-e.Popularity))+e.SKU)
	}
	updateIndex(o, c, o.PopularItems, rows, Item{SKU: e.SKU})
	return nil
}

func checkNeighbours(e *event.Neighbours) error {
	switch {
	case len(e.Items) > event.MaxNeighbours:
		return rejectInvalid("neighbours of %s: %d items, at most %d", e.SKU, len(e.Items), event.MaxNeighbours)
	case min(e.Popularity, e.Repeat) < 0 || max(e.Popularity, e.Repeat) > state.One:
		return rejectInvalid("neighbours of %s: popularity %s, repeat %s, want 0 to 1", e.SKU, e.Popularity, e.Repeat)
	case e.UsualUnits < 0 || e.UsualUnits > event.MaxQuantity:
		return rejectInvalid("neighbours of %s: usual_units %d, at most %d", e.SKU, e.UsualUnits, event.MaxQuantity)
	}
	for i, n := range e.Items {
		switch {
		case n.SKU == "" || event.CheckName("sku", n.SKU) != nil:
			return rejectInvalid("neighbours of %s: items[%d] has no valid sku", e.SKU, i)
		case n.Share <= 0 || n.Share > state.One:
			return rejectInvalid("neighbours of %s: items[%d] has the share %s, want above 0 and at most 1", e.SKU, i, n.Share)
		case n.SKU == e.SKU || slices.ContainsFunc(e.Items[:i], func(x event.Neighbour) bool { return x.SKU == n.SKU }):
			return rejectInvalid("neighbours of %s: items[%d] repeats an SKU", e.SKU, i)
		}
	}
	return nil
}
