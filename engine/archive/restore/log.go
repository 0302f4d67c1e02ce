package restore

import (
	"errors"
	"iter"
	"slices"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/replay"
)

// SkippableError is damage that [Request.SkipDamage] would pass over.
type SkippableError struct{ error }

// Unwrap returns the damage.
func (e SkippableError) Unwrap() error { return e.error }

// skipDamage returns err, unless it is about missing objects that may be passed over. A damaged piece never is,
// because the catalog takes it for whole, and so does not know where the log goes on.
func (r *restorer) skipDamage(err error) error {
	switch {
	case !errors.Is(err, archive.ErrMissing), archive.IsUnusable(err): // One error may name several objects.
		return err
	case !r.SkipDamage:
		return SkippableError{err}
	}
	// Logs are read several times.
	if !slices.Contains(r.result.Skipped, err.Error()) {
		r.result.Skipped = append(r.result.Skipped, err.Error())
	}
	return nil
}

// skipMissingPieces returns a log that ends where it meets damage that may be passed over. With resumeIn, it goes
// on at that log's next span.
func (r *restorer) skipMissingPieces(log replay.Log, resumeIn *archive.Log) replay.Log {
	var readAfter func(after uint64, yield func(replay.Entry, error) bool)
	readAfter = func(after uint64, yield func(replay.Entry, error) bool) {
		var fault error
		for entry, err := range log(after) {
			if err != nil {
				fault = err
				break
			}
			after = entry.Index
			if !yield(entry, nil) {
				return
			}
		}
		if err := r.skipDamage(fault); err != nil {
			yield(replay.Entry{}, err)
			return
		}
		if fault == nil || resumeIn == nil {
			return
		}
		if next := resumeIn.FindReach(after).Resumes; next != 0 {
			readAfter(next-1, yield)
		}
	}
	return func(after uint64) iter.Seq2[replay.Entry, error] {
		return func(yield func(replay.Entry, error) bool) { readAfter(after, yield) }
	}
}

// progressEntries is how many entries of a group lie between two reports.
const progressEntries = 64

// reportProgress returns logs that tell how far they have been read.
func (w *Workspace) reportProgress(activity string, logs []replay.Log) (reporting []replay.Log) {
	for _, log := range logs {
		reporting = append(reporting, func(after uint64) iter.Seq2[replay.Entry, error] {
			return func(yield func(replay.Entry, error) bool) {
				for entry, err := range log(after) {
					if err == nil && entry.Index%progressEntries == 0 {
						w.Progress("%s: at %s", activity, entry.Moment)
					}
					if !yield(entry, err) {
						return
					}
				}
			}
		})
	}
	return reporting
}
