package docs_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

var testCommand = regexp.MustCompile(`(?m)^go test (\S+) -run (\S+)$`)

const firstChanges = "internals/first-changes.md"

// exercise is the module with the diffs of first-changes.md. An overlay leaves the sources alone,
// and lets unchanged packages come from the build cache.
type exercise struct {
	t       *testing.T
	dir     string            // has the changed files, and what the generators read
	overlay map[string]string // paths in dir by path in the module
}

// The diffs apply, and the page's tests and commands then work.
func TestFirstChanges(t *testing.T) {
	tier.Require(t, tier.Full) // compiles the changed program
	x := &exercise{t: t, dir: t.TempDir(), overlay: map[string]string{}}
	generated := []string{"operators/event", "operators/activity", "operators/order/terms", "operators/order/orderrow"}
	x.copySources()
	for _, b := range blocks(t, firstChanges, "diff") {
		if err := x.applyDiff(b.text); err != nil {
			t.Fatalf("%s: %v", b.at, err)
		}
	}
	for _, folder := range generated {
		x.overlay[folder+"/visit_gen.go"] = filepath.Join(x.dir, folder, "visit_gen.go")
		run(t, "..", "go", "run", "./internal/visitgen", filepath.Join(x.dir, folder))
	}
	config, err := json.Marshal(map[string]any{"Replace": x.overlay})
	if err != nil {
		t.Fatal(err)
	}
	writeOverlayFile(t, filepath.Join(x.dir, "overlay.json"), string(config))

	x.runTests()
	x.runGo("build", "-o", filepath.Join(x.dir, "bin")+"/", "./cmd/anabranch", "./docs/generate")
	x.checkDocuments()
	x.runCommands()
}

// copySources copies the module's Go files and pages, whose comments and headings the generator of the docs reads.
func (x *exercise) copySources() {
	requireClone(x.t)
	for _, name := range strings.Fields(run(x.t, "..", "git", "ls-files", "*.go", "*.md")) {
		writeOverlayFile(x.t, filepath.Join(x.dir, name), readPage(x.t, "../"+name))
	}
}

// The first exercise shows how little code a feature needs.
func TestNewEventTypeIsOneFileAndTwoLines(t *testing.T) {
	var got []string
	for _, b := range blocks(t, firstChanges, "diff")[:4] {
		from, _, _ := strings.Cut(b.text, "\n")
		if from != "--- /dev/null" {
			from += fmt.Sprintf(" +%d -%d", strings.Count(b.text, "\n+")-1, strings.Count(b.text, "\n-"))
		}
		got = append(got, from)
	}
	want := []string{"--- /dev/null", "--- /dev/null", "--- a/internal/lib/feature/feature.go +1 -0",
		"--- a/topology/retail/customers/customers.go +1 -0"}
	if !slices.Equal(got, want) {
		t.Errorf("the first four diffs change %q; want %q", got, want)
	}
}

// The diffs apply, and a new order field takes six files, including its test and feature constant.
func TestNewTermIsSixFiles(t *testing.T) {
	x := &exercise{t: t, dir: t.TempDir(), overlay: map[string]string{}}
	for _, b := range blocks(t, firstChanges, "diff") {
		if !strings.Contains(b.text, "GiftWrap") {
			continue
		}
		if err := x.applyDiff(b.text); err != nil {
			t.Fatalf("%s: %v", b.at, err)
		}
	}
	if len(x.overlay) != 6 {
		t.Errorf("gift_wrap changes %v; want six files", x.overlay)
	}
}

// runGo runs a go command on the overlay. Much is compiled again, so it skips optimisation.
func (x *exercise) runGo(command string, args ...string) {
	run(x.t, "..", "go", append([]string{command, "-overlay", filepath.Join(x.dir, "overlay.json"),
		"-gcflags=anabranch.dev/...=-N -l -dwarf=false", "-ldflags=-s"}, args...)...)
}

// runTests runs the page's go test commands. They start in dir, where the new story is.
func (x *exercise) runTests() {
	var commands [][]string
	args := []string{"-c", "-vet=off", "-o", filepath.Join(x.dir, "bin") + "/"}
	for _, b := range blocks(x.t, firstChanges, "sh") {
		for _, m := range testCommand.FindAllStringSubmatch(b.text, -1) {
			commands = append(commands, m)
			if !slices.Contains(args, m[1]) {
				args = append(args, m[1])
			}
		}
	}
	if len(commands) != 7 {
		x.t.Fatalf("%s runs %q; want seven tests", firstChanges, commands)
	}
	x.runGo("test", args...)
	for _, m := range commands {
		out := run(x.t, filepath.Join(x.dir, m[1]), filepath.Join(x.dir, "bin", filepath.Base(m[1])+".test"), "-test.v", "-test.run", m[2])
		if !regexp.MustCompile(`--- PASS: \S*` + filepath.Base(m[2]) + " ").MatchString(out) {
			x.t.Errorf("%s did not run:\n%s", m[2], out)
		}
	}
}

func (x *exercise) checkDocuments() {
	docs := filepath.Join(x.dir, "docs")
	run(x.t, docs, filepath.Join(x.dir, "bin", "generate"))
	for file, want := range map[string]string{
		"schemas/in/door.counted.json":     `"entered"`,
		"schemas/out/store.crowded.json":   `"people"`,
		"asyncapi.json":                    "door.counted",
		"openapi.json":                     "/v1/occupancy/{location}",
		"reference/topics/interactions.md": "people who came in",
		"reference/topics/sales.md":        "wrapped as a gift",
		"reference/topics/reference.md":    "temporarily fulfils no orders",
	} {
		if text, err := os.ReadFile(filepath.Join(docs, file)); !strings.Contains(strings.ToLower(string(text)), want) {
			x.t.Errorf("generated %s is missing %s: %v", file, want, err)
		}
	}
}

// runCommands sends the new event to the new program, and queries the result as the page does.
func (x *exercise) runCommands() {
	t, program := x.t, filepath.Join(x.dir, "bin", "anabranch")
	dev := process.Build(program).Start(t, "dev", "--http", "127.0.0.1:0", "--kafka-port", "0")
	addr := dev.AwaitOutput(`API +http://(\S+)/`)
	t.Setenv("ANABRANCH_ADDR", addr)
	process.WaitUntil(t, process.Timeout, "a ready node", func() bool { return exec.Command(program, "cluster", "status").Run() == nil })
	out := run(t, x.dir, "bash", "-ec", strings.ReplaceAll(blocks(t, firstChanges, "sh")[1].text, "localhost:8470", addr))
	if !regexp.MustCompile(`(?is)"outcome":"applied".*\{"people":117\}.*people +117`).MatchString(out) {
		t.Errorf("the commands print:\n%s\nwant 117 people twice", out)
	}
}

// applyDiff writes the file that a diff names, with the diff applied, to the overlay.
func (x *exercise) applyDiff(diff string) (err error) {
	hunks := strings.Split(strings.TrimSuffix(diff, "\n"), "\n@@ ")
	from, file, _ := strings.Cut(hunks[0], "\n+++ b/")
	var lines []string
	if from != "--- /dev/null" {
		old, err := os.ReadFile(cmp.Or(x.overlay[file], "../"+file))
		if err != nil {
			return err
		}
		lines = strings.Split(strings.TrimSuffix(string(old), "\n"), "\n")
	}
	for _, hunk := range hunks[1:] {
		anchor, body, _ := strings.Cut(hunk, "\n")
		if lines, err = applyHunk(lines, anchor, body); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	x.overlay[file] = filepath.Join(x.dir, file)
	writeOverlayFile(x.t, x.overlay[file], strings.Join(lines, "\n")+"\n")
	return nil
}

// applyHunk changes the first match of a hunk's context below the line that begins with anchor.
func applyHunk(lines []string, anchor, body string) ([]string, error) {
	var before, after []string
	for line := range strings.SplitSeq(body, "\n") {
		if strings.IndexAny(line, " +-") != 0 {
			return nil, fmt.Errorf("%q is not a diff line", line)
		}
		if line[0] != '+' {
			before = append(before, line[1:])
		}
		if line[0] != '-' {
			after = append(after, line[1:])
		}
	}
	at := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, anchor) })
	if anchor == "end of file" {
		at = len(lines) - len(before)
	}
	// Spaces don't count, because gofmt realigns a line when its neighbours change.
	same := func(a, b string) bool { return strings.ReplaceAll(a, " ", "") == strings.ReplaceAll(b, " ", "") }
	for ; at >= 0 && at+len(before) <= len(lines); at++ {
		if slices.EqualFunc(lines[at:at+len(before)], before, same) {
			return slices.Replace(lines, at, at+len(before), after...), nil
		}
	}
	return nil, fmt.Errorf("no %q below %q: update the diff", before, anchor)
}

func writeOverlayFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// run runs a program in a directory and returns its output.
func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}
