package main

import (
	"strings"
	"testing"
)

// declareConstants parses the declarations as a file of the package operators/sample.
func declareConstants(t *testing.T, declarations string) []declaredConstant {
	t.Helper()
	constants, err := parseConstants("operators/sample/sample.go", []byte("package sample\nimport \"anabranch.dev/state\"\n"+declarations))
	if err != nil {
		t.Fatal(err)
	}
	return constants
}

func TestCodesPage(t *testing.T) {
	pages, err := renderCodes(source{root: moduleRoot})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"| `gtin_invalid` | Wrong length or check digit |\n",
		"| `malformed_json` | Not exactly one JSON value. The field `at` says at which byte |\n",
		"| `returns_not_taken` | The location does not take returns | Set its `takes_returns` and redrive |\n",
		"| `wrong_type` | A value has another type than the field |\n",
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
		_, err := collectCodeRows(declareConstants(t, declarations), newEvaluator(moduleRoot))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// An alarm or a problem of the cluster whose code is a literal would be missing from codes.md.
func TestAlarmsHaveConstants(t *testing.T) {
	literals := []string{`Alarm{Code: "`, `Alarm{{Code: "`, `critical("`, `Finding{"`, `Finding{{"`, `Finding{Code: "`}
	err := searchProduct(moduleRoot, literals, func(name string, _ []byte) error {
		t.Errorf("%s spells out the code of an alarm or problem: declare a constant with a mark", name)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
