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
	positions *token.FileSet
}

func parseCommentedFile(path string) (commentedFile, error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, path, nil, parser.ParseComments|parser.SkipObjectResolution)
	return commentedFile{file, positions}, err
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
func formatCommentText(text string) string {
	return markLinks(capitalise(strings.Join(strings.Fields(text), " ")))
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

// nameCallee returns the name of the function or method that is called.
func nameCallee(call *ast.CallExpr) string {
	switch fun := call.Fun.(type) {
	case *ast.Ident:
		return fun.Name
	case *ast.SelectorExpr:
		return fun.Sel.Name
	}
	return ""
}

// restoreBackticks lets a raw string, which cannot hold a backtick, have a tilde instead.
func restoreBackticks(text string) string { return strings.ReplaceAll(text, "~", "`") }

// formatTableHead returns the two lines that begin a table.
func formatTableHead(titles ...string) string {
	return formatTableRow(titles...) + strings.Repeat("|---", len(titles)) + "|\n"
}

func formatTableRow(cells ...string) string {
	row := "|"
	for _, cell := range cells {
		if cell != "" {
			row += " " + strings.ReplaceAll(strings.TrimSuffix(cell, "."), "|", `\|`)
		}
		row += " |"
	}
	return row + "\n"
}

// formatCodeWords puts each word that is not empty in code font, and commas between them.
func formatCodeWords(words ...string) string {
	var quoted []string
	for _, word := range words {
		if word != "" {
			quoted = append(quoted, "`"+word+"`")
		}
	}
	return strings.Join(quoted, ", ")
}
