package audience

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// keyView has sorted keys by shard, and no rows.
type keyView struct {
	connectors.View
	shards [][]string
}

const firstShard = 32

func (v keyView) FindShards(string) (state.Shard, int) { return firstShard, len(v.shards) }

func (v keyView) ScanKeys(_ context.Context, _ string, shard state.Shard, from string, fn func(operators.Reader) bool) error {
	keys := v.shards[shard-firstShard]
	at, _ := slices.BinarySearch(keys, from)
	for at < len(keys) && fn(keyReader{key: keys[at]}) {
		at++
	}
	return nil
}

type keyReader struct {
	operators.Reader
	key string
}

func (r keyReader) Key() string { return r.key }

// populate makes every fifth home a member's. Those sort last, and lean to low pseudonyms, as if merges preferred them.
func populate(homes, shards int) keyView {
	v, random := keyView{shards: make([][]string, shards)}, rand.New(rand.NewPCG(3, 4))
	for i := range homes {
		key := fmt.Sprintf("%s:%016x", []string{"cookie", "cookie2", "cookie_id"}[i%3], random.Uint64())
		if i%5 == 0 {
			key = fmt.Sprintf("loyalty:%016x", min(random.Uint64(), random.Uint64()))
		}
		shard := state.ShardOf(key, shards)
		v.shards[shard] = append(v.shards[shard], key)
	}
	for _, keys := range v.shards {
		slices.Sort(keys)
	}
	return v
}

func countMembers(t *testing.T, v keyView, seed uint64) Headcount {
	s, members := &sampler{view: v, random: rand.New(rand.NewPCG(seed, 1))}, tally{}
	drawn, all, err := s.drawSample(t.Context(), func(plot int, r operators.Reader) {
		if strings.HasPrefix(r.Key(), "loyalty:") {
			members[plot]++
		}
	})
	if err != nil || s.keysRead > 3*sampleHomes {
		t.Fatalf("drawSample = %v after %d keys; want at most %d", err, s.keysRead, 3*sampleHomes)
	}
	return members.extrapolate(drawn, all)
}

func TestSampleIsUnbiasedAndBounded(t *testing.T) {
	const homes, members, samples = 300_000, 60_000, 400
	for _, shards := range []int{1, 224, 20_000} {
		v := populate(homes, shards)
		var sum, widths, covered int64
		for seed := range uint64(samples) {
			n := countMembers(t, v, seed)
			sum += n.Estimate
			widths += n.High - n.Low
			if n.Low <= members && members <= n.High {
				covered++
			}
		}
		mean, width := sum/samples, widths/samples
		t.Logf("%d shards: mean %d, %d of %d intervals hold, width %d", shards, mean, covered, samples, width)
		if math.Abs(float64(mean)/members-1) > 0.02 || covered < samples*92/100 || width > members/2 {
			t.Errorf("want a mean near %d, and narrow intervals of which about 95 %% hold", members)
		}
	}
}

func TestSmallPopulationIsCounted(t *testing.T) {
	for _, shards := range []int{1, 224} {
		for _, homes := range []int{0, 5, sampleHomes} {
			n := int64(homes / 5)
			if got := countMembers(t, populate(homes, shards), 1); got != (Headcount{n, n, n, n}) {
				t.Errorf("members of %d homes in %d shards = %+v; want exactly %d", homes, shards, got, n)
			}
		}
	}
}

func TestNobodySeenIsNotNobody(t *testing.T) {
	if got := (tally{}).extrapolate(40, 4000); got.Low != 0 || got.High < 300 || got.High > 400 {
		t.Errorf("none in a hundredth = %+v; want 0 to between 300 and 400", got)
	}
}

func TestTooManyTypesAreRefused(t *testing.T) {
	var keys []string
	for i := range 2 * keyBudget {
		keys = append(keys, fmt.Sprintf("type%06d:%08x", i, uint32(i)*2654435761))
	}
	s := &sampler{view: keyView{shards: [][]string{keys}}, random: rand.New(rand.NewPCG(1, 1))}
	if _, _, err := s.drawSample(t.Context(), func(int, operators.Reader) {}); !errors.Is(err, errUneven) {
		t.Errorf("drawSample = %v; want %v", err, errUneven)
	}
}
