package acceptance

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/objectstore"
	storelocation "anabranch.dev/connectors/objectstore/location"
	"anabranch.dev/internal/testing/minioserver"
	"anabranch.dev/internal/testing/process"
)

// wantNoBackup wants a restore refused with a text, and nothing left of it.
func wantNoBackup(t *testing.T, want, config string, flags ...string) {
	t.Helper()
	parent := t.TempDir()
	p := process.Start(t, append([]string{"archive", "restore", filepath.Join(parent, "restored"), "--config", config}, flags...)...)
	if code := p.AwaitExit(); code != 1 || !strings.Contains(p.Stderr(), want) {
		t.Errorf("archive restore %v = %d; want 1 and %q", flags, code, want)
	}
	t.Log(p.Stderr())
	if left, err := os.ReadDir(parent); err != nil || len(left) > 0 {
		t.Errorf("the refused restore has left %v, %v", left, err)
	}
}

func TestArchiveRefusals(t *testing.T) {
	t.Parallel()
	server := minioserver.Start(t)
	server.EnableVersioning()
	identity, recipient := createAgeIdentity(t)
	n := &archivingNode{t: t, name: "dev", broker: startApache(t).address(), key: newKey(t), archive: describeBucket(server, "shop", recipient)}
	makeTopics(t, n.broker)
	n.writeConfig()
	n.startIncarnation(1)
	early := formatNow()
	for _, id := range []string{"1", "2", "3", "4"} { // each in a piece of its own
		now := time.Now()
		n.Submit(order(id, 1))
		n.Submit(envelope("subject.erased", id) + `"identifiers":[{"type":"loyalty","value":"` + id + `"}]}`)
		awaitArchived(t, n.config, 1, now)
	}
	n.awaitVerified("--identity", identity)
	n.stopInOrder()
	store, err := storelocation.Open(server.Location("shop"))
	if err != nil {
		t.Fatal(err)
	}
	verify := []string{"archive", "verify", "--config", n.config, "--identity", identity}

	pieces := slices.DeleteFunc(listObjectNames(t, store, "log/"), func(name string) bool { return !strings.Contains(name, "/000/") })
	middle, erasure := pieces[len(pieces)-2], listObjectNames(t, store, "erasures/")[0]
	for kind, name := range map[string]string{
		"root": "anabranch-archive", "head": listObjectNames(t, store, "heads/")[0], "manifest": listObjectNames(t, store, "snapshots/")[0],
		"chunk": listObjectNames(t, store, "chunks/")[0], "erasure": erasure, "piece": middle, "last piece": pieces[len(pieces)-1],
	} {
		t.Run("flipped bit in "+kind, func(t *testing.T) {
			object := removeObject(t, store, name)
			object[len(object)/2] ^= 1
			if err := store.Put(t.Context(), name, object); err != nil {
				t.Fatal(err)
			}
			wantNoBackup(t, name+": the archive is corrupt", n.config, "--identity", identity)
			wantNoBackup(t, name+": the archive is corrupt", n.config, "--identity", identity, "--skip-damage")
			wantOutput(t, 3, name, verify...)
		})
		t.Run("missing "+kind, func(t *testing.T) {
			removeObject(t, store, name)
			want, code := "a part of the archive is missing", 3
			if kind == "manifest" {
				want, code = "no restorable data", 1
			}
			wantNoBackup(t, want, n.config, "--identity", identity)
			wantOutput(t, code, want, verify...)
		})
	}
	t.Run("damage is skipped only on request", func(t *testing.T) {
		flags := []string{"--identity", identity, "--to", early}
		whole := restoreFromArchive(t, n.config, flags...)
		removeObject(t, store, middle)
		mustRun(t, 3, "archive", "list", "--config", n.config)
		wantNoBackup(t, "--skip-damage", n.config, flags...)
		removeObject(t, store, erasure)
		rest := restoreFromArchive(t, n.config, append(flags, "--skip-damage")...)
		rest.wantWarning(t, "no log segment has entries")
		rest.wantWarning(t, "the API commands in those entries are lost")
		rest.wantWarning(t, "erasure objects")
		if rest.Later["commands"] == 0 || rest.Later["erasures"] < whole.Later["erasures"]-1 {
			t.Errorf("restore with damage = %v; want the rest of %v", rest.Later, whole.Later)
		}
	})
	t.Run("wrong key", func(t *testing.T) {
		other := *n
		other.key = newKey(t)
		wantNoBackup(t, "another pseudonym key", other.writeConfig(), "--identity", identity)
		wantNoBackup(t, "no age identity was given", n.config)
		wrong, _ := createAgeIdentity(t)
		wantNoBackup(t, "encrypted for another age identity", n.config, "--identity", wrong)
	})
	t.Run("another cluster", func(t *testing.T) {
		renamed := *n
		renamed.name = "staging"
		wantNoBackup(t, `another cluster: its cluster name is "dev"`, renamed.writeConfig(), "--identity", identity)

		// This one has the same name and key, and a Kafka of its own.
		twin := startArchivingNode(t, n.key, describeBucket(server, "twin", recipient))
		twin.archive = n.archive
		wantNoBackup(t, "another cluster: this Kafka has none of the topics", twin.writeConfig(), "--identity", identity)
		twin.Submit(order("1", 1))
		twin.stopInOrder()
		wantNoBackup(t, "another cluster: the archived cluster dev has the origin", twin.config, "--identity", identity)
		restoreFromArchive(t, twin.config, "--identity", identity, "--no-kafka").wantWarning(t, "Kafka was not checked")
	})
	t.Run("time in no range", func(t *testing.T) {
		wantNoBackup(t, "no restorable data for 2020-01-01T00:00:00Z; it covers only", n.config, "--identity", identity, "--to", "2020-01-01T00:00:00Z")
		restoreFromArchive(t, n.config, "--identity", identity, "--to", formatNow()).wantWarning(t, "the restore stops at the end")
	})
	wantOutput(t, 0, "nothing is off", verify...)
}

func listObjectNames(t *testing.T, store objectstore.Store, prefix string) (names []string) {
	t.Helper()
	for object, err := range objectstore.Walk(t.Context(), store, prefix, "") {
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, object.Name)
	}
	return names
}

// removeObject deletes an object until the test ends, and returns a copy.
func removeObject(t *testing.T, store objectstore.Store, name string) []byte {
	t.Helper()
	object, err := store.Get(t.Context(), name)
	if err == nil {
		err = store.Delete(t.Context(), name)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := store.Put(context.Background(), name, object); err != nil {
			t.Error(err)
		}
	})
	return slices.Clone(object)
}
