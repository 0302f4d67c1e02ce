package process

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// binary is the program under test, built once by Main.
var binary string

// otherProgram is a program to test instead of every build of this tree, such as a
// release that a new test should fail on. It must be built with the tag faults.
var otherProgram = os.Getenv("ANABRANCH_PROGRAM")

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
	if out, err := exec.Command("go", "build", "-pgo=off", "-buildvcs=false", "-ldflags=-s -w", "-o", binary, "anabranch.dev/cmd/anabranch").CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "build: %v\n%s", err, out)
		return 1
	}
	return m.Run()
}

// Program is the path of the program under test.
func Program() string { return binary }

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
	if out, err := exec.Command("go", "build", "-pgo=off", "-buildvcs=false", "-ldflags=-s -w", "-tags", tags, "-o", path, "anabranch.dev/cmd/anabranch").CombinedOutput(); err != nil {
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
	return newNode(p, p.AwaitOutput(servingPattern))
}

// StartFaulty is [Build.StartServe] for a build with the tag faults, with folder on a
// disk that [InjectFaults] controls.
func (b Build) StartFaulty(t testing.TB, folder, config string) *Node {
	t.Helper()
	p := startProgram(t, string(b), []string{"ANABRANCH_FAULTS=" + folder}, "serve", "--config", config)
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
