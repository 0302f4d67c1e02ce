package main

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/types"
	"os"
	"strings"

	"golang.org/x/tools/go/packages"
)

// The limit on files alone would only spread a large type or package over more files.
const (
	maxMethods      = 90
	maxPartMethods  = 50 // in the packages of [composites]
	maxPackageLines = 7_000
)

// largePackages may have more lines. Each has one job, and a split would export more than it hides.
var largePackages = map[string]int{"engine/core": 10_000, "state/pebblestate": 10_000, "operators/order": 10_000}

// checkPackageLines limits the lines that are written by hand, without those of tests.
func (c *checker) checkPackageLines(p *packages.Package) error {
	lines := 0
	for _, file := range p.Syntax {
		if !ast.IsGenerated(file) {
			lines += p.Fset.File(file.Pos()).LineCount()
		}
	}
	for _, path := range p.IgnoredFiles { // those of other systems and build tags
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			continue
		}
		source, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		lines += bytes.Count(source, []byte("\n"))
	}
	pkg := relativePath(p)
	if limit := cmp.Or(largePackages[pkg], maxPackageLines); lines > limit {
		c.faultf("%s has %d lines: split it, the limit is %d", pkg, lines, limit)
	}
	return nil
}

// checkMethods limits the methods that one type declares.
func (c *checker) checkMethods(p *packages.Package) {
	pkg, limit := relativePath(p), maxMethods
	if isComposed(pkg) {
		limit = maxPartMethods
	}
	scope := p.Types.Scope()
	for _, name := range scope.Names() {
		declared := scope.Lookup(name)
		if t, ok := declared.Type().(*types.Named); ok && t.Obj() == declared && t.NumMethods() > limit {
			c.faultf("%s: %s has %d methods: split it, the limit is %d", pkg, name, t.NumMethods(), limit)
		}
	}
}
