package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"strconv"
	"strings"
)

// commentedFile is a Go file in which a comment describes the line below it.
type commentedFile struct {
	*ast.File
	name      string // its path below the module's root
	positions *token.FileSet
}

func parseCommentedFile(name string, text []byte) (commentedFile, error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, text, parser.ParseComments|parser.SkipObjectResolution)
	return commentedFile{file, name, positions}, err
}

// findCommentAbove returns the comment that ends on the line above a node, as Markdown.
func (f commentedFile) findCommentAbove(n ast.Node) string {
	line := f.positions.Position(n.Pos()).Line
	for _, c := range f.Comments {
		if f.positions.Position(c.End()).Line == line-1 {
			return formatCommentText(c.Text())
		}
	}
	return ""
}

// formatCommentText turns the text of a comment into one line of Markdown.
// It links first, because the name of a page is not recognised with a capital.
func formatCommentText(text string) string {
	return capitaliseSentence(linkPageNames(strings.Join(strings.Fields(text), " ")))
}

// readStringLiteral returns "" for an expression that is no string literal.
func readStringLiteral(e ast.Expr) string {
	lit, ok := e.(*ast.BasicLit)
	if !ok || lit.Kind != token.STRING {
		return ""
	}
	text, err := strconv.Unquote(lit.Value)
	if err != nil {
		return "" // the parser has refused such a file
	}
	return text
}

// readStringLiterals skips the expressions that are no string literals.
func readStringLiterals(list []ast.Expr) (texts []string) {
	for _, e := range list {
		if text := readStringLiteral(e); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

// readCalleeName returns the name of the function or method that is called.
func readCalleeName(call *ast.CallExpr) string {
	switch fun := call.Fun.(type) {
	case *ast.Ident:
		return fun.Name
	case *ast.SelectorExpr:
		return fun.Sel.Name
	}
	return ""
}
