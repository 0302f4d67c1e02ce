package dataset

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The test runs itself as a process, as CI does: without the data, then what was skipped with it.
func TestSkippedTestsRunAgain(t *testing.T) {
	if os.Getenv("DATASET_CHILD") != "" {
		t.Setenv(folderEnv, "") // as the tests of commands do
		t.Run("needs (some).csv", func(t *testing.T) { t.Log("found", Path(t, "set")) })
		t.Run("needs nothing", func(t *testing.T) { t.Log("needs no data") })
		return
	}
	folder, list := t.TempDir(), filepath.Join(t.TempDir(), "skipped")
	run := func(pattern, ci, list, want string) string {
		t.Helper()
		cmd := exec.Command(os.Args[0], "-test.v", "-test.run", pattern)
		cmd.Env = append(os.Environ(), "DATASET_CHILD=1", "CI="+ci, folderEnv+"="+folder, "TESTS_POSTPONED="+list)
		out, err := cmd.CombinedOutput()
		if !strings.Contains(string(out), want) || (err != nil) != (want == "--- FAIL") {
			t.Fatalf("%s with CI=%s and list %q = %v:\n%s\nwant %s", pattern, ci, list, err, out, want)
		}
		return string(out)
	}
	run(t.Name(), "", "", "--- SKIP")
	run(t.Name(), "true", "", "--- FAIL")
	run(t.Name(), "true", list, "--- SKIP")

	line, err := os.ReadFile(list)
	if err != nil {
		t.Fatal(err)
	}
	dir, pattern, _ := strings.Cut(strings.TrimSpace(string(line)), "\t")
	if err := os.Mkdir(filepath.Join(folder, "set"), 0o755); err != nil {
		t.Fatal(err)
	}
	if out := run(pattern, "true", "", "found "+filepath.Join(folder, "set")); filepath.Base(dir) != "dataset" || strings.Contains(out, "needs no data") {
		t.Errorf("the list has %q, which runs\n%s\nwant this package and the skipped subtest alone", line, out)
	}
}
