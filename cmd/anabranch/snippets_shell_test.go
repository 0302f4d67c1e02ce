package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/subprocess"
	"anabranch.dev/internal/testing/tier"
)

// A shell is a reader's second terminal: an empty folder, with the program on the path and dev running.
type shell struct {
	dir   string
	env   []string
	local *strings.Replacer
}

func newShell(t *testing.T, d *process.Dev) *shell {
	t.Helper()
	tier.RequireTool(t, "bash", func() error { return exec.Command("bash", "-c", "true").Run() })
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	bin, clients := t.TempDir(), filepath.Join(cache, "anabranch", "clients") // of .ci/clients
	linkPath(t, process.Program(), filepath.Join(bin, "anabranch"))
	sh := &shell{
		dir: t.TempDir(),
		env: append(subprocess.CleanEnv(), "PATH="+bin+":"+os.Getenv("PATH"), "ANABRANCH_ADDR="+d.HTTP, "no_proxy=127.0.0.1",
			"PYTHONPATH="+filepath.Join(clients, "python"), "NODE_PATH="+filepath.Join(clients, "node_modules")),
		local: strings.NewReplacer("localhost:8470", d.HTTP, "localhost:9092", d.Kafka, "go run ./cmd/anabranch", "anabranch"),
	}
	return sh
}

func linkPath(t *testing.T, target, link string) {
	t.Helper()
	target, err := filepath.Abs(target)
	if err == nil {
		err = os.Symlink(target, link)
	}
	if err != nil {
		t.Fatal(err)
	}
}

var hostAndPort = regexp.MustCompile(`(?:localhost|[\w-]+(?:\.[\w-]+)+):\d{4,5}\b`)

// replacePorts points a text at the test's own node, and refuses other addresses.
func (sh *shell) replacePorts(t *testing.T, text string) string {
	t.Helper()
	for _, address := range hostAndPort.FindAllString(text, -1) {
		if sh.local.Replace(address) == address {
			t.Fatalf("%s is named, for which this test has no address of its own", address)
		}
	}
	return sh.local.Replace(text)
}

// probes are commands that succeed if what a script mentions is installed.
var probes = map[string]string{
	"curl ":    "command -v curl",
	"jq ":      "command -v jq",
	"kcat ":    "command -v kcat",
	"python3 ": "python3 -c 'import kafka'",
	".cjs":     `node -e 'require.resolve("kafkajs")'`,
}

// requireTools skips a test whose script needs something that is missing. With CI=true that is a failure.
func (sh *shell) requireTools(t *testing.T, script string) {
	t.Helper()
	if strings.Contains(script, "data/cdnow") {
		linkPath(t, filepath.Dir(dataset.Path(t, "cdnow")), filepath.Join(sh.dir, "data"))
	}
	for mention, probe := range probes {
		if !strings.Contains(script, mention) {
			continue
		}
		tier.RequireTool(t, "a client (see docs/internals/testing.md)", func() error {
			if out, err := sh.runBash(t.Context(), probe); err != nil {
				return fmt.Errorf("%s: %w\n%s", probe, err, out)
			}
			return nil
		})
	}
	if strings.Contains(script, "$KAFKA_HOME") {
		apachekafka.Require(t)
		jars, err := apachekafka.FetchJars(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		home := t.TempDir()
		linkPath(t, jars, filepath.Join(home, "libs"))
		// The optimising compiler costs a short program more than it saves.
		sh.env = append(sh.env, "KAFKA_HOME="+home, "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
	}
}

// runScript returns the output of a script whose every command has to work.
func (sh *shell) runScript(t *testing.T, script string) string {
	t.Helper()
	sh.requireTools(t, script)
	out, err := sh.runBash(t.Context(), sh.replacePorts(t, script))
	if err != nil {
		t.Fatalf("%s\n%v:\n%s", script, err, out)
	}
	return string(out)
}

func (sh *shell) runBash(ctx context.Context, script string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, process.Timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-euo", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = sh.dir, sh.env
	// A process group of its own, so that a client that hangs ends with its shell.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	subprocess.DieWithParent(cmd)
	return cmd.CombinedOutput()
}
