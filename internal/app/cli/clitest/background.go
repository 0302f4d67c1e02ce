package clitest

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"testing"

	"anabranch.dev/internal/testing/process"
)

// Background is a command that runs until it is stopped, or the test ends.
type Background struct {
	t      *testing.T
	output string // file with stdout and stderr
	stop   func()
}

// Start runs a command in the background. An exit code other than 0 fails the test.
func Start(t *testing.T, p Program, args ...string) *Background {
	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	exit := make(chan int, 1)
	go func() { exit <- p.Execute(ctx, args, out, out) }()
	b := &Background{t: t, output: out.Name()}
	b.stop = sync.OnceFunc(func() {
		cancel()
		if code, err := <-exit, out.Close(); code != 0 || err != nil || t.Failed() {
			t.Errorf("%v = %d, %v:\n%s", args, code, err, b.ReadOutput())
		}
	})
	t.Cleanup(b.stop)
	return b
}

// StartDev starts dev on free ports, and returns once the node is ready.
func StartDev(t *testing.T, p Program) (dev *Background, addr string) {
	dev = Start(t, p, "dev", "--http", "127.0.0.1:0", "--kafka-port", "0")
	addr = dev.AwaitOutput(`API +http://(\S+)/`)
	process.WaitUntil(t, process.Timeout, "a ready node", func() bool {
		code, _, _ := Run(t, p, "cluster", "status", "--addr", addr)
		return code == 0
	})
	return dev, addr
}

// Stop ends the command and waits for it.
func (b *Background) Stop() { b.stop() }

// ReadOutput returns what the command has printed so far.
func (b *Background) ReadOutput() string {
	output, err := os.ReadFile(b.output)
	if err != nil {
		b.t.Fatal(err)
	}
	return string(output)
}

// AwaitOutput returns the last group of the pattern's first match.
func (b *Background) AwaitOutput(pattern string) string {
	b.t.Helper()
	var match []string
	process.WaitUntil(b.t, process.Timeout, pattern, func() bool {
		match = regexp.MustCompile(pattern).FindStringSubmatch(b.ReadOutput())
		return match != nil
	})
	return match[len(match)-1]
}
