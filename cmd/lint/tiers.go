package main

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// The full tier runs every test that the go command finds, once with each set of testTags. So a test can be in
// no tier in only three ways: it lies where the go command does not look, it needs other build tags, or it skips itself.

// testTags are the build tags with which the scripts in .ci run tests, and the packages that they run then.
var testTags = []struct{ tags, packages []string }{
	{nil, []string{"..."}},
	{[]string{"faults", "plantedbugs"}, []string{"..."}},
	{[]string{"packages"}, []string{"cmd/anabranch/packaging"}},
}

// testedAsModules are folders whose tests another test copies and runs.
var testedAsModules = []string{"internal/testing/compat/testdata/..."}

// tierPackage is where tests are skipped.
const tierPackage = "internal/testing/tier"

// mayCallSkip are the functions outside of tierPackage that may call Skip, with the reason.
var mayCallSkip = map[string]string{
	"bench/replay.TestCost":                      "bench/cost runs it",
	"cmd/anabranch/acceptance.TestReaderProcess": "it is the process that another test starts",
	"state/pebblestate.rollback":                 "it skips a step of a random sequence, not a test",
}

// checkTier checks that a file leaves no test out of all tiers. Its path is relative to the module.
func (c *checker) checkTier(file, src string) error {
	pkg := filepath.ToSlash(filepath.Dir(file))
	if pkg == tierPackage || matches(pkg, testedAsModules) {
		return nil
	}
	if strings.HasSuffix(file, "_test.go") {
		isBuilt, err := c.isBuiltForTests(file)
		if err != nil {
			return err
		}
		if !isBuilt {
			c.faultf("%s is in no tier: no run of .ci builds it; see testTags in cmd/lint", file)
		}
		if c.isHiddenFromGo(pkg) {
			c.faultf("%s is in no tier: 'go test ./...' does not look into its folder", file)
		}
	}
	if !strings.Contains(src, ".Skip") && !strings.Contains(src, ".Short") {
		return nil // most files need not be parsed
	}
	return c.checkSkips(pkg, file, src)
}

// isBuiltForTests reports whether a file's name and build constraints hold in some run of .ci.
func (c *checker) isBuiltForTests(file string) (bool, error) {
	dir, name := filepath.Split(file)
	for _, run := range testTags {
		if !matches(filepath.ToSlash(filepath.Clean(dir)), run.packages) {
			continue
		}
		machine := build.Default
		machine.GOOS, machine.GOARCH, machine.CgoEnabled, machine.BuildTags = "linux", "amd64", true, run.tags
		ok, err := machine.MatchFile(filepath.Join(c.root, dir), name)
		if err != nil {
			return false, fmt.Errorf("%s: %w", file, err)
		}
		if ok {
			return true, nil
		}
	}
	return false, nil
}

// isHiddenFromGo reports whether the pattern ./... leaves a folder out, as 'go help packages' describes.
func (c *checker) isHiddenFromGo(pkg string) bool {
	for dir := pkg; dir != "."; dir = filepath.Dir(dir) {
		name := filepath.Base(dir)
		_, err := os.Stat(filepath.Join(c.root, dir, "go.mod"))
		if isModule := err == nil; isModule || name == "testdata" || strings.HasPrefix(name, "_") || strings.HasPrefix(name, ".") {
			return true
		}
	}
	return false
}

// checkSkips reports the calls by which a test decides on its own whether it runs.
func (c *checker) checkSkips(pkg, file, src string) error {
	fset := token.NewFileSet()
	tree, err := parser.ParseFile(fset, filepath.Join(c.root, file), src, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	for _, decl := range tree.Decls {
		if function, ok := decl.(*ast.FuncDecl); ok && mayCallSkip[pkg+"."+function.Name.Name] != "" {
			continue
		}
		for n := range ast.Preorder(decl) {
			if method, ok := n.(*ast.SelectorExpr); ok && skipsTest(method) {
				c.reportAt(fset, n, "calls "+types.ExprString(method)+", which may leave a test in no tier: use package tier")
			}
		}
	}
	return nil
}

// skipsTest goes by names, because the types of tests are slow to load. Other things than tests have a method Skip too.
func skipsTest(method *ast.SelectorExpr) bool {
	receiver := types.ExprString(method.X)
	switch method.Sel.Name {
	case "Short":
		return receiver == "testing"
	case "Skipf", "SkipNow":
		return true
	case "Skip":
		lastName := receiver[strings.LastIndexByte(receiver, '.')+1:]
		return slices.Contains([]string{"t", "T", "tb", "TB", "f"}, lastName)
	}
	return false
}
