package report

import (
	"cmp"
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// pass reads the keys of a stage.
type pass struct {
	stage  string
	start  string // read has no use for keys before it, so they may be left out
	read   readKey
	finish func() error // if set, follows the last key
}

// listPasses reads the stage of the scans' measure and its journal once for all of them, and then makes their later passes.
func listPasses(scans []*scan) (passes []pass) {
	first := scans[0]
	if first.read != nil {
		passes = append(passes, pass{stage: first.findStage(), read: func(r operators.Reader) error {
			for _, s := range scans {
				if err := s.readKey(r, s.read); err != nil {
					return err
				}
			}
			return nil
		}})
	}
	if first.journal != nil {
		passes = append(passes, newJournalPass(scans))
	}
	for _, s := range scans {
		for _, p := range s.laterPasses {
			read := p.read
			p.read = func(r operators.Reader) error { return s.readKey(r, read) }
			passes = append(passes, p)
		}
	}
	return passes
}

func (p *pass) run(ctx context.Context, view connectors.View, progress func(done, shards int)) (err error) {
	if shards, canSeek := view.(connectors.ShardView); canSeek && p.start != "" {
		err = p.scanFromStart(ctx, shards, progress)
	} else {
		err = view.ScanStage(ctx, p.stage, progress, p.read)
	}
	if err != nil || p.finish == nil {
		return err
	}
	return p.finish()
}

func (p *pass) scanFromStart(ctx context.Context, view connectors.ShardView, progress func(done, shards int)) error {
	first, count := view.FindShards(p.stage)
	for i := range count {
		var readErr error
		scanErr := view.ScanKeys(ctx, p.stage, first+state.Shard(i), p.start, func(r operators.Reader) bool {
			readErr = p.read(r)
			return readErr == nil
		})
		if err := cmp.Or(scanErr, readErr); err != nil {
			return err
		}
		progress(i+1, count)
	}
	return nil
}
