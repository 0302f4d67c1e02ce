package ui

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// productNames are the names and variants in an answer's member products, by SKU. Both are escaped.
// They reach every table from here, so that no view needs code for them.
type productNames struct {
	bySKU   map[string]string
	isShown map[string]bool // by SKU: a table has its name
	fault   string          // why the node could not read them
}

// readProductNames returns the zero value for an answer without names.
func readProductNames(doc []byte) productNames {
	var answer struct {
		Fault    string `json:"products_error"`
		Products map[string]struct {
			Name    *string
			Variant []struct{ Value string }
		}
	}
	if json.Unmarshal(doc, &answer) != nil {
		return productNames{} // a user's own answer may have another kind of products
	}
	names := productNames{bySKU: map[string]string{}, isShown: map[string]bool{}, fault: answer.Fault}
	for sku, p := range answer.Products {
		if p.Name == nil {
			return productNames{}
		}
		parts := []string{*p.Name}
		for _, option := range p.Variant {
			parts = append(parts, option.Value)
		}
		names.bySKU[escapeText(sku)] = escapeText(strings.TrimPrefix(strings.Join(parts, ", "), ", "))
	}
	return names
}

// addColumn returns a table with the names of its SKUs. They come last, because they have blanks.
func (names productNames) addColumn(t *Table) *Table {
	at := slices.IndexFunc(t.columns, func(column string) bool { return strings.TrimPrefix(column, ">") == "SKU" })
	if at < 0 || len(names.bySKU) == 0 {
		return t
	}
	named, hasAny := NewTable(append(slices.Clip(t.columns), "NAME")...), false
	for _, row := range t.rows {
		cells := slices.Repeat([]any{""}, len(named.columns))
		copy(cells, row)
		cells[len(t.columns)] = "-"
		if sku := fmt.Sprint(cells[at]); names.bySKU[sku] != "" {
			cells[len(t.columns)], names.isShown[sku], hasAny = names.bySKU[sku], true, true
		}
		named.rows = append(named.rows, cells)
	}
	if !hasAny {
		return t
	}
	return named
}

// printLegend names the products that the page is about or mentions, and that no table has named.
func (p *Page) printLegend() {
	names, legend := &p.products, NewTable("SKU")
	for _, sku := range slices.Sorted(maps.Keys(names.bySKU)) {
		if names.isShown[sku] || names.bySKU[sku] == "" {
			continue
		}
		if len(names.bySKU) == 1 || bytes.Contains(p.text.Bytes(), []byte(sku)) {
			legend.rows = append(legend.rows, []any{sku})
		}
	}
	p.PrintFilledTables(legend)
	if names.fault != "" {
		p.Printf("\nProduct names are missing: %s\n", names.fault)
	}
}
