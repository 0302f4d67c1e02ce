package docs_test

import (
	"os"
	"strings"
	"testing"
)

// The programs are files, so that they can be linted and type-checked.
func TestConsumerGuidesShowTheirPrograms(t *testing.T) {
	for name, mostLines := range map[string]int{"warehouse": 40, "messaging": 60} {
		program, err := os.ReadFile("consumers/" + name + ".py")
		if err != nil {
			t.Fatal(err)
		}
		guide, err := os.ReadFile("guides/" + name + "-consumer.md")
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(guide), string(program)) {
			t.Errorf("the guide differs from %s.py; copy the program into it", name)
		}
		if lines := strings.Count(string(program), "\n"); lines > mostLines {
			t.Errorf("%s.py has %d lines; want at most %d", name, lines, mostLines)
		}
	}
}
