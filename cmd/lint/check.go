package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// maxLines limits the length of a file that is not a test.
const maxLines = 400

// orderFree marks a map range whose order does not matter; it says why.
const orderFree = "order of the map does not matter"

// Check returns every fault of the module rooted at dir, sorted.
func Check(dir string) ([]string, error) {
	pkgs, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports |
		packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo}, "./...")
	if err != nil {
		return nil, err
	}
	root, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	c := &checker{root: root}
	for _, p := range pkgs {
		for _, e := range p.Errors {
			return nil, fmt.Errorf("%s: %s", p.PkgPath, e.Msg)
		}
		c.checkImports(p)
		c.checkComposition(p)
		c.checkMethods(p)
		c.checkOutput(p)
		if !matches(relativePath(p), numberedGates) {
			c.checkGates(p)
		}
		if path := relativePath(p); matches(path, deterministic) && !matches(path, exempt) {
			c.checkDeterminism(p)
		}
	}
	if err := c.checkLinks(); err != nil {
		return nil, err
	}
	if err := c.checkModule(); err != nil {
		return nil, err
	}
	if err := c.checkFiles(); err != nil {
		return nil, err
	}
	slices.Sort(c.faults)
	return c.faults, nil
}

type checker struct {
	root   string
	faults []string
}

func (c *checker) faultf(format string, args ...any) {
	c.faults = append(c.faults, fmt.Sprintf(format, args...))
}

// relativePath is a package's path inside the module.
func relativePath(p *packages.Package) string { return strings.TrimPrefix(p.PkgPath, module) }

// checkImports checks who imports whom.
func (c *checker) checkImports(p *packages.Package) {
	pkg := relativePath(p)
	from := findLayer(pkg)
	if from.name == "" {
		c.faultf("%s is in no layer: move it into a folder that cmd/lint/layers.go names", pkg)
		return
	}
	for path := range p.Imports {
		for lib, where := range homes {
			if (path == lib || strings.HasPrefix(path, lib+"/")) && !matches(pkg, where) {
				c.faultf("%s imports %s, whose home is %s", pkg, lib, strings.Join(where, ", "))
			}
		}
		own, ok := strings.CutPrefix(path, module)
		if !ok || own == "state/codec" && !importsByHand(p, path) {
			continue
		}
		if to := findLayer(own); !from.mayImport(to) {
			c.faultf("%s imports %s, which its layer may not: %s does not use %s", pkg, own, from.name, to.name)
		}
	}
}

// importsByHand says whether a file that is not generated imports path.
func importsByHand(p *packages.Package, path string) bool {
	for _, file := range p.Syntax {
		for _, spec := range file.Imports {
			if spec.Path.Value == `"`+path+`"` && !ast.IsGenerated(file) {
				return true
			}
		}
	}
	return false
}

// checkDeterminism checks what replicated code must not do.
func (c *checker) checkDeterminism(p *packages.Package) {
	for path := range p.Imports {
		if slices.Contains(forbidden, path) {
			c.faultf("%s imports %s: replicated code is deterministic", relativePath(p), path)
		}
	}
	for _, file := range p.Syntax {
		free := c.orderFreeLines(p.Fset, file)
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.GoStmt:
				c.reportAt(p.Fset, n, "starts a goroutine in replicated code")
			case *ast.SelectorExpr:
				if id, ok := n.X.(*ast.Ident); ok && id.Name == "time" && (n.Sel.Name == "Now" || n.Sel.Name == "Since" || n.Sel.Name == "LoadLocation") {
					c.reportAt(p.Fset, n, "reads time."+n.Sel.Name+" in replicated code")
				}
			case *ast.RangeStmt:
				if _, ok := p.TypesInfo.TypeOf(n.X).Underlying().(*types.Map); ok && !free[p.Fset.Position(n.Pos()).Line] {
					c.reportAt(p.Fset, n, "ranges over a map in replicated code; say why its \""+orderFree+"\" or sort")
				}
			}
			return true
		})
	}
}

// orderFreeLines are the lines whose map range is explained, on the line itself
// or inside the body's first two lines.
func (c *checker) orderFreeLines(fset *token.FileSet, file *ast.File) map[int]bool {
	lines := map[int]bool{}
	for _, g := range file.Comments {
		if strings.Contains(g.Text(), orderFree) {
			line := fset.Position(g.Pos()).Line
			for l := line - 3; l <= line+1; l++ {
				lines[l] = true
			}
		}
	}
	return lines
}

func (c *checker) reportAt(fset *token.FileSet, n ast.Node, what string) {
	pos := fset.Position(n.Pos())
	file, err := filepath.Rel(c.root, pos.Filename)
	if err != nil {
		file = pos.Filename
	}
	c.faultf("%s:%d %s", file, pos.Line, what)
}

// optionalReplace only shortens the build: modules that import this one do not need it.
const optionalReplace = "replace github.com/DataDog/zstd => ./state/pebblestate/zstd\n"

// checkModule checks that others can import this module as it is: Go reads a replace or an
// exclude in the main module only.
func (c *checker) checkModule() error {
	raw, err := os.ReadFile(filepath.Join(c.root, "go.mod"))
	if err != nil {
		return err
	}
	for line := range strings.Lines(string(raw)) {
		if word, _, _ := strings.Cut(line, " "); word == "replace" && line != optionalReplace || word == "exclude" {
			c.faultf("go.mod has a line of %s, which modules that import this one would need too", word)
		}
	}
	return nil
}

// checkFiles checks every Go file's size and text.
func (c *checker) checkFiles() error {
	return filepath.WalkDir(c.root, func(path string, d os.DirEntry, err error) error {
		if err == nil && d.Name() == "node_modules" {
			return filepath.SkipDir
		}
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_gen.go") {
			return err
		}
		raw, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		file, err := filepath.Rel(c.root, path)
		if err != nil {
			return err
		}
		src := string(raw)
		test := strings.HasSuffix(path, "_test.go")
		if n := strings.Count(src, "\n"); n > maxLines && !test {
			c.faultf("%s has %d lines: split it, the limit is %d", file, n, maxLines)
		}
		if test && strings.Contains(src, "time."+"Sleep(") {
			c.faultf("%s sleeps: wait for a condition", file)
		}
		if test && (strings.Contains(src, `"ANABRANCH_DATA"`) || strings.Contains(src, "shared/data")) {
			c.faultf("%s looks for data sets itself: call dataset.Path, or CI never runs it with them", file)
		}
		for _, word := range []string{"TO" + "DO", "FIX" + "ME", "XX" + "X:"} {
			if strings.Contains(src, word) {
				c.faultf("%s leaves a %s", file, word)
			}
		}
		return c.checkTier(file, src)
	})
}

// numberedGates are the packages that may number their levels: examples of users' code, which cannot
// import internal/lib/feature, and a fixture whose fields are no feature of the product.
var numberedGates = []string{"docs/...", "internal/testing/countertest"}

var (
	numberedTag = regexp.MustCompile(`\b(since|until):"\d`)
	// levelName matches the variables, fields and methods that hold a feature level.
	levelName = regexp.MustCompile(`(^|\.)([lL]evel|[kK]nows|inForce|[fF]eatureLevel|[lL]evelInForce|(highest|lowest|known)Level)(\(\))?\)*$`)
)

// checkGates checks that gates are named in internal/lib/feature, and nowhere written as numbers.
// A comparison with 0, which stands for no level, is no gate.
func (c *checker) checkGates(p *packages.Package) {
	isGate := func(level, number ast.Expr) bool {
		lit, ok := number.(*ast.BasicLit)
		return ok && lit.Kind == token.INT && lit.Value != "0" && levelName.MatchString(types.ExprString(level)) &&
			p.TypesInfo.TypeOf(level) != types.Typ[types.Int64] // the level of an escalation
	}
	for _, file := range p.Syntax {
		if ast.IsGenerated(file) { // its tags are reported
			continue
		}
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.BinaryExpr:
				if n.Op.Precedence() == token.EQL.Precedence() && (isGate(n.X, n.Y) || isGate(n.Y, n.X)) {
					c.reportAt(p.Fset, n, "compares a feature level with a number: name the gate in internal/lib/feature")
				}
			case *ast.Field:
				if n.Tag != nil && numberedTag.MatchString(n.Tag.Value) {
					c.reportAt(p.Fset, n, "has a number in its tag since or until: name the gate in internal/lib/feature")
				}
			}
		}
	}
}
