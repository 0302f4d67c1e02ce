package assembly

import (
	"errors"
	"fmt"
	"time"

	"anabranch.dev/connectors/objectstore/location"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/node"
)

// ArchiveConfig says where a cluster's archive is, and how it is kept. Only Store.URL is required.
type ArchiveConfig struct {
	Store      location.Config
	Recipients []string // public keys of age

	// As in node.Archive.
	Retention, SnapshotEvery time.Duration
	SpoolBytes               int64
}

// Validate reports every fault that shows without reading a file. A nil configuration has none.
func (c *ArchiveConfig) Validate() error {
	if c == nil {
		return nil
	}
	if err := errors.Join(c.Store.Validate(), archive.CheckRecipients(c.Recipients)); err != nil {
		return fmt.Errorf("archive: %w", err)
	}
	return nil
}

// Open returns what a reader or writer of a cluster's archive needs. It reads the files of credentials
// and authorities, and does not call the store.
func (c *ArchiveConfig) Open(cluster string, key wire.Key) (archive.Config, error) {
	if err := c.Validate(); err != nil {
		return archive.Config{}, err
	}
	store, err := location.Open(c.Store)
	if err != nil {
		return archive.Config{}, fmt.Errorf("archive: %w", err)
	}
	return archive.Config{Store: store, Cluster: cluster, Key: key.ArchiveKey(), Recipients: c.Recipients}, nil
}

// openForNode returns nil if c is.
func (c *ArchiveConfig) openForNode(cluster string, key wire.Key) (*node.Archive, error) {
	if c == nil {
		return nil, nil
	}
	opened, err := c.Open(cluster, key)
	if err != nil {
		return nil, err
	}
	return &node.Archive{Config: opened, URL: c.Store.URL, Retention: c.Retention, SnapshotEvery: c.SnapshotEvery, SpoolBytes: c.SpoolBytes}, nil
}
