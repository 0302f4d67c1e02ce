package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestCodesPage(t *testing.T) {
	pages, err := renderCodes(source{root: moduleRoot})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"| `gtin_invalid` | Wrong length or check digit |\n",
		"| `malformed_json` | Invalid JSON, or several JSON values. The field `at` gives the byte offset |\n",
		"| `returns_not_taken` | A return arrived at a location that does not accept returns (only at an old feature level) | " +
			"Upgrade, then redrive. The return is recorded and raises an alert |\n",
		"| `wrong_type` | Wrong data type for the field |\n",
		"| `wrong_type` | 422 | ",
		"| `input_denied` | not critical | ",
		"| `backlog` | late | ",
	} {
		if !strings.Contains(pages["codes.md"], want) {
			t.Errorf("codes.md lacks %q", want)
		}
	}
}

func TestFaultyCodeIsNamed(t *testing.T) {
	for want, declarations := range map[string]string{
		"CodeNew has no description":                      "// CodeNew refuses something.\nconst CodeNew = `new`",
		`CodeNew has nothing for the column "What to do"`: "// Dead letter: It is new.\nconst CodeNew = `new`",
		`CodeNew has nothing for the column "Status"`:     "// API error: It is new.\nconst CodeNew = `new`",
		"CodeNew has advice, but":                         "// Advice: Wait.\nconst CodeNew = `new`",
		"CodeTwin describes new a second time":            "// Bug: One.\nconst CodeNew = `new`\n// Bug: Two.\nconst CodeTwin = `new`",
	} {
		_, err := collectCodeRows(readConstants(parseDeclarations(t, declarations)), newEvaluator(moduleRoot))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

var (
	codeLiterals   = []string{`Alarm{Code: "`, `Alarm{{Code: "`, `critical("`, `Finding{"`, `Finding{{"`, `Finding{Code: "`}
	codeAssignment = regexp.MustCompile(`\.Code(, [\w.]+)* = "`)
)

// hasLiteralCode reports whether a file spells out the code of an alarm or a problem. Assignments count
// only within otherCodeFolders, because other packages assign codes that only nodes see.
func hasLiteralCode(name, text string) bool {
	if isInFolders(name, otherCodeFolders) && codeAssignment.MatchString(text) {
		return true
	}
	return slices.ContainsFunc(codeLiterals, func(literal string) bool { return strings.Contains(text, literal) })
}

func TestLiteralCodesAreRecognised(t *testing.T) {
	for _, c := range []struct {
		name, text string
		want       bool
	}{
		{"engine/leader/a.go", `a.Code = "new"`, true},
		{"engine/leader/a.go", `a.Code, a.Action = "new", "Wait."`, true},
		{"engine/leader/a.go", `a.Code, a.Action = codeNew, "Wait."`, false},
		{"engine/core/a.go", `r.Code = "new"`, false},
		{"engine/core/a.go", `Alarm{Code: "new"}`, true},
	} {
		if got := hasLiteralCode(c.name, c.text); got != c.want {
			t.Errorf("hasLiteralCode(%s, %s) = %t; want %t", c.name, c.text, got, c.want)
		}
	}
}

// An alarm or a problem of the cluster whose code is a literal would be missing from codes.md.
func TestAlarmsHaveConstants(t *testing.T) {
	err := searchProduct(moduleRoot, append([]string{".Code"}, codeLiterals...), func(name string, text []byte) error {
		if hasLiteralCode(name, string(text)) {
			t.Errorf("%s spells out the code of an alarm or problem: declare a constant with a mark", name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
