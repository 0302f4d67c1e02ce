package main

import (
	"go/ast"
	"go/types"
	"regexp"

	"golang.org/x/tools/go/packages"
)

// commandLine are the packages whose output may hold users' text.
var commandLine = []string{"internal/app/cli/...", "cmd/anabranch"}

// rawOutput matches what writes to the streams of the process.
var rawOutput = regexp.MustCompile(`^(os\.Std(out|err)|(fmt|log)\.Print(f|ln)?)$`)

// checkOutput checks that commands print only to the streams that ui.Execute gives them, which escape
// control characters. Main is what hands it those of the process.
func (c *checker) checkOutput(p *packages.Package) {
	if !matches(relativePath(p), commandLine) {
		return
	}
	for _, file := range p.Syntax {
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				return n.Name.Name != "Main" || relativePath(p) != "internal/app/cli"
			case *ast.SelectorExpr:
				if name := types.ExprString(n); rawOutput.MatchString(name) {
					c.reportAt(p.Fset, n, "uses "+name+", which passes control characters on: print to cmd.OutOrStdout or cmd.ErrOrStderr")
				}
			}
			return true
		})
	}
}
