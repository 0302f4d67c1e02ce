package main

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli"
	"anabranch.dev/internal/lib/config"
)

func TestOperationsPagesHaveKnownRows(t *testing.T) {
	for _, c := range []struct {
		render renderer
		page   string
		want   []string
	}{
		{renderConfiguration, "configuration.md", []string{
			"| `node.id` | required | text | The node's unique, permanent name |",
			"| `cluster.durability` | `disk` | `disk`, `memory` | ",
			"| `kafka.lateness` | `10s` | 1ms to 24h | ",
			"| `peer.tls.ca_file` | required with `peer.tls` | ",
			"| `topics.ALIAS` | ",
		}},
		{renderCommands, "commands.md", []string{
			"\n### anabranch cluster status\n", "\n### anabranch list orders\n", "\n## anabranch sim\n",
			"Usage: `anabranch get stock SKU`", "Exit codes: 0 success", "| `-o`, `--output format` | `table` | ",
		}},
		{renderMetrics, "metrics.md", []string{
			"| `anabranch_index_bytes` | gauge | | Memory used by the list index. ",
			"| `anabranch_group_follower_lag_entries` | gauge | `group`, `node` | ",
			"| `anabranch_api_request_seconds` | histogram | `method`, `code` | ",
			"| `anabranch_state_hits_total` | counter | `group` | Keys found in memory |",
		}},
		{renderClusterStatus, "cluster-status.md", []string{
			"| `outbox_records` | near 0 | ", "| [`move`](#move) | ", "| `idle` | No new record has come for 5 seconds |",
		}},
		{renderFeatureLevels, "feature-levels.md", []string{
			"| 1 | 0.1.0 |", "| [2](#level-2) | 0.2.0 |", "| [6](#level-6) | 0.3.0 |", "| `Decimals` | Quantities may have three decimals",
		}},
	} {
		pages, err := c.render(source{root: moduleRoot})
		if err != nil {
			t.Fatal(err)
		}
		for _, want := range c.want {
			if !strings.Contains(pages[c.page], want) {
				t.Errorf("%s lacks %q", c.page, want)
			}
		}
	}
}

// The generator puts the program together as cmd/anabranch does, whose test keeps this list.
func TestEveryReleasedCommandHasASection(t *testing.T) {
	pages, err := renderCommands(source{})
	if err != nil {
		t.Fatal(err)
	}
	list, err := os.ReadFile(filepath.Join(moduleRoot, "internal/testing/compat/testdata/commands.txt"))
	if err != nil {
		t.Fatal(err)
	}
	paths := regexp.MustCompile(`(?m)^anabranch( [a-z][a-z-]*){1,2}$`).FindAllString(string(list), -1)
	if len(paths) < 50 {
		t.Fatalf("the list has only the commands %q", paths)
	}
	for _, path := range paths {
		if path != "anabranch help" && !strings.Contains(pages["commands.md"], "## "+path+"\n") {
			t.Errorf("commands.md lacks %s", path)
		}
	}
}

func TestOnlyEqualFlagsAreShared(t *testing.T) {
	root := cli.CommandHelp{Path: "p", Short: "P", Flags: []cli.FlagHelp{{Name: "addr", Usage: "to listen on"}}}
	for range minFlagSharers {
		root.Commands = append(root.Commands, cli.CommandHelp{Path: "p c", Short: "C", Flags: []cli.FlagHelp{{Name: "addr", Usage: "to ask"}}})
	}
	page, err := formatCommands(root)
	if err != nil || strings.Count(page, "to ask") != 1 || strings.Count(page, "to listen on") != 1 {
		t.Errorf("want each flag described once; got %v\n%s", err, page)
	}
}

func TestUndescribedOperationsAreNamed(t *testing.T) {
	type body struct {
		Bare int `json:"bare"`
	}
	keys := readKeyNotes(parseDeclarations(t, "var k = []key{\n// Said.\n{\"a.b\", nil},\n{\"a.c\", nil},\n}"))
	for want, err := range map[string]error{
		"key a.c":            dropResult(formatConfiguration([]config.Setting{{Path: "a.b"}, {Path: "a.c"}}, keys)),
		"command p":          dropResult(formatCommands(cli.CommandHelp{Path: "p"})),
		"flag --bare of p":   dropResult(formatCommands(cli.CommandHelp{Path: "p", Short: "P", Flags: []cli.FlagHelp{{Name: "bare"}}})),
		"anabranch_a has no": dropResult(readMetrics(parseDeclarations(t, `var m = counter("anabranch_a", "")`))),
		"anabranch_b is not": dropResult(readMetrics(parseDeclarations(t, `const name = "anabranch_b"`))),
		"anabranch_c has ne": dropResult(readMetrics(parseDeclarations(t, `var m = emit("anabranch_c", "Help.", kind, 1)`))),
		"field Bare":         dropResult(formatClusterStatus(reflect.TypeFor[body](), comments{})),
		"Bare has no":        dropResult(readFeatureLevels(parseDeclarations(t, "// Level 2.\nconst (\nBare = 2\n)"))),
		"Stray stands":       dropResult(readFeatureLevels(parseDeclarations(t, "// Level 2.\nconst (\nStray = 3 // said\n)"))),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v; want an error with %q", err, want)
		}
	}
}

func dropResult[T any](_ T, err error) error { return err }
