package main

import (
	"bytes"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/subprocess"
)

// baselineCommit is release 0.4.0.
const baselineCommit = "e05df7b8c33b63ed88a1492d109b8be7f9e0406c"

// baselinePatch gives 0.4.0 the current measurement code of "bench decide" and "bench chain". Whoever changes what
// those commands measure must change the patch too.
//
//go:embed baseline.patch
var baselinePatch []byte

// packages has the main package of each program.
var packages = map[string]string{
	current:   "./cmd/anabranch",
	baseline:  "./cmd/anabranch",
	"peers":   "./bench/peers",
	"quality": "./bench/quality",
}

var (
	programWord = regexp.MustCompile(`\./([\w.-]+)`)
	// runtimeSetting matches the variables that would override the product's own tuning of Go's runtime.
	runtimeSetting = regexp.MustCompile(`^(GOGC|GOMEMLIMIT|GOMAXPROCS|GODEBUG)=`)
)

// processRunner builds the programs of the repository at root into dir, and runs them there.
type processRunner struct {
	root, dir string
	builds    map[string]error // the outcome of each program's build
}

func (p *processRunner) buildPrograms(ctx context.Context, commands []command) error {
	for _, c := range commands {
		for _, match := range programWord.FindAllStringSubmatch(c.Line, -1) {
			program := match[1]
			if _, isTried := p.builds[program]; !isTried {
				fmt.Println("building", program)
				p.builds[program] = p.buildProgram(ctx, program)
			}
			if err := p.builds[program]; err != nil {
				return fmt.Errorf("build %s: %w", program, err)
			}
		}
	}
	return nil
}

func (p *processRunner) buildProgram(ctx context.Context, program string) error {
	sources := p.root
	if program == baseline {
		sources = filepath.Join(p.dir, "baseline")
		if err := p.checkOutBaseline(ctx, sources); err != nil {
			return err
		}
	}
	// The stamp puts the commit into each report.
	_, err := runTool(ctx, sources, "go", "build", "-buildvcs=true", "-o", filepath.Join(p.dir, program), packages[program])
	return err
}

func (p *processRunner) checkOutBaseline(ctx context.Context, dir string) error {
	patch := filepath.Join(p.dir, "baseline.patch")
	if err := os.WriteFile(patch, baselinePatch, 0o600); err != nil {
		return err
	}
	for _, args := range [][]string{
		{"clone", "--shared", "--no-checkout", p.root, dir},
		{"-C", dir, "checkout", "--detach", baselineCommit},
		{"-C", dir, "apply", patch},
	} {
		if _, err := runTool(ctx, p.dir, "git", args...); err != nil {
			return err
		}
	}
	return nil
}

func (p *processRunner) runCommands(ctx context.Context, commands []command) (outputs [][]byte, err error) {
	var address string
	if slices.ContainsFunc(commands, func(c command) bool { return strings.Contains(c.Line, brokerPlaceholder) }) {
		var broker *apachekafka.Cluster
		if broker, err = apachekafka.Start(ctx, apachekafka.Config{JVM: apachekafka.ServerJVM}); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, broker.Close()) }()
		address = broker.Addrs()[0]
	}
	for i, c := range commands {
		fmt.Printf("  %d of %d: %s\n", i+1, len(commands), c.Line)
		words := strings.Fields(strings.ReplaceAll(c.Line, brokerPlaceholder, address))
		cmd := exec.CommandContext(ctx, words[0], words[1:]...)
		cmd.Dir = p.dir
		cmd.Env = slices.DeleteFunc(subprocess.CleanEnv(), runtimeSetting.MatchString)
		output, err := captureOutput(cmd)
		if err != nil {
			return nil, errors.Join(err, ctx.Err())
		}
		outputs = append(outputs, output)
	}
	return outputs, nil
}

// runTool runs git or go in dir, with this program's environment.
func runTool(ctx context.Context, dir, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	output, err := captureOutput(cmd)
	return string(output), err
}

// captureOutput returns a command's standard output. An error includes the end of both streams, because a benchmark
// whose check fails still prints its report.
func captureOutput(cmd *exec.Cmd) ([]byte, error) {
	var log bytes.Buffer
	cmd.Stderr = &log
	// A benchmark that is asked to stop also stops its nodes, and removes their data.
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = 30 * time.Second
	output, err := cmd.Output()
	if err != nil {
		tail := func(text []byte) []byte { return text[max(0, len(text)-2000):] }
		return nil, fmt.Errorf("%s: %w\n%s%s", strings.Join(cmd.Args, " "), err, tail(output), tail(log.Bytes()))
	}
	return output, nil
}
