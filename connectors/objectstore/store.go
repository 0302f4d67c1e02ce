// Package objectstore is the contract of the place where an archive lies: named objects of a few
// megabytes, which are written and read whole.
//
// [Folder] keeps them in files, [Memory] serves tests, and package s3 uses a bucket. Package location
// opens a store by its URL, and gives each request a timeout. No store looks into an object.
package objectstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"time"
)

// Store holds objects. Names are paths with slashes, and no name is a folder of another. Every call sees
// the writes that returned before it began. A write that fails may still take effect, even later.
// A Store is safe for concurrent use.
type Store interface {
	// Put creates or replaces an object, durably and all at once. The caller must not change data afterwards.
	// A store that forbids replacements returns [ErrRejected].
	Put(ctx context.Context, name string, data []byte) error
	// Get returns an object's content, or [ErrNotFound].
	Get(ctx context.Context, name string) ([]byte, error)
	// List returns the first limit objects whose names begin with prefix and sort behind after, in the
	// order of their names' bytes. It returns fewer only if there are no more.
	List(ctx context.Context, prefix, after string, limit int) ([]Object, error)
	// Delete removes objects in any order. Those that do not exist are no error. If one object can't be removed,
	// Delete still tries the others.
	Delete(ctx context.Context, names ...string) error
}

// Object is an item of a listing.
type Object struct {
	Name     string
	Size     int64
	Modified time.Time // by the store's clock
}

// ErrNotFound means that the store has answered, and has no such object.
var ErrNotFound = errors.New("no such object")

// ErrRejected means that the store has denied a write or a deletion, which therefore had no effect.
var ErrRejected = errors.New("the object store rejected the request")

const (
	// maxObjectBytes bounds the memory that a stray file can claim. It is twice the log's largest entry.
	maxObjectBytes = 128 << 20
	pageObjects    = 5000
)

// Walk lists objects as [Store.List] does, page after page. It ends after an error.
func Walk(ctx context.Context, s Store, prefix, after string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		for from := after; ; {
			page, err := s.List(ctx, prefix, from, pageObjects)
			if err != nil {
				yield(Object{}, fmt.Errorf("list %s: %w", prefix, err))
				return
			}
			for _, object := range page {
				if !yield(object, nil) {
					return
				}
			}
			if len(page) < pageObjects {
				return
			}
			from = page[len(page)-1].Name
		}
	}
}

// ReadContent reads an object of a known size for [Store.Get], and refuses one that is too large.
func ReadContent(r io.Reader, size int64) ([]byte, error) {
	if size < 0 || size > maxObjectBytes {
		return nil, fmt.Errorf("the object has %d bytes, want 0 to %d", size, maxObjectBytes)
	}
	data := make([]byte, size)
	_, err := io.ReadFull(r, data)
	return data, err
}
