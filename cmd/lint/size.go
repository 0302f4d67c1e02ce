package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"io"
	"slices"

	"golang.org/x/tools/go/packages"
)

// The limit on files alone would only spread a large type over more files.
const (
	maxMethods     = 90
	maxPartMethods = 50 // in the packages of [composites]
)

// reportSizes prints each package's hand-written lines without tests, largest first. No size is a fault, because
// a limit would draw packages by size instead of by concept.
func reportSizes(w io.Writer, dir string) error {
	pkgs, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedCompiledGoFiles | packages.NeedSyntax}, "./...")
	if err != nil {
		return err
	}
	lines := map[*packages.Package]int{}
	for _, p := range pkgs {
		for _, file := range p.Syntax {
			if !ast.IsGenerated(file) {
				lines[p] += p.Fset.File(file.Pos()).LineCount()
			}
		}
	}
	slices.SortStableFunc(pkgs, func(a, b *packages.Package) int { return lines[b] - lines[a] })
	for _, p := range pkgs {
		fmt.Fprintf(w, "%6d %s\n", lines[p], relativePath(p))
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
