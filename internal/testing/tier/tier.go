// Package tier says in which runs a test takes part, and at what size.
//
// There are three tiers, and each includes the one before: [Basic], [CI] and [Full]. A test is in the
// first unless it calls [Require]. $ANABRANCH_TIER chooses the tier of a run; docs/internals/testing.md says what
// belongs where.
//
// Tests are skipped only through this package, which cmd/lint checks. So no test is left out of all tiers, and
// .ci/run can learn from the basic run what is left for it; see [Postpone].
package tier

import (
	"cmp"
	"os"
	"reflect"
	"slices"
	"testing"
)

// Tier is a set of tests, with the sizes of their loads.
type Tier int

const (
	Basic Tier = iota // what 'go test ./...' runs: quick, and with no other tool than Go
	CI                // what every change must pass: .ci/run
	Full              // everything, at its full length: .ci/full
)

var names = []string{Basic: "basic", CI: "ci", Full: "full"}

func (t Tier) String() string { return names[t] }

const tierEnv = "ANABRANCH_TIER"

// chosenName is read before a TestMain can clear the environment.
var chosenName = cmp.Or(os.Getenv(tierEnv), Basic.String())

// Current returns the tier of this run.
func Current() Tier {
	// Go reuses a test's result unless a variable has changed that was read while the test ran.
	os.LookupEnv(tierEnv)
	i := slices.Index(names, chosenName)
	if i < 0 {
		panic(tierEnv + "=" + chosenName + " is none of basic, ci and full")
	}
	return Tier(i)
}

// IsFull reports whether tests run at their full length.
func IsFull() bool { return Current() == Full }

// Require skips a test in the tiers below least. Benchmarks are in no tier: they run when somebody asks for them.
func Require(t testing.TB, least Tier) {
	t.Helper()
	if _, isBenchmark := t.(*testing.B); isBenchmark || Current() >= least {
		return
	}
	if least == CI {
		Postpone(t)
	}
	t.Skipf("skipped: %s=%s runs it", tierEnv, least)
}

// Pick returns the size of a test's load in the tier of this run.
func Pick[T any](t testing.TB, basic, ci, full T) T {
	t.Helper()
	if Current() == Basic && !reflect.DeepEqual(basic, ci) {
		Postpone(t)
	}
	return []T{Basic: basic, CI: ci, Full: full}[Current()]
}

// RequireTool is for a test that needs more than Go, and so is not in the basic tier. If find returns an
// error, the test is skipped. With CI=true that is a failure.
func RequireTool(t testing.TB, name string, find func() error) {
	t.Helper()
	Require(t, CI)
	err := find()
	switch {
	case err == nil:
	case os.Getenv("CI") == "true":
		t.Fatalf("%s must be there, but: %v", name, err)
	default:
		t.Skipf("skipped: %s is missing: %v", name, err)
	}
}

// SkipHere skips a test for a circumstance that no tier can change, such as the kernel or the user's rights.
func SkipHere(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Skipf("skipped: "+format, args...)
}
