package compat

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
)

// root is the module's directory.
const root = "../../.."

func TestFindBreaks(t *testing.T) {
	for _, tt := range []struct{ released, current, want string }{
		{"a", "b;a", ""},
		{"a;b", "a", "taken away: b"},
		{"a = 1", "a = 2", "taken away: a = 1;       now: a = 2"},
		{"a;a requires x", "a", ""},
		{"a;a requires x", "a;a requires x;a requires y", "new demand: a requires y"},
		{"a", "a;b;b requires x", ""},
	} {
		got := strings.Join(findBreaks(strings.Split(tt.released, ";"), strings.Split(tt.current, ";")), ";")
		if got != tt.want {
			t.Errorf("findBreaks(%q, %q) = %q; want %q", tt.released, tt.current, got, tt.want)
		}
	}
}

// list collects the lines of one surface.
type list []string

func (l *list) addf(format string, args ...any) { *l = append(*l, fmt.Sprintf(format, args...)) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runGo runs the go command in a directory and returns its output.
func runGo(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}
