package hosts

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/subprocess"
	"anabranch.dev/internal/testing/tier"
)

// outerNamespaceEnv is set for the isolated copy of a test. It identifies the network namespace of the original.
const outerNamespaceEnv = "HOSTS_OUTER_NAMESPACE"

// Run calls body with an empty network. Call it last in a test that has no subtests.
//
// A running Go program can't move all its threads to another namespace. So Run starts the test binary again, in a new
// namespace and for this test only, and body runs in that copy. Code before Run runs twice: first with the machine's
// network, where it can download tools. env has further settings for the copy.
func Run(t *testing.T, env []string, body func(*Network)) {
	t.Helper()
	own, err := os.Readlink("/proc/self/ns/net")
	if err != nil {
		t.Fatal(err)
	}
	switch os.Getenv(outerNamespaceEnv) {
	case "":
		tier.RequireTool(t, "network namespaces", checkTools)
		runIsolatedCopy(t, slices.Concat(env, []string{outerNamespaceEnv + "=" + own}))
	case own:
		t.Fatalf("%s is set, but the test is not isolated; unset the variable", outerNamespaceEnv)
	default:
		body(newNetwork(t))
	}
}

func checkTools() error {
	_, errIP := exec.LookPath("ip")
	_, errEnter := exec.LookPath("nsenter")
	if out, err := exec.Command("unshare", "--net", "true").CombinedOutput(); err != nil {
		return fmt.Errorf("unshare --net, which needs root: %w: %s", err, out)
	}
	return errors.Join(errIP, errEnter)
}

func runIsolatedCopy(t *testing.T, env []string) {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	cmd := exec.Command("unshare", "--net", program, "-test.v", "-test.run="+pattern)
	if deadline, ok := t.Deadline(); ok {
		// The copy times out first, because its stacks show what hangs.
		cmd.Args = append(cmd.Args, "-test.timeout="+(time.Until(deadline)*9/10).String())
	}
	cmd.Env = slices.Concat(slices.DeleteFunc(os.Environ(), isProxySetting), env, []string{"TMPDIR=" + t.TempDir()})
	var output bytes.Buffer
	cmd.Stdout = io.MultiWriter(&output, t.Output())
	cmd.Stderr = cmd.Stdout
	child, err := subprocess.Start(cmd)
	if err != nil {
		t.Fatal(err)
	}
	<-child.Done
	// The exit code is also 0 if the copy skipped the test, or found none.
	if !cmd.ProcessState.Success() || !strings.Contains(output.String(), "--- PASS: "+t.Name()+" ") {
		t.Errorf("the isolated copy of the test did not pass: %v", cmd.ProcessState)
	}
}

// isProxySetting matches variables such as HTTPS_PROXY. No proxy is reachable from the test's network.
func isProxySetting(setting string) bool {
	name, _, _ := strings.Cut(setting, "=")
	return strings.HasSuffix(strings.ToLower(name), "_proxy")
}
