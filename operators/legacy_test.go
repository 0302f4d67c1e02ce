package operators

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
)

func TestDetailAt(t *testing.T) {
	for _, tc := range []struct{ format, released, current string }{
		{"product %s: currency %q is not an ISO 4217 code",
			"product tea: currency (hidden)", "product tea: currency (hidden) is not an ISO 4217 code"},
		{"never reworded: %s %q", "never reworded: tea (hidden)", "never reworded: tea (hidden)"},
	} {
		r := Rejectf("code", tc.format, "tea", "ann@example.com").(*Rejection)
		for level, want := range map[uint8]string{feature.PlainTexts - 1: tc.released, feature.PlainTexts: tc.current} {
			if got := r.DetailAt(level); got != want {
				t.Errorf("level %d: detail = %q; want %q", level, got, want)
			}
		}
	}
}

// Editing a call site without its entry would change the text that released levels store.
func TestRewordingsMatchCallSites(t *testing.T) {
	arguments := countLiteralArguments(t)
	verbs := regexp.MustCompile(`%[^a-zA-Z%]*[a-zA-Z%]`)
	for _, r := range rewordings {
		if arguments[r.current] == 0 {
			t.Errorf("no call uses %q; edit the entry and its call sites together", r.current)
		}
		if got, want := verbs.FindAllString(r.current, -1), verbs.FindAllString(r.released, -1); !slices.Equal(got, want) {
			t.Errorf("%q has the verbs %q; want %q", r.current, got, want)
		}
	}
}

// Entries are found by format, so an entry must not capture another rejection that was released with that format.
func TestRewordingsAreUnambiguous(t *testing.T) {
	list, err := os.ReadFile("../internal/testing/releaselog/testdata/0.4.0/texts.txt") // the last before PlainTexts
	if err != nil {
		t.Fatal(err)
	}
	released := strings.Split(string(list), "\n")
	seen := map[string]bool{}
	for _, r := range rewordings {
		if !slices.Contains(released, strconv.Quote(r.released)) {
			t.Errorf("%q is not a released text", r.released)
		}
		if slices.Contains(released, strconv.Quote(r.current)) {
			t.Errorf("%q is a released text; choose different words", r.current)
		}
		if seen[r.current] || seen[r.released] {
			t.Errorf("%q or %q is listed twice", r.current, r.released)
		}
		seen[r.current], seen[r.released] = true, true
	}
}

// countLiteralArguments counts the string literals that operators and the core pass to functions.
func countLiteralArguments(t *testing.T) map[string]int {
	t.Helper()
	counts := map[string]int{}
	countInFile := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(file) {
			if call, ok := node.(*ast.CallExpr); ok {
				for _, arg := range call.Args {
					if text, ok := joinLiterals(arg); ok {
						counts[text]++
					}
				}
			}
		}
		return nil
	}
	for _, root := range []string{".", "../engine/core"} {
		if err := filepath.WalkDir(root, countInFile); err != nil {
			t.Fatal(err)
		}
	}
	return counts
}

// joinLiterals evaluates a string literal, or a concatenation of string literals.
func joinLiterals(e ast.Expr) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, err == nil && e.Kind == token.STRING
	case *ast.BinaryExpr:
		left, leftOK := joinLiterals(e.X)
		right, rightOK := joinLiterals(e.Y)
		return left + right, e.Op == token.ADD && leftOK && rightOK
	}
	return "", false
}
