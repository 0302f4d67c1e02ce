// Package s3 keeps objects in a bucket of Amazon S3, or of a server with its API.
//
// It needs the rights to put, get, list and delete objects, and to ask for the bucket's location unless the
// region is set. It uses neither multipart uploads nor conditional writes. Start at [Open].
package s3

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"anabranch.dev/connectors/objectstore"
)

// Store is an [objectstore.Store] under a prefix of a bucket.
type Store struct {
	client *minio.Core
	bucket string
	prefix string // empty, or ends in a slash
}

// Open reads the files that c names. It does not call the server.
func Open(bucket, prefix string, c Config) (*Store, error) {
	if err := errors.Join(s3utils.CheckValidBucketName(bucket), c.Validate()); err != nil {
		return nil, err
	}
	client, err := c.openClient()
	if err != nil {
		return nil, err
	}
	return &Store{client: client, bucket: bucket, prefix: strings.TrimLeft(path.Clean("/"+prefix)+"/", "/")}, nil
}

// CreateBucket creates the store's bucket. Nodes never do, since a mistyped name should be noticed.
func (s *Store) CreateBucket(ctx context.Context) error {
	return s.describeError(s.client.MakeBucket(ctx, s.bucket, minio.MakeBucketOptions{}))
}

// Put implements [objectstore.Store].
func (s *Store) Put(ctx context.Context, name string, data []byte) error {
	// With Content-MD5 every server refuses what was damaged on the way, and a bucket with object lock
	// demands it. A signature over the content would hash it a second time.
	_, err := s.client.PutObject(ctx, s.bucket, s.prefix+name, bytes.NewReader(data), int64(len(data)),
		computeMD5(data), "", minio.PutObjectOptions{DisableContentSha256: true})
	return s.describeError(err)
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
			return nil, fmt.Errorf("bucket %s lists %s behind %s: it must list in the order of names", s.bucket, name, after)
		}
		after = name
		page = append(page, objectstore.Object{Name: name, Size: info.Size, Modified: info.LastModified})
		if len(page) == limit {
			break
		}
	}
	return page, ctx.Err() // the library ends a cancelled listing as if it were complete
}

// Delete implements [objectstore.Store]. It sends a request for each object, which every server understands.
func (s *Store) Delete(ctx context.Context, names ...string) error {
	for _, name := range names {
		err := s.client.RemoveObject(ctx, s.bucket, s.prefix+name, minio.RemoveObjectOptions{})
		if err != nil && minio.ToErrorResponse(err).Code != minio.NoSuchKey {
			return s.describeError(err)
		}
	}
	return nil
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
