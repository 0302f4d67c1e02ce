package cli

import (
	"cmp"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/app/cli/ui"
)

func newVersion(p *Program) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "version",
		Short:   "Show the version, commit, Go version and feature level",
		Example: "  anabranch version -o json",
		Args:    cobra.NoArgs,
	}
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		v := readBuildInfo(p.Version)
		return out.PrintValue(v, func(w *ui.Page) {
			w.Printf("%s %s\ncommit %s\n%s\nfeature level %d\n", p.Name, v.Version, v.Commit, v.Go, v.FeatureLevel)
		})
	}
	return cmd
}

type versionInfo struct {
	Version      string `json:"version"`
	Commit       string `json:"commit"`
	Go           string `json:"go"`
	FeatureLevel int    `json:"feature_level"`
}

// releaseCommit is set by .ci/release.
var releaseCommit string

func readBuildInfo(version string) versionInfo {
	_, commit := describeBuild(debug.ReadBuildInfo())
	return versionInfo{Version: version, Commit: cmp.Or(releaseCommit, commit), Go: runtime.Version(), FeatureLevel: core.Level}
}

// ModuleVersion is the version that Go has recorded in this program: a tag, or a commit's
// time and hash. It is "dev" where Go records none, as with 'go run' or without git.
func ModuleVersion() string {
	version, _ := describeBuild(debug.ReadBuildInfo())
	return version
}

func describeBuild(info *debug.BuildInfo, recorded bool) (version, commit string) {
	version, commit = "dev", "unknown"
	if !recorded {
		return version, commit
	}
	if v := info.Main.Version; v != "" && v != "(devel)" {
		version = v
	}
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			commit += " with changes"
		}
	}
	return version, commit
}
