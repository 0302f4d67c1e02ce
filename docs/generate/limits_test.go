package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestLimitValues(t *testing.T) {
	for _, c := range []struct{ argument, declaration, want string }{
		{"stock", "maxThings = 1 << 16", "65,536"},
		{"stock, times 64", "maxThings = 100", "6,400"},
		{"stock", "maxThings = (7 + 2) / 2", "4"},
		{"stock", "maxThings = max(2, 9, 4)", "9"},
		{"stock", "maxThingBytes = 2 * state.MaxRowBytes", "128 KiB"},
		{"stock, bytes", "maxName = 1 << 10", "1,024 bytes"},
		{"stock, days", "daysKept = 400", "400 days"},
		{"stock", "kept = 3 * 365 * state.Day", "1,095 days"},
		{"stock", "kept = state.Day + state.Hour", "25 hours"},
		{"stock", "kept = state.Day", "1 day"},
	} {
		file := parseDeclarations(t, "// Why.\n//\n// Limit ("+c.argument+"): Things of\n// one SKU.\n// Beyond (refusal): No.\n//\n// More.\nconst "+c.declaration)
		rows, err := collectLimitRows(readConstants(file), newEvaluator(moduleRoot))
		if got, want := strings.Join(rows["stock"], ""), "| Things of one SKU | "+c.want+" | Rejects | No |\n"; err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", c.declaration, got, err, want)
		}
	}
}

func TestFaultyLimitIsNamed(t *testing.T) {
	for want, declarations := range map[string]string{
		"maxThings needs a kind":                 "// Limit (stock): Things.\n// Beyond: No.\nconst maxThings = 1",
		"maxOthers needs a kind":                 "// Limit (stock): Things.\n// Beyond (forgets): No.\nconst maxOthers = 1",
		"maxThings needs both":                   "// Limit (stock): Things.\nconst maxThings = 1",
		`maxThings has the subject "things"`:     "// Limit (things): Things.\n// Beyond (refusal): No.\nconst maxThings = 1",
		"maxThings: cannot evaluate":             "// Limit (stock): Things.\n// Beyond (refusal): No.\nconst maxThings = len(`a`)",
		"maxThings: cannot shift by -1":          "// Limit (stock): Things.\n// Beyond (refusal): No.\nconst maxThings = 1 << (1 - 2)",
		"maxThings: a limit of the type Decimal": "// Limit (stock): Things.\n// Beyond (refusal): No.\nconst maxThings = 5 * state.One",
	} {
		_, err := collectLimitRows(readConstants(parseDeclarations(t, declarations)), newEvaluator(moduleRoot))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// The codes in the marks of limits are plain text, which no compiler checks.
func TestLimitsNameKnownCodes(t *testing.T) {
	codes, err := renderCodes(source{root: moduleRoot})
	if err != nil {
		t.Fatal(err)
	}
	limits, err := renderLimits(source{root: moduleRoot})
	if err != nil {
		t.Fatal(err)
	}
	named := regexp.MustCompile(`(?:with|code|\d{3}) (.[a-z]+_[a-z_]+.)`).FindAllStringSubmatch(limits["limits.md"], -1)
	if len(named) < 40 {
		t.Errorf("limits.md names only %d codes", len(named))
	}
	for _, m := range named {
		if !strings.Contains(codes["codes.md"], "\n| "+m[1]+" |") {
			t.Errorf("limits.md names %s, which is no code", m[1])
		}
	}
}

func TestKindsOfLimits(t *testing.T) {
	for marks, want := range map[string]string{
		"(stock): Things.\n// Beyond (steps)":              "| Things | 1 | Defers | No |\n",
		"(stock): Things.\n// Beyond (forgets old_things)": "| Things | 1 | Drops `old_things` | No |\n",
		"(retention): Things.\n// Beyond":                  "| Things | 1 | No |\n",
	} {
		rows, err := collectLimitRows(readConstants(parseDeclarations(t, "// Limit "+marks+": No.\nconst maxThings = 1")), newEvaluator(moduleRoot))
		if got := strings.Join(append(rows["stock"], rows[subjectRetention]...), ""); err != nil || got != want {
			t.Errorf("%s: got %q, %v; want %q", marks, got, err, want)
		}
	}
}
