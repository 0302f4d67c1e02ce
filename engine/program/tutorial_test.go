package program_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/engine/program"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// Under the name depots, the test binary is the tutorial's program. That saves building it.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == depots.Name {
		program.Main(depots)
	}
	clitest.ClearEnv()
	m.Run()
}

func readDoc(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("../../docs/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// readBlocks returns the tutorial's code blocks that name the running test.
func readBlocks(t *testing.T) (blocks []string) {
	for _, m := range regexp.MustCompile("(?s) test="+t.Name()+"\n(.*?)```").FindAllStringSubmatch(readDoc(t, "extend/tutorial.md"), -1) {
		blocks = append(blocks, m[1])
	}
	return blocks
}

func TestTutorialFiles(t *testing.T) {
	files, blocks := []string{"depot.go", "depot_test.go", "testdata/stuck", "cmd/depots/main.go"}, readBlocks(t)
	if len(blocks) != len(files) {
		t.Fatalf("docs/extend/tutorial.md prints %d files; want %v", len(blocks), files)
	}
	packageComment := regexp.MustCompile(`^(//.*\n)+`)
	for i, file := range files {
		want := strings.ReplaceAll(packageComment.ReplaceAllString(readDoc(t, "example/"+file), ""), "anabranch.dev/docs/example", "example")
		if blocks[i] != want {
			t.Errorf("docs/extend/tutorial.md must print %s as:\n%s", file, want)
		}
	}
}

func TestTutorialCommands(t *testing.T) {
	tier.Require(t, tier.CI) // needs bash and curl
	dev, addr := clitest.StartDev(t, depots)
	ports := map[string]string{"localhost:8470": addr}
	script := regexp.MustCompile(`localhost:8470|\b1\d{4}\b`).ReplaceAllStringFunc(strings.Join(readBlocks(t), ""), func(printed string) string {
		if ports[printed] == "" {
			ports[printed] = strconv.Itoa(process.FreePort(t))
		}
		return ports[printed]
	})
	ctx, cancel := context.WithTimeout(t.Context(), process.Timeout)
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-ec", script+"wait")
	shell.Dir, shell.Env = t.TempDir(), append(os.Environ(), "ANABRANCH_ADDR="+addr)
	shell.SysProcAttr, shell.WaitDelay = &syscall.SysProcAttr{Setpgid: true}, 5*time.Second
	self, err := os.Executable()
	if err := errors.Join(err, os.Symlink(self, filepath.Join(shell.Dir, depots.Name))); err != nil {
		t.Fatal(err)
	}
	out, err := shell.CombinedOutput()
	if err != nil && shell.Process != nil {
		err = errors.Join(err, syscall.Kill(-shell.Process.Pid, syscall.SIGKILL)) // the nodes that it left
	}
	if err != nil || !strings.Contains(string(out), "P1, P2\n") || !strings.Contains(string(out), "- P2\n") || !strings.Contains(string(out), `{"waiting":["P1","P2"]}`) {
		t.Fatalf("%v:\n%s\nwant both parcels in three answers", err, out)
	}
	dev.AwaitOutput(`parcel.stuck.*"parcel":"P1"`)
}
