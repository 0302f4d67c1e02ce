package process

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"anabranch.dev/internal/testing/tier"
)

// binary is the program under test, built once by Main.
var binary string

// otherProgram is a program to test instead of every build of this tree, such as a
// release that a new test should fail on. It must be built with the tag faults.
var otherProgram = os.Getenv(programEnv)

const programEnv = "ANABRANCH_PROGRAM"

// Main builds the program and runs the tests of a package. For TestMain.
func Main(m *testing.M) int {
	if binary = otherProgram; binary != "" {
		return m.Run()
	}
	dir, err := os.MkdirTemp("", "anabranch-test-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() { _ = os.RemoveAll(dir) }()
	binary = filepath.Join(dir, "anabranch")
	if err := buildProgram(binary, ""); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return m.Run()
}

// buildProgram builds this tree's program with tags.
//
// Go caches compiled packages but links anew, for seconds, unless the output is there and up to date. So the
// last program is kept in the user's cache and put at path first. Go checks it, and replaces it if anything has changed.
func buildProgram(path, tags string) error {
	kept, errKeep := makeKeptPath(path)
	if errKeep == nil {
		errKeep = shareFile(kept, path)
	}
	out, err := exec.Command("go", "build", "-pgo=off", "-buildvcs=false", "-ldflags=-s -w", "-tags", tags, "-o", path, "anabranch.dev/cmd/anabranch").CombinedOutput()
	if err != nil {
		return fmt.Errorf("build the program with tags %q: %w\n%s", tags, err, out)
	}
	if errKeep == nil {
		errKeep = shareFile(path, kept)
	}
	if errKeep != nil { // this only costs time, so it fails no test
		fmt.Fprintln(os.Stderr, "the program is linked anew for each package:", errKeep)
	}
	return nil
}

// makeKeptPath returns where the last build of a program is kept, and creates that folder.
func makeKeptPath(program string) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "anabranch")
	return filepath.Join(dir, "last-"+filepath.Base(program)), os.MkdirAll(dir, 0o755)
}

// shareFile gives a file a second name, in place of any other file of that name.
func shareFile(file, name string) error {
	if err := os.Remove(name); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	err := os.Link(file, name)
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, os.ErrExist) {
		return nil // nothing is kept yet, or another test process was faster
	}
	return err
}

// Program is the path of the program under test.
func Program() string { return binary }

// ProgramSetting is the environment setting with which another test binary uses this program instead of building it.
func ProgramSetting() string { return programEnv + "=" + binary }

// Build is the path of a variant of the program under test: one with build tags, or a release.
type Build string

// builds caches variants by their tags. They share the temporary directory of the
// program under test.
var builds struct {
	mu   sync.Mutex // guards made
	made map[string]Build
}

// NewBuild builds the program with tags, once per test binary.
func NewBuild(t testing.TB, tags string) Build {
	t.Helper()
	if otherProgram != "" {
		return Build(binary)
	}
	builds.mu.Lock()
	defer builds.mu.Unlock()
	if b, ok := builds.made[tags]; ok {
		return b
	}
	path := binary + "-" + strings.ReplaceAll(tags, " ", "-")
	if err := buildProgram(path, tags); err != nil {
		t.Fatal(err)
	}
	if builds.made == nil {
		builds.made = map[string]Build{}
	}
	builds.made[tags] = Build(path)
	return Build(path)
}

// Start is [Start] of this build.
func (b Build) Start(t testing.TB, args ...string) *Process {
	t.Helper()
	return startProgram(t, string(b), nil, args...)
}

// StartServe is [StartServe] of this build.
func (b Build) StartServe(t testing.TB, config string, args ...string) *Node {
	t.Helper()
	p := startProgram(t, string(b), listServeEnv(), append([]string{"serve", "--config", config}, args...)...)
	return newNode(p, p.AwaitOutput(servingPattern))
}

// listServeEnv gives a node about its default memory limit. Setting that keeps it from touching 512 MiB
// in advance, which costs each of a test's nodes a second. The long tests run nodes as in production.
func listServeEnv() []string {
	if tier.IsFull() {
		return nil
	}
	return []string{"GOMEMLIMIT=4GiB"}
}

// StartFaulty is [Build.StartServe] for a build with the tag faults, with folder on a
// disk that [InjectFaults] controls.
func (b Build) StartFaulty(t testing.TB, folder, config string) *Node {
	t.Helper()
	p := startProgram(t, string(b), append(listServeEnv(), "ANABRANCH_FAULTS="+folder), "serve", "--config", config)
	return newNode(p, p.AwaitOutput(servingPattern))
}

// InjectFaults replaces the faults of the process that has folder on a faulty disk.
// Package faultdisk defines the JSON.
func InjectFaults(t testing.TB, folder, orders string) {
	t.Helper()
	path := folder + ".orders"
	// Rename, because the process may read it at any moment.
	if err := errors.Join(os.WriteFile(path+".new", []byte(orders), 0o600), os.Rename(path+".new", path)); err != nil {
		t.Fatal(err)
	}
}

// Release is a version that users run, with its commit and the feature level that it knows.
type Release struct {
	Version string
	Commit  string
	Level   int
}

// Releases are those from which upgrades are tested.
var Releases = []Release{
	{"0.1.0", "505d02b1f50250c130ec62398027205f9dc371c8", 1},
	{"0.2.0", "3ce32969c6e783273514d08707b187037f82ba68", 5},
	{"0.3.0", "6cc980853ff169712a167bd7e47f8b2698a91740", 6},
	{"0.4.0", "e05df7b8c33b63ed88a1492d109b8be7f9e0406c", 7},
}

// releaseMu keeps parallel tests from building the same twice.
var releaseMu sync.Mutex

// BuildRelease is the program of a release, built from the clone's history and kept
// in the user's cache. That history is a tool in the sense of [tier.RequireTool].
func BuildRelease(t testing.TB, release Release) Build {
	t.Helper()
	tier.RequireTool(t, "the history of release "+release.Version, func() error {
		out, err := exec.Command("git", "cat-file", "-e", release.Commit+"^{commit}").CombinedOutput()
		if err != nil {
			return fmt.Errorf("%w: %s: use a full clone, or run 'git fetch --unshallow'", err, strings.TrimSpace(string(out)))
		}
		return nil
	})
	cache, err := os.UserCacheDir()
	if err != nil { // a user without a home builds it once per run
		cache = filepath.Dir(binary)
	}
	path := filepath.Join(cache, "anabranch", strings.Join([]string{"release", release.Commit, runtime.Version(), runtime.GOOS, runtime.GOARCH}, "-"))
	releaseMu.Lock()
	defer releaseMu.Unlock()
	if _, err := os.Stat(path); err != nil {
		compileRelease(t, release, path)
	}
	return Build(path)
}

func compileRelease(t testing.TB, release Release, path string) {
	t.Helper()
	run := func(dir, program string, args ...string) string {
		cmd := exec.Command(program, args...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("build release %s: %v: %v\n%s", release.Version, cmd.Args, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	sources := t.TempDir()
	archive, partial := filepath.Join(sources, "sources.tar"), fmt.Sprintf("%s.%d", path, os.Getpid())
	tree := run("", "git", "rev-parse", "--show-toplevel")
	run(tree, "git", "archive", "--output", archive, release.Commit)
	run(sources, "tar", "-xf", archive)
	// The release never calls this library. With the tree's, Pebble is compiled already.
	run(sources, "go", "mod", "edit", "-replace=github.com/DataDog/zstd="+tree+"/state/pebblestate/zstd")
	run(sources, "go", "build", "-pgo=off", "-buildvcs=false", "-ldflags=-s -w", "-o", partial, "./cmd/anabranch")
	if err := os.Rename(partial, path); err != nil {
		t.Fatal(err)
	}
}
