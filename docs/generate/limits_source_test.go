package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Whoever sees a label of the metric must find it on the page, and whoever reads the page must be able to watch it.
func TestForgottenLabelsAgreeWithMarks(t *testing.T) {
	constants, err := findLimits(moduleRoot)
	if err != nil {
		t.Fatal(err)
	}
	marked, counted := map[string]declaredConstant{}, map[string]string{}
	for _, c := range constants {
		beyond, _ := c.findMark("Beyond")
		if m := forgetting.FindStringSubmatch(beyond.argument); m != nil {
			marked[m[1]] = c
		}
	}
	for _, file := range parseProduct(t, "Forgotten(", "OverflowLabel:") {
		ast.Inspect(file.File, func(n ast.Node) bool {
			switch label := findLabel(n).(type) {
			case nil:
			case *ast.BasicLit:
				name, _ := strconv.Unquote(label.Value) // it has been parsed
				counted[name] = file.name
			default:
				// Only what implements the counting passes a label on.
				if text := types.ExprString(label); text != "limit" && text != "e.key" && text != "d.OverflowLabel" {
					t.Errorf("%s: the label %s is no literal", file.name, text)
				}
			}
			return true
		})
	}
	for name, c := range marked {
		if counted[name] == "" {
			t.Errorf("%s forgets as %q, which nothing counts", c, name)
		}
	}
	for name, file := range counted {
		if _, isMarked := marked[name]; !isMarked {
			t.Errorf("%s counts %q, but no constant has the mark \"Beyond (forgets %[2]s):\"", file, name)
		}
	}
}

// findLabel returns the label, if a node calls operators.CountForgotten or the core's addForgotten, or sets the
// label of a statistics.Daily.
func findLabel(n ast.Node) ast.Expr {
	if field, isField := n.(*ast.KeyValueExpr); isField && types.ExprString(field.Key) == "OverflowLabel" {
		return field.Value
	}
	call, isCall := n.(*ast.CallExpr)
	if !isCall {
		return nil
	}
	switch name := types.ExprString(call.Fun); {
	case name == "operators.CountForgotten":
		return call.Args[1]
	case strings.HasSuffix(name, ".addForgotten"):
		return call.Args[0]
	}
	return nil
}

func parseProduct(t *testing.T, needles ...string) (files []commentedFile) {
	t.Helper()
	err := searchProduct(moduleRoot, needles, func(name string, text []byte) error {
		file, err := parseCommentedFile(name, text)
		files = append(files, file)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// A constant of an operator that cuts a list, ends a scan or bounds a table is a limit, unless its comment says why not. The sizes of caches
// do none of that, and those of steps are not named like bounds, so they need no mark.
func TestBoundsOfOperatorsAreMarked(t *testing.T) {
	packages := map[string][]commentedFile{}
	for _, file := range parseProduct(t, "package ") {
		if strings.HasPrefix(file.name, "operators/") {
			packages[path.Dir(file.name)] = append(packages[path.Dir(file.name)], file)
		}
	}
	for _, files := range packages {
		for _, c := range findUnmarkedBounds(files) {
			t.Errorf(`%s cuts a list, ends a scan or bounds a table; give it the marks "Limit" and "Beyond", or "No limit: why"`, c)
		}
	}
}

func TestUnmarkedBoundIsFound(t *testing.T) {
	const cut = "\nconst maxThings = 1\nvar kept = list[:min(len(list), maxThings)]"
	for declarations, want := range map[string]int{
		cut:                               1,
		"// No limit: it is fine." + cut:  0,
		"// Limit (stock): Things." + cut: 0,
		"const maxThings = 1\ntype T struct{ t Table `rows:\"maxThings+1\"` }":                        1,
		"const maxThings = 1\nvar isFull = table.Count(c) >= maxThings":                               1,
		"const maxThings = 1\nfunc f() { t.ScanFrom(c, a, b, func() bool { return n < maxThings }) }": 1,
		"const maxAge = 1\nfunc f() { t.Scan(c, a, func() bool { return at > now-maxAge }) }":         0,
		"const maxThings = 1\nvar sums = Daily[T]{MaxRows: maxThings}":                                1,
		"const maxCached = 1\nvar isFull = len(cache) >= maxCached":                                   0,
		"const stepThings = 1\nvar step = list[:min(len(list), stepThings)]":                          0,
	} {
		if got := findUnmarkedBounds([]commentedFile{parseDeclarations(t, declarations)}); len(got) != want {
			t.Errorf("%s: found %v; want %d", declarations, got, want)
		}
	}
}

var (
	boundName = regexp.MustCompile(`\b(?:(?:[mM]ax|[mM]ost|Kept)[A-Z]\w*|\w+Limit)\b`)
	rowsTag   = regexp.MustCompile(`rows:"[^"]*"`)
)

// findUnmarkedBounds searches the files of one package.
func findUnmarkedBounds(files []commentedFile) (unmarked []declaredConstant) {
	var bounds []string
	for _, file := range files {
		ast.Inspect(file.File, func(n ast.Node) bool {
			bounds = append(bounds, boundName.FindAllString(findBounding(n), -1)...)
			return true
		})
	}
	for _, file := range files {
		for _, c := range readConstants(file) {
			_, isLimit := c.findMark("Limit")
			_, isExcused := c.findMark("No limit")
			if slices.Contains(bounds, c.name) && !isLimit && !isExcused {
				unmarked = append(unmarked, c)
			}
		}
	}
	return unmarked
}

// findBounding returns the text of what a node cuts a list to, or compares a table's rows or a scan's progress with.
func findBounding(n ast.Node) (text string) {
	switch n := n.(type) {
	case *ast.KeyValueExpr:
		if types.ExprString(n.Key) == "MaxRows" {
			return types.ExprString(n.Value)
		}
	case *ast.SliceExpr:
		for _, end := range []ast.Expr{n.Low, n.High} {
			if end != nil {
				text += " " + types.ExprString(end)
			}
		}
	case *ast.BinaryExpr:
		if call, isCall := n.X.(*ast.CallExpr); isCall && strings.HasSuffix(types.ExprString(call.Fun), ".Count") {
			return types.ExprString(n.Y)
		}
	case *ast.CallExpr:
		if method, isMethod := n.Fun.(*ast.SelectorExpr); isMethod && strings.HasPrefix(method.Sel.Name, "Scan") && len(n.Args) > 0 {
			return listCompared(n.Args[len(n.Args)-1])
		}
	case *ast.BasicLit:
		if n.Kind == token.STRING {
			return rowsTag.FindString(n.Value)
		}
	}
	return text
}

// listCompared returns the names that are the right side of a comparison in a scan's function.
func listCompared(visitor ast.Expr) (names string) {
	ast.Inspect(visitor, func(n ast.Node) bool {
		if e, isBinary := n.(*ast.BinaryExpr); isBinary && e.Op.Precedence() == token.LSS.Precedence() {
			if name, isName := e.Y.(*ast.Ident); isName {
				names += " " + name.Name
			}
		}
		return true
	})
	return names
}
