package archiver

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/internal/lib/faultdisk"
)

// journal keeps erasures from their entry until their upload, in memory and in a file that exists only meanwhile.
// The log can't do that: it may be given up, swept, or deleted with a replica that moves away.
//
// The file lies in node.data, beside the directory "node". So it outlasts a recovery, and release 0.3.0, which takes
// any unknown file in that directory for damage, does not see it. Each line is a CRC-32 and a [journalEntry].
type journal struct {
	cfg  *config.Config
	dir  *datadir.Directory
	path string

	uploadTurn chan struct{} // has a token during an upload
	isLoaded   bool          // guarded by uploadTurn
	isUnsynced atomic.Bool

	mu      sync.Mutex // guards waiting and the file; never held during a sync or an upload
	waiting []journalEntry
}

// journalEntry holds the erasures of one log entry. Its JSON is a stored format.
type journalEntry struct {
	Version  int                `json:"version"`
	Timeline archive.TimelineID `json:"timeline"`
	Group    int                `json:"group"`
	Index    uint64             `json:"index"`
	Events   [][]byte           `json:"events"`
}

// journalVersion is in each line, since builds may take turns at one file.
const journalVersion = 1

// parallelUploads keep a burst of erasures from holding up the log, which must follow them.
const parallelUploads = 16

func newJournal(cfg *config.Config, dir *datadir.Directory) *journal {
	return &journal{cfg: cfg, dir: dir, path: filepath.Clean(cfg.Dir) + ".erasures", uploadTurn: make(chan struct{}, 1)}
}

// appendEntry runs on the apply goroutine, so it leaves the sync to another.
func (j *journal) appendEntry(group int, out *core.Output) {
	entry := journalEntry{Version: journalVersion, Timeline: readTimelineID(j.dir), Group: group, Index: out.Index}
	for i := range out.Erasures {
		event, err := j.cfg.Codec.Append(nil, archive.ErasureLevel, &out.Erasures[i])
		if err != nil {
			j.cfg.Log.Error("an erasure can't be archived; submit the erasure again after any restore",
				"group", group, "entry", out.Index, "err", err)
			continue
		}
		entry.Events = append(entry.Events, event)
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	j.waiting = append(j.waiting, entry)
	if err := j.appendLineLocked(entry); err != nil {
		j.cfg.Log.Error("cannot write an erasure to disk; it is kept only in memory until it is archived",
			"group", group, "entry", out.Index, "err", err)
	}
	j.isUnsynced.Store(true)
}

func (j *journal) appendLineLocked(entry journalEntry) error {
	text, err := json.Marshal(entry)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(j.path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	// The line break comes first, so that a torn write does not spoil the next.
	_, err = fmt.Fprintf(file, "\n%s %s", formatChecksum(text), text)
	return errors.Join(err, file.Close())
}

func formatChecksum(text []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(text)) }

func (j *journal) syncFile() {
	wasUnsynced := j.isUnsynced.Swap(false)
	if !wasUnsynced {
		return
	}
	file, err := os.OpenFile(j.path, os.O_WRONLY, 0)
	if err == nil {
		err = errors.Join(file.Sync(), file.Close(), faultdisk.SyncDir(filepath.Dir(j.path)))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		j.cfg.Log.Error("erasures that are not archived yet may be lost in a power failure", "err", err)
	}
}

// loadFile adds what earlier runs have left. Entries of this run may then wait twice, which does no harm.
func (j *journal) loadFile() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	content, err := os.ReadFile(j.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var loaded []journalEntry
	for line := range bytes.FieldsFuncSeq(content, func(r rune) bool { return r == '\n' }) {
		checksum, text, _ := bytes.Cut(line, []byte(" "))
		var entry journalEntry
		err := json.Unmarshal(text, &entry) // It reads the version even if another member has changed its type.
		isWhole := string(checksum) == formatChecksum(text)
		if isWhole && entry.Version > journalVersion {
			// %.0w wraps the sentinel without its text, which blames the archive.
			return fmt.Errorf("the local file %s was written by a newer release: it has version %d, "+
				"and this build reads up to %d%.0w", j.path, entry.Version, journalVersion, archive.ErrNewerVersion)
		}
		if err != nil || !isWhole {
			j.cfg.Log.Error("the record of an unarchived erasure is corrupt; "+
				"unless another replica had a copy, submit the latest erasures again", "file", j.path)
			continue
		}
		loaded = append(loaded, entry)
	}
	j.waiting = append(j.waiting, loaded...)
	j.isLoaded = true
	return nil
}

func (j *journal) listWaiting() []journalEntry {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.waiting
}

// uploadWaiting returns nil once all erasures that were applied before the call are in the archive.
func (j *journal) uploadWaiting(ctx context.Context, writer *archive.Writer) error {
	select {
	case j.uploadTurn <- struct{}{}:
		defer func() { <-j.uploadTurn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if !j.isLoaded {
		if err := j.loadFile(); err != nil {
			return err
		}
	}
	for batch := range slices.Chunk(j.listWaiting(), parallelUploads) {
		var uploads errgroup.Group
		for _, entry := range batch {
			uploads.Go(func() error { return j.uploadEntry(ctx, writer, entry) })
		}
		if err := uploads.Wait(); err != nil {
			return err
		}
		if err := j.dropOldest(len(batch)); err != nil {
			return err
		}
	}
	return nil
}

func (j *journal) uploadEntry(ctx context.Context, writer *archive.Writer, entry journalEntry) error {
	erasures := make([]archive.Erasure, len(entry.Events))
	for i, event := range entry.Events {
		// An index from before a recovery means nothing in the present timeline.
		erasures[i] = archive.Erasure{Timeline: entry.Timeline, Group: entry.Group, Index: entry.Index}
		if err := j.cfg.Codec.Decode(event, &erasures[i].Event); err != nil {
			return fmt.Errorf("%s: %w", j.path, err)
		}
	}
	return writer.PutErasures(ctx, erasures)
}

func (j *journal) dropOldest(count int) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.waiting = j.waiting[count:]
	if len(j.waiting) > 0 {
		return nil
	}
	j.waiting = nil
	return os.RemoveAll(j.path)
}
