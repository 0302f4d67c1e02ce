package process

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
)

// Release is a commit that users run, with the feature level that it knows.
type Release struct {
	Commit string
	Level  int
}

// Releases are those from which upgrades are tested.
var Releases = []Release{
	{"505d02b1f50250c130ec62398027205f9dc371c8", 1},
	{"3ce32969c6e783273514d08707b187037f82ba68", 5},
}

// releaseMu keeps parallel tests from building the same twice.
var releaseMu sync.Mutex

// BuildRelease is the program of a release, built from the clone's history and kept
// in the user's cache. Without that history the test is skipped, and fails if CI=true.
func BuildRelease(t testing.TB, commit string) Build {
	t.Helper()
	if out, err := exec.Command("git", "cat-file", "-e", commit+"^{commit}").CombinedOutput(); err != nil {
		why := fmt.Sprintf("the release %.7s is not in this copy of the sources (%v: %s): use a full clone, or run 'git fetch --unshallow'",
			commit, err, strings.TrimSpace(string(out)))
		if os.Getenv("CI") == "true" {
			t.Fatal(why)
		}
		t.Skip("skipped: " + why)
	}
	cache, err := os.UserCacheDir()
	if err != nil { // a user without a home builds it once per run
		cache = filepath.Dir(binary)
	}
	path := filepath.Join(cache, "anabranch", strings.Join([]string{"release", commit, runtime.Version(), runtime.GOOS, runtime.GOARCH}, "-"))
	releaseMu.Lock()
	defer releaseMu.Unlock()
	if _, err := os.Stat(path); err != nil {
		compileRelease(t, commit, path)
	}
	return Build(path)
}

func compileRelease(t testing.TB, commit, path string) {
	t.Helper()
	run := func(dir, program string, args ...string) string {
		cmd := exec.Command(program, args...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("build release %.7s: %v: %v\n%s", commit, cmd.Args, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	sources := t.TempDir()
	archive, partial := filepath.Join(sources, "sources.tar"), fmt.Sprintf("%s.%d", path, os.Getpid())
	tree := run("", "git", "rev-parse", "--show-toplevel")
	run(tree, "git", "archive", "--output", archive, commit)
	run(sources, "tar", "-xf", archive)
	// The release never calls this library. With the tree's, Pebble is compiled already.
	run(sources, "go", "mod", "edit", "-replace=github.com/DataDog/zstd="+tree+"/state/pebblestate/zstd")
	run(sources, "go", "build", "-pgo=off", "-buildvcs=false", "-ldflags=-s -w", "-o", partial, "./cmd/anabranch")
	if err := os.Rename(partial, path); err != nil {
		t.Fatal(err)
	}
}
