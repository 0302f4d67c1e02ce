// Package s3 keeps objects in a bucket of Amazon S3, or of a server with its API.
//
// It needs the rights to put, get, list and delete objects, and to ask for the bucket's location unless the
// region is set. It uses no multipart uploads, and conditional writes only where the bucket requires them.
// Start at [Open].
package s3

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"
	"github.com/minio/minio-go/v7/pkg/s3utils"
	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors/objectstore"
)

// Store is an [objectstore.Store] under a prefix of a bucket.
type Store struct {
	client *minio.Core
	bucket string
	prefix string // empty, or ends in a slash

	encryption    encrypt.ServerSide // nil: the bucket's default
	isConditional atomic.Bool        // the last accepted write had If-None-Match
}

// Open reads the files that c names. It does not call the server.
func Open(bucket, prefix string, c Config) (*Store, error) {
	if err := errors.Join(s3utils.CheckValidBucketName(bucket), c.Validate()); err != nil {
		return nil, err
	}
	transport, err := c.openTransport()
	if err != nil {
		return nil, err
	}
	return openWithTransport(bucket, prefix, c, transport)
}

func openWithTransport(bucket, prefix string, c Config, transport http.RoundTripper) (*Store, error) {
	client, err := c.openClient(bucket, progressTransport{transport})
	if err != nil {
		return nil, err
	}
	encryption, err := c.buildEncryption()
	if err != nil {
		return nil, err
	}
	prefix = strings.TrimLeft(path.Clean("/"+prefix)+"/", "/")
	return &Store{client: client, bucket: bucket, prefix: prefix, encryption: encryption}, nil
}

// progressTransport reports each successful request. It also sees the empty pages of a listing, which a versioned
// bucket returns while it skips deleted objects.
type progressTransport struct{ inner http.RoundTripper }

func (t progressTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.inner.RoundTrip(request)
	if err == nil && response.StatusCode < http.StatusMultipleChoices {
		objectstore.ReportProgress(request.Context())
	}
	return response, err
}

// CreateBucket creates the store's bucket. Nodes never do, since a mistyped name should be noticed.
func (s *Store) CreateBucket(ctx context.Context) error {
	return s.describeError(s.client.MakeBucket(ctx, s.bucket, minio.MakeBucketOptions{}))
}

// Put implements [objectstore.Store].
//
// Amazon S3 forbids overwrites by a bucket policy that denies every write without If-None-Match. Not every server
// knows that header, so Put sends it only after a denial, and then keeps to the form that was accepted.
func (s *Store) Put(ctx context.Context, name string, data []byte) error {
	isConditional := s.isConditional.Load()
	err := s.sendObject(ctx, name, data, isConditional)
	wrongFormStatus := http.StatusForbidden
	if isConditional {
		wrongFormStatus = http.StatusPreconditionFailed
	}
	if minio.ToErrorResponse(err).StatusCode != wrongFormStatus {
		return s.describeWriteError(err)
	}
	retryErr := s.sendObject(ctx, name, data, !isConditional)
	switch {
	case retryErr == nil:
		s.isConditional.Store(!isConditional)
		return nil
	case retryErr.Error() == err.Error():
		return s.describeWriteError(err)
	}
	return fmt.Errorf("%w; second attempt: %w", s.describeWriteError(err), s.describeError(retryErr))
}

func (s *Store) sendObject(ctx context.Context, name string, data []byte, onlyIfAbsent bool) error {
	// With Content-MD5 every server refuses what was damaged on the way, and a bucket with object lock
	// demands it. A signature over the content would hash it a second time.
	options := minio.PutObjectOptions{DisableContentSha256: true, ServerSideEncryption: s.encryption}
	if onlyIfAbsent {
		options.SetMatchETagExcept("*")
	}
	_, err := s.client.PutObject(ctx, s.bucket, s.prefix+name, bytes.NewReader(data), int64(len(data)),
		computeMD5(data), "", options)
	return err
}

// computeMD5 works in steps of a fraction of a millisecond, between which decisions get the processor.
func computeMD5(data []byte) string {
	sum := md5.New()
	for part := range slices.Chunk(data, 256<<10) {
		sum.Write(part) // never fails
		runtime.Gosched()
	}
	return base64.StdEncoding.EncodeToString(sum.Sum(nil))
}

// Get implements [objectstore.Store].
func (s *Store) Get(ctx context.Context, name string) ([]byte, error) {
	body, info, _, err := s.client.GetObject(ctx, s.bucket, s.prefix+name, minio.GetObjectOptions{})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return nil, objectstore.ErrNotFound
	}
	if err != nil {
		return nil, s.describeError(err)
	}
	defer body.Close() // only read
	return objectstore.ReadContent(body, info.Size)
}

// List implements [objectstore.Store].
func (s *Store) List(ctx context.Context, prefix, after string, limit int) ([]objectstore.Object, error) {
	options := minio.ListObjectsOptions{Prefix: s.prefix + prefix, Recursive: true, MaxKeys: min(limit, 1000), FetchOwner: new(false)}
	// Some servers refuse a start outside the prefix.
	if after != "" && strings.HasPrefix(after, prefix) {
		options.StartAfter = s.prefix + after
	} else if after > prefix {
		return nil, nil
	}
	var page []objectstore.Object
	for info := range s.client.ListObjectsIter(ctx, s.bucket, options) {
		if info.Err != nil {
			return nil, s.describeError(info.Err)
		}
		name := strings.TrimPrefix(info.Key, s.prefix)
		if strings.HasSuffix(info.Key, "/") {
			continue // consoles and copying tools make these to show folders
		}
		if name <= after {
			return nil, fmt.Errorf("bucket %s lists %s after %s: the object store must list objects sorted by name",
				s.bucket, name, after)
		}
		after = name
		page = append(page, objectstore.Object{Name: name, Size: info.Size, Modified: info.LastModified})
		if len(page) == limit {
			break
		}
	}
	return page, ctx.Err() // the library ends a cancelled listing as if it were complete
}

// parallelDeletes lets pruning keep up with the uploads of many groups, even if a deletion takes a second.
const parallelDeletes = 32

// Delete implements [objectstore.Store]. It sends a request for each object, which every server understands.
func (s *Store) Delete(ctx context.Context, names ...string) error {
	var requests errgroup.Group
	requests.SetLimit(parallelDeletes)
	for _, name := range names {
		requests.Go(func() error {
			err := s.client.RemoveObject(ctx, s.bucket, s.prefix+name, minio.RemoveObjectOptions{})
			objectstore.ReportProgress(ctx) // also after a rejection, since the other objects are still tried
			if err != nil && minio.ToErrorResponse(err).Code != minio.NoSuchKey {
				return fmt.Errorf("%s: %w", name, s.describeWriteError(err))
			}
			return nil
		})
	}
	return requests.Wait()
}

// describeWriteError goes by the status class, because each vendor has its own code for a locked object.
func (s *Store) describeWriteError(err error) error {
	status := minio.ToErrorResponse(err).StatusCode
	if status >= http.StatusBadRequest && status < http.StatusInternalServerError {
		return fmt.Errorf("%w: %w", objectstore.ErrRejected, s.describeError(err))
	}
	return s.describeError(err)
}

func (s *Store) describeError(err error) error {
	if err == nil {
		return nil
	}
	if code := minio.ToErrorResponse(err).Code; code != "" {
		return fmt.Errorf("bucket %s: %s: %w", s.bucket, code, err)
	}
	return fmt.Errorf("bucket %s: %w", s.bucket, err)
}
