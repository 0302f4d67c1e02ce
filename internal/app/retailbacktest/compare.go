package retailbacktest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/comparison"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/internal/app/retailbacktest/tally"
	"anabranch.dev/topology"
)

// Compare is [Backtest.Run] with a tally of all runs.
func (b *Backtest) Compare(ctx context.Context, source backtest.Source, cfg tally.Config) (_ *comparison.Result, err error) {
	t := tally.Attach(&b.Backtest, cfg)
	defer func() { err = errors.Join(err, t.Close()) }()
	doubts := attachDoubts(b)
	outcome, err := b.Run(ctx, source)
	if err != nil {
		return nil, err
	}
	for i := range b.Trials {
		t.SetLostTillSales(i, b.Rules.Report(i).LostSales.Value)
	}
	result, err := t.Finish(ctx, outcome.To)
	if err != nil {
		return nil, err
	}
	result.Warnings = slices.Insert(result.Warnings, 0, slices.Concat(outcome.Warnings, doubts.listWarnings())...)
	for i := range b.Trials {
		b.reportRules(i, result)
	}
	return result, nil
}

func (b *Backtest) reportRules(trial int, result *comparison.Result) {
	run, report := &result.Runs[1+trial], b.Rules.Report(trial)
	run.LostTillUnits = report.LostSales.Units
	for _, use := range report.Uses {
		run.Rules = append(run.Rules, comparison.RuleUse{Rule: use.Name, Says: use.Text, Count: use.Count})
	}
	run.Rules = append(run.Rules, comparison.RuleUse{Rule: "publication_ignored",
		Says:  "A policy version published in history was ignored, to keep the tested policy active.",
		Count: int64(b.IgnoredPublications(trial))})
	for _, warning := range report.Warnings {
		result.Warnings = append(result.Warnings, run.Name+": "+warning)
	}
}

// Prepared is a request that was found good, as far as that shows without the archive. It runs once.
// It is an interface so that its users need not compile the tables of the operators behind it.
type Prepared interface {
	// CompareIn runs the backtest on an archive. It reports as a [comparison.Job] does.
	CompareIn(context.Context, *restore.Workspace, func(activity string, done float64)) (*comparison.Result, error)
}

type prepared struct {
	backtest *Backtest
	tally    tally.Config
	events   int
	warnings []string
}

// Prepare reads a request as a node with this plan and decoder would. Its error wraps [comparison.ErrRequest].
func Prepare(r *comparison.Request, plan *topology.Plan, decoder connectors.Decoder) (Prepared, error) {
	reader := requestReader{plan: plan, decoder: decoder}
	if err := reader.readRequest(r); err != nil {
		return nil, fmt.Errorf("%w: %w", comparison.ErrRequest, err)
	}
	b, err := New(reader.question)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", comparison.ErrRequest, err)
	}
	return &prepared{backtest: b, tally: reader.tally, events: len(r.Events), warnings: reader.warnings}, nil
}

// replayShare is about how much of the work the replay is. The rest is reading the tally's notes.
const replayShare = 0.95

func (p *prepared) CompareIn(ctx context.Context, w *restore.Workspace, report func(activity string, done float64)) (*comparison.Result, error) {
	p.backtest.Progress = func(at backtest.Progress) { report(at.Activity, replayShare*at.Fraction) }
	p.tally.Progress = func(done float64) { report("summing up", replayShare+(1-replayShare)*done) }
	p.tally.ReadErasures = func(ctx context.Context) ([]archive.Erasure, error) { return w.Reader.ReadErasures(ctx, w.Catalog) }
	p.tally.Dir = w.Dir
	result, err := p.backtest.Compare(ctx, w.BacktestSource(), p.tally)
	if err != nil {
		return nil, err
	}
	report("", 1)
	result.Events = p.events
	result.Warnings = slices.Insert(result.Warnings, 0, p.warnings...)
	return result, nil
}
