package compat

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// What the docs offer to users' Go code: the pages about it, and two programs with their tests and generated code.
var (
	offeringPages    = []string{"docs/extend/tutorial.md", "docs/reference/declaring-operators.md", "docs/reference/declaring-events.md", "docs/extend/windows-and-joins.md"}
	offeringPrograms = []string{"docs/example", "docs/nexmark"}
)

var (
	// modulePath matches an import, or a command that is run. Packages below docs are the offering programs themselves.
	modulePath = regexp.MustCompile(`anabranch\.dev/([a-z/]+)`)
	// qualifiedName matches an exported name with its package.
	qualifiedName = regexp.MustCompile(`(?:^|[^\w.])([a-z]+)\.([A-Z]\w*)`)
)

// checkDocsAreCovered fails for a package or a name that the docs show, and that is not among the lines of exports.
func checkDocsAreCovered(t *testing.T, exports list) {
	folders := slices.Concat(wholePackages, slices.Collect(maps.Keys(partsOfPackages)))
	isGuarded := map[string]bool{} // by package name, and by qualified name
	for _, folder := range folders {
		isGuarded[path.Base(folder)] = true
	}
	for _, line := range exports {
		name, _, _ := strings.Cut(line, " ")
		isGuarded[name] = true
	}
	for _, file := range listOfferingFiles(t) {
		text, err := os.ReadFile(filepath.Join(root, file))
		must(t, err)
		for _, m := range modulePath.FindAllStringSubmatch(string(text), -1) {
			if folder := m[1]; !slices.Contains(folders, folder) && folder != generator && !strings.HasPrefix(folder, "docs/") {
				t.Errorf("%s shows the package %s: add it to wholePackages or partsOfPackages", file, folder)
			}
		}
		for _, m := range qualifiedName.FindAllStringSubmatch(string(text), -1) {
			if pkg, name := m[1], m[1]+"."+m[2]; isGuarded[pkg] && !isGuarded[name] {
				t.Errorf("%s shows %s, which does not exist or is not in partsOfPackages", file, name)
			}
		}
	}
}

func listOfferingFiles(t *testing.T) []string {
	t.Helper()
	files := slices.Clone(offeringPages)
	for _, program := range offeringPrograms {
		must(t, fs.WalkDir(os.DirFS(root), program, func(file string, _ fs.DirEntry, err error) error {
			if path.Ext(file) == ".go" {
				files = append(files, file)
			}
			return err
		}))
	}
	return files
}
