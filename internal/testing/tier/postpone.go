package tier

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// postponedEnv names a file that gets a line for each postponed test: the folder of its package,
// a tab, and a pattern for go test -run.
const postponedEnv = "TESTS_POSTPONED"

// packageDir is read before a test can change the working directory.
var packageDir, errPackageDir = os.Getwd()

// Postpone notes that a test has more to do in the tier ci or with the data sets, and reports whether anybody asks
// for such notes. .ci/run does: it runs the basic tier, and then only the tests that were noted. So no
// list of them is kept by hand, and no test that has done all its work runs twice.
func Postpone(t testing.TB) (noted bool) {
	t.Helper()
	list := os.Getenv(postponedEnv)
	if list == "" {
		return false
	}
	if err := cmp.Or(errPackageDir, appendTest(list, t.Name())); err != nil {
		t.Fatalf("note the test in $%s: %v", postponedEnv, err)
	}
	return true
}

// appendTest appends in one write, because packages are tested side by side.
func appendTest(list, test string) error {
	f, err := os.OpenFile(list, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, "%s\t^%s$\n", packageDir, strings.ReplaceAll(regexp.QuoteMeta(test), "/", "$/^"))
	return errors.Join(err, f.Close())
}
