package compat

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// The examples in testdata are docs/example of each release, byte for byte. They stand for code
// that users have written: never edit or regenerate them.
func TestCompatExample(t *testing.T) {
	tier.Require(t, tier.CI) // compiles the engine for other modules
	for _, release := range process.Releases {
		t.Run(release.Version, func(t *testing.T) {
			if release != process.Releases[len(process.Releases)-1] {
				tier.Require(t, tier.Full) // as with upgrades, the tier ci tries only the newest
			}
			dir := createExampleModule(t, "testdata/example-"+release.Version)
			runGo(t, dir, "test", "-vet=off", ".")

			must(t, os.Remove(filepath.Join(dir, "visit_gen.go")))
			runGo(t, dir, "generate", ".")
			runGo(t, dir, "list", "-export", "./...") // compiles as go build does, but links no program
		})
	}
}

// createExampleModule copies the example into a module that depends on this tree. Its
// other requirements and their sums are the tree's, so they need no upkeep.
func createExampleModule(t *testing.T, example string) (dir string) {
	const module = "example.org/example"
	dir = t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS(example)))
	for _, file := range []string{root + "/go.mod", root + "/go.sum", example + "/depot_test.go"} {
		text, err := os.ReadFile(file)
		must(t, err)
		// The example's test must import the copy, not today's example.
		text = bytes.ReplaceAll(text, []byte("anabranch.dev/docs/example"), []byte(module))
		must(t, os.WriteFile(filepath.Join(dir, filepath.Base(file)), text, 0o644))
	}
	tree, err := filepath.Abs(root)
	must(t, err)
	runGo(t, dir, "mod", "edit", "-module="+module, "-require=anabranch.dev@v0.0.0", "-replace=anabranch.dev="+tree,
		"-replace=github.com/DataDog/zstd="+tree+"/state/pebblestate/zstd")
	return dir
}
