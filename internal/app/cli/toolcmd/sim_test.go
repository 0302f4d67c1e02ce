package toolcmd

import (
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/ui"
)

// Over many seeds a fault that was never tried is a finding, and
// named; over a few it is none.
func TestCheckCoverage(t *testing.T) {
	never := simResult{Groups: 2, Seeds: coverageSeeds, Missing: []string{"move done"}}
	if err := checkCoverage([]simResult{{Groups: 1, Seeds: coverageSeeds}, never}); ui.ExitCode(err) != ui.ExitFindings || !strings.Contains(err.Error(), "2 groups never exercised these faults or code paths: [move done]") {
		t.Errorf("checkCoverage = %v; want a finding that names 2 groups and the move", err)
	}
	never.Seeds--
	if err := checkCoverage([]simResult{never}); err != nil {
		t.Errorf("checkCoverage = %v over %d seeds; want nothing", err, never.Seeds)
	}
}
