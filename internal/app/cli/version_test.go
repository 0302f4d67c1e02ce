package cli

import (
	"runtime/debug"
	"testing"
)

func TestDescribeBuild(t *testing.T) {
	const pseudo = "v0.0.0-20261120093000-505d02b1f502"
	clone := []debug.BuildSetting{{Key: "vcs.revision", Value: "505d02b"}, {Key: "vcs.modified", Value: "true"}}
	for _, c := range []struct {
		how, module     string
		settings        []debug.BuildSetting
		version, commit string
	}{
		{"go run, or sources without git", "(devel)", nil, "dev", "unknown"},
		{"a list of files", "", nil, "dev", "unknown"},
		{"a clone at a tag", "v1.2.3", clone[:1], "v1.2.3", "505d02b"},
		{"an edited clone", pseudo + "+dirty", clone, pseudo + "+dirty", "505d02b with changes"},
	} {
		version, commit := describeBuild(&debug.BuildInfo{Main: debug.Module{Version: c.module}, Settings: c.settings}, true)
		if version != c.version || commit != c.commit {
			t.Errorf("%s: %s, commit %s; want %s, commit %s", c.how, version, commit, c.version, c.commit)
		}
	}
}
