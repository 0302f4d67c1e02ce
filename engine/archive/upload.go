package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

const (
	chunkBytes = 4 << 20
	// chunkGrace is how long pruning spares a chunk that no manifest names, since its upload may still run.
	chunkGrace = 24 * time.Hour
)

// IsSnapshotDue reports whether the timeline needs a snapshot: it has none, the newest is older than every,
// or a gap or damage follows it. It also returns the newest, or nil. None is due until the logs of all groups
// have begun, since it could not be continued. It costs three requests, and three for each group.
func (w *Writer) IsSnapshotDue(ctx context.Context, now time.Time, groups int, every time.Duration) (due bool, newest *Snapshot, err error) {
	objects, err := w.claimArchive(ctx)
	if err != nil {
		return false, nil, err
	}
	newest, err = objects.readNewestManifest(ctx, w.timeline)
	if err != nil {
		return false, nil, err
	}
	due = newest == nil || len(newest.Groups) != groups || now.Sub(newest.Taken).Abs() >= every || w.isKnownBroken(newest)
	for group := range groups {
		h, err := objects.readUsableHead(ctx, logID{w.timeline, group})
		if err != nil && !errors.Is(err, ErrMissing) {
			return false, newest, err
		}
		if h.Last == 0 {
			return false, newest, nil
		}
		due = due || h.Since > newest.Groups[group].Index+1
	}
	return due, newest, nil
}

func (w *Writer) isKnownBroken(s *Snapshot) bool {
	name := w.brokenSnapshot.Load()
	return name != nil && *name == s.Name
}

// UploadSnapshot takes a snapshot of the cluster, and uploads the chunks that the archive lacks, one at a time.
// After a failure, the next call uses the chunks that have arrived.
func (w *Writer) UploadSnapshot(ctx context.Context, now time.Time, from connectors.Snapshots) (_ *Snapshot, err error) {
	u, err := w.beginUpload(ctx, now, from)
	if err != nil {
		return nil, err
	}
	cut, err := from.TakeSnapshot(ctx)
	if err != nil {
		return nil, fmt.Errorf("take a snapshot: %w", err)
	}
	defer func() {
		// A node that is down can't drop its copy now. That fails no upload, because unused copies expire.
		if dropped := from.DropSnapshot(context.WithoutCancel(ctx), cut.ID); err != nil {
			err = errors.Join(err, dropped)
		}
	}()
	described, err := from.DescribeSnapshot(ctx, cut.ID)
	if err != nil {
		return nil, fmt.Errorf("snapshot %s: %w", cut.ID, err)
	}
	u.manifest = newManifest(&described, w.timeline, now)
	u.manifest.ID = cut.ID
	u.manifest.Fingerprint = cmp.Or(cut.Fingerprint, described.Fingerprint)
	if err := u.checkNotBehind(); err != nil {
		return nil, err
	}
	for group, part := range described.Parts {
		for _, file := range part.Files {
			if err := u.uploadFile(ctx, group, file); err != nil {
				return nil, fmt.Errorf("snapshot %s: group %d: %s: %w", cut.ID, group, file.Name, err)
			}
		}
	}
	if err := u.writeManifest(ctx); err != nil {
		return nil, err
	}
	return u.manifest, nil
}

func newManifest(c *connectors.Snapshot, timeline TimelineID, now time.Time) *Snapshot {
	s := &Snapshot{Timeline: timeline, Taken: now.UTC(), Program: c.Version, Cluster: c.Cluster, Origin: c.Origin,
		Topology: c.Topology, FeatureLevel: c.FeatureLevel, Shards: c.Shards, Clock: c.Clock, Lateness: c.Lateness}
	if c.Clock == string(core.ClockWall) {
		s.Time = state.TimeOf(now) // during a backlog, log time is earlier than the moments of the entries
	}
	for _, part := range c.Parts {
		s.Groups = append(s.Groups, SnapshotGroup{Index: part.Index, Term: part.Term, LogTime: part.LogTime})
		s.Time = max(s.Time, part.LogTime)
	}
	s.Name = s.manifestName()
	return s
}

// upload is the working state of one snapshot's upload.
type upload struct {
	writer   *Writer
	objects  *sealedStore
	from     connectors.Snapshots
	reusable map[string]string // names of chunks by their hashes
	archived []uint64          // each group's last index in the archive, before the cut
	manifest *Snapshot
	chunks   int // read so far
}

func (w *Writer) beginUpload(ctx context.Context, now time.Time, from connectors.Snapshots) (*upload, error) {
	if err := w.checkNotForked(); err != nil {
		return nil, err
	}
	objects, err := w.claimArchive(ctx)
	if err != nil {
		return nil, err
	}
	u := &upload{writer: w, objects: objects, from: from, reusable: map[string]string{}}
	for group := 0; ; group++ {
		h, err := objects.readUsableHead(ctx, logID{w.timeline, group})
		if errors.Is(err, ErrMissing) {
			return u, u.findReusableChunks(ctx, now)
		}
		if err != nil {
			return nil, err
		}
		u.archived = append(u.archived, h.CheckedIndex)
	}
}

// findReusableChunks takes only chunks that no other node can be about to prune: those of the newest snapshot,
// and young ones. Any other content is uploaded again, under a new name.
func (u *upload) findReusableChunks(ctx context.Context, now time.Time) error {
	newest, err := u.objects.readNewestManifest(ctx, u.writer.timeline)
	if err != nil {
		return err
	}
	inNewest := map[string]bool{}
	if newest != nil {
		for name := range newest.allChunks {
			inNewest[name] = true
		}
	}
	stored, err := u.objects.listChunks(ctx)
	for _, name := range stored {
		hash, taken, ok := parseChunkName(name)
		if ok && (inNewest[name] || now.Sub(taken) < chunkGrace/2) {
			u.reusable[hash] = name
		}
	}
	return err
}

// checkNotBehind refuses the cut of a cluster that was set back, which the archived log does not continue.
func (u *upload) checkNotBehind() error {
	for group, part := range u.manifest.Groups {
		if group < len(u.archived) && part.Index < u.archived[group] {
			return fmt.Errorf("group %d: its snapshot at entry %d is behind the archived log, which had reached %d; "+
				"the cluster's state may have been rolled back, so the snapshot is not archived",
				group, part.Index, u.archived[group])
		}
	}
	return nil
}

func (u *upload) uploadFile(ctx context.Context, group int, source connectors.SnapshotFile) error {
	file := File{Name: source.Name, Size: source.Size}
	for offset := int64(0); offset < file.Size; offset += chunkBytes {
		content, err := u.readChunk(ctx, group, file.Name, offset, int(min(chunkBytes, file.Size-offset)))
		if err != nil {
			return err
		}
		name, err := u.storeChunk(ctx, content)
		if err != nil {
			return err
		}
		file.Chunks = append(file.Chunks, name)
	}
	u.manifest.Groups[group].Files = append(u.manifest.Groups[group].Files, file)
	return nil
}

// keepAliveEvery is the number of chunks after which all groups' copies are touched, since a node drops one that
// is unused for five minutes. That many writes take four minutes if each only just meets its timeout.
const keepAliveEvery = 8

func (u *upload) readChunk(ctx context.Context, group int, file string, offset int64, size int) ([]byte, error) {
	u.chunks++
	if u.chunks%keepAliveEvery == 0 {
		if _, err := u.from.DescribeSnapshot(ctx, u.manifest.ID); err != nil {
			return nil, err
		}
	}
	var content []byte
	for len(content) < size {
		part, err := u.from.ReadSnapshot(ctx, u.manifest.ID, group, file, offset+int64(len(content)))
		switch {
		case err != nil:
			return nil, err
		case len(part) == 0:
			return nil, io.ErrUnexpectedEOF
		case content == nil:
			content = slices.Clip(part) // mostly the whole chunk
		default:
			content = append(content, part...)
		}
	}
	return content[:size], nil
}

func (u *upload) storeChunk(ctx context.Context, content []byte) (name string, err error) {
	// The hash covers the recipients, so that a new snapshot never needs an old identity.
	hash := u.objects.hashForName(u.writer.recipients, content)
	if name, ok := u.reusable[hash]; ok {
		return name, nil
	}
	name = chunksPrefix + hash + "-" + formatTime(u.manifest.Taken)
	size, err := u.objects.writeData(ctx, name, content)
	if err != nil {
		return "", err
	}
	u.reusable[hash] = name
	u.manifest.Uploaded += size
	return name, nil
}

// writeManifest looks for the chunks once more: the upload may have outlasted their grace, or the archive.
func (u *upload) writeManifest(ctx context.Context) error {
	stored, err := u.objects.listChunks(ctx)
	if err != nil {
		return err
	}
	if err := errors.Join(u.manifest.checkChunks(stored), u.writer.checkNotForked()); err != nil {
		return err
	}
	return u.objects.writeJSON(ctx, u.manifest.Name, u.manifest)
}
