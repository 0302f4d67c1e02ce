package apachekafka

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/internal/testing/tier"
)

// childEnv makes the test binary start a broker and wait to be killed.
const childEnv = "ANABRANCH_TEST_CHILD"

func TestMain(m *testing.M) {
	if os.Getenv(childEnv) != "" {
		child()
	}
	os.Exit(m.Run())
}

func child() {
	c, err := Start(context.Background(), Config{})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Println(c.brokers[0].process.Cmd.Process.Pid, c.Dir())
	select {}
}

func client(t *testing.T, c *Cluster, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(c.Addrs()...))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	return cl
}

// A second Start continues with the data in Config.Dir.
func TestFolderIsKept(t *testing.T) {
	tier.Require(t, tier.Full) // starts two brokers
	Require(t)
	dir := t.TempDir()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	for i := range 2 {
		c := Run(t, Config{Dir: dir})
		if _, err := kadm.NewClient(client(t, c)).CreateTopic(ctx, 1, -1, nil, fmt.Sprint("t", i)); err != nil {
			t.Fatal(err)
		}
		topics, err := kadm.NewClient(client(t, c)).ListTopics(ctx)
		if err != nil || len(topics) != i+1 {
			t.Errorf("topics of start %d = %v, %v; want %d", i+1, topics.Names(), err, i+1)
		}
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if c, err := Start(ctx, Config{Dir: dir, Brokers: 3}); err == nil {
		t.Errorf("three brokers started on the folder of one: %v", c.Close())
	}
}

// A broker does not outlive a process that is killed.
func TestBrokerDiesWithItsParent(t *testing.T) {
	tier.Require(t, tier.Full) // starts a broker of its own
	Require(t)
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), childEnv+"=1")
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	_ = cmd.Process.Kill()
	if err != nil && err != io.EOF {
		t.Error(err)
	}
	_ = cmd.Wait() // it was killed
	var pid int
	var dir string
	if _, err := fmt.Sscan(line, &pid, &dir); err != nil {
		t.Fatalf("the child printed %q: %v", line, err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	again := time.NewTicker(10 * time.Millisecond)
	defer again.Stop()
	for timeout := time.After(2 * time.Minute); alive(pid); {
		select {
		case <-again.C:
		case <-timeout:
			t.Fatalf("broker process %d outlives its parent", pid)
		}
	}
}

// alive says whether a process runs; one that nobody has waited for doesn't.
func alive(pid int) bool {
	if syscall.Kill(pid, 0) != nil {
		return false
	}
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return false
	}
	rest := string(stat[strings.LastIndexByte(string(stat), ')')+1:])
	return !strings.HasPrefix(strings.TrimSpace(rest), "Z")
}

// Processes that want the jars at once share one download.
func TestLibraryIsFetchedOnce(t *testing.T) {
	count := filepath.Join(t.TempDir(), "count")
	lib := fakeMaven(t, "echo x >>"+count)
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			if dir, err := FetchJars(t.Context()); err != nil || dir != lib {
				t.Errorf("Library() = %s, %v; want %s", dir, err, lib)
			}
		})
	}
	all.Wait()
	if text, err := os.ReadFile(count); err != nil || string(text) != "x\n" {
		t.Errorf("mvn ran for %q, %v; want once", text, err)
	}
	left, err := os.ReadDir(filepath.Dir(lib))
	if err != nil || len(left) != 2 {
		t.Errorf("beside the jars = %v, %v; want the lock alone", left, err)
	}
}

func TestMissingPrograms(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	t.Setenv(libraryEnv, filepath.Join(t.TempDir(), "lib"))
	if _, err := Start(t.Context(), Config{}); !errors.Is(err, ErrMissing) {
		t.Errorf("Start without Java: %v; want %v", err, ErrMissing)
	}
	if _, err := FetchJars(t.Context()); !errors.Is(err, ErrMissing) {
		t.Errorf("Library without Maven: %v; want %v", err, ErrMissing)
	}
}

func TestConfigValidate(t *testing.T) {
	for _, c := range []Config{{Brokers: 2}, {Port: -1}, {Port: 65534}} {
		if err := c.Validate(); err == nil {
			t.Errorf("Validate(%+v) = nil; want a fault", c)
		}
	}
}
