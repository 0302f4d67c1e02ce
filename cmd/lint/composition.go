package main

import (
	"go/ast"
	"strings"

	"golang.org/x/tools/go/packages"
)

// composites names, by package, the types that are assembled from parts.
var composites = map[string]string{
	"engine/core": "Core", "engine/group": "Group", "engine/node": "Node", "operators/order": "Order", "operators/customer": "txn",
}

// isComposed says whether pkg is a package of [composites], or holds parts of one.
func isComposed(pkg string) bool {
	root, _, _ := strings.Cut(pkg, "/internal/")
	return composites[root] != ""
}

// checkComposition keeps a composite's parts apart: no struct field refers to the
// composite, through which it could reach every other part.
func (c *checker) checkComposition(p *packages.Package) {
	typeName, ok := composites[relativePath(p)]
	if !ok {
		return
	}
	scope := p.Types.Scope()
	whole := scope.Lookup(typeName)
	if whole == nil {
		c.faultf("%s has no type %s", relativePath(p), typeName)
		return
	}
	for _, file := range p.Syntax {
		ast.Inspect(file, func(n ast.Node) bool {
			if _, ok := n.(*ast.StructType); !ok {
				return true
			}
			for inner := range ast.Preorder(n) {
				if id, ok := inner.(*ast.Ident); ok && p.TypesInfo.Uses[id] == whole {
					c.reportAt(p.Fset, id, "holds the whole "+typeName+": give a part only the parts that it needs")
				}
			}
			return false
		})
	}
}
