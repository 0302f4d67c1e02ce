package ingest

import (
	"math"
	"reflect"
	"testing"
)

func TestGroupsTakeTurnsForMovedShards(t *testing.T) {
	answers := []*outputAnswer{{Moved: []shardNumber{{7, 30}}}, {Moved: []shardNumber{{7, 10}}}, {Moved: []shardNumber{{8, 5}}}}
	turns, isLast := chooseTurns(answers)
	if want := map[int][]shardNumber{1: {{7, 30}}, 2: {{8, math.MaxUint64}}}; !reflect.DeepEqual(turns, want) || isLast {
		t.Errorf("chooseTurns = %v, %v; want %v, and another round", turns, isLast, want)
	}
	// A shard's only claim is sent too, before its present group delivers anything new.
	turns, isLast = chooseTurns(answers[:1])
	if want := map[int][]shardNumber{0: {{7, math.MaxUint64}}}; !reflect.DeepEqual(turns, want) || !isLast {
		t.Errorf("chooseTurns = %v, %v; want %v, and no other round", turns, isLast, want)
	}
}
