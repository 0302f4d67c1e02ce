package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestLinksServeAnyDepth(t *testing.T) {
	root := t.TempDir()
	written := "# Orders\n\n```sh\n# Click and collect\n```\n\n## Click and `collect`\n"
	if err := writeFiles(root, map[string][]byte{"docs/guides/orders.md": []byte(written)}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ page, comment, want, fault string }{
		{page: "reference/a.md", comment: "see docs/guides/orders.md.", want: "see [Orders](../guides/orders.md)."},
		{page: "reference/events/a.md", comment: "docs/guides/orders.md#click-and-collect",
			want: "[Click and `collect`](../../guides/orders.md#click-and-collect)"},
		{page: "reference/events/a.md", comment: "(docs/reference/made.md)", want: "([Made](../made.md))"},
		{page: "reference/a.md", comment: "[own text](/docs/guides/orders.md)", want: "[own text](../guides/orders.md)"},
		{page: "reference/a.md", comment: "https://example.org/docs/a.md", want: "https://example.org/docs/a.md"},
		{page: "reference/a.md", comment: "see docs/guides/orders.md#gone", fault: "docs/guides/orders.md#gone: no such heading"},
		{page: "reference/a.md", comment: "see docs/gone.md", fault: "link to docs/gone.md"},
	} {
		page := filepath.FromSlash(c.page)
		pages := map[string][]byte{page: []byte(linkPageNames(c.comment)), filepath.Join("reference", "made.md"): []byte(generatedNotice + "\n# Made\n")}
		err := resolveLinks(root, pages)
		if c.fault != "" {
			if err == nil || !strings.Contains(err.Error(), c.fault) {
				t.Errorf("%q: error = %v; want %q", c.comment, err, c.fault)
			}
		} else if got := string(pages[page]); err != nil || got != c.want {
			t.Errorf("%q on %s = %q, %v; want %q", c.comment, c.page, got, err, c.want)
		}
	}
}
