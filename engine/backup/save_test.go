package backup

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
)

// source has a snapshot of two groups.
type source struct {
	files   map[string][]byte
	fail    error // of the second read
	reads   int
	dropped []string
}

func newSource() *source {
	return &source{files: map[string][]byte{"000001.sst": bytes.Repeat([]byte("rows"), 100_000), "MANIFEST-000002": []byte("list"), "empty": nil}}
}

func (s *source) TakeSnapshot(context.Context) (connectors.Snapshot, error) {
	return connectors.Snapshot{ID: "s1", Cluster: "retail", Incarnation: 4, Topology: "retail", FeatureLevel: 1, Version: "test", Shards: 256, Groups: 2,
		Clock: "wall", Lateness: 10 * time.Second, Fingerprint: "f1",
		Parts: []connectors.SnapshotPart{{Group: 0, Node: "n1", Index: 100, Term: 3, LogTime: 1}, {Group: 1, Node: "n2", Index: 7, Term: 2, LogTime: 2}}}, nil
}

func (s *source) DescribeSnapshot(ctx context.Context, _ string) (connectors.Snapshot, error) {
	c, err := s.TakeSnapshot(ctx)
	for i := range c.Parts {
		for _, name := range []string{"000001.sst", "MANIFEST-000002", "empty"} {
			c.Parts[i].Files = append(c.Parts[i].Files, connectors.SnapshotFile{Name: name, Size: int64(len(s.files[name]))})
		}
	}
	return c, err
}

func (s *source) ReadSnapshot(_ context.Context, _ string, _ int, file string, offset int64) ([]byte, error) {
	if s.reads++; s.reads == 2 && s.fail != nil {
		return nil, s.fail
	}
	rest := s.files[file][offset:]
	return rest[:min(len(rest), 150_000)], nil
}

func (s *source) DropSnapshot(_ context.Context, id string) error {
	s.dropped = append(s.dropped, id)
	return nil
}

func save(t *testing.T, from *source) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "monday")
	if _, err := (Saver{Dir: dir, From: from}).Save(t.Context()); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestSave(t *testing.T) {
	from := newSource()
	dir := save(t, from)
	m, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if m.Cluster != "retail" || m.Incarnation != 4 || len(m.Groups) != 2 || m.Groups[1].Index != 7 || len(m.Groups[0].Files) != 3 || m.Bytes() != 2*400_004 {
		t.Errorf("manifest = %+v; want what the cluster said", m)
	}
	if !slices.Equal(from.dropped, []string{"s1"}) {
		t.Errorf("dropped on the nodes: %v; want s1", from.dropped)
	}
	if _, err := (Saver{Dir: dir, From: from}).Save(t.Context()); err == nil || !strings.Contains(err.Error(), "already exists") {
		t.Errorf("Save over a snapshot = %v; want it refused", err)
	}
	if _, err := (Saver{Dir: filepath.Dir(dir) + "/tuesday/", From: from}).Save(t.Context()); err != nil {
		t.Errorf("Save into a folder named with a slash behind it = %v", err)
	}
}

// A save that fails leaves nothing that looks like a snapshot.
func TestSaveThatFails(t *testing.T) {
	from := newSource()
	from.fail = errors.New("node is gone")
	parent := t.TempDir()
	if _, err := (Saver{Dir: filepath.Join(parent, "monday"), From: from}).Save(t.Context()); !errors.Is(err, from.fail) || !strings.Contains(err.Error(), "000001.sst") {
		t.Errorf("Save = %v; want the file and why", err)
	}
	if left, err := os.ReadDir(parent); err != nil || len(left) != 0 {
		t.Errorf("left: %v, %v; want nothing", left, err)
	}
	if len(from.dropped) != 1 {
		t.Error("the nodes keep the snapshot")
	}
}

func edit(dir, old, next string) error {
	path := filepath.Join(dir, manifestName)
	b, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if !bytes.Contains(b, []byte(old)) {
		return errors.New("nothing to edit")
	}
	return os.WriteFile(path, bytes.Replace(b, []byte(old), []byte(next), 1), 0o644)
}

// listing is a node that answers with these files.
type listing struct {
	*source
	list []connectors.SnapshotFile
}

func (l listing) DescribeSnapshot(ctx context.Context, id string) (connectors.Snapshot, error) {
	s, err := l.source.DescribeSnapshot(ctx, id)
	s.Parts[1].Files = l.list
	return s, err
}

func TestSaveChecksFileNames(t *testing.T) {
	for _, list := range [][]connectors.SnapshotFile{
		{{Name: "../../outside"}}, {{Name: "../manifest.json"}}, {{Name: "/rooted"}}, {{Name: `a\b`}}, {{Name: "line\nbreak"}},
		{{Name: ".."}}, {{Name: ""}}, {{Name: "twice"}, {Name: "twice"}}, {{Name: "negative", Size: -1}},
	} {
		parent, from := t.TempDir(), listing{newSource(), list}
		_, err := Saver{Dir: filepath.Join(parent, "monday"), From: from}.Save(t.Context())
		left, _ := os.ReadDir(parent)
		if err == nil || len(left) > 0 || len(from.dropped) != 1 {
			t.Errorf("Save of %+v = %v, left %v, dropped %v; want it refused, with nothing left", list, err, left, from.dropped)
		}
	}
}
