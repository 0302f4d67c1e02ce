package main

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestFindsTestsInNoTier(t *testing.T) {
	test := func(constraint, body string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte(constraint + "\n\npackage a\n\nimport \"testing\"\n\nfunc TestA(t *testing.T) { " + body + " }\n")}
	}
	files := fstest.MapFS{
		"go.mod":                                   {Data: []byte("module anabranch.dev\n\ngo 1.26\n")},
		"bench/a/a.go":                             {Data: []byte("package a\n")},
		"bench/own/go.mod":                         {Data: []byte("module own\n\ngo 1.26\n")},
		"bench/a/plain_test.go":                    test("", "tier.Require(t, tier.Full); rig.Skip(hour)"),
		"bench/a/faults_test.go":                   test("//go:build faults && plantedbugs", ""),
		"bench/a/a_linux_test.go":                  test("", ""),
		"cmd/anabranch/packaging/packages_test.go": test("//go:build packages", ""),
	}
	orphans := fstest.MapFS{
		"bench/a/tag_test.go":        test("//go:build slow", ""),
		"bench/a/half_test.go":       test("//go:build faults && !plantedbugs", ""),
		"bench/a/packages_test.go":   test("//go:build packages", ""),
		"bench/a/a_darwin_test.go":   test("", ""),
		"bench/a/skip_test.go":       test("", `t.Skip("later")`),
		"bench/a/field_test.go":      test("", `rig.t.SkipNow()`),
		"bench/a/short_test.go":      test("", `if !testing.Short() { return }`),
		"bench/a/testdata/a_test.go": test("", ""),
		"bench/_old/a_test.go":       test("", ""),
		"bench/own/a_test.go":        test("", ""),
	}
	dir := t.TempDir()
	for _, tree := range []fstest.MapFS{files, orphans} {
		if err := os.CopyFS(dir, tree); err != nil {
			t.Fatal(err)
		}
	}
	faults, err := Check(dir)
	if err != nil {
		t.Fatal(err)
	}
	for file := range orphans {
		if !slices.ContainsFunc(faults, func(f string) bool { return strings.HasPrefix(f, file) && strings.Contains(f, "in no tier") }) {
			t.Errorf("Check did not find that %s is in no tier", file)
		}
	}
	if len(faults) != len(orphans) {
		t.Errorf("Check found %d faults; want %d:\n%s", len(faults), len(orphans), strings.Join(faults, "\n"))
	}
}
