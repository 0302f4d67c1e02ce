package nodeconfig

import (
	"errors"
	"time"

	"anabranch.dev/connectors/objectstore/location"
	"anabranch.dev/connectors/objectstore/s3"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/archive"
	"anabranch.dev/internal/app/assembly"
)

// OpenArchive returns what [archive.OpenReader] needs, apart from age's identities. It does not call the store.
func (f *File) OpenArchive(key wire.Key) (archive.Config, error) {
	cfg := f.ArchiveConfig()
	if cfg == nil {
		return archive.Config{}, errors.New("the configuration has no archive.url; see docs/operate/archive.md")
	}
	return cfg.Open(f.Settings.Cluster.Name, key)
}

// ArchiveConfig returns nil if no archive is configured.
func (f *File) ArchiveConfig() *assembly.ArchiveConfig {
	a := f.Settings.Archive
	if a.URL == "" {
		return nil
	}
	bucket := s3.Config{Endpoint: a.S3.Endpoint, Region: a.S3.Region, CAFile: a.S3.CAFile,
		CredentialsFile: a.S3.CredentialsFile, UseRole: a.S3.Login == "role",
		Addressing: a.S3.Addressing, Encryption: a.S3.Encryption, KMSKeyID: a.S3.KMSKeyID}
	return &assembly.ArchiveConfig{
		Store: location.Config{URL: a.URL, S3: bucket}, Recipients: a.Recipients,
		Retention: time.Duration(a.RetentionDays) * 24 * time.Hour, SnapshotEvery: a.SnapshotEvery, SpoolBytes: a.Spool,
	}
}
