package main

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"reflect"
	"strings"
	"unicode"

	"anabranch.dev/connectors/wire"
)

// comments holds those of structs and their fields, by commentKey.
type comments map[string]string

func commentKey(t reflect.Type, field string) string {
	return t.PkgPath() + "." + t.Name() + "." + field
}

// readComments parses the packages of the event types and of the structs within them.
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

// addFile adds the comments of a file's types, each as one line in which the names of pages are links.
func (c comments) addFile(pkg string, file *ast.File) {
	add := func(key, text string) {
		c[key] = capitalise(markLinks(strings.Join(strings.Fields(text), " ")))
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
