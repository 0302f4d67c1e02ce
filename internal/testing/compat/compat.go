// Package compat holds a build to what releases have offered. A test describes one
// surface of the build as lines, and [Check] compares them with a list in testdata:
//
//   - A released line must still be there. New lines are welcome.
//   - A line "SUBJECT requires X" is a demand on users, so the reverse holds: it may go,
//     but must not be new if SUBJECT is a released line.
//
// docs/internals/testing.md says what the lists cover.
package compat

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// Check fails the test for each promise in a file that the current lines break. If there
// is none and COMPAT_RECORD=1, it adds the current lines to the file. It never removes one.
func Check(t *testing.T, file string, current []string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	released := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' })
	if breaks := findBreaks(released, current); len(breaks) > 0 {
		t.Fatalf("this build breaks the promises of %s:\n%s", file, strings.Join(breaks, "\n"))
	}
	if os.Getenv("COMPAT_RECORD") == "1" && !t.Failed() {
		all := sortLines(append(released, current...))
		if err := os.WriteFile(file, []byte(strings.Join(all, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// findBreaks describes each broken promise. A lost "NAME = VALUE" comes with today's value.
func findBreaks(released, current []string) (breaks []string) {
	released, current = sortLines(released), sortLines(current)
	for _, line := range released {
		if hasLine(current, line) || strings.Contains(line, " requires ") {
			continue
		}
		breaks = append(breaks, "taken away: "+line)
		name, _, _ := strings.Cut(line, " = ")
		if i, _ := slices.BinarySearch(current, name+" = "); i < len(current) && strings.HasPrefix(current[i], name+" = ") {
			breaks = append(breaks, "       now: "+current[i])
		}
	}
	for _, line := range current {
		if subject, _, ok := strings.Cut(line, " requires "); ok && hasLine(released, subject) && !hasLine(released, line) {
			breaks = append(breaks, "new demand: "+line)
		}
	}
	return breaks
}

func sortLines(lines []string) []string { return slices.Compact(slices.Sorted(slices.Values(lines))) }

func hasLine(sorted []string, line string) bool {
	_, found := slices.BinarySearch(sorted, line)
	return found
}
