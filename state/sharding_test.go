package state_test

import (
	"slices"
	"strconv"
	"testing"

	"anabranch.dev/state"
)

func TestShardingWithoutRangeHashesAsReleased(t *testing.T) {
	s := state.Sharding{Shards: 256}
	for n := range 1000 {
		key := strconv.Itoa(n)
		if a, b, want := s.ShardOf(key, false), s.ShardOf(key, true), state.ShardOf(key, 256); a != want || b != want {
			t.Fatalf("ShardOf(%q) = %d, and %d if together; want %d", key, a, b, want)
		}
	}
	for groups := 1; groups <= 256; groups++ {
		for shard := range 256 {
			if got, want := s.FirstGroup(state.Shard(shard), groups), shard*groups/256; got != want {
				t.Fatalf("FirstGroup(%d, %d) = %d; want %d", shard, groups, got, want)
			}
		}
	}
}

func TestShardingKeepsRangeApart(t *testing.T) {
	s, used := state.ReserveShards(256, 4), map[state.Shard]bool{}
	for n := range 10000 {
		for _, together := range []bool{false, true} {
			shard := s.ShardOf(strconv.Itoa(n), together)
			if used[shard] = true; s.IsReserved(shard) != together || shard >= 256 {
				t.Fatalf("ShardOf(%d, %t) = %d with %d reserved", n, together, shard, s.Reserved)
			}
		}
	}
	if s.Reserved != 32 || len(used) != 256 {
		t.Errorf("%d shards reserved and %d used; want 32 and 256", s.Reserved, len(used))
	}
}

func TestFirstGroupKeepsRangeInOneGroupAndLeavesNoneEmpty(t *testing.T) {
	for shards := 1; shards <= 70; shards++ {
		for founded := 1; founded <= shards; founded++ {
			s := state.ReserveShards(shards, founded)
			if s.MaxGroups() < founded || s.Reserved >= shards || s.Reserved == 0 && shards > founded {
				t.Fatalf("ReserveShards(%d, %d) = %+v", shards, founded, s)
			}
			for groups := 1; groups <= s.MaxGroups(); groups++ {
				counts := make([]int, groups)
				for shard := range state.Shard(shards) {
					g := s.FirstGroup(shard, groups)
					if !s.IsReserved(shard) {
						counts[g]++
					} else if g != 0 {
						t.Fatalf("%+v: FirstGroup(%d, %d) = %d; want 0", s, shard, groups, g)
					}
				}
				if slices.Min(counts) == 0 || groups > 1 && slices.Max(counts[1:]) > slices.Min(counts[1:])+1 {
					t.Fatalf("%+v: %d groups have %v other shards", s, groups, counts)
				}
				if got := s.FirstGroup(state.Shard(shards+groups-1), groups); got != groups-1 {
					t.Fatalf("%+v: the last of %d groups' own shard is in group %d", s, groups, got)
				}
			}
		}
	}
}
