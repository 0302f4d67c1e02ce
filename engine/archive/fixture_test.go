package archive

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/state"
)

var writeFixture = flag.Bool("write-fixture", false, "write the fixture of this build's version of the format, unless it exists")

// The fixture is the archive of writeStory. Once its version is released, it is never written again.
func TestFixtureOfVersion1(t *testing.T) {
	if *writeFixture {
		saveFixture(t, fmt.Sprint("testdata/version-", Version))
	}
	identity, err := os.ReadFile("testdata/version-1/identity.txt")
	check(t, err)
	for kind, identities := range map[string]string{"plain": "", "encrypted": string(identity)} {
		c := newCluster(t).writeStory()
		want, wantSnapshot := c.wantRestorable(c.now), c.wantNoFaults().Ranges[0].Snapshots[0]
		if len(want.digests) != 6 || want.digests[0] != (Digest{4, state.Digest{Hi: 7, Lo: 4}}) || want.erasures[2].Event.ID != "person-c" {
			t.Fatalf("the story has digests %v and erasures %v", want.digests, want.erasures)
		}
		dir := t.TempDir()
		check(t, os.CopyFS(dir, os.DirFS("testdata/version-1/"+kind)))
		c.config.Store, c.config.Identities = objectstore.NewFolder(dir), identities
		if got := c.wantRestorable(c.now); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: read %+v; want %+v", kind, got, want)
		}
		catalog := c.wantNoFaults()
		snapshot := catalog.Ranges[0].Snapshots[0]
		wantSnapshot.Uploaded = snapshot.Uploaded // depends on the compressor
		if kind == "plain" && !reflect.DeepEqual(snapshot, wantSnapshot) {
			t.Errorf("manifest = %+v; want %+v", snapshot, wantSnapshot)
		}
		if got, want := catalog.Timelines[0].Logs[1].head, c.shippers[1].written; got != want {
			t.Errorf("%s: head = %+v; want %+v", kind, got, want)
		}

		// This build goes on where the other has stopped.
		c.startNode("ORIGIN", 1)
		c.commitAndShip(interval)
		c.wantRestorable(c.now)
	}
}

func saveFixture(t *testing.T, dir string) {
	check(t, os.Mkdir(dir, 0o755))
	inFolder := func(kind string) func(*Config) {
		return func(c *Config) { c.Store = objectstore.NewFolder(filepath.Join(dir, kind)) }
	}
	newCluster(t, inFolder("plain")).writeStory()
	c := newCluster(t, inFolder("encrypted"), withEncryption(t)).writeStory()
	text := "# This key opens only the fixture beside it.\n" + c.config.Identities + "\n"
	check(t, os.WriteFile(filepath.Join(dir, "identity.txt"), []byte(text), 0o644))
}
