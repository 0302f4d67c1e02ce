package process

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
)

// Build is a program that was built in another way than the one under test.
type Build string

// builds are those that tests have asked for, by their tags. They lie beside the
// program under test, and go with it.
var builds struct {
	mu   sync.Mutex // guards made
	made map[string]Build
}

// NewBuild is the program with build tags, built when it is asked for first.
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
	if out, err := exec.Command("go", "build", "-ldflags=-s -w", "-tags", tags, "-o", path, "anabranch.dev/cmd/anabranch").CombinedOutput(); err != nil {
		t.Fatalf("build with tags %s: %v\n%s", tags, err, out)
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
	p := b.Start(t, append([]string{"serve", "--config", config}, args...)...)
	return newNode(p, p.Wait(serving))
}

// StartFaulty is [Build.StartServe] of a build with the tag faults: the folder is
// on a disk that takes orders; see [Order].
func (b Build) StartFaulty(t testing.TB, folder, config string) *Node {
	t.Helper()
	p := startProgram(t, string(b), []string{"ANABRANCH_FAULTS=" + folder}, "serve", "--config", config)
	return newNode(p, p.Wait(serving))
}

// Order tells the process with a folder on a faulty disk what is to go wrong from
// now on, as JSON; internal/testing/faultdisk says what it knows.
func Order(t testing.TB, folder, orders string) {
	t.Helper()
	path := folder + ".orders"
	// It may be read at any moment.
	if err := errors.Join(os.WriteFile(path+".new", []byte(orders), 0o600), os.Rename(path+".new", path)); err != nil {
		t.Fatal(err)
	}
}
