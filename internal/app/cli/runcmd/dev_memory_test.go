package runcmd

import "testing"

func TestChooseHotMemory(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct {
		flags       devFlags
		spare, want int64 // in MiB; 0: unknown, refused
	}{
		{devFlags{clock: "wall", nodes: 1}, 64_000, 64},
		{devFlags{clock: "replay", nodes: 1}, 64_000, 2048},
		{devFlags{clock: "replay", nodes: 1}, 5632, 1024},
		{devFlags{clock: "replay", nodes: 3}, 4608, 256},
		{devFlags{clock: "replay", nodes: 1}, 512, 64},
		{devFlags{clock: "replay", nodes: 1}, 0, 640},
		{devFlags{clock: "replay", nodes: 1, hotMemory: "8GiB"}, 512, 8192},
		{devFlags{clock: "wall", nodes: 1, hotMemory: "64"}, 512, 0},
		{devFlags{clock: "wall", nodes: 1, hotMemory: "1KiB"}, 512, 0},
	} {
		got, err := c.flags.chooseHotMemory(c.spare*mib, c.spare != 0)
		if got != c.want*mib || (err != nil) != (c.want == 0) {
			t.Errorf("chooseHotMemory(%+v, %d MiB) = %d, %v; want %d MiB", c.flags, c.spare, got, err, c.want)
		}
	}
}
