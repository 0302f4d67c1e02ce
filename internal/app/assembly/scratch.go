package assembly

import (
	"path/filepath"

	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node"
	"anabranch.dev/state/pebblestate"
)

// ScratchDir names a folder on the node's disk for replays of its archive. Its user makes and removes it. [Open] removes
// what a killed process has left, because that may hold people who were erased.
func (n *Node) ScratchDir() string { return filepath.Clean(n.parts.Dir) + ".backtest" }

// ConfigureReplays returns the engine's configuration for some replays beside the running node. Together their stores
// get a fraction of the memory that the node's own have.
func (n *Node) ConfigureReplays(count int) node.Config {
	const leastRowBytes, mostRowBytes, cacheBytes = 32 << 20, 256 << 20, 32 << 20
	cfg := n.parts
	cfg.HotMemory = min(max(cfg.HotMemory/4, leastRowBytes), mostRowBytes)
	stores := int64(count * cfg.WithDefaults().Groups)
	cfg.OpenStore = func(o node.StoreOptions) (group.Store, error) {
		s, err := pebblestate.Open(pebblestate.Options{Dir: o.Dir, Tables: o.Tables, Codec: cfg.Codec, Log: cfg.Log,
			HotBytes: o.HotMemory, CacheBytes: cacheBytes / stores, FlushEvery: copyFlushEvery})
		if err != nil {
			return nil, err
		}
		return s, nil
	}
	return cfg
}
