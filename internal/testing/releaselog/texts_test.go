package releaselog

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// No workload reaches every reason and explanation. But a build that can be at a released
// level must be able to write all its texts, so none may leave the sources.
func TestReleasedTexts(t *testing.T) {
	texts := sourceTexts(t)
	if path := os.Getenv("ANABRANCH_RECORDING"); path != "" { // record.sh, in the release's sources
		if err := os.WriteFile(path, []byte(strings.Join(texts, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	paths, err := filepath.Glob("testdata/*/texts.txt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("lists of texts = %v, %v; want some", paths, err)
	}
	for _, path := range paths {
		released, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for text := range strings.SplitSeq(strings.TrimSpace(string(released)), "\n") {
			if !slices.Contains(texts, text) {
				t.Errorf("%s is gone: keep it for the released level or, if it never reaches a row or a record, take it out of %s", text, path)
			}
		}
	}
}

// listDeclaredNames returns the names that a struct's tags give to ports, tables and event types, quoted.
func listDeclaredNames(st *ast.StructType) (names []string) {
	for _, f := range st.Fields.List {
		if f.Tag == nil {
			continue
		}
		tag := reflect.StructTag(strings.Trim(f.Tag.Value, "`"))
		if name := cmp.Or(tag.Get("name"), tag.Get("type")); name != "" {
			names = append(names, strconv.Quote(name))
		}
	}
	return names
}

// sourceTexts are the string literals and declared names of operators, core and the time zones, quoted and sorted.
func sourceTexts(t *testing.T) (texts []string) {
	t.Helper()
	// Of errors, only the texts of rejections are stored.
	unstored := []string{"panic", "fmt.Errorf", "errors.New", "state.Faultf", "planted.Is"}
	collect := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ImportSpec:
			return false
		case *ast.StructType:
			texts = append(texts, listDeclaredNames(n)...)
			return false
		case *ast.CallExpr:
			return !slices.Contains(unstored, types.ExprString(n.Fun))
		case *ast.BasicLit:
			if text, err := strconv.Unquote(n.Value); err == nil && n.Kind == token.STRING {
				texts = append(texts, strconv.Quote(text))
			}
		}
		return true
	}
	for _, root := range []string{"../../../operators", "../../../engine/core", "../../../internal/lib/timezone"} {
		err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
			name := filepath.Base(path)
			if err != nil || filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") || strings.HasSuffix(name, "_gen.go") ||
				strings.HasPrefix(name, "inspect") || strings.HasSuffix(filepath.Dir(path), "test") {
				return err
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
			if err == nil {
				ast.Inspect(file, collect)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}
