package cli

import (
	"os"
	"regexp"
	"runtime/debug"
	"strings"

	"anabranch.dev/internal/app/cli/ui"
)

// builtByGoRun matches the executables of go run: a temporary one, or one in the build cache.
var builtByGoRun = regexp.MustCompile(`/(go-build\d+/b\d+/exe|[0-9a-f]{64}-d)/[^/]+$`)

// findInvocation returns what starts this program again from the same directory. Where go run's
// argument is not known, its executable does, for as long as this process runs.
func findInvocation(arg0 string, build *debug.BuildInfo) string {
	if build == nil || !builtByGoRun.MatchString(arg0) {
		return ui.QuoteWord(arg0)
	}
	folder, inModule := strings.CutPrefix(build.Path, build.Main.Path)
	declares := regexp.MustCompile(`(?m)^module\s+` + regexp.QuoteMeta(build.Main.Path) + `\s`)
	if mod, err := os.ReadFile("go.mod"); err == nil && inModule && declares.Match(mod) {
		return "go run ." + folder
	}
	return ui.QuoteWord(arg0)
}
