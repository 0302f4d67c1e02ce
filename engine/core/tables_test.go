package core

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/topology"
)

// Each of the core's tables is written by the methods of exactly one type.
func TestEachTableHasOneWriter(t *testing.T) {
	paths, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	children, err := filepath.Glob("internal/*/*.go")
	if err != nil {
		t.Fatal(err)
	}
	paths = append(paths, slices.DeleteFunc(children, func(path string) bool { return strings.HasSuffix(path, "_test.go") })...)
	writers := map[string]string{}
	noteWriter := func(table, writer string) {
		if !strings.HasPrefix(strings.ToLower(table), "tab") {
			return
		}
		if other, ok := writers[table]; ok && other != writer {
			t.Errorf("%s is written by %s and %s; want one part", table, other, writer)
		}
		writers[table] = writer
	}
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		var writer string
		for node := range ast.Preorder(file) {
			switch n := node.(type) {
			case *ast.FuncDecl:
				if writer = n.Name.Name; n.Recv != nil {
					writer = types.ExprString(n.Recv.List[0].Type)
				}
			case *ast.CallExpr:
				if types.ExprString(n.Fun) == "blocklist.New" {
					noteWriter(types.ExprString(n.Args[1]), writer)
				}
				if f, ok := n.Fun.(*ast.SelectorExpr); !ok || f.Sel.Name != "Set" && f.Sel.Name != "Delete" && f.Sel.Name != "SetInline" {
					continue
				}
				noteWriter(types.ExprString(n.Args[0]), writer)
			}
		}
	}
	if want := len(Tables(&topology.Plan{})); len(writers) != want {
		t.Errorf("writers = %v; want %d tables", writers, want)
	}
}
