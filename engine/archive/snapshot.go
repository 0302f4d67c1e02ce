package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/state"
)

// Snapshot is the manifest of a consistent cut of all groups. Its JSON is a stored format.
type Snapshot struct {
	Name     string `json:"-"`        // of its object
	Uploaded int64  `json:"uploaded"` // stored bytes of the chunks that were new

	ID       string     `json:"id"`
	Timeline TimelineID `json:"timeline"`
	Taken    time.Time  `json:"taken"` // wall time, which schedule and retention go by
	Time     state.Time `json:"time"`  // the earliest moment that it can be restored to

	Program      string          `json:"program"`
	Cluster      string          `json:"cluster"`
	Origin       string          `json:"origin"`
	Topology     string          `json:"topology"`
	FeatureLevel int             `json:"feature_level"`
	Shards       int             `json:"shards"`
	Clock        string          `json:"clock"`
	Lateness     time.Duration   `json:"lateness"`
	Fingerprint  string          `json:"fingerprint"` // of the pseudonym key
	Groups       []SnapshotGroup `json:"groups"`      // by number
}

// SnapshotGroup is one group's state as of an entry.
type SnapshotGroup struct {
	Index   uint64     `json:"index"`
	Term    uint64     `json:"term"`
	LogTime state.Time `json:"log_time"`
	Files   []File     `json:"files"`
}

// File is one file of a group's state.
type File struct {
	Name   string   `json:"name"`
	Size   int64    `json:"size"`
	Chunks []string `json:"chunks"` // names of objects
}

// Bytes returns the size of all files.
func (s *Snapshot) Bytes() (n int64) {
	for _, group := range s.Groups {
		for _, file := range group.Files {
			n += file.Size
		}
	}
	return n
}

// allChunks iterates over the names of the snapshot's chunks.
func (s *Snapshot) allChunks(yield func(string) bool) {
	for _, group := range s.Groups {
		for _, file := range group.Files {
			for _, name := range file.Chunks {
				if !yield(name) {
					return
				}
			}
		}
	}
}

// checkChunks looks for the snapshot's chunks among sorted names.
func (s *Snapshot) checkChunks(stored []string) error {
	for name := range s.allChunks {
		if _, found := slices.BinarySearch(stored, name); !found {
			return fmt.Errorf("%s: %w: the snapshot needs %s", s.Name, ErrMissing, name)
		}
	}
	return nil
}

func (s *sealedStore) listChunks(ctx context.Context) ([]string, error) {
	return s.listNames(ctx, chunksPrefix, "", chunkPattern)
}

func (s *sealedStore) readManifest(ctx context.Context, name string) (*Snapshot, error) {
	snapshot := &Snapshot{Name: name}
	return snapshot, s.readJSON(ctx, name, snapshot)
}

// readManifests returns the snapshots under a prefix, those of a timeline in the order of its log, and by
// name the fault of each manifest that is unusable.
func (s *sealedStore) readManifests(ctx context.Context, prefix string, parallel int) ([]*Snapshot, map[string]error, error) {
	names, err := s.listNames(ctx, prefix, "", manifestPattern)
	if err != nil {
		return nil, nil, err
	}
	var snapshots []*Snapshot
	faults := map[string]error{}
	for snapshot, err := range fetchAhead(ctx, parallel, withoutErrors(names), s.readManifest) {
		switch {
		case err == nil:
			snapshots = append(snapshots, snapshot)
		case IsUnusable(err):
			faults[snapshot.Name] = err
		case errors.Is(err, ErrMissing): // pruned since the listing
		default:
			return nil, nil, err
		}
	}
	return snapshots, faults, nil
}

// manifestName orders a timeline's snapshots by the sum of their indexes, which no wrong clock can disturb.
func (s *Snapshot) manifestName() string {
	var position uint64
	for _, group := range s.Groups {
		position += group.Index
	}
	return fmt.Sprintf("%s%s/%016x-%s", snapshotsPrefix, s.Timeline, position, formatTime(s.Taken))
}

// readNewestManifest returns nil if the timeline has none, or if its newest is unusable.
func (s *sealedStore) readNewestManifest(ctx context.Context, t TimelineID) (*Snapshot, error) {
	names, err := s.listNames(ctx, snapshotsPrefix+t.String()+"/", "", manifestPattern)
	if len(names) == 0 {
		return nil, err
	}
	snapshot, err := s.readManifest(ctx, names[len(names)-1])
	if IsUnusable(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return snapshot, nil
}
