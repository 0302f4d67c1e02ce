package docs_test

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// namedPage matches a page as sources name it, in the tree or where the Debian package installs it. Its groups are
// the path below docs, and either an anchor or the first words of a heading, as in "docs/on-call.md, Gaps".
var namedPage = regexp.MustCompile(`(?:\bdocs|/usr/share/doc/anabranch)/([\w/-]+\.md)(?:(#[\w-]+)|, ([A-Z][a-z]+))?`)

// grepPageNames returns the lines that name a page, in a commit or, for "", in the working tree.
// It leaves out the pages themselves, and the copies of released files in testdata.
func grepPageNames(t *testing.T, commit string, leftOut ...string) []string {
	t.Helper()
	args := []string{"-C", "..", "grep", "-IE", `(docs|doc/anabranch)/[a-z/-]+\.md`}
	if commit != "" {
		args = append(args, commit)
	}
	args = append(args, "--", ":!*.md", ":!*/testdata/*")
	for _, pattern := range leftOut {
		args = append(args, ":!"+pattern)
	}
	out, err := exec.Command("git", args...).Output()
	if err != nil {
		t.Fatalf("git %v: %v", args, err)
	}
	return strings.Split(string(out), "\n")
}

// Messages, help texts and comments name pages and sections that are there, and none that only forwards.
func TestSourcesNamePagesThatExist(t *testing.T) {
	requireClone(t)
	// Debian's configuration keeps its old path: dpkg would ask everybody who has edited the file what to do with a new one.
	leftOut := []string{"cmd/anabranch/packaging/debian/anabranch.yaml", "docs/printed_test.go", "docs/generate/forwarding.go", "docs/generate/*_test.go"}
	for _, line := range grepPageNames(t, "", leftOut...) {
		file, _, _ := strings.Cut(line, ":")
		for _, m := range namedPage.FindAllStringSubmatch(line, -1) {
			page, anchor, section := m[1], m[2], m[3]
			if isForwardingPage(page) {
				t.Errorf("%s names docs/%s, which is only a forwarding page", file, page)
				continue
			}
			checkLink(t, "../"+file, strings.Repeat("../", strings.Count(file, "/"))+"docs/"+page+anchor)
			if section != "" && !strings.Contains(readProse(t, page), "# "+section) {
				t.Errorf("%s names the section %s of docs/%s, which has none", file, section, page)
			}
		}
	}
}

// What a released program or package says about the docs still leads somewhere: the page is
// there, and it has the printed anchor, or the named section or a link to it.
func TestReleasedPathsStillResolve(t *testing.T) {
	for _, release := range process.Releases {
		tier.RequireTool(t, "the history of release "+release.Version, func() error {
			return exec.Command("git", "cat-file", "-e", release.Commit+"^{commit}").Run()
		})
		printed := 0
		// The console read a page when it was built, and prints no path.
		for _, line := range grepPageNames(t, release.Commit, "*_test.go", "bench", "docs/generate", ".ci/clients", "connectors/httpapi/console") {
			code, _, _ := strings.Cut(line, "// ") // no program prints its comments
			for _, m := range namedPage.FindAllStringSubmatch(code, -1) {
				printed++
				text, anchor, section := readProse(t, m[1]), strings.TrimPrefix(m[2], "#"), m[3]
				if anchor != "" && !hasAnchor(text, anchor) {
					t.Errorf("release %s names %q, but that page has no such anchor: see docs/generate/forwarding.go", release.Version, m[0])
				}
				if !strings.Contains(text, "# "+section) && !strings.Contains(text, "["+section) {
					t.Errorf("release %s names %q, but that page has no such subject: see docs/generate/forwarding.go", release.Version, m[0])
				}
			}
		}
		if printed == 0 {
			t.Errorf("release %s names no page: are its sources read right?", release.Version)
		}
	}
}
