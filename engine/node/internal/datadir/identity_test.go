package datadir

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/stored"
	"anabranch.dev/internal/testing/storedtest"
)

// A node's identity that was changed on the disk is not believed, even if it
// still reads well.
func TestIdentityIsChecked(t *testing.T) {
	want := Identity{Format: identityFormat, Cluster: "c", Node: "n1", Shards: 16, Groups: 1, Stage: StageFormed,
		Replicas: []ReplicaRecord{{Generation: 2, Made: true}}}
	d := &Directory{path: t.TempDir()}
	if err := d.loadIdentity(want); err != nil {
		t.Fatal(err)
	}
	if err := (&Directory{path: d.path}).loadIdentity(want); err != nil {
		t.Errorf("identify(sound) = %v", err)
	}
	path := filepath.Join(d.path, IdentityFile)
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	changed := bytes.Replace(b, []byte(`"generation": 2`), []byte(`"generation": 3`), 1)
	if err := os.WriteFile(path, changed, 0o644); err != nil || bytes.Equal(b, changed) {
		t.Fatal(err, "or nothing changed")
	}
	if err := (&Directory{path: d.path}).loadIdentity(want); !errors.Is(err, raftlog.ErrCorrupt) {
		t.Errorf("identify(changed) = %v; want %v", err, raftlog.ErrCorrupt)
	}
}

func TestReleasedIdentity(t *testing.T) {
	id := storedtest.CheckReleased[Identity](t, &identityEncoding, "testdata/node-5.json")
	if id.Node != "n1" || id.Stage != StageFormed || len(id.Replicas) != 1 {
		t.Errorf("identity = %+v; want node n1 of a cluster", id)
	}
}

// A node that goes back from a later build opens its directory, and loses nothing that
// the later one has noted.
func TestIdentityOfLaterBuild(t *testing.T) {
	d := &Directory{path: t.TempDir()}
	id := Identity{Format: identityFormat, Cluster: "c", Node: "n1", Shards: 16, Groups: 1, Stage: StageNew,
		unknownFields: stored.Object{{Name: "zone", Value: []byte(`"north"`)}}}
	path := filepath.Join(d.path, IdentityFile)
	if err := WriteIdentity(path, id); err != nil {
		t.Fatal(err)
	}
	if err := d.loadIdentity(id); err != nil {
		t.Fatal(err)
	}
	if err := d.UpdateIdentity(func(id *Identity) error { id.Level = 1; return nil }); err != nil {
		t.Fatal(err)
	}
	if b, err := os.ReadFile(path); err != nil || !bytes.Contains(b, []byte(`"zone": "north"`)) || !bytes.Contains(b, []byte(`"level": 1`)) {
		t.Errorf("%s = %s, %v; want the zone kept and the level in it", path, b, err)
	}
	id.Format = identityFormat + 1
	if err := WriteIdentity(path, id); err != nil {
		t.Fatal(err)
	}
	if err := d.loadIdentity(id); !errors.Is(err, stored.ErrNewer) || errors.Is(err, raftlog.ErrCorrupt) || !strings.Contains(err.Error(), "use the build that wrote it") {
		t.Errorf("identify(later format) = %v; want what to do, and no word of damage", err)
	}
}
