package process

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"anabranch.dev/internal/testing/subprocess"
)

// Process is a running program that belongs to one test. Its methods fail the test
// instead of returning errors.
type Process struct {
	Began time.Time
	// Explain returns diagnostics to print when a wait times out.
	Explain func() string

	t     testing.TB
	child *subprocess.Process
	more  chan struct{} // signals a new line

	mu    sync.Mutex // guards lines, outs, errs
	lines []string   // of both outputs
	outs  []string   // of stdout alone
	errs  []string   // of stderr alone
}

// Timeout bounds waits for things that should be quick. It detects hangs even on a busy
// machine; it does not test speed.
const Timeout = 2 * time.Minute

// Start runs the program with arguments.
func Start(t testing.TB, args ...string) *Process {
	t.Helper()
	return startProgram(t, binary, nil, args...)
}

func startProgram(t testing.TB, program string, env []string, args ...string) *Process {
	t.Helper()
	p := &Process{Began: time.Now(), Explain: func() string { return "" },
		t: t, more: make(chan struct{}, 1)}
	cmd := exec.Command(program, args...)
	// The test removes the temporary files that a killed process leaves.
	cmd.Env = append(append(subprocess.CleanEnv(), "TMPDIR="+t.TempDir()), env...)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	errs, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	p.child, err = subprocess.Start(cmd, func() { p.readLines(out, &p.outs) }, func() { p.readLines(errs, &p.errs) })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Kill)
	return p
}

func (p *Process) readLines(from io.Reader, also *[]string) {
	s := bufio.NewScanner(from)
	s.Buffer(nil, 16<<20)
	for s.Scan() {
		p.mu.Lock()
		p.lines = append(p.lines, s.Text())
		*also = append(*also, s.Text())
		p.mu.Unlock()
		select {
		case p.more <- struct{}{}:
		default:
		}
	}
}

// RSSMiB is the process's resident memory.
func (p *Process) RSSMiB() int {
	p.t.Helper()
	kib, err := subprocess.ResidentKiB(p.child.Cmd.Process.Pid)
	if err != nil {
		p.t.Fatal(err)
	}
	return kib >> 10
}

// CPU is the processor time used so far, in steps of 10 ms.
func (p *Process) CPU() time.Duration {
	p.t.Helper()
	used, err := subprocess.CPUTime(p.child.Cmd.Process.Pid)
	if err != nil {
		p.t.Fatal(err)
	}
	return used
}

// Output returns stdout and stderr so far.
func (p *Process) Output() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return strings.Join(p.lines, "\n")
}

// Stdout returns stdout so far.
func (p *Process) Stdout() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return strings.Join(p.outs, "\n")
}

// Stderr returns stderr so far.
func (p *Process) Stderr() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return strings.Join(p.errs, "\n")
}

// AwaitOutput waits for output that matches and returns the pattern's last group.
func (p *Process) AwaitOutput(pattern string) string {
	p.t.Helper()
	re := regexp.MustCompile(`(?m)` + pattern)
	timeout := time.After(Timeout)
	for {
		if m := re.FindStringSubmatch(p.Output()); m != nil {
			return m[len(m)-1]
		}
		select {
		case <-p.more:
		case <-p.child.Done:
			if m := re.FindStringSubmatch(p.Output()); m != nil {
				return m[len(m)-1]
			}
			p.t.Fatalf("%v ended before %q:\n%s", p.child.Cmd.Args[1:], pattern, p.Output())
		case <-timeout:
			p.t.Fatalf("%v: no %q in %v:\n%s\n%s", p.child.Cmd.Args[1:], pattern, Timeout, p.Output(), p.Explain())
		}
	}
}

// Done is closed when the process has exited.
func (p *Process) Done() <-chan struct{} { return p.child.Done }

// Kill sends SIGKILL and waits for the exit.
func (p *Process) Kill() { p.child.Kill() }

// AwaitExit waits for the process to exit and returns its exit code.
func (p *Process) AwaitExit() int {
	p.t.Helper()
	return p.AwaitExitWithin(Timeout)
}

// AwaitExitWithin is AwaitExit with another bound, for long commands.
func (p *Process) AwaitExitWithin(bound time.Duration) int {
	p.t.Helper()
	select {
	case <-p.child.Done:
	case <-time.After(bound):
		p.t.Fatalf("%v does not end in %v:\n%s\n%s", p.child.Cmd.Args[1:], bound, p.Output(), p.Explain())
	}
	return p.child.Cmd.ProcessState.ExitCode()
}

// Signal sends a signal.
func (p *Process) Signal(sig os.Signal) {
	p.t.Helper()
	if err := p.child.Cmd.Process.Signal(sig); err != nil {
		p.t.Fatal(err)
	}
}

// Interrupt sends SIGINT and returns the exit code.
func (p *Process) Interrupt() int {
	p.t.Helper()
	p.Signal(syscall.SIGINT)
	return p.AwaitExit()
}

// Terminate sends SIGTERM and returns the exit code.
func (p *Process) Terminate() int {
	p.t.Helper()
	p.Signal(syscall.SIGTERM)
	return p.AwaitExit()
}

// WaitUntil polls a condition and fails the test after bound. It backs off, because
// polling slows the nodes it waits for.
func WaitUntil(t testing.TB, bound time.Duration, what string, holds func() bool) {
	t.Helper()
	began, timeout := time.Now(), time.After(bound)
	for !holds() {
		pause := min(max(time.Since(began)/10, 20*time.Millisecond), 250*time.Millisecond)
		select {
		case <-time.After(pause):
		case <-timeout:
			t.Fatalf("not in %v: %s", bound, what)
		}
	}
}
