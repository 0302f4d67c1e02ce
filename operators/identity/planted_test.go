//go:build plantedbugs

package identity_test

import (
	"testing"

	"anabranch.dev/internal/lib/planted"
)

// TestPlantedBugs checks what TestPartition compares with.
func TestPlantedBugs(t *testing.T) {
	for _, bug := range planted.DivisionBugs {
		t.Run(bug, func(t *testing.T) {
			planted.Plant(bug)
			defer planted.Plant("")
			for seed := range uint64(100) {
				if err := comparePartition(seed, map[string]int{}); err != nil {
					t.Log(err)
					return
				}
			}
			t.Error("not found by 100 sets")
		})
	}
}
