package docs_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	fencedBlock  = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	codeSpan     = regexp.MustCompile("`[^`]*`")
	relativeLink = regexp.MustCompile(`\]\(([^):\s]+)\)`)
	heading      = regexp.MustCompile(`(?m)^#+ (.*)`)
	punctuation  = regexp.MustCompile(`[^\pL\pN _-]`)
)

// Every relative link in the repository's Markdown leads to an existing file and heading.
func TestRelativeLinks(t *testing.T) {
	links := 0
	err := filepath.WalkDir("..", func(page string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && page != ".." && (strings.HasPrefix(d.Name(), ".") || d.Name() == "node_modules") {
			return fs.SkipDir
		}
		if filepath.Ext(page) == ".md" {
			for _, m := range relativeLink.FindAllStringSubmatch(codeSpan.ReplaceAllString(readProse(t, page), ""), -1) {
				checkLink(t, page, m[1])
				links++
			}
		}
		return nil
	})
	if err != nil || links == 0 {
		t.Fatalf("checked %d links: %v", links, err)
	}
}

func checkLink(t *testing.T, page, link string) {
	t.Helper()
	file, anchor, _ := strings.Cut(link, "#")
	target := page
	if file != "" {
		target = filepath.Join(filepath.Dir(page), file)
	}
	if _, err := os.Stat(target); err != nil {
		t.Errorf("%s: link to %s: %v", page, link, err)
	} else if anchor != "" && !hasAnchor(readProse(t, target), anchor) {
		t.Errorf("%s: link to %s: no such heading", page, link)
	}
}

// hasAnchor reports whether a heading has the anchor, derived as GitHub does.
func hasAnchor(prose, anchor string) bool {
	for _, m := range heading.FindAllStringSubmatch(prose, -1) {
		if strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}

// readProse returns a page without its fenced blocks.
func readProse(t *testing.T, page string) string {
	t.Helper()
	return fencedBlock.ReplaceAllString(readPage(t, page), "")
}
