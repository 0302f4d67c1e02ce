package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// Writer adds one timeline to an archive. It is safe for concurrent use, also beside the writers of other nodes.
type Writer struct {
	timeline   TimelineID
	origin     string
	recipients string // sorted and joined

	objects        atomic.Pointer[sealedStore] // with the owner that the root last had
	hasClaimed     atomic.Bool                 // it has found or written the root
	erasureUploads atomic.Uint64               // tells the shippers to count erasures again
	forked         atomic.Pointer[error]       // set for good once a shipper has met another history
	brokenSnapshot atomic.Pointer[string]      // the manifest from which pruning found no way to the present
}

// NewWriter does not call the store. The first write to an empty one begins the archive.
func NewWriter(c Config, origin string, timeline TimelineID) (*Writer, error) {
	objects, err := newSealedStore(c, origin)
	if err != nil {
		return nil, err
	}
	if id, _ := parseLogID(logID{timeline: timeline}.headName()); id.timeline != timeline {
		return nil, fmt.Errorf("the cluster id %q is not valid in an object name", timeline.ClusterID)
	}
	recipients := slices.Sorted(slices.Values(c.Recipients))
	w := &Writer{timeline: timeline, origin: origin, recipients: strings.Join(recipients, ",")}
	w.objects.Store(objects)
	return w, nil
}

// claimArchive makes sure that the archive is this cluster's, and begins it if there is none.
// It begins no second one: the first may only be unmounted, and somebody must learn of its loss.
func (w *Writer) claimArchive(ctx context.Context) (*sealedStore, error) {
	known, hadClaimed := w.objects.Load(), w.hasClaimed.Load()
	found, err := known.readRoot(ctx)
	if errors.Is(err, ErrMissing) {
		if hadClaimed {
			return nil, fmt.Errorf("%w: the object %s no longer exists", ErrVanished, rootName)
		}
		found, err = known, known.writeRoot(ctx)
	}
	if err != nil {
		return nil, err
	}
	// A cluster that was formed without an origin gets one when it is restored.
	hasGainedOrigin := found.owner.Origin == "" && w.timeline.Incarnation > 1
	if found.owner.Origin != w.origin && !hasGainedOrigin {
		return nil, fmt.Errorf("%w: that cluster has the same name, but the origin %q, not %q; "+
			"give each cluster its own directory or prefix",
			ErrOtherCluster, found.owner.Origin, w.origin)
	}
	w.objects.Store(found)
	w.hasClaimed.Store(true)
	return found, nil
}

// writeProbe finds out whether the store accepts new objects. Nothing reads a probe.
func (w *Writer) writeProbe(ctx context.Context, now time.Time) error {
	objects, err := w.claimArchive(ctx)
	if err != nil {
		return err
	}
	return objects.writeJSON(ctx, probesPrefix+formatTime(now), struct{}{})
}

// writeRoot refuses to take over another cluster's archive that has only lost its root.
func (s *sealedStore) writeRoot(ctx context.Context) error {
	heads, err := s.listNames(ctx, headsPrefix, "", logIDPattern)
	if err != nil {
		return err
	}
	if len(heads) > 0 {
		if _, err := s.readContent(ctx, heads[0]); err != nil {
			return err
		}
	}
	return s.writeJSON(ctx, rootName, s.owner)
}

func (w *Writer) checkNotForked() error {
	if err := w.forked.Load(); err != nil {
		return *err
	}
	return nil
}
