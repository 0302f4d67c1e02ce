package main

import (
	"go/ast"
	"go/token"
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

// findConstants returns the constants of the product's files that contain one of the needles, by path and line.
func findConstants(root string, needles ...string) ([]declaredConstant, error) {
	var constants []declaredConstant
	err := searchProduct(root, needles, func(name string, text []byte) error {
		file, err := parseCommentedFile(name, text)
		if err != nil {
			return err
		}
		constants = append(constants, readConstants(file)...)
		return nil
	})
	return constants, err
}

func readConstants(file commentedFile) []declaredConstant {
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
			c := declaredConstant{name: spec.Names[0].Name, path: file.name, file: file.File, typ: spec.Type, marks: parseMarks(doc.Text())}
			if len(spec.Values) > 0 {
				c.value = spec.Values[0]
			}
			list = append(list, c)
		}
	}
	return list
}

// parseMarks returns the marks of a doc comment, with their texts as Markdown.
func parseMarks(doc string) (marks []mark) {
	open := false
	for line := range strings.SplitSeq(doc, "\n") {
		switch m := markStart.FindStringSubmatch(line); {
		case m != nil:
			marks = append(marks, mark{m[1], m[2], line[len(m[0]):]})
			open = true
		case line == "":
			open = false
		case open:
			marks[len(marks)-1].text += " " + line
		}
	}
	for i := range marks {
		marks[i].text = formatCommentText(marks[i].text)
	}
	return marks
}
