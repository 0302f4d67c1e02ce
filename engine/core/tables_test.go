package core

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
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
	writers := map[string]string{}
	noteWriter := func(table, writer string) {
		if !strings.HasPrefix(table, "tab") {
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
			case *ast.CompositeLit:
				if n.Type != nil && types.ExprString(n.Type) == "blockList" && len(n.Elts) > 1 {
					noteWriter(types.ExprString(n.Elts[1]), writer)
				}
			case *ast.CallExpr:
				if f, ok := n.Fun.(*ast.SelectorExpr); !ok || f.Sel.Name != "Set" && f.Sel.Name != "Delete" && f.Sel.Name != "setInline" {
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
