// Package dataset finds the public data sets for tests. They are not in the repository, so a
// test that needs one is skipped without it. No test looks for them in another way: CI learns
// here which tests to run again with the data.
package dataset

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const (
	folderEnv = "ANABRANCH_DATA"
	// skippedEnv names a file that gets a line for each skipped test: the folder of its package,
	// a tab, and a pattern for go test -run.
	skippedEnv = "DATASET_SKIPPED"
)

// These are read before a test can change the working directory, or a TestMain clears the environment.
var (
	packageDir, errPackageDir = os.Getwd()
	namedFolder               = os.Getenv(folderEnv)
)

// Path returns the absolute path of a data set, or of a file in one, and skips the test if it
// is missing. With CI=true that is a failure, unless skipped tests are noted to be run later.
func Path(t testing.TB, name string) string {
	t.Helper()
	folder, err := findFolder()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(folder, name)
	if _, err = os.Stat(path); err == nil {
		return path
	}
	list := os.Getenv(skippedEnv)
	if !errors.Is(err, os.ErrNotExist) || list == "" && os.Getenv("CI") == "true" {
		t.Fatalf("data set %s must be in $%s: %v", name, folderEnv, err)
	}
	if list != "" {
		if err := noteSkipped(list, t.Name()); err != nil {
			t.Fatal(err)
		}
	}
	t.Skipf("skipped: data set %s is not in %s (set %s)", name, folder, folderEnv)
	return ""
}

// findFolder returns the folder of the data sets, by default one beside the module.
func findFolder() (string, error) {
	if namedFolder != "" {
		return filepath.Abs(namedFolder)
	}
	for dir := packageDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return filepath.Join(dir, "../shared/data"), nil
		}
	}
	return "", cmp.Or(errPackageDir, fmt.Errorf("%s is in no module: set %s", packageDir, folderEnv))
}

// noteSkipped appends in one write, because packages are tested side by side.
func noteSkipped(list, test string) error {
	f, err := os.OpenFile(list, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, "%s\t^%s$\n", packageDir, strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^"))
	return errors.Join(err, f.Close())
}
