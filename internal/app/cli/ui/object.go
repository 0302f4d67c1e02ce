package ui

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// field is a member of a JSON object. Those of nested objects are named by their path, such as cost.total.
type field struct {
	name, text string
	rows       [][]field // of a list of objects
}

// PrintObject appends a JSON object of any shape: its single values as a record, and each
// list of objects as a table under its name.
func (p *Page) PrintObject(doc []byte) {
	d := json.NewDecoder(bytes.NewReader(doc))
	d.UseNumber()
	fields, err := readFields(d, "")
	if err != nil {
		p.err = fmt.Errorf("the response is not JSON: %w", err)
		return
	}
	if len(p.products.bySKU) > 0 {
		fields = slices.DeleteFunc(fields, func(f field) bool { return strings.HasPrefix(f.name, "products.") })
	}
	width := 0
	for _, f := range fields {
		if f.rows == nil {
			width = max(width, utf8.RuneCountInString(escapeText(f.name)))
		}
	}
	for _, f := range fields {
		if f.rows == nil {
			p.Printf("%-*s  %s\n", width, f.name, cmp.Or(f.text, "-"))
		}
	}
	for _, f := range fields {
		if f.rows != nil {
			if p.text.Len() > 0 {
				p.Println()
			}
			p.Printf("%s:\n", f.name)
			p.PrintTable(tabulateRows(f.rows))
		}
	}
}

// PrintItems appends JSON objects as a table, or the line none. It leaves out the columns that are empty or false throughout.
func (p *Page) PrintItems(items []json.RawMessage, none string) {
	if len(items) == 0 {
		p.Println(none)
		return
	}
	rows, used := make([][]field, len(items)), map[string]bool{}
	for i, item := range items {
		d := json.NewDecoder(bytes.NewReader(item))
		d.UseNumber()
		if rows[i], p.err = readFields(d, ""); p.err != nil {
			return
		}
		for _, f := range rows[i] {
			used[f.name] = used[f.name] || f.text != "" && f.text != "false"
		}
	}
	for i := range rows {
		rows[i] = slices.DeleteFunc(rows[i], func(f field) bool { return !used[f.name] })
	}
	p.PrintTable(tabulateRows(rows))
}

// readFields reads the next value, keeping the order of fields and the digits of numbers.
func readFields(d *json.Decoder, path string) (fields []field, err error) {
	token, err := d.Token()
	switch {
	case err != nil:
		return nil, err
	case token == nil:
		return []field{{name: path}}, nil
	case token == json.Delim('['):
		return readList(d, path)
	case token != json.Delim('{'):
		return []field{{name: path, text: fmt.Sprint(token)}}, nil
	}
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return nil, err
		}
		more, err := readFields(d, strings.TrimPrefix(path+"."+fmt.Sprint(name), "."))
		if err != nil {
			return nil, err
		}
		fields = append(fields, more...)
	}
	_, err = d.Token()
	return fields, err
}

// readList reads the rest of a list. Its text is what a cell shows of it.
func readList(d *json.Decoder, path string) ([]field, error) {
	list := field{name: path}
	var items []string
	for d.More() {
		row, err := readFields(d, "")
		if err != nil {
			return nil, err
		}
		if len(row) == 1 && row[0].name == "" {
			items = append(items, row[0].text)
			continue
		}
		var pairs []string
		for _, f := range row {
			if f.text != "" {
				pairs = append(pairs, f.name+"="+f.text)
			}
		}
		items, list.rows = append(items, "("+strings.Join(pairs, " ")+")"), append(list.rows, row)
	}
	list.text = strings.Join(items, ", ")
	_, err := d.Token()
	return []field{list}, err
}

// numberOrEmpty matches the cells of a column that is aligned right. Decimals come as text.
var numberOrEmpty = regexp.MustCompile(`^(-?(0|[1-9]\d*)(\.\d+)?)?$`)

// tabulateRows has a column for each field. Every cell is filled, for cut and awk.
func tabulateRows(rows [][]field) *Table {
	var names, columns []string
	cells := map[string][]string{} // by name
	for i, row := range rows {
		for _, f := range row {
			if cells[f.name] == nil {
				names, cells[f.name] = append(names, f.name), make([]string, len(rows))
			}
			cells[f.name][i] = f.text
		}
	}
	// An object that is null in some rows has no column beside those of its fields.
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return slices.ContainsFunc(names, func(other string) bool { return strings.HasPrefix(other, name+".") })
	})
	for _, name := range names {
		column := strings.ToUpper(name)
		if !slices.ContainsFunc(cells[name], func(text string) bool { return !numberOrEmpty.MatchString(text) }) {
			column = ">" + column
		}
		columns = append(columns, column)
	}
	t := NewTable(columns...)
	for i := range rows {
		var row []any
		for _, name := range names {
			row = append(row, cmp.Or(cells[name][i], "-"))
		}
		t.AddRow(row...)
	}
	return t
}
