package docs_test

import (
	"fmt"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// historyPages may name numbered levels: they are about older builds, or for contributors.
var historyPages = []string{"docs/operate/upgrading.md", "docs/reference/feature-levels.md", "docs/reference/commands.md",
	"CHANGELOG.md", "CONTRIBUTING.md", "docs/internals/first-changes.md", "docs/internals/testing.md"}

var (
	// numberedLevel matches "level 4", "levels 1 to 5", also across a line break, and the tags since:"6" and until:"6".
	numberedLevel = regexp.MustCompile("(?i)\\blevels?[\\s-]+`?\\d|\\b(?:since|until):\"\\d")
	// hashLike matches a word of the length of a short or a whole commit hash. Ids and keys in examples have other
	// lengths, or are a part of a longer word, such as a UUID.
	hashLike = regexp.MustCompile(`(?:^|[^\w.:-])([0-9a-f]{7,12}|[0-9a-f]{40})(?:$|[^\w-])`)
	// fenceLine has the language of a block that it opens, and the first word of its marker.
	fenceLine = regexp.MustCompile("^[ >]*(?:```|~~~)(\\S*) *(\\S*)")
)

// blankOutput empties the lines that a program prints: "text output" blocks, and all but the commands of "console" blocks.
func blankOutput(page string) string {
	lines := strings.Split(page, "\n")
	var inBlock, inOutput, continued bool
	for i, line := range lines {
		if m := fenceLine.FindStringSubmatch(line); m != nil {
			inBlock = !inBlock
			inOutput = inBlock && (m[1] == "console" || m[2] == "output")
			continue
		}
		typed := continued || strings.HasPrefix(strings.TrimSpace(line), "$ ")
		continued = typed && strings.HasSuffix(line, `\`)
		if inOutput && !typed {
			lines[i] = ""
		}
	}
	return strings.Join(lines, "\n")
}

// findHistory returns the commits and numbered levels that a page names outside program output.
func findHistory(page string) []string {
	return append(numberedLevel.FindAllString(blankOutput(page), -1), findCommits(page)...)
}

func findCommits(page string) (found []string) {
	for _, m := range hashLike.FindAllStringSubmatch(blankOutput(page), -1) {
		if strings.ContainsAny(m[1], "abcdef") && strings.ContainsAny(m[1], "0123456789") { // else a number or a word
			found = append(found, m[1])
		}
	}
	return found
}

func requireClone(t *testing.T) {
	t.Helper()
	tier.RequireTool(t, "a git clone", func() error { return exec.Command("git", "rev-parse", "--git-dir").Run() })
}

// listTrackedPages returns the Markdown files that git tracks, relative to the repository's root.
func listTrackedPages(t *testing.T) []string {
	t.Helper()
	requireClone(t)
	out, err := exec.Command("git", "-C", "..", "ls-files", "*.md").Output()
	pages := strings.Fields(string(out))
	if err != nil || !slices.Contains(pages, "README.md") {
		t.Fatalf("git ls-files = %q, %v", pages, err)
	}
	return pages
}

// Users' pages describe the newest build at its newest feature level.
func TestPagesNameNoCommitOrLevel(t *testing.T) {
	for _, page := range listTrackedPages(t) {
		if slices.Contains(historyPages, page) || strings.Contains(page, "/testdata/") {
			continue
		}
		text := readPage(t, path.Join("..", page))
		if found := findHistory(text); len(found) > 0 {
			t.Errorf("%s names %q; what concerns older builds belongs in docs/operate/upgrading.md", page, found)
		}
	}
}

// People remember versions. Only the table of formats says which commit each release is.
func TestReleasesAreNamedByVersion(t *testing.T) {
	for _, page := range historyPages {
		text := readPage(t, path.Join("..", page))
		if page == "docs/operate/upgrading.md" {
			text = cutFormatRows(t, text)
		}
		if found := findCommits(text); len(found) > 0 {
			t.Errorf("%s names the commits %q; name a release by its version", page, found)
		}
	}
}

// cutFormatRows takes each release's row of the table of formats out of a page, and fails if one is wrong.
func cutFormatRows(t *testing.T, page string) string {
	t.Helper()
	for _, r := range process.Releases {
		row := regexp.MustCompile(fmt.Sprintf(`\| \d+ \| %s \| %.7s[0-9a-f]* \| %d \|`, regexp.QuoteMeta(r.Version), r.Commit, r.Level))
		if !row.MatchString(page) {
			t.Errorf("the table of formats lacks a row %s", row)
		}
		page = row.ReplaceAllString(page, "")
	}
	return page
}

func TestFindHistory(t *testing.T) {
	for text, want := range map[string]int{
		"From level 4 on.":                           1,
		"Levels 1 to 5":                              1,
		"below feature level\n  6":                   1,
		"the tag `since:\"6\"`":                      1,
		"Release 505d02b, and `a15f1560`.":           2,
		"3ce32969c6e783273514d08707b187037f82ba68":   1,
		"```go unrun: x\n// from level 2\n```":       1,
		"```console run\n$ git show 505d02b\n```":    1,
		"```console run\n$ x\nlevel 6\n```\nlevel 5": 1,
		"```text output\nfeature level 6\n```":       0,
		"the tag `since:\"feature.Depots\"`":         0,
		"1700000000 were defaced at a low level":     0,
		"f7826da6-4fa2-4e98-8024-bc5b71e0893e":       0,
	} {
		if got := findHistory(text); len(got) != want {
			t.Errorf("findHistory(%q) = %q; want %d", text, got, want)
		}
	}
}
