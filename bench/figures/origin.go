package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
)

// origin says what was measured, and where.
type origin struct {
	Commit  string  `json:"commit"`
	Sources string  `json:"sources"` // a hash of the commit's files that can affect a figure
	Go      string  `json:"go"`
	Machine machine `json:"machine"`
}

// machine describes a type of machine. Two hosts of one type can't be told apart.
type machine struct {
	CPU       string `json:"cpu"`
	Cores     int    `json:"cores"`
	IsVirtual bool   `json:"virtual"`
	Kernel    string `json:"kernel"`
}

// matches ignores the commit, so that committing results or docs invalidates nothing.
func (o origin) matches(other origin) bool {
	other.Commit = o.Commit
	return o == other
}

func findOrigin(ctx context.Context, root string) (origin, error) {
	status, err := runTool(ctx, root, "git", "status", "--porcelain", "-z", "--no-renames", "--untracked-files=all")
	if err != nil {
		return origin{}, err
	}
	for entry := range strings.SplitSeq(status, "\x00") {
		if path := entry[min(len(entry), len("XY ")):]; path != "" && affectsFigures(path) {
			return origin{}, fmt.Errorf("%s has uncommitted changes: commit them, so that results name their sources", path)
		}
	}
	commit, err := runTool(ctx, root, "git", "rev-parse", "HEAD")
	if err != nil {
		return origin{}, err
	}
	tree, err := runTool(ctx, root, "git", "ls-tree", "-r", "-z", "HEAD")
	if err != nil {
		return origin{}, err
	}
	m, err := describeMachine()
	return origin{Commit: strings.TrimSpace(commit), Sources: hashSources(tree), Go: runtime.Version(), Machine: m}, err
}

// affectsFigures reports whether a file can change what is measured. Most of this program can't, because each result
// records its commands.
func affectsFigures(path string) bool {
	if path == "bench/figures/baseline.patch" {
		return true
	}
	isInDir := func(dir string) bool { return strings.HasPrefix(path, dir) }
	if slices.ContainsFunc([]string{"docs/", "bench/results/", "bench/figures/", ".ci/", ".github/"}, isInDir) {
		return false
	}
	isTest := strings.HasSuffix(path, "_test.go") || strings.Contains(path, "/testdata/")
	return !isTest && !strings.HasSuffix(path, ".md")
}

// hashSources hashes the output of "git ls-tree -r -z", whose entries contain the hashes of the files.
func hashSources(tree string) string {
	entries := slices.DeleteFunc(strings.Split(tree, "\x00"), func(entry string) bool {
		_, path, _ := strings.Cut(entry, "\t")
		return !affectsFigures(path)
	})
	return fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(entries, "\x00"))))
}

// describeMachine needs Linux, as does bench/peers.
func describeMachine() (machine, error) {
	cpus, err := os.ReadFile("/proc/cpuinfo")
	if err != nil {
		return machine{}, err
	}
	kernel, err := os.ReadFile("/proc/sys/kernel/osrelease")
	if err != nil {
		return machine{}, err
	}
	m := machine{CPU: runtime.GOARCH, Cores: runtime.NumCPU(), Kernel: strings.TrimSpace(string(kernel))}
	for line := range strings.Lines(string(cpus)) {
		switch name, value, _ := strings.Cut(line, ":"); strings.TrimSpace(name) {
		case "model name":
			m.CPU = strings.TrimSpace(value)
		case "flags":
			m.IsVirtual = slices.Contains(strings.Fields(value), "hypervisor")
		}
	}
	return m, nil
}
