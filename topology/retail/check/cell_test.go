package check_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/operators/inventory"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology/retail/check"
	"anabranch.dev/topology/retail/ordering"
)

// seekCounter counts the reads of single keys, each of which looks into all files of a store.
type seekCounter struct {
	state.Reader
	seeks int
}

func (r *seekCounter) Get(id state.CellID, t *state.Table, row string) (state.Visitable, error) {
	r.seeks++
	return r.Reader.Get(id, t, row)
}

func (r *seekCounter) Scan(id state.CellID, t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) error {
	r.seeks++
	return r.Reader.Scan(id, t, prefix, from, fn)
}

func TestStateChecksEverySKUWithoutSeeking(t *testing.T) {
	const skus = 500
	plan := newShop(t).plan
	stage := plan.Stage(ordering.StageInventory)
	accounts := stage.Decl.Tables[slices.IndexFunc(stage.Decl.Tables, func(t *state.Table) bool { return t.Name == "accounts" })]
	store := memstate.New(plan.Tables(), codec.New())
	for i := range skus {
		id := state.CellID{Shard: state.Shard(i % 2), Stage: stage.ID, Key: fmt.Sprint("sku-", i)}
		store.Cell(id).Set(accounts, "", &inventory.Accounts{Supplier: -1}, 0)
	}
	store.Commit(1)
	r := &seekCounter{Reader: store.View()}
	vs, err := check.State(plan, []check.View{{Reader: r, Shards: []state.Shard{0, 1}}}, false)
	if err != nil || len(vs) != skus || r.seeks > 0 {
		t.Errorf("State() = %d violations, %v after %d seeks; want %d after none", len(vs), err, r.seeks, skus)
	}
}
