package main

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A declaredConstant is a constant at the top level of a source file.
type declaredConstant struct {
	name  string
	path  string // of its file, below the module's root
	file  *ast.File
	typ   ast.Expr // nil if it has none
	value ast.Expr // nil if it repeats the one before
	marks []mark
}

// String names the constant in an error.
func (c declaredConstant) String() string { return c.path + ": " + c.name }

// A mark is a part of a doc comment that is meant for the reference: "Label: text" or "Label (argument): text".
// It begins a line, and ends at the next mark or empty line.
type mark struct{ label, argument, text string }

var markStart = regexp.MustCompile(`^([A-Z][A-Za-z]*(?: [a-z]+)?)(?: \(([^)]+)\))?:(?: |$)`)

// findMark returns the constant's mark with a label.
func (c declaredConstant) findMark(label string) (mark, bool) {
	i := slices.IndexFunc(c.marks, func(m mark) bool { return m.label == label })
	if i < 0 {
		return mark{}, false
	}
	return c.marks[i], true
}

// productFolders hold the code that may have marks.
var productFolders = []string{"connectors", "engine", "internal", "operators", "state", "topology"}

// findConstants returns the constants of the product's files that contain one of the needles, by path and line.
// Parsing only those files keeps the generator quick.
func findConstants(root string, needles ...string) (found []declaredConstant, err error) {
	err = searchProduct(root, needles, func(name string, text []byte) error {
		constants, err := parseConstants(name, text)
		found = append(found, constants...)
		return err
	})
	return found, err
}

// searchProduct calls match for each of the product's files that contains one of the needles.
func searchProduct(root string, needles []string, match func(name string, text []byte) error) error {
	module := os.DirFS(root)
	visit := func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == "testdata" || d.Name() == "node_modules"):
			return fs.SkipDir
		case !isProductFile(name):
			return nil
		}
		text, err := fs.ReadFile(module, name)
		if err != nil || !slices.ContainsFunc(needles, func(n string) bool { return bytes.Contains(text, []byte(n)) }) {
			return err
		}
		return match(name, text)
	}
	for _, folder := range productFolders {
		if err := fs.WalkDir(module, folder, visit); err != nil {
			return err
		}
	}
	return nil
}

func isProductFile(name string) bool {
	return path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") && !strings.HasSuffix(name, "_gen.go")
}

func parseConstants(name string, text []byte) ([]declaredConstant, error) {
	file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	var list []declaredConstant
	for _, decl := range file.Decls {
		gen, ok := decl.(*ast.GenDecl)
		if !ok || gen.Tok != token.CONST {
			continue
		}
		for _, s := range gen.Specs {
			spec := s.(*ast.ValueSpec)
			doc := spec.Doc
			if !gen.Lparen.IsValid() {
				doc = gen.Doc
			}
			c := declaredConstant{name: spec.Names[0].Name, path: name, file: file, typ: spec.Type, marks: parseMarks(doc.Text())}
			if len(spec.Values) > 0 {
				c.value = spec.Values[0]
			}
			list = append(list, c)
		}
	}
	return list, nil
}

func parseMarks(doc string) (marks []mark) {
	open := false
	for line := range strings.SplitSeq(doc, "\n") {
		switch m := markStart.FindStringSubmatch(line); {
		case m != nil:
			marks, open = append(marks, mark{m[1], m[2], line[len(m[0]):]}), true
		case line == "":
			open = false
		case open:
			marks[len(marks)-1].text += " " + line
		}
	}
	return marks
}

// formatMarkRow returns a row of a table. The text of every mark passes through here.
func formatMarkRow(cells ...string) string {
	row := "|"
	for _, text := range cells {
		row += " " + strings.ReplaceAll(strings.TrimSuffix(strings.TrimSpace(text), "."), "|", `\|`) + " |"
	}
	return markLinks(row) + "\n"
}

// formatMarkTable returns a table of rows from [formatMarkRow], with an empty line before it.
func formatMarkTable(columns, rows []string) string {
	return fmt.Sprintf("\n%s|%s\n%s", formatMarkRow(columns...), strings.Repeat("---|", len(columns)), strings.Join(rows, ""))
}
