package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
)

// Reader reads an archive, also while its cluster writes to it. It is safe for concurrent use.
type Reader struct {
	objects  *sealedStore
	parallel int
}

// OpenReader checks that the store holds an archive with the cluster's name and key.
func OpenReader(ctx context.Context, c Config) (*Reader, error) {
	unchecked, err := newSealedStore(c, "")
	if err != nil {
		return nil, err
	}
	objects, err := unchecked.readRoot(ctx)
	if errors.Is(err, ErrMissing) {
		heads, listErr := c.Store.List(ctx, headsPrefix, "", 1)
		if listErr == nil && len(heads) == 0 {
			return nil, ErrNoArchive
		}
		return nil, errors.Join(err, listErr)
	}
	if err != nil {
		return nil, err
	}
	// One broken connection must not end a restore of hours. A writer has its next round instead.
	objects.retries = 2
	return &Reader{objects: objects, parallel: cmp.Or(c.Parallel, 8)}, nil
}

// CopyFile writes the content of a snapshot's file.
func (r *Reader) CopyFile(ctx context.Context, to io.Writer, file File) error {
	next, stop := r.pullChunks(ctx, file.Chunks)
	defer stop()
	return copyChunks(to, file, next)
}

// DownloadGroup writes a group's files into a directory, which it creates if need be. It does not sync them.
// After an error the caller removes the directory.
func (r *Reader) DownloadGroup(ctx context.Context, group SnapshotGroup, dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	// Most files have a single chunk, so reading ahead must go across files.
	var chunks []string
	for _, file := range group.Files {
		chunks = append(chunks, file.Chunks...)
	}
	next, stop := r.pullChunks(ctx, chunks)
	defer stop()
	for _, file := range group.Files {
		if !fileNamePattern.MatchString(file.Name) {
			return fmt.Errorf("%w: the snapshot's manifest lists %q, which is not a valid file name",
				ErrDamaged, file.Name)
		}
		to, err := os.OpenFile(filepath.Join(dir, file.Name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}
		if err := errors.Join(copyChunks(to, file, next), to.Close()); err != nil {
			return err
		}
	}
	return nil
}

// nextChunk returns the content of one chunk after the other.
type nextChunk func() ([]byte, error, bool)

func (r *Reader) pullChunks(ctx context.Context, names []string) (next nextChunk, stop func()) {
	return iter.Pull2(fetchAhead(ctx, r.parallel, withoutErrors(names), r.objects.readContent))
}

func copyChunks(to io.Writer, file File, next nextChunk) error {
	var size int64
	for range file.Chunks {
		content, err, _ := next()
		if err != nil {
			return err
		}
		if _, err := to.Write(content); err != nil {
			return err
		}
		size += int64(len(content))
	}
	if size != file.Size {
		return fmt.Errorf("%w: the chunks of %s have %d bytes, not %d", ErrDamaged, file.Name, size, file.Size)
	}
	return nil
}
