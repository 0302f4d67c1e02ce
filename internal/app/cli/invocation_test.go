package cli

import (
	"runtime/debug"
	"strings"
	"testing"
)

func TestFindInvocation(t *testing.T) {
	const temporary = "/tmp/go-build12/b001/exe/anabranch"
	build := &debug.BuildInfo{Path: "anabranch.dev/cmd/anabranch", Main: debug.Module{Path: "anabranch.dev"}}
	if got := findInvocation(temporary, build); got != temporary {
		t.Errorf("outside the module's root: %s", got)
	}
	t.Chdir("../../..")
	for arg0, want := range map[string]string{
		"anabranch":           "anabranch",
		"./anabranch":         "./anabranch",
		"/my tools/anabranch": "'/my tools/anabranch'",
		temporary:             "go run ./cmd/anabranch",
		"/cache/aa/" + strings.Repeat("a", 64) + "-d/anabranch": "go run ./cmd/anabranch",
	} {
		if got := findInvocation(arg0, build); got != want {
			t.Errorf("%s: %s; want %s", arg0, got, want)
		}
	}
}
