package docs_test

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// kinds are the folders of the manual, each for one kind of page.
var kinds = []string{"start", "concepts", "guides", "operate", "extend", "reference", "internals"}

// listManual returns the pages in the folders of kinds, by their path below docs. It omits forwarding pages.
func listManual(t *testing.T) (pages []string) {
	t.Helper()
	for _, kind := range kinds {
		err := fs.WalkDir(os.DirFS("."), kind, func(name string, _ fs.DirEntry, err error) error {
			if path.Ext(name) == ".md" && !isForwardingPage(name) {
				pages = append(pages, name)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return pages
}

func readPage(t *testing.T, page string) string {
	t.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func isGenerated(text string) bool { return strings.HasPrefix(text, "<!-- Code generated") }

// isForwardingPage reports whether a page exists and only links to the new location of its subjects.
func isForwardingPage(page string) bool {
	text, err := os.ReadFile(page)
	return err == nil && isGenerated(string(text)) && strings.Contains(string(text), "\n# This page has moved\n")
}

func TestIndexListsEveryPage(t *testing.T) {
	var linked []string
	for _, m := range relativeLink.FindAllStringSubmatch(readProse(t, "README.md"), -1) {
		page, _, _ := strings.Cut(m[1], "#")
		linked = append(linked, page)
	}
	for _, page := range listManual(t) {
		if !slices.Contains(linked, page) {
			t.Errorf("docs/README.md does not list %s", page)
		}
	}
}

// Beside the index, only the pages that forward old paths stand directly in docs.
func TestPagesStandInTheFolderOfAKind(t *testing.T) {
	manual := listManual(t)
	for _, page := range listTrackedPages(t) {
		name, inDocs := strings.CutPrefix(page, "docs/")
		if inDocs && name != "README.md" && !slices.Contains(manual, name) && !isForwardingPage(name) {
			t.Errorf("%s is in none of the folders %v", page, kinds)
		}
	}
}

func TestConceptsHaveAPictureAndAnExample(t *testing.T) {
	for _, page := range listManual(t) {
		if path.Dir(page) != "concepts" || page == "concepts/glossary.md" {
			continue
		}
		pictures := readBlocks(t, page, []string{"text", "diagram"})
		examples := readBlocks(t, page, []string{"console", "run", "output"})
		if len(pictures) != 1 || len(examples) == 0 {
			t.Errorf("%s has %d pictures and %d examples that are run; want one picture, and an example", page, len(pictures), len(examples))
		}
	}
}
