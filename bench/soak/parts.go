package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"time"
	"unicode"
)

// part is the long version of some tests.
type part struct {
	name    string
	command func(round int) []string
	said    *regexp.Regexp // lines of the output that belong in the report; its groups are kept
	once    bool           // a second run would do nothing new
}

// file is the part's name as a part of a file's.
func (p *part) file() string {
	return strings.Join(strings.FieldsFunc(p.name, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }), "-")
}

// lane are parts that run one after the other, again and again.
type lane []part

var (
	// logged are what tests say of themselves, and the verdicts, of parts of tests
	// only the bad ones.
	logged = regexp.MustCompile(`^\s+\w+_test\.go:\d+: (.*)|^(--- (?:PASS|FAIL|SKIP): .*)|^\s+(--- FAIL: .*)`)
	// rows are those of the simulator's table.
	rows = regexp.MustCompile(`^(\s*(?:GROUPS|\d+)\s+.*)`)
)

// lanes are what a soak does. The seeds of the simulator begin at first. They have
// the processors in turn with the processes, which would leave them little.
func lanes(first uint64) []lane {
	seeds := func(groups, n int) part {
		return part{name: fmt.Sprintf("simulator, groups: %d, seeds a run: %d", groups, n), said: rows, command: func(round int) []string {
			return []string{"go", "run", "./cmd/anabranch", "sim", "--groups", fmt.Sprint(groups),
				"--seeds", fmt.Sprint(n), "--first", fmt.Sprint(first + uint64(round*n))}
		}}
	}
	return []lane{
		{
			seeds(1, 3000), seeds(2, 500), seeds(4, 200),
			{name: "processes, brokers and their network struck", said: logged, command: long("", "./cmd/anabranch/acceptance", "TestSiege$")},
			{name: "topics, clocks, odd inputs and a second cluster, mixed", said: logged, command: long("", "./cmd/anabranch/acceptance", "TestMixedSoak$")},
			{name: "processes on Apache Kafka", said: logged, command: long("", "./cmd/anabranch/acceptance", "TestThreeNodesKilled$")},
			{name: "rolling upgrade, damage, power, clocks", said: logged, command: long("", "./cmd/anabranch/acceptance",
				"TestRollingUpgrade|TestPowerLoss|TestSyncsGoWrong|TestClockSteps|TestFlippedBitsOfNodes|TestDamagedReplica|TestDamagedDirectory|TestFullDisk|TestLaggingFollower|TestPausedAndRestarted")},
		},
		{
			{name: "disks that fail", said: logged, once: true, command: nice(long("faults", "./engine/group", "TestCrashOfReplica|TestCrashInMemory|TestErrorsOfDisk|TestFlippedBits"))},
			{name: "histories", said: logged, command: nice(long("", "./internal/testing/linear", "TestHistories"))},
		},
	}
}

// nice has a command give way to others.
func nice(command func(int) []string) func(int) []string {
	return func(round int) []string { return append([]string{"nice", "-n", "10"}, command(round)...) }
}

// long runs tests in their long versions.
func long(tags, dir, tests string) func(int) []string {
	return func(int) []string {
		return []string{"env", "CI=true", "ANABRANCH_FULL=1", "go", "test", "-tags", tags, "-count=1", "-v", "-timeout", "4h", "-run", tests, dir}
	}
}

// done is one run of a part.
type done struct {
	Part   string        `json:"part"`
	Args   []string      `json:"args"`
	Commit string        `json:"commit"`
	Began  time.Time     `json:"began"`
	Took   time.Duration `json:"took_ns"`
	Said   []string      `json:"said"`
	Fault  string        `json:"fault,omitempty"` // why it failed
}

// execute runs a part once. An error is one of the soak itself.
func execute(ctx context.Context, p *part, round int, log string) (d done, err error) {
	d = done{Part: p.name, Args: p.command(round), Began: time.Now()}
	if d.Commit, err = commit(); err != nil {
		return d, err
	}
	out, err := os.Create(log)
	if err != nil {
		return d, err
	}
	cmd := exec.CommandContext(ctx, d.Args[0], d.Args[1:]...)
	cmd.Stdout, cmd.Stderr = out, out
	// A run is more than its first process: go starts the program, tests start nodes.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if err := cmd.Run(); err != nil {
		d.Fault = err.Error()
	}
	d.Took = time.Since(d.Began)
	if err := errors.Join(ctx.Err(), out.Close()); err != nil {
		return d, err
	}
	text, err := os.ReadFile(log)
	d.Said = p.kept(string(text))
	return d, err
}

// commit is what the clone stands at: it may be brought up to date while a soak
// goes on.
func commit() (string, error) {
	out, err := exec.Command("git", "rev-parse", "--short", "HEAD").Output()
	if err != nil {
		return "", fmt.Errorf("git rev-parse: %w", err)
	}
	return strings.TrimSpace(string(out)), nil
}

// kept are the lines of a run's output that belong in the report.
func (p *part) kept(output string) (list []string) {
	for line := range strings.Lines(output) {
		found := p.said.FindStringSubmatch(strings.TrimRight(line, "\n"))
		for i := 1; i < len(found); i++ {
			if found[i] != "" {
				list = append(list, found[i])
			}
		}
	}
	return list
}
