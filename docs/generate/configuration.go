package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"strings"

	"anabranch.dev/internal/lib/config"
)

const configurationIntro = `# Configuration

This page lists every key of the configuration file that ~anabranch serve~ reads.
[Run a cluster](../operate/cluster.md#run-a-cluster) has an example of a file.

The file is YAML, and each dot in a key stands for one level of nesting. Unknown keys and invalid values
are all reported at startup, with line and column. Sizes and durations need a unit (~64MiB~, ~500ms~).
Paths are relative to the working directory.
~anabranch serve --config FILE --print-config~ validates the file, prints each effective value with its
source, and exits.

## Environment variables

Environment variables override the file. A key's variable is ~ANABRANCH_~ and the key in capitals, with
underscores for its dots and dashes: ~kafka.sasl.user~ is ~ANABRANCH_KAFKA_SASL_USER~. The items of a list
are separated by commas.
`

// anyAlias stands for the alias of each topic in the keys below topics and start.
const anyAlias = "ALIAS"

// keyNote is what only the source of a configuration key says.
type keyNote struct {
	meaning string
	choices []string
}

func renderConfiguration(src source) (map[string]string, error) {
	file, err := readCommentedFile(src.root, "internal/lib/config/key.go")
	if err != nil {
		return nil, err
	}
	page, err := formatConfiguration(config.DescribeSettings(map[string]string{anyAlias: ""}), readKeyNotes(file))
	return map[string]string{"configuration.md": page}, err
}

// readKeyNotes returns the notes of the keys that a file declares, by their paths.
func readKeyNotes(file commentedFile) map[string]keyNote {
	notes := map[string]keyNote{}
	for n := range ast.Preorder(file.File) {
		lit, ok := n.(*ast.CompositeLit)
		if !ok || len(lit.Elts) == 0 {
			continue
		}
		path := readStringLiteral(lit.Elts[0])
		if sum, ok := lit.Elts[0].(*ast.BinaryExpr); ok {
			path = readStringLiteral(sum.X) + anyAlias
		}
		if path != "" {
			notes[path] = keyNote{file.findCommentAbove(lit), readKeyChoices(lit)}
		}
	}
	return notes
}

func readKeyChoices(key *ast.CompositeLit) []string {
	for n := range ast.Preorder(key) {
		if call, ok := n.(*ast.CallExpr); ok && readCalleeName(call) == "oneOf" {
			return readStringLiterals(call.Args)
		}
	}
	return nil
}

func formatConfiguration(settings []config.Setting, notes map[string]keyNote) (string, error) {
	var b strings.Builder
	b.WriteString(restoreBackticks(configurationIntro))
	previous := ""
	for _, s := range settings {
		note := notes[s.Path]
		if note.meaning == "" {
			return "", fmt.Errorf("configuration key %s has no comment above it in internal/lib/config/key.go", s.Path)
		}
		section, _, _ := strings.Cut(s.Path, ".")
		if section != previous {
			fmt.Fprintf(&b, "\n## %s\n\n%s", section, formatTableHead("Key", "Default", "Values", "Meaning"))
		}
		previous = section
		values := cmp.Or(formatCodeWords(note.choices...), s.Range, s.Kind)
		b.WriteString(formatTableRow(formatCodeWords(s.Path), formatKeyDefault(s), values, note.meaning))
	}
	return b.String(), nil
}

func formatKeyDefault(s config.Setting) string {
	switch {
	case s.Required:
		return "required"
	case s.RequiredBy != "":
		return "required with " + formatCodeWords(s.RequiredBy)
	}
	return formatCodeWords(s.Default)
}
