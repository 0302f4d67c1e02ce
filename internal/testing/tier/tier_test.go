package tier

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const childEnv = "TIER_CHILD"

// runSubjects are the tests of a child process. Each logs a word if it gets to do its work.
func runSubjects(t *testing.T) {
	t.Setenv(tierEnv, "") // as the tests of commands do
	t.Run("plain", func(t *testing.T) { t.Log("did plain") })
	t.Run("of (ci).csv", func(t *testing.T) { Require(t, CI); t.Log("did ci") })
	t.Run("of full", func(t *testing.T) { Require(t, Full); t.Log("did full") })
	t.Run("growing", func(t *testing.T) { t.Log("did", Pick(t, "1", "2", "3")) })
	t.Run("growing late", func(t *testing.T) { t.Log("did", Pick(t, "few", "few", "many")) })
	t.Run("with a tool", func(t *testing.T) { RequireTool(t, "tool", func() error { return nil }); t.Log("did tool") })
}

// runChild runs the tests of a pattern in a process, and returns the words that they have logged.
func runChild(t *testing.T, pattern string, env ...string) (words, output string, err error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run", pattern)
	cmd.Env = slices.Concat(os.Environ(), []string{childEnv + "=1", tierEnv + "=", postponedEnv + "=", "CI="}, env)
	out, err := cmd.CombinedOutput()
	var did []string
	for _, m := range regexp.MustCompile(`: did (\w+)`).FindAllStringSubmatch(string(out), -1) {
		did = append(did, m[1])
	}
	return strings.Join(did, " "), string(out), err
}

func TestTiersIncludeEachOther(t *testing.T) {
	if os.Getenv(childEnv) != "" {
		runSubjects(t)
		return
	}
	for name, want := range map[string]string{
		"":      "plain 1 few",
		"basic": "plain 1 few",
		"ci":    "plain ci 2 few tool",
		"full":  "plain ci full 3 many tool",
	} {
		if got, out, err := runChild(t, t.Name(), tierEnv+"="+name); got != want || err != nil {
			t.Errorf("tier %q does %q, %v; want %q:\n%s", name, got, err, want, out)
		}
	}
	if _, out, err := runChild(t, t.Name(), tierEnv+"=ful"); err == nil || !strings.Contains(out, "ful is none of") {
		t.Errorf("a misspelt tier = %v; want a failure that names it:\n%s", err, out)
	}
}

// As .ci/run does: the basic tier, and then what that has noted.
func TestPostponedTestsAreTheRestOfCI(t *testing.T) {
	list := filepath.Join(t.TempDir(), "postponed")
	if _, out, err := runChild(t, "TestTiersIncludeEachOther", postponedEnv+"="+list); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
	text, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	var patterns []string
	for line := range strings.Lines(string(text)) {
		dir, pattern, _ := strings.Cut(strings.TrimSpace(line), "\t")
		if dir != packageDir {
			t.Errorf("%s is noted in %s; want %s", pattern, dir, packageDir)
		}
		patterns = append(patterns, pattern)
	}
	const want = "ci 2 tool"
	if got, out, err := runChild(t, strings.Join(patterns, "|"), tierEnv+"=ci"); got != want || err != nil {
		t.Errorf("the noted tests do %q, %v; want %q:\n%s", got, err, want, out)
	}
}

func TestMissingToolFailsOnlyInCI(t *testing.T) {
	if os.Getenv(childEnv) != "" {
		RequireTool(t, "Java", func() error { return errors.New("not on the path") })
		return
	}
	for ci, want := range map[string]string{"": "--- SKIP", "true": "--- FAIL"} {
		_, out, _ := runChild(t, t.Name(), tierEnv+"=ci", "CI="+ci) // the output has the verdict
		if !strings.Contains(out, want) || !strings.Contains(out, "not on the path") {
			t.Errorf("with CI=%s a missing tool gives\n%s\nwant %s and the cause", ci, out, want)
		}
	}
}
