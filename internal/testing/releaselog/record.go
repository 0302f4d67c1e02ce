package releaselog

import (
	"encoding/gob"
	"os"
	"sync"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

var recorder struct {
	mu       sync.Mutex // guards the rest
	steps    *gob.Encoder
	logs     map[any]int
	replicas []*replica
	ticks    int // entries without items in a row
}

// After tickRun ticks in a row only one in tickRun is recorded: a story that spans a
// year has hundreds of thousands. The digests are of the thinned log.
const tickRun = 100

// Record appends an entry to the file $ANABRANCH_RECORDING; owner identifies the log. It
// panics on errors, because record.sh injects the calls into a release's sources.
func Record(owner any, cfg core.Config, index uint64, entry []byte) {
	if err := recordStep(owner, &cfg, &step{Index: index, Entry: entry}); err != nil {
		panic(err)
	}
}

func recordStep(owner any, cfg *core.Config, s *step) (err error) {
	r := &recorder
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.steps == nil {
		f, err := os.Create(os.Getenv("ANABRANCH_RECORDING")) // unbuffered, and open until the process ends
		if err != nil {
			return err
		}
		r.steps, r.logs = gob.NewEncoder(f), map[any]int{}
	}
	if _, known := r.logs[owner]; !known {
		s.Setup = &setup{Group: cfg.Group, Groups: cfg.Groups, Reserved: cfg.Reserved, Clock: cfg.Clock, Lateness: cfg.Lateness}
		for shard := range cfg.Shards {
			s.Setup.GroupOf = append(s.Setup.GroupOf, cfg.GroupOf(state.Shard(shard)))
		}
		next, err := newReplica(cfg.Plan, s.Setup)
		if err != nil {
			return err
		}
		r.logs[owner], r.replicas = len(r.replicas), append(r.replicas, next)
	}
	var e core.Entry
	if err := codec.New().Decode(s.Entry, &e); err != nil {
		return err
	}
	if r.ticks++; len(e.Items) > 0 || s.Setup != nil {
		r.ticks = 0
	}
	if r.ticks > tickRun && r.ticks%tickRun != 0 {
		return nil
	}
	s.Log = r.logs[owner]
	if s.Digest, _, err = r.replicas[s.Log].applyStep(s); err != nil {
		return err
	}
	return r.steps.Encode(s)
}
