package main

import (
	"bytes"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

// modulePrefix begins the import path of each of the product's packages. The rest is the package's folder.
const modulePrefix = "anabranch.dev/"

// productFolders hold the code that may declare codes, limits and metrics.
var productFolders = []string{"connectors", "engine", "internal", "operators", "state", "topology"}

// searchProduct calls match for each of the product's files that contains one of the needles.
// Parsing only those files keeps the generator quick.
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

// parsePackage parses the product's files in a folder of the module at root.
func parsePackage(root, folder string) ([]commentedFile, error) {
	names, err := fs.Glob(os.DirFS(root), folder+"/*.go")
	if err != nil {
		return nil, err
	}
	var files []commentedFile
	for _, name := range names {
		if !isProductFile(name) {
			continue
		}
		file, err := readCommentedFile(root, name)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// readCommentedFile reads and parses a file of the module at root.
func readCommentedFile(root, name string) (commentedFile, error) {
	text, err := fs.ReadFile(os.DirFS(root), name)
	if err != nil {
		return commentedFile{}, err
	}
	return parseCommentedFile(name, text)
}
