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
	keep    *regexp.Regexp // its groups select the output to keep
	once    bool           // a second run would do nothing new
}

func (p *part) fileName() string {
	return strings.Join(strings.FieldsFunc(p.name, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }), "-")
}

// lane is a list of parts that take turns.
type lane []part

var (
	// testLines matches test logs, the verdicts of tests and those of failed subtests.
	testLines = regexp.MustCompile(`^\s+\w+_test\.go:\d+: (.*)|^(--- (?:PASS|FAIL|SKIP): .*)|^\s+(--- FAIL: .*)`)
	// simLines matches the simulator's table.
	simLines = regexp.MustCompile(`^(\s*(?:GROUPS|\d+)\s+.*)`)
)

// defaultLanes defines the soak; simulator seeds start at first. The simulator shares a
// lane with the process tests, which would otherwise starve it of CPU.
func defaultLanes(first uint64) []lane {
	seeds := func(groups, n int) part {
		return part{name: fmt.Sprintf("simulator, groups: %d, seeds a run: %d", groups, n), keep: simLines, command: func(round int) []string {
			return []string{"go", "run", "./cmd/anabranch", "sim", "--groups", fmt.Sprint(groups),
				"--seeds", fmt.Sprint(n), "--first", fmt.Sprint(first + uint64(round*n))}
		}}
	}
	return []lane{
		{
			seeds(1, 3000), seeds(2, 500), seeds(4, 200),
			{name: "processes, brokers and their network struck", keep: testLines, command: longTests("", "./cmd/anabranch/acceptance", "TestSiege$")},
			{name: "topics, clocks, odd inputs and a second cluster, mixed", keep: testLines, command: longTests("", "./cmd/anabranch/acceptance", "TestMixedSoak$")},
			{name: "processes on Apache Kafka", keep: testLines, command: longTests("", "./cmd/anabranch/acceptance", "TestThreeNodesKilled$")},
			{name: "rolling upgrade, damage, power, clocks", keep: testLines, command: longTests("", "./cmd/anabranch/acceptance",
				"TestRollingUpgrade|TestPowerLoss|TestSyncsGoWrong|TestClockSteps|TestFlippedBitsOfNodes|TestDamagedReplica|TestDamagedDirectory|TestFullDisk|TestLaggingFollower|TestPausedAndRestarted")},
		},
		{
			{name: "disks that fail", keep: testLines, once: true, command: lowPriority(longTests("faults", "./engine/group", "TestCrashOfReplica|TestCrashInMemory|TestErrorsOfDisk|TestFlippedBits"))},
			{name: "histories", keep: testLines, command: lowPriority(longTests("", "./internal/testing/linearizability", "TestHistories"))},
		},
	}
}

func lowPriority(command func(int) []string) func(int) []string {
	return func(round int) []string { return append([]string{"nice", "-n", "10"}, command(round)...) }
}

func longTests(tags, dir, tests string) func(int) []string {
	return func(int) []string {
		return []string{"env", "CI=true", "ANABRANCH_TIER=full", "go", "test", "-tags", tags, "-count=1", "-v", "-timeout", "4h", "-run", tests, dir}
	}
}

// result describes one run of a part.
type result struct {
	Part   string        `json:"part"`
	Args   []string      `json:"args"`
	Commit string        `json:"commit"`
	Began  time.Time     `json:"began"`
	Took   time.Duration `json:"took_ns"`
	Output []string      `json:"said"`
	Fault  string        `json:"fault,omitempty"` // why it failed
}

// runPart runs a part once. A failed test is in the result; an error means that the soak
// itself cannot go on.
func runPart(ctx context.Context, p *part, round int, log string) (d result, err error) {
	d = result{Part: p.name, Args: p.command(round), Began: time.Now()}
	if d.Commit, err = headCommit(); err != nil {
		return d, err
	}
	out, err := os.Create(log)
	if err != nil {
		return d, err
	}
	cmd := exec.CommandContext(ctx, d.Args[0], d.Args[1:]...)
	cmd.Stdout, cmd.Stderr = out, out
	// Kill the whole process group: go starts the program, and tests start nodes.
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
	d.Output = p.filterOutput(string(text))
	return d, err
}

// headCommit is read for every run, since the clone may be updated during a soak.
func headCommit() (string, error) {
	out, err := exec.Command("git", "rev-parse", "--short", "HEAD").Output()
	if err != nil {
		return "", fmt.Errorf("git rev-parse: %w", err)
	}
	return strings.TrimSpace(string(out)), nil
}

// filterOutput returns the lines of a run's output that are kept.
func (p *part) filterOutput(output string) (list []string) {
	for line := range strings.Lines(output) {
		found := p.keep.FindStringSubmatch(strings.TrimRight(line, "\n"))
		for i := 1; i < len(found); i++ {
			if found[i] != "" {
				list = append(list, found[i])
			}
		}
	}
	return list
}
