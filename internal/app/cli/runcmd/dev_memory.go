package runcmd

import (
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/config"
)

// Soft memory limits. The sample needs little; real work gets more, so that garbage
// collection does not slow it down.
const (
	sampleMemory = 220 << 20
	workMemory   = 1 << 30
	nodeMemory   = 100 << 20 // for each node after the first
)

// Memory for the rows of one node.
const (
	devHotMemory       = 64 << 20
	maxReplayHotMemory = 2 << 30
	assumedSpareMemory = 4 << 30 // where the system does not tell
)

// chooseHotMemory returns the memory for the rows of each node. A node may take twice that, so a
// replay takes half of what is spare beyond the needs of dev itself.
func (f *devFlags) chooseHotMemory(spare int64, known bool) (int64, error) {
	if f.hotMemory != "" {
		bytes, err := config.ParseHotMemory(f.hotMemory)
		if err != nil {
			return 0, ui.Usagef("--hot-memory %v", err)
		}
		return bytes, nil
	}
	if f.clock != node.ClockReplay {
		return devHotMemory, nil
	}
	if !known {
		spare = assumedSpareMemory
	}
	return min(max((spare-workMemory-node.MemoryNeeded(0))/4/int64(f.nodes), devHotMemory), maxReplayHotMemory), nil
}

func (d *devSystem) limitMemory() {
	limit, nodes := int64(sampleMemory), int64(d.flags.nodes)
	if d.sample == nil || d.flags.noSample || d.flags.clock == node.ClockReplay {
		limit = workMemory
	}
	limit += (nodes-1)*nodeMemory + nodes*max(0, d.flags.hotBytes-devHotMemory)
	if d.flags.clock == node.ClockReplay {
		assembly.UseHugePages(limit)
	}
	assembly.Tune(limit)
}
