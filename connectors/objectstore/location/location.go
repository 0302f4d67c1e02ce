// Package location opens the store that a URL names. It is apart from the contract, so that only programs
// link the S3 client.
package location

import (
	"cmp"
	"errors"
	"net/url"
	"strings"
	"time"

	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/connectors/objectstore/s3"
)

// Config says where a store is. Only URL is required.
type Config struct {
	// URL is a folder's path, file:///path, or s3://bucket/prefix.
	URL string
	// S3 must be empty for a folder.
	S3 s3.Config
	// Timeout limits each request. Default 30 seconds.
	Timeout time.Duration
}

const defaultTimeout = 30 * time.Second

// Validate reports every fault that shows without reading a file.
func (c Config) Validate() error {
	bucket, _, err := parseURL(c.URL)
	if err == nil && bucket == "" && c.S3 != (s3.Config{}) {
		err = errors.New("the url is a directory, so S3 settings do not apply; remove them or use an s3:// url")
	}
	return errors.Join(err, c.S3.Validate())
}

// Open returns the store without calling it, so that a node can start while the store is away.
func Open(c Config) (objectstore.Store, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	bucket, dir, err := parseURL(c.URL)
	if err != nil {
		return nil, err
	}
	timeout := cmp.Or(c.Timeout, defaultTimeout)
	if bucket == "" {
		return objectstore.WithTimeout(objectstore.NewFolder(dir), timeout), nil
	}
	store, err := s3.Open(bucket, dir, c.S3)
	if err != nil {
		return nil, err
	}
	return objectstore.WithTimeout(store, timeout), nil
}

// parseURL returns no bucket for a folder. Its errors don't quote the URL, which may hold a password.
func parseURL(text string) (bucket, dir string, err error) {
	// A mistyped s3:/bucket must not become a folder on the node's own disk.
	firstPart, _, _ := strings.Cut(text, "/")
	if text != "" && !strings.Contains(firstPart, ":") {
		return "", text, nil
	}
	u, err := url.Parse(text)
	switch {
	case err != nil:
	case u.User != nil || u.RawQuery != "" || u.Fragment != "" || u.Port() != "":
		return "", "", errors.New("the url must not contain credentials, a port or parameters: " +
			"use the separate endpoint and credentials settings")
	case u.Scheme == "file" && u.Host == "" && u.Path != "":
		return "", u.Path, nil
	case u.Scheme == "s3" && u.Host != "":
		return u.Host, u.Path, nil
	}
	return "", "", errors.New("the url must be a directory path, file:///path or s3://bucket/prefix")
}
