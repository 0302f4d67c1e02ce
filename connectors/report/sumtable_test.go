package report

import (
	"bytes"
	"math"
	"math/big"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
)

// The keys outnumber the slots, some are too long for one, and the sums of the frequent ones wrap.
func TestSumTableSpillsAllThatItWasGiven(t *testing.T) {
	owed := map[string]*[3]big.Int{}
	book := func(key string, sums goodsSums, sign int64) {
		if owed[key] == nil {
			owed[key] = new([3]big.Int)
		}
		for i, n := range []int64{sums.units, sums.amount, sums.discount} {
			owed[key][i].Add(&owed[key][i], big.NewInt(sign*n))
		}
	}
	table := newSumTable(func(key []byte, sums goodsSums) { book(string(bytes.TrimRight(key, "\x00")), sums, -1) })
	random := rand.New(rand.NewPCG(1, 2))
	for n := range 3 * maxSlots {
		key := strconv.Itoa(n)
		if n%2 == 0 {
			key = strings.Repeat("x", 1+random.IntN(50))
		}
		sums := goodsSums{random.Int64N(9), random.Int64(), -random.Int64N(math.MaxInt64 / 2)}
		book(key, sums, 1)
		table.addGoods([]byte(key), sums)
	}
	table.spillAll()
	for key, sums := range owed {
		for i := range sums {
			if sums[i].Sign() != 0 {
				t.Fatalf("sum %d of key %s lacks %v", i, key, &sums[i])
			}
		}
	}
	if len(table.slots) != maxSlots {
		t.Errorf("the table has %d slots; want %d", len(table.slots), maxSlots)
	}
}
