package ui

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestPagesShowTheNamesOfProducts(t *testing.T) {
	const named = `{"sku":"a","products":{"a":{"name":"Shirt\u001b","variant":[{"name":"size","value":"M"}]},"b":{"name":"Mug"},"zz":{"name":"Unseen"}}}`
	for _, c := range []struct {
		doc    string
		render func(*Page)
		want   string
	}{
		{named, func(w *Page) {
			table := NewTable("SKU", ">UNITS")
			table.AddRow("a", 2)
			table.AddRow("c", 1)
			w.PrintTable(table)
			w.Println("and b")
		}, "SKU  UNITS  NAME\na        2  Shirt" + escapeText("\x1b") + ", M\nc        1  -\nand b\n\nSKU  NAME\nb    Mug\n"},
		{`{"sku":"b","products":{"b":{"name":"Mug"}}}`, nil, "sku  b\n\nSKU  NAME\nb    Mug\n"},
		{`{"products":{"b":{"units":1}}}`, nil, "products.b.units  1\n"},
		{`{"products_error":"no replica"}`, func(*Page) {}, "\nProduct names are missing: no replica\n"},
	} {
		var printed strings.Builder
		cmd := new(cobra.Command)
		cmd.SetOut(&printed)
		if c.render == nil {
			c.render = func(w *Page) { w.PrintObject([]byte(c.doc)) }
		}
		if err := AddOutputFlag(cmd).PrintDocument([]byte(c.doc), c.render); err != nil || printed.String() != c.want {
			t.Errorf("PrintDocument(%s) = %q, %v; want %q", c.doc, &printed, err, c.want)
		}
	}
}
