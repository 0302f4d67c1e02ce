package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLevelsHoldInEveryBranch(t *testing.T) {
	dir := t.TempDir()
	source := `package p; type Row struct{ A int64 'v:"a" until:"6"'; B int64 'v:"b" since:"5" until:"7"' }`
	if err := os.WriteFile(filepath.Join(dir, "p.go"), []byte(strings.ReplaceAll(source, "'", "`")), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := Generate(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, branch := range branches {
		for _, want := range []string{"if R.Level() < 6 {", "if R.Level() >= 5 && R.Level() < 7 {"} {
			if want = strings.ReplaceAll(want, "R", branch.receiver); !strings.Contains(string(got), want) {
				t.Errorf("Generate() = %s; want %s in it", got, want)
			}
		}
	}
}
