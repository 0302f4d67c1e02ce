package hold

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// sharedRow is a context with the row of [Claims].
type sharedRow struct {
	operators.Context
	row state.Visitable
}

func (c *sharedRow) Row(*state.Table, string) state.Visitable           { return c.row }
func (c *sharedRow) SetRow(_ *state.Table, _ string, v state.Visitable) { c.row = v }

// One name ends like the packed rank of another, and one makes claims outgrow the row.
func TestRaiseRankEqualsUnpackedChange(t *testing.T) {
	locations := []string{"a", "\x05\x01a", "shop", strings.Repeat("long", 25)}
	refused := 0
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		var few Claims
		var want []KeyedClaim
		for i := range 5 {
			claim := Claim{Order: fmt.Sprint("O", i), Attempt: 1, Round: 1, State: Decided, Number: random.Int64N(300)}
			for line := range 1 + random.Int64N(2) {
				part := event.HoldPart{Line: line, Location: locations[random.IntN(4)], Quantity: 1 << random.IntN(15)}
				claim.Parts = append(claim.Parts, part)
			}
			if i%2 == 0 {
				claim.Ranks = rankParts(claim.Parts, event.RankTied)
			}
			if all, fits := few.with(claimKey(claim.Order, 1), &claim); fits {
				few, want = all, append(want, KeyedClaim{claimKey(claim.Order, 1), claim})
			}
		}
		c, store := &sharedRow{row: &few}, claimStore{}
		for range 30 {
			claim := &want[random.IntN(len(want))]
			r := event.HoldRank{Location: locations[random.IntN(4)], Rank: event.RankPicking + random.Int64N(3)}
			raised := claim.Claim
			if raised.Ranks = slices.Clone(raised.Ranks); locateRank(raised.Ranks, r.Location) < 0 {
				raised.Ranks = append(raised.Ranks, r)
			} else if !raised.keepsRank(r) {
				raised.Ranks[locateRank(raised.Ranks, r.Location)] = r
			}
			_, fits := Claims{}.with(claim.Key, &raised)
			if isDone := store.raiseRank(c, claim.Order, 1, r); isDone != fits {
				t.Fatalf("seed %d: raiseRank(%s, %v) = %t; want %t", seed, claim.Order, r, isDone, fits)
			}
			if fits {
				claim.Claim = raised
			} else {
				refused++
			}
			if got := store.readFew(c).List(); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d: after %v for %s:\n got %+v\nwant %+v", seed, r, claim.Order, got, want)
			}
		}
		if isDone := store.raiseRank(c, "O0", 2, event.HoldRank{Location: "a", Rank: event.RankPacked}); isDone {
			t.Fatalf("seed %d: an unknown claim got a rank", seed)
		}
	}
	if refused == 0 {
		t.Error("no claim has outgrown the row")
	}
}
