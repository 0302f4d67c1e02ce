package ui

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v4"
)

// everyControl has each character that is escaped, or the ends of its range.
const everyControl = "\x00\x07\t\n\r\x1b\x1f\x7f\u0080\u0085\u009b\u009f\u061c\u200e\u200f\u2028\u2029\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069"

// execute runs a command that does what it likes.
func execute(t *testing.T, run func(cmd *cobra.Command) error) (stdout, stderr string) {
	var out, errs strings.Builder
	root := NewRoot("shop")
	root.RunE = func(cmd *cobra.Command, _ []string) error { return run(cmd) }
	Execute(t.Context(), root, nil, &out, &errs)
	return out.String(), errs.String()
}

func holdsControl(text string) bool {
	return strings.ContainsAny(strings.NewReplacer("\n", "", "\t", "").Replace(text), everyControl) || strings.Contains(text, "\xff")
}

func TestEscapeText(t *testing.T) {
	for text, want := range map[string]string{
		"kite\u202ered":  `kite\u202ered`,
		"a\tb\r\n\x1b[H": `a\tb\r\n\x1b[H`,
		"\x9b2J\xe2\x80": `\x9b2J\xe2\x80`,
	} {
		if got := escapeText(text); got != want {
			t.Errorf("escapeText(%q) = %s; want %s", text, got, want)
		}
	}
	for _, r := range everyControl {
		if got := escapeText(string(r)); got[0] != '\\' {
			t.Errorf("escapeText(%q) = %q; want it escaped", r, got)
		}
	}
	for _, text := range []string{"", "می\u200cخواهم", "क्\u200dष", "👩\u200d👧 ❤\ufe0f", "שלום", "1\u202f000\u00a0€", "\ufffd", `C:\new`} {
		if got := escapeText(text); got != text {
			t.Errorf("escapeText(%q) = %q; want it unchanged", text, got)
		}
	}
}

func TestCarelessCommandPrintsNoControls(t *testing.T) {
	const text = "kite" + everyControl + "\xffred"
	for name, run := range map[string]func(cmd *cobra.Command) error{
		"stdout": func(cmd *cobra.Command) error { _, err := fmt.Fprint(cmd.OutOrStdout(), text); return err },
		"stderr": func(cmd *cobra.Command) error { cmd.PrintErr(text); return nil },
		"error":  func(*cobra.Command) error { return errors.New(text) },
		"colour": func(cmd *cobra.Command) error { PrintHighlighted(cmd.OutOrStdout(), nil, text, text, text); return nil },
	} {
		out, errs := execute(t, run)
		if got := out + errs; holdsControl(got) || !strings.Contains(got, `\u202e`) {
			t.Errorf("%s = %q; want the control characters escaped", name, got)
		}
	}
}

func TestValuesKeepTheLayout(t *testing.T) {
	type name string
	table := NewTable("NA\nME", ">N")
	table.AddRow(name("a\u202e\tb"), 1)
	table.AddRow(errors.New("c\nd"), 22)
	table.AddRow(Lines("e\x1b\nf"), 3)
	var page Page
	page.PrintTable(table)
	page.Printf("%-5s|%3d|%v\n", "g\n", 4, []string{"h\r"})
	page.Println("i\nj")
	const want = `NA\nME       N
a\u202e\tb   1
c\nd        22
e\x1b        3
f
g\n  |  4|[h\r]
i\nj
`
	if got := page.text.String(); got != want {
		t.Errorf("page =\n%swant\n%s", got, want)
	}
}

func TestProgramsReadTheSameText(t *testing.T) {
	for _, text := range append(strings.Split(everyControl, ""), everyControl, "\\\u202e", "a\n\u202eb\n", "👩\u200d👧") {
		doc, err := json.Marshal(map[string]string{"msg": text, text: "key"})
		if err != nil {
			t.Fatal(err)
		}
		for _, tt := range []struct {
			name   string
			print  func(*cobra.Command) error
			decode func([]byte, any) error
		}{
			{"json", func(c *cobra.Command) error { return (&Output{c, "json"}).PrintDocument(doc, nil) }, json.Unmarshal},
			{"json record", func(c *cobra.Command) error { return (&Output{c, "json"}).PrintRecord(doc, nil) }, json.Unmarshal},
			{"yaml", func(c *cobra.Command) error { return (&Output{c, "yaml"}).PrintDocument(doc, nil) }, yaml.Unmarshal},
			{"log", func(c *cobra.Command) error {
				slog.New(slog.NewJSONHandler(c.OutOrStdout(), nil)).Warn(text, text, "key")
				return nil
			}, json.Unmarshal},
		} {
			out, errs := execute(t, tt.print)
			var got map[string]string
			err := tt.decode([]byte(out), &got)
			if err != nil || got["msg"] != text || got[text] != "key" || holdsControl(out) {
				t.Errorf("%q as %s = %q, %v%s; want the same text, escaped", text, tt.name, out, err, errs)
			}
		}
	}
}

func TestPrintCSV(t *testing.T) {
	const doc = "query,n\r\n\"a\u202e,\nb\",1\r\n"
	if got, _ := execute(t, func(cmd *cobra.Command) error { return PrintCSV(cmd.OutOrStdout(), []byte(doc)) }); got != doc {
		t.Errorf("to a pipe = %q; want %q", got, doc)
	}
	got, _ := execute(t, func(cmd *cobra.Command) error { return writeEscapedCSV(cmd.OutOrStdout(), []byte(doc)) })
	if want := "query,n\n" + `"a\u202e,\nb",1` + "\n"; got != want {
		t.Errorf("to a terminal = %q; want %q", got, want)
	}
}
