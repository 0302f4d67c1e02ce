package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"
)

// measurementTimeout ends a measurement that hangs. The longest takes about ten minutes on two cores.
const measurementTimeout = 40 * time.Minute

// runner builds and runs the programs of measurements.
type runner interface {
	// buildPrograms builds the programs that the commands need, unless it has done so before.
	buildPrograms(ctx context.Context, commands []command) error
	// runCommands runs the commands in turn, and returns what each printed.
	runCommands(ctx context.Context, commands []command) ([][]byte, error)
}

// measurer is the stage "measure".
type measurer struct {
	results  store
	origin   origin
	runner   runner
	progress io.Writer
}

// measureMissing runs the measurements that have no result of this origin. It continues after a failure, and
// returns all failures.
func (m *measurer) measureMissing(ctx context.Context, selected []measurement) error {
	var failures []error
	var built []measurement
	// All builds come first, so that a later edit of the sources can't reach a measurement.
	for _, planned := range selected {
		stored, err := m.results.load(planned)
		switch {
		case err == nil && stored.Origin.matches(m.origin):
			fmt.Fprintf(m.progress, "%s: already measured\n", planned.name)
		case err != nil && !errors.Is(err, errNotMeasured):
			failures = append(failures, err)
		default:
			if err := m.runner.buildPrograms(ctx, planned.commands); err != nil {
				failures = append(failures, fmt.Errorf("%s: %w", planned.name, err))
				continue
			}
			built = append(built, m.results.adapt(planned))
		}
	}
	for i, next := range built {
		if ctx.Err() != nil {
			return errors.Join(append(failures, ctx.Err())...)
		}
		fmt.Fprintf(m.progress, "%s: measuring, %d of %d\n", next.name, i+1, len(built))
		began, outcome := time.Now(), "done"
		if err := m.measureAndSave(ctx, next); err != nil {
			failures = append(failures, fmt.Errorf("%s: %w", next.name, err))
			outcome = "FAILED"
		}
		fmt.Fprintf(m.progress, "%s: %s after %v\n", next.name, outcome, time.Since(began).Round(time.Second))
	}
	return errors.Join(failures...)
}

func (m *measurer) measureAndSave(ctx context.Context, next measurement) error {
	ctx, cancel := context.WithTimeout(ctx, measurementTimeout)
	defer cancel()
	var commands []command
	for range next.rounds {
		commands = append(commands, next.commands...)
	}
	outputs, err := m.runner.runCommands(ctx, commands)
	if err != nil {
		return err
	}
	r := &result{Origin: m.origin, Rounds: next.rounds, Commands: next.commands, Runs: map[string][]json.RawMessage{}}
	for i, c := range commands {
		if err := r.addOutput(c, outputs[i]); err != nil {
			return fmt.Errorf("read the output of %s: %w", c.Line, err)
		}
	}
	return m.results.save(next.name, r)
}

func (r *result) addOutput(c command, output []byte) error {
	if c.Side != "" {
		var run json.RawMessage
		err := json.Unmarshal(output, &run)
		r.Runs[c.Side] = append(r.Runs[c.Side], run)
		return err
	}
	var byPeer map[string][]json.RawMessage
	err := json.Unmarshal(output, &byPeer)
	for peer, runs := range byPeer {
		side := strings.TrimPrefix(peer, "./")
		r.Runs[side] = append(r.Runs[side], runs...)
	}
	return err
}
