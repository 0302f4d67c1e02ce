package releaselog

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/order"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/ordering"
)

// Only queries read the stored explanations of earlier levels, so digests of rows do not test their readers.
// This test queries each decision of old logs, and compares the responses with those of a release.
func TestReleasedExplanations(t *testing.T) {
	tier.Require(t, tier.CI)
	var got strings.Builder
	for _, name := range []string{"0.1.0/allocation", "0.2.0/retail"} { // one for each old layout
		fmt.Fprintln(&got, name, hashExplanations(t, "testdata/"+name+".gz"))
	}
	if path := os.Getenv("ANABRANCH_RECORDING"); path != "" { // record.sh, in the release's sources
		if err := os.WriteFile(path, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	paths, err := filepath.Glob("testdata/*/explanations.txt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("recorded explanations = %v, %v; want some", paths, err)
	}
	for _, path := range paths {
		if want, err := os.ReadFile(path); err != nil || got.String() != string(want) {
			t.Errorf("explanations =\n%swant those of %s (%v):\n%s", &got, path, err, want)
		}
	}
}

// hashExplanations returns the number of explained decisions in a recording, and a hash of the responses.
func hashExplanations(t *testing.T, path string) string {
	const level = 7 // of the encoding, so that fields of later levels are not compared
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	hash, count := sha256.New(), 0
	_, err = replayFile(path, plan, func(c *core.Core, out *core.Output) {
		for _, r := range out.Records {
			if r.Type != "allocation.decided" && r.Type != "allocation.failed" {
				continue
			}
			response, err := c.Query(ordering.StageAllocation, "decision", r.Key, &order.DecisionQuestion{ID: r.ID})
			if err != nil || response == nil {
				t.Fatalf("%s: decision %s = %v, %v; want its explanation", path, r.ID, response, err)
			}
			encoded, err := codec.New().Append(nil, level, response)
			if err != nil {
				t.Fatal(err)
			}
			hash.Write(encoded)
			count++
		}
	})
	if err != nil || count == 0 {
		t.Fatalf("%s: %d decisions, %v; want some", path, count, err)
	}
	return fmt.Sprintf("%d %x", count, hash.Sum(nil))
}
