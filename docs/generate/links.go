package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	// pageName matches a comment's reference to a page, such as docs/guides/policies.md#shadow.
	pageName = regexp.MustCompile(`(^|[\s(])(docs/[\w/-]+\.md(?:#[\w-]+)?)`)
	// rootedLink matches a link that begins at the module's root. Its groups are the text, the page and the anchor.
	rootedLink = regexp.MustCompile(`\[([^\[\]]*)\]\(/docs/([\w/-]+\.md)(#[\w-]+)?\)`)
)

// linkPageNames turns the names of pages in a text into links without a text, which resolveLinks completes.
// They begin at the module's root, so one comment can serve pages at any depth.
func linkPageNames(text string) string {
	return pageName.ReplaceAllString(text, "$1[](/$2)")
}

// resolveLinks makes the links that begin with /docs/ relative to the page that has them, and gives
// those without a text the heading of their target. pages are the generated ones, by their path below
// docs. Any other target is read from the module at root.
func resolveLinks(root string, pages map[string][]byte) error {
	var faults []error
	for _, page := range slices.Sorted(maps.Keys(pages)) {
		pages[page] = rootedLink.ReplaceAllFunc(pages[page], func(link []byte) []byte {
			m := rootedLink.FindStringSubmatch(string(link))
			text, target, anchor := m[1], filepath.FromSlash(m[2]), m[3]
			heading, err := findHeading(root, pages, target, strings.TrimPrefix(anchor, "#"))
			relative, relErr := filepath.Rel(filepath.Dir(page), target)
			if err := errors.Join(err, relErr); err != nil {
				faults = append(faults, fmt.Errorf("%s: link to docs/%s%s: %w", page, m[2], anchor, err))
			}
			if text == "" {
				text = heading
			}
			return fmt.Appendf(nil, "[%s](%s%s)", text, filepath.ToSlash(relative), anchor)
		})
	}
	return errors.Join(faults...)
}

// findHeading returns the heading of a page that has an anchor, or the page's title for the empty anchor.
func findHeading(root string, generated map[string][]byte, page, anchor string) (string, error) {
	text := generated[page]
	if text == nil {
		written, err := os.ReadFile(filepath.Join(root, "docs", page))
		if err != nil {
			return "", err
		}
		text = written
	}
	for _, s := range splitSections(string(text)) {
		if anchor == "" || anchor == formatAnchor(s.heading) {
			return s.heading, nil
		}
	}
	return "", errors.New("no such heading")
}
