package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/eventtag"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// tableBlock matches the place of an input type's field table. The fields named after "except" are
// listed without those within them, which another page describes.
var tableBlock = regexp.MustCompile(`(?s)(<!-- fields: (\S+)(?: except ([^>]*))? -->\n).*?<!-- end -->`)

// fillTables returns the pages of docs/reference/topics by their path below dir, with the field tables up to date.
// A struct that has a table on no page gets a section on the page of its topic.
func fillTables(dir string, plan *topology.Plan) (map[string][]byte, error) {
	shapes, err := wire.Shapes(plan)
	if err != nil {
		return nil, err
	}
	comments, err := readComments(filepath.Join(dir, ".."), shapes)
	if err != nil {
		return nil, err
	}
	paths, err := filepath.Glob(filepath.Join(dir, "topics", "*.md"))
	if err != nil {
		return nil, err
	}
	pages, described := map[string][]byte{}, map[reflect.Type]bool{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		pages[filepath.Join("topics", filepath.Base(path))] = tableBlock.ReplaceAllFunc(text, func(block []byte) []byte {
			m := tableBlock.FindStringSubmatch(string(block))
			i := slices.IndexFunc(shapes, func(s wire.Shape) bool { return s.Type == m[2] })
			if i < 0 {
				err = fmt.Errorf("%s has a field table for %s, which is no input type: remove its section", path, m[2])
				return block
			}
			described[shapes[i].Root.Type] = true
			return []byte(m[1] + comments.formatTable(shapes[i].Root, strings.Fields(m[3])))
		})
		if err != nil {
			return nil, err
		}
	}
	for _, s := range shapes {
		in := plan.Input(s.Type)
		if in == nil || described[s.Root.Type] {
			continue
		}
		topic := cmp.Or(in.Topic, "api")
		name := filepath.Join("topics", topic+".md")
		if pages[name] == nil {
			pages[name] = fmt.Appendf(nil, "# %s\n", capitalise(topic))
		}
		intro := strings.Replace(comments[commentKey(s.Root.Type, "")], s.Root.Type.Name(), "`"+s.Type+"`", 1)
		pages[name] = fmt.Appendf(pages[name], "\n## %s\n\n%s\n\n<!-- fields: %[1]s -->\n%[3]s\n",
			s.Type, intro, comments.formatTable(s.Root, nil))
	}
	return pages, nil
}

// comments holds those of structs and their fields, by commentKey.
type comments map[string]string

func commentKey(t reflect.Type, field string) string {
	return t.PkgPath() + "." + t.Name() + "." + field
}

// readComments parses the packages of the input types and of the structs within them.
func readComments(root string, shapes []wire.Shape) (comments, error) {
	packages := map[string]bool{}
	for _, s := range shapes {
		walkFields([]*wire.Field{s.Root}, "", func(f *wire.Field, _ string) bool { packages[f.Owner.PkgPath()] = true; return true })
	}
	found := comments{}
	for pkg := range packages {
		paths, err := filepath.Glob(filepath.Join(root, strings.TrimPrefix(pkg, "anabranch.dev"), "*.go"))
		if err != nil {
			return nil, err
		}
		for _, path := range paths {
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
			if err != nil {
				return nil, err
			}
			found.addFile(pkg, file)
		}
	}
	return found, nil
}

// pageName matches a comment's reference to a page, such as docs/guides/policies.md#shadow.
var pageName = regexp.MustCompile(`\bdocs/((?:topics/)?([\w-]+\.md)(?:#[\w-]+)?)`)

func (c comments) addFile(pkg string, file *ast.File) {
	add := func(key, text string) {
		c[key] = pageName.ReplaceAllString(capitalise(strings.Join(strings.Fields(text), " ")), "[$2](../$1)")
	}
	for _, decl := range file.Decls {
		gen, ok := decl.(*ast.GenDecl)
		if !ok || gen.Tok != token.TYPE {
			continue
		}
		for _, spec := range gen.Specs {
			ts := spec.(*ast.TypeSpec)
			add(pkg+"."+ts.Name.Name+".", cmp.Or(ts.Doc, gen.Doc).Text())
			if st, ok := ts.Type.(*ast.StructType); ok {
				for _, f := range st.Fields.List {
					for _, name := range f.Names {
						add(pkg+"."+ts.Name.Name+"."+name.Name, f.Doc.Text()+f.Comment.Text())
					}
				}
			}
		}
	}
}

func capitalise(text string) string {
	if text == "" || text[0] > unicode.MaxASCII {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// walkFields visits the members of the last field of a path, and those within them if visit says so.
func walkFields(path []*wire.Field, prefix string, visit func(f *wire.Field, name string) bool) {
	for _, f := range path[len(path)-1].Members {
		name := prefix + f.Name
		if !visit(f, name) || f.Kind == eventtag.Identifiers || slices.Contains(path, f) {
			continue
		}
		if f.Kind&eventtag.List != 0 {
			name += "[]"
		}
		walkFields(append(path, f), name+".", visit)
	}
}

// formatTable returns a type's table and the line that ends it.
func (c comments) formatTable(root *wire.Field, except []string) string {
	var b strings.Builder
	b.WriteString("| Field | Type | Required | [Privacy](../declaring-events.md#privacy-classes) | Meaning |\n|---|---|---|---|---|\n")
	walkFields([]*wire.Field{root}, "", func(f *wire.Field, name string) bool {
		required := ""
		if f.MinItems > 1 {
			required = fmt.Sprint("at least ", f.MinItems)
		} else if f.IsRequired() {
			required = "yes"
		}
		meaning := strings.ReplaceAll(strings.TrimSuffix(c[commentKey(f.Owner, f.GoName)], "."), "|", `\|`)
		row := fmt.Sprintf("| `%s` | %s | %s | %s | %s |\n", name, describeType(f), required, f.Class, meaning)
		b.WriteString(strings.ReplaceAll(row, "  ", " "))
		return !slices.Contains(except, name)
	})
	return b.String() + "<!-- end -->"
}

// describeType names a field's type in the words of docs/reference/topics/formats.md.
func describeType(f *wire.Field) string {
	text := "string"
	if f.Has(eventtag.Channel) {
		text = "channel"
	} else if f.Has(eventtag.Currency) {
		text = "currency"
	}
	switch {
	case f.Kind == eventtag.String:
		return text
	case f.Kind == eventtag.Strings:
		return "list, each a " + text
	case f.Kind == eventtag.Identifiers:
		return "[identifiers](identifiers.md)"
	case f.Kind&eventtag.List != 0:
		return "list of objects"
	case f.Has(eventtag.Quantity):
		return "quantity"
	case f.Kind == eventtag.Integer:
		return "integer"
	case f.Kind == eventtag.Decimal:
		return "decimal"
	case f.Type == reflect.TypeFor[state.Time]() && strings.HasSuffix(f.Name, "_us"):
		return "duration"
	case f.Type == reflect.TypeFor[state.Time]():
		return "time"
	case f.Type.Kind() == reflect.Bool:
		return "bool"
	case f.Type.Kind() == reflect.Slice:
		return "hex digits"
	}
	return "object"
}
