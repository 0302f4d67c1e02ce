package main

import "testing"

func TestOnlySourcesChangeTheHash(t *testing.T) {
	for path, wantChange := range map[string]bool{
		"engine/core/apply.go":               true,
		"go.mod":                             true,
		"bench/peers/java/Flink.java":        true,
		"bench/figures/baseline.patch":       true,
		"bench/figures/sections.tmpl":        false,
		"bench/results/figures/baskets.json": false,
		"README.md":                          false,
		"docs/openapi.json":                  false,
		"engine/core/apply_test.go":          false,
	} {
		before, after := "100644 blob 1111\t"+path+"\x00", "100644 blob 2222\t"+path+"\x00"
		if got := hashSources(before) != hashSources(after); got != wantChange {
			t.Errorf("an edit of %s changes the hash: %t; want %t", path, got, wantChange)
		}
	}
}
