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
	"testing"

	"anabranch.dev/internal/testing/tier"
)

const folderEnv = "ANABRANCH_DATA"

// These are read before a test can change the working directory, or a TestMain clears the environment.
var (
	packageDir, errPackageDir = os.Getwd()
	namedFolder               = os.Getenv(folderEnv)
)

// Path returns the absolute path of a data set, or of a file in one, and skips the test if it
// is missing. With CI=true that is a failure, unless the test is run again later; see [tier.Postpone].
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
	if !errors.Is(err, os.ErrNotExist) {
		t.Fatalf("data set %s: %v", name, err)
	}
	if postponed := tier.Postpone(t); !postponed && os.Getenv("CI") == "true" {
		t.Fatalf("data set %s must be in $%s: %v", name, folderEnv, err)
	}
	tier.SkipHere(t, "data set %s is not in %s (set %s)", name, folder, folderEnv)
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
