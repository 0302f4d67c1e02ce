package assembly

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/internal/lib/stored"
)

// DataDir holds a process's nodes, embedded broker and pseudonym key. It is locked until
// Close.
type DataDir struct {
	Path string
	Key  wire.Key // of pseudonyms
	New  bool     // created by this Open

	cfg  DataDirConfig
	lock *os.File
}

// Errors of opening a data directory.
var (
	// ErrInUse: another process has the directory.
	ErrInUse = errors.New("in use by another process")
	// ErrForeign: the directory holds something else.
	ErrForeign = errors.New("not an Anabranch data directory")
)

// Names in a data directory.
const (
	markerName = "anabranch.json"
	lockName   = "lock"
	keyName    = "pseudonym.key"
	// lostFoundName is in every directory that is the root of an ext4 volume.
	lostFoundName = "lost+found"
)

// DataDirConfig says which directory to open. Path is required.
type DataDirConfig struct {
	Path string
	// Nodes is the number of nodes in it, fixed when it is created.
	// Default 1.
	Nodes int
	// KeyFile holds the pseudonym key. Default: one in the directory, created with it.
	KeyFile string
	// PathSetting and NodesSetting name the flags or keys behind Path and Nodes, for
	// errors. Default --data and --nodes.
	PathSetting, NodesSetting string
	// Restoring opens it for a restore. Until that has finished, other opens fail.
	Restoring bool
}

// marker is the file that identifies a data directory and its layout.
type marker struct {
	Format string `json:"format"`
	Layout int    `json:"layout"`
	Nodes  int    `json:"nodes,omitempty"` // if more than one
}

const (
	markerFormat = "anabranch data directory"
	thisLayout   = 2 // the first that was released
)

var markers = stored.Format{VersionMember: "layout", Version: thisLayout, First: 2}

var errMarker = fmt.Errorf("%w: %s is corrupt or has an unknown format", ErrForeign, markerName)

func readMarker(path string) (m marker, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return m, err
	}
	o, err := stored.ParseObject(text)
	if err != nil || string(o.Get("format")) != `"`+markerFormat+`"` {
		return m, errMarker
	}
	if _, err = markers.Read(text, &m); errors.Is(err, stored.ErrDamaged) {
		return m, errMarker
	}
	return m, err
}

// BrokerDir and SampleFile are the paths for the embedded broker and the sample of dev.
func (d *DataDir) BrokerDir() string  { return filepath.Join(d.Path, "kafka") }
func (d *DataDir) SampleFile() string { return filepath.Join(d.Path, "sample.json") }

// NodeDir returns the directory of the i-th node.
func (d *DataDir) NodeDir(i int) string {
	if d.cfg.Nodes == 1 {
		return filepath.Join(d.Path, "node")
	}
	return filepath.Join(d.Path, fmt.Sprintf("n%d", i+1))
}

// Open opens a data directory, or creates it if the path is missing or empty.
func (c DataDirConfig) Open() (*DataDir, error) {
	c.Nodes = max(c.Nodes, 1)
	if c.PathSetting == "" {
		c.PathSetting, c.NodesSetting = "--data", "--nodes"
	}
	d := &DataDir{Path: c.Path, cfg: c}
	if err := d.open(); err != nil {
		return nil, errors.Join(fmt.Errorf("data directory %s: %w", c.Path, err), d.Close())
	}
	return d, nil
}

// Close releases the lock.
func (d *DataDir) Close() error {
	if d.lock == nil {
		return nil
	}
	err := d.lock.Close() // which releases the lock
	d.lock = nil
	return err
}

func (d *DataDir) open() error {
	if err := raftlog.MakeDir(d.Path); err != nil {
		return stripPath(err)
	}
	// Nothing may be written to a foreign directory.
	if err := d.checkMarker(); err != nil {
		return err
	}
	var err error
	if d.lock, err = os.OpenFile(filepath.Join(d.Path, lockName), os.O_CREATE|os.O_RDWR, 0o600); err != nil {
		return stripPath(err)
	}
	if err := lockFile(d.lock, "stop that process, or specify another directory with "+d.cfg.PathSetting); err != nil {
		return err
	}
	if err := d.checkPartial(); err != nil {
		return err
	}
	if d.New {
		if err := d.writeMarker(); err != nil {
			return err
		}
	}
	// Before restrictAccess: a key that others could read is refused, not silently fixed.
	if err := d.loadKey(); err != nil {
		return err
	}
	return d.restrictAccess()
}

// lockFile locks f without waiting. advice is added to [ErrInUse].
func lockFile(f *os.File, advice string) error {
	switch err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); {
	case errors.Is(err, syscall.EWOULDBLOCK):
		return fmt.Errorf("%w; %s", ErrInUse, advice)
	case err != nil:
		return fmt.Errorf("lock: %w", err)
	}
	return nil
}

// restrictAccess removes the permissions of group and others, which directories created by
// hand or by earlier builds may have.
func (d *DataDir) restrictAccess() error {
	return fs.WalkDir(os.DirFS(d.Path), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if name == lostFoundName && e.IsDir() {
			return fs.SkipDir
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		foreign := int(info.Sys().(*syscall.Stat_t).Uid) != os.Geteuid()
		if foreign && e.IsDir() && name != "." {
			return fs.SkipDir // such as a volume's snapshots, which we may not even read
		}
		if foreign || info.Mode()&fs.ModeSymlink != 0 || info.Mode()&0o077 == 0 {
			return nil
		}
		err = os.Chmod(filepath.Join(d.Path, name), info.Mode()&^0o077)
		if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EROFS) {
			return nil // a mounted volume or secret belongs to the orchestrator
		}
		return err
	})
}

// checkMarker accepts a directory without a marker only if it is empty or its creation was
// interrupted.
func (d *DataDir) checkMarker() error {
	m, err := readMarker(filepath.Join(d.Path, markerName))
	if errors.Is(err, fs.ErrNotExist) {
		d.New = true
		return d.refuseForeignFiles()
	}
	if err != nil {
		return stripPath(err)
	}
	if has := max(m.Nodes, 1); has != d.cfg.Nodes {
		return fmt.Errorf("contains a cluster of %s, not %d: start it with %s %d, or specify another directory with %s",
			formatNodeCount(has), d.cfg.Nodes, d.cfg.NodesSetting, has, d.cfg.PathSetting)
	}
	return nil
}

func formatNodeCount(n int) string {
	if n == 1 {
		return "1 node"
	}
	return fmt.Sprintf("%d nodes", n)
}

func (d *DataDir) refuseForeignFiles() error {
	entries, err := os.ReadDir(d.Path)
	if err != nil {
		return stripPath(err)
	}
	for _, e := range entries {
		if !slices.Contains([]string{lockName, markerName + ".new", partialName, lostFoundName}, e.Name()) {
			return fmt.Errorf("%w: it contains %s; specify an empty or new directory", ErrForeign, e.Name())
		}
	}
	return nil
}

func (d *DataDir) writeMarker() error {
	m := marker{Format: markerFormat, Layout: thisLayout}
	if d.cfg.Nodes > 1 {
		m.Nodes = d.cfg.Nodes
	}
	text, err := markers.Write(m, nil)
	if err != nil {
		return err
	}
	return stripPath(writeFile(filepath.Join(d.Path, markerName), append(text.MarshalCompact(), '\n')))
}

func (d *DataDir) loadKey() error {
	var err error
	if d.cfg.KeyFile != "" {
		d.Key, err = wire.LoadKey(d.cfg.KeyFile)
		return err
	}
	path := filepath.Join(d.Path, keyName)
	// With fsGroup, Kubernetes makes all files of a volume group-writable whenever it mounts it.
	if info, err := os.Lstat(path); err == nil && info.Mode() == 0o660 {
		if err := os.Chmod(path, 0o600); err != nil {
			return err
		}
	}
	if d.Key, err = wire.LoadKey(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if _, err := os.Stat(d.NodeDir(0)); err == nil {
		return fmt.Errorf("%s is missing: identifiers can't be matched to stored customers without this key; "+
			"restore the file from your copy", keyName)
	}
	d.Key, err = wire.CreateKey(path)
	return errors.Join(err, faultdisk.SyncDir(filepath.Dir(path)))
}

// writeFile replaces a file atomically and durably.
func writeFile(path string, text []byte) error {
	if err := stored.WriteFile(faultdisk.OpenFile, path+".new", text, os.O_TRUNC, 0o666); err != nil {
		return err
	}
	return errors.Join(faultdisk.Rename(path+".new", path), faultdisk.SyncDir(filepath.Dir(path)))
}

// stripPath removes the path from a file error, for callers that name it themselves.
func stripPath(err error) error {
	var p *fs.PathError
	if errors.As(err, &p) {
		return fmt.Errorf("%s: %w", p.Op, p.Err)
	}
	return err
}
