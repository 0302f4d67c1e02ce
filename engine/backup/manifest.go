package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"anabranch.dev/internal/lib/stored"
)

// Manifest is the content of manifest.json: the cluster that was saved, and every file of the
// snapshot with its checksum. Its JSON is a released format.
type Manifest struct {
	Format       string    `json:"format"`
	Version      int       `json:"version"`
	Taken        time.Time `json:"taken"` // wall time of whoever saved it
	Program      string    `json:"program"`
	Cluster      string    `json:"cluster"`
	Incarnation  uint64    `json:"incarnation"`
	Topology     string    `json:"topology"`
	FeatureLevel int       `json:"feature_level"`
	Shards       int       `json:"shards"`
	Clock        string    `json:"clock"`
	Lateness     string    `json:"lateness"`
	Fingerprint  string    `json:"fingerprint"`      // of the pseudonym key
	Origin       string    `json:"origin,omitempty"` // tells the cluster from others of its name
	Groups       []Group   `json:"groups"`
	ID           string    `json:"id,omitempty"`  // of the snapshot, which the MAC's key is derived for
	MAC          string    `json:"mac,omitempty"` // HMAC-SHA-256 of the manifest without mac and sum
	Sum          string    `json:"sum"`           // SHA-256 of the manifest with an empty sum

	text stored.Object // as it was read
}

const (
	manifestName = "manifest.json"
	formatName   = "anabranch snapshot"
	formatNumber = 4
	// partialSuffix ends a folder's name while it is being written.
	partialSuffix = ".partial"
)

// ErrNoSnapshot means that the folder does not hold an Anabranch snapshot.
var ErrNoSnapshot = errors.New("no snapshot")

// ErrDamaged means that the folder has changed since it was written.
var ErrDamaged = errors.New("snapshot is corrupt")

// Group is one group's state.
type Group struct {
	Group   int       `json:"group"`
	Index   uint64    `json:"index"`
	Term    uint64    `json:"term"`
	LogTime time.Time `json:"log_time"`
	Files   []File    `json:"files"` // in the order of names
}

// File is one file of a group's state.
type File struct {
	Name   string `json:"name"`
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
}

// Bytes is the size of all files.
func (m *Manifest) Bytes() (n int64) {
	for _, g := range m.Groups {
		for _, f := range g.Files {
			n += f.Size
		}
	}
	return n
}

// GroupDir is where a group's files are.
func GroupDir(dir string, group int) string {
	return filepath.Join(dir, fmt.Sprintf("group-%d", group))
}

// manifestEncoding is the stored format of a manifest. The checksum covers the text with an empty
// sum.
var manifestEncoding = stored.Format{VersionMember: "version", Version: formatNumber, First: 4, ChecksumMember: "sum", Sum: func(o stored.Object) (any, error) {
	sum := sha256.Sum256(bytes.TrimSuffix(o.WithMember("sum", []byte(`""`)).MarshalIndent(), []byte("\n")))
	return hex.EncodeToString(sum[:]), nil
}}

// encodeWithSum fills in the checksum and writes the manifest as text.
func (m *Manifest) encodeWithSum() ([]byte, error) {
	o, err := manifestEncoding.Write(m, nil)
	if err != nil {
		return nil, err
	}
	return o.MarshalIndent(), json.Unmarshal(o.Get("sum"), &m.Sum)
}

// ReadManifest reads a folder's manifest, which must be in canonical form.
func ReadManifest(dir string) (*Manifest, error) {
	path := filepath.Join(dir, manifestName)
	text, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w: there is no %s", dir, ErrNoSnapshot, manifestName)
	}
	if err != nil {
		return nil, err
	}
	o, err := stored.ParseObject(text)
	if err == nil && string(o.Get("format")) != `"`+formatName+`"` {
		return nil, fmt.Errorf("%s: %w: the file is not an Anabranch manifest", path, ErrNoSnapshot)
	}
	m := &Manifest{text: o}
	if err == nil {
		_, err = manifestEncoding.Read(text, m)
	}
	if err == nil {
		err = o.VerifyText(text)
	}
	if errors.Is(err, stored.ErrDamaged) {
		return nil, fmt.Errorf("%s: %w: %w", path, ErrDamaged, err)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if err := m.checkFiles(); err != nil {
		return nil, fmt.Errorf("%s: %w: %w", path, ErrDamaged, err)
	}
	return m, nil
}

var fileName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,254}$`)

// checkFiles validates the list of files. It is untrusted, and its names become paths.
func (m *Manifest) checkFiles() error {
	for i, g := range m.Groups {
		if g.Group != i {
			return fmt.Errorf("group %d is listed as number %d, "+
				"but the manifest must list all groups in order from 0", g.Group, i)
		}
		for k, f := range g.Files {
			switch {
			case !fileName.MatchString(f.Name):
				return fmt.Errorf("%q is not a valid file name", f.Name)
			case f.Size < 0:
				return fmt.Errorf("%s has %d bytes", f.Name, f.Size)
			case k > 0 && f.Name <= g.Files[k-1].Name:
				return fmt.Errorf("the files of group %d are not sorted, or a file is listed twice", i)
			}
		}
	}
	return nil
}

// Target describes the cluster that a snapshot is to be restored into.
type Target struct {
	Cluster, Topology  string
	FeatureLevel       int
	Shards, Groups     int
	Clock, Fingerprint string
	Lateness           time.Duration
	Incarnation        uint64 // 0: the next one
}

// CheckTarget checks that the snapshot can be restored into t, and returns the new incarnation. The
// error lists every difference.
func (m *Manifest) CheckTarget(t Target) (incarnation uint64, err error) {
	var differs []string
	check := func(what string, has, asked any) {
		if has != asked {
			differs = append(differs, fmt.Sprintf("%s is %v in the snapshot, not %v", what, has, asked))
		}
	}
	check("cluster.name", m.Cluster, t.Cluster)
	check("topology", m.Topology, t.Topology)
	check("cluster.shards", m.Shards, t.Shards)
	check("cluster.groups", len(m.Groups), t.Groups)
	check("cluster.clock", m.Clock, t.Clock)
	check("kafka.lateness", m.Lateness, t.Lateness.String())
	check("pseudonym key's fingerprint", m.Fingerprint, t.Fingerprint)
	if m.FeatureLevel > t.FeatureLevel {
		differs = append(differs, fmt.Sprintf("feature level is %d in the snapshot, "+
			"but this build supports only up to %d", m.FeatureLevel, t.FeatureLevel))
	}
	if t.Incarnation != 0 && t.Incarnation <= m.Incarnation {
		differs = append(differs, fmt.Sprintf("incarnation is %d in the snapshot, "+
			"so the new incarnation must be higher, not %d", m.Incarnation, t.Incarnation))
	}
	if len(differs) > 0 {
		return 0, fmt.Errorf("the snapshot is incompatible with this node: %s", strings.Join(differs, "; "))
	}
	return max(t.Incarnation, m.Incarnation+1), nil
}
