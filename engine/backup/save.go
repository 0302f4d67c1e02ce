package backup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/stored"
)

// Saver downloads a snapshot of a running cluster into a new folder. Dir and From are
// required.
type Saver struct {
	Dir  string // the folder; it must not exist
	From connectors.Snapshots
	// Now gives the time to record in the manifest. Default time.Now.
	Now func() time.Time
	// Progress receives the bytes written and the total. May be nil.
	Progress func(done, total int64)
}

// Save takes a snapshot and writes its folder.
func (s Saver) Save(ctx context.Context) (m *Manifest, err error) {
	s.Dir = filepath.Clean(s.Dir) // a trailing slash would put the partial folder inside
	if s.Now == nil {
		s.Now = time.Now
	}
	if s.Progress == nil {
		s.Progress = func(int64, int64) {}
	}
	if _, err := os.Stat(s.Dir); !errors.Is(err, os.ErrNotExist) {
		return nil, errors.Join(fmt.Errorf("%s already exists: specify a new directory", s.Dir), err)
	}
	taken := s.Now()
	cut, err := s.From.TakeSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	defer func() {
		// A node that is down can't drop its copy now; unused copies expire.
		if dropped := s.From.DropSnapshot(context.WithoutCancel(ctx), cut.ID); err != nil {
			err = errors.Join(err, dropped)
		}
	}()
	described, err := s.From.DescribeSnapshot(ctx, cut.ID)
	if err != nil {
		return nil, err
	}
	m = manifestOf(&described, taken)
	m.Fingerprint = cut.Fingerprint // of the node that derived the key
	if err := m.checkFiles(); err != nil {
		return nil, fmt.Errorf("the node's response: %w", err)
	}
	if err := s.writeFolder(ctx, &cut, m); err != nil {
		return nil, errors.Join(err, os.RemoveAll(s.Dir+partialSuffix))
	}
	return m, nil
}

func manifestOf(c *connectors.Snapshot, taken time.Time) *Manifest {
	m := &Manifest{Format: formatName, Version: formatNumber, Taken: taken.UTC().Truncate(time.Second), Program: c.Version,
		Cluster: c.Cluster, Incarnation: c.Incarnation, Topology: c.Topology, FeatureLevel: c.FeatureLevel, Shards: c.Shards,
		Clock: c.Clock, Lateness: c.Lateness.String(), Fingerprint: c.Fingerprint, Origin: c.Origin}
	for _, p := range c.Parts {
		g := Group{Group: p.Group, Index: p.Index, Term: p.Term, LogTime: p.LogTime.Wall()}
		for _, f := range p.Files {
			g.Files = append(g.Files, File{Name: f.Name, Size: f.Size})
		}
		m.Groups = append(m.Groups, g)
	}
	return m
}

// writeFolder writes the folder under a temporary name, then renames it.
func (s *Saver) writeFolder(ctx context.Context, c *connectors.Snapshot, m *Manifest) error {
	dir := s.Dir + partialSuffix
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	total, done := m.Bytes(), int64(0)
	for _, g := range m.Groups {
		groupDir := GroupDir(dir, g.Group)
		if err := os.MkdirAll(groupDir, 0o700); err != nil {
			return err
		}
		for i, f := range g.Files {
			sum, err := s.fetchFile(ctx, c.ID, g.Group, f, groupDir, func(n int) { done += int64(n); s.Progress(done, total) })
			if err != nil {
				return fmt.Errorf("group %d: %s: %w", g.Group, f.Name, err)
			}
			g.Files[i].SHA256 = sum
		}
		if err := faultdisk.SyncDir(groupDir); err != nil {
			return err
		}
	}
	if m.FeatureLevel >= feature.BackupMAC && len(c.ManifestKey) > 0 {
		if err := m.setMAC(c.ID, c.ManifestKey); err != nil {
			return err
		}
	}
	text, err := m.encodeWithSum()
	if err != nil {
		return err
	}
	err = stored.WriteFile(os.OpenFile, filepath.Join(dir, manifestName), text, os.O_EXCL, 0o600)
	if err := errors.Join(err, faultdisk.SyncDir(dir)); err != nil {
		return err
	}
	return errors.Join(os.Rename(dir, s.Dir), faultdisk.SyncDir(filepath.Dir(s.Dir)))
}

// fetchFile writes one file, and returns its checksum.
func (s *Saver) fetchFile(ctx context.Context, id string, group int, f File, dir string, more func(n int)) (sum string, err error) {
	file, err := createFile(filepath.Join(dir, f.Name))
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	h := sha256.New()
	for at := int64(0); at < f.Size; {
		b, err := s.From.ReadSnapshot(ctx, id, group, f.Name, at)
		if err != nil {
			return "", err
		}
		if len(b) == 0 || at+int64(len(b)) > f.Size {
			return "", fmt.Errorf("the download does not match the file size that the node reported: "+
				"received %d bytes at offset %d of a file of %d bytes; save the snapshot again", len(b), at, f.Size)
		}
		h.Write(b) // never fails
		if _, err := file.Write(b); err != nil {
			return "", err
		}
		at += int64(len(b))
		more(len(b))
	}
	return hex.EncodeToString(h.Sum(nil)), file.Sync()
}

func createFile(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
}
