package ui

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/spf13/cobra"
	"go.yaml.in/yaml/v4"
)

// Output prints a command's result to standard output, in the format chosen with -o.
type Output struct {
	cmd    *cobra.Command
	format string
}

// AddOutputFlag gives a command the flag -o.
func AddOutputFlag(cmd *cobra.Command) *Output {
	o := &Output{cmd: cmd, format: "table"}
	cmd.Flags().VarP(o, "output", "o", "output format: table, json or yaml")
	return o
}

// String, Type and Set implement pflag.Value.
func (o *Output) String() string { return o.format }
func (o *Output) Type() string   { return "format" }

func (o *Output) Set(s string) error {
	if !slices.Contains([]string{"table", "json", "yaml"}, s) {
		return fmt.Errorf("%q is not one of table, json, yaml", s)
	}
	o.format = s
	return nil
}

// PrintDocument prints a JSON document with all its fields as JSON or YAML. For the
// table format it calls render instead.
func (o *Output) PrintDocument(doc []byte, render func(w *Page)) error {
	var page Page
	switch o.format {
	case "json":
		if err := json.Indent(&page.text, escapeJSON(doc), "", "  "); err != nil {
			return fmt.Errorf("the response is not JSON: %w", err)
		}
		page.Println()
	case "yaml":
		page.PrintYAML(doc)
	default:
		page.products = readProductNames(doc)
		render(&page)
		page.printLegend()
	}
	return page.FlushTo(o.cmd.OutOrStdout())
}

// PrintRecord is PrintDocument for one of a stream: JSON takes one line, YAML a document.
func (o *Output) PrintRecord(doc []byte, render func(w *Page)) error {
	var page Page
	switch o.format {
	case "json":
		page.err = json.Compact(&page.text, escapeJSON(doc))
		page.Println()
	case "yaml":
		page.Println("---")
		page.PrintYAML(doc)
	default:
		render(&page)
	}
	return page.FlushTo(o.cmd.OutOrStdout())
}

// PrintValue is PrintDocument for the JSON encoding of v.
func (o *Output) PrintValue(v any, render func(w *Page)) error {
	doc, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return o.PrintDocument(doc, render)
}

// Page collects text in memory, so that errors are checked once, in FlushTo.
type Page struct {
	text     bytes.Buffer
	err      error
	products productNames // of the answer that is being printed
}

// Printf appends formatted text, with the control characters of args escaped. See [Lines] for line breaks.
func (p *Page) Printf(format string, args ...any) {
	escapeValues(args)
	fmt.Fprintf(&p.text, format, args...)
}

// Println appends one line, with the control characters of args escaped.
func (p *Page) Println(args ...any) {
	escapeValues(args)
	fmt.Fprintln(&p.text, args...)
}

// PrintTable appends a table, without trailing spaces. If it has SKUs whose names the answer has, these are its last column.
func (p *Page) PrintTable(t *Table) {
	for line := range strings.Lines(p.products.addColumn(t).render() + "\n") {
		p.Println(strings.TrimRight(line, " \n"))
	}
}

// PrintFilledTables appends those tables that have rows, each after an empty line.
func (p *Page) PrintFilledTables(tables ...*Table) {
	for _, t := range tables {
		if t.Len() > 0 {
			p.Println()
			p.PrintTable(t)
		}
	}
}

// PrintYAML appends a JSON document as YAML. It parses the JSON as flow-style YAML,
// which keeps the order of fields.
func (p *Page) PrintYAML(doc []byte) {
	var n yaml.Node
	if err := yaml.Unmarshal(escapeJSON(doc), &n); err != nil {
		p.err = fmt.Errorf("the response is not JSON: %w", err)
		return
	}
	setBlockStyle(&n)
	b, err := yaml.Marshal(&n)
	p.text.Write(escapeStream(b))
	p.err = errors.Join(p.err, err)
}

func setBlockStyle(n *yaml.Node) {
	if !strings.ContainsFunc(strings.ReplaceAll(n.Value, "\n", ""), isControl) { // only double quotes escape them
		n.Style = 0
	}
	for _, c := range n.Content {
		setBlockStyle(c)
	}
}

// FlushTo writes the page and reports any error met while it was built.
func (p *Page) FlushTo(w io.Writer) error {
	_, err := p.text.WriteTo(w)
	return errors.Join(p.err, err)
}

// Table is a table without borders, easy to process with cut or awk.
type Table struct {
	columns []string
	rows    []table.Row
}

// NewTable starts a table. A column whose name starts with ">" is aligned right.
func NewTable(columns ...string) *Table { return &Table{columns: columns} }

func (t *Table) render() string {
	style := table.StyleDefault
	style.Options = table.OptionsNoBordersAndSeparators
	style.Format.Header = text.FormatDefault
	style.Box.PaddingLeft, style.Box.PaddingRight = "", "  "
	var header table.Row
	var configs []table.ColumnConfig
	for i, column := range t.columns {
		name, right := strings.CutPrefix(column, ">")
		header = append(header, escapeText(name))
		if right {
			configs = append(configs, table.ColumnConfig{Number: i + 1, Align: text.AlignRight, AlignHeader: text.AlignRight})
		}
	}
	w := table.NewWriter()
	w.SetStyle(style)
	w.AppendHeader(header)
	w.SetColumnConfigs(configs)
	w.AppendRows(t.rows)
	return w.Render()
}

// AddRow appends a row, with the control characters of its cells escaped in place.
func (t *Table) AddRow(cells ...any) {
	escapeValues(cells)
	t.rows = append(t.rows, cells)
}

// Len returns the number of rows.
func (t *Table) Len() int { return len(t.rows) }

// Plural returns "1 fault" or "2 faults".
func Plural[N int | int64](n N, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
