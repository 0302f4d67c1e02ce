package main

import (
	"cmp"
	"go/ast"
	"go/token"
	"strings"

	"anabranch.dev/connectors/wire"
)

// comments holds the comments of structs and their fields, by their [contract.CommentKey].
type comments map[string]string

// readComments parses the packages of the event types and of the structs within them.
func readComments(root string, shapes []wire.Shape) (comments, error) {
	packages := map[string]bool{}
	for _, s := range shapes {
		if len(s.Root.Members) == 0 { // such as a tombstone
			packages[s.Root.Type.PkgPath()] = true
		}
		walkFields([]*wire.Field{s.Root}, "", func(f *wire.Field, _ string) bool {
			packages[f.Owner.PkgPath()] = true
			return true
		})
	}
	c := comments{}
	for pkg := range packages {
		if err := c.addPackage(root, pkg); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// addPackage adds the comments of the package that has the import path pkg in the module at root.
func (c comments) addPackage(root, pkg string) error {
	files, err := parsePackage(root, strings.TrimPrefix(pkg, modulePrefix))
	if err != nil {
		return err
	}
	for _, file := range files {
		c.addFile(pkg, file)
	}
	return nil
}

// addFile adds the comments of a file's types, as Markdown.
func (c comments) addFile(pkg string, file commentedFile) {
	for _, decl := range file.Decls {
		gen, ok := decl.(*ast.GenDecl)
		if !ok || gen.Tok != token.TYPE {
			continue
		}
		for _, spec := range gen.Specs {
			ts := spec.(*ast.TypeSpec)
			prefix := pkg + "." + ts.Name.Name + "."
			c[prefix] = formatCommentText(cmp.Or(ts.Doc, gen.Doc).Text())
			if st, ok := ts.Type.(*ast.StructType); ok {
				for _, f := range st.Fields.List {
					for _, name := range f.Names {
						c[prefix+name.Name] = formatCommentText(f.Doc.Text() + f.Comment.Text())
					}
				}
			}
		}
	}
}
