package backtest

import (
	"context"
	"fmt"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/state"
)

// run is the working state of a backtest.
type run struct {
	*Backtest
	source  Source
	outcome Outcome

	from, to state.Time // 0 while they are unknown
	now      state.Time // the latest log time of any group
	phase    phase
	isCut    bool // a log goes on after to
	gauge    gauge

	history  *history
	clusters []*cluster // one for each trial, from the warm-up on
	step     Step
}

func (r *run) replayPeriod(ctx context.Context) (err error) {
	defer replay.CatchFault(&err)
	if err := r.Validate(); err != nil {
		return err
	}
	if err := r.openSnapshot(ctx); err != nil {
		return err
	}
	waiting, err := r.history.replay.WalkLogs(ctx, r.openLogs(ctx), func(group int, e replay.Entry) error {
		return r.replayEntry(ctx, group, e)
	})
	if err != nil {
		return err
	}
	switch {
	case r.phase == phasePeriod:
		return r.endPeriod(waiting)
	case r.From == 0 && r.from != 0:
		return Refusef("the warm-up lasts until %s, and leaves nothing to compare", r.from)
	}
	return Refusef("the archive has no events in the period")
}

func (r *run) openSnapshot(ctx context.Context) error {
	extent, err := r.source.Locate(max(r.From-r.WarmUp, 0), r.To)
	if err != nil {
		return err
	}
	if extent.MayBeginLate {
		r.from = 0 // until the first event
	}
	r.to = r.To
	if extent.Break != 0 && r.From >= extent.Break {
		return Refusef("the warm-up cannot go past %s, where %s; shorten the warm-up, or begin the period later",
			extent.Break, extent.BreakCause)
	}
	if r.To == 0 && extent.Break != 0 {
		r.to = extent.Break
		r.warnf("The period ends at %s, where %s.", extent.Break, extent.BreakCause)
	}
	count, err := r.countNeededGroups(extent)
	if err != nil {
		return err
	}
	r.reportProgress("downloading the snapshot")
	groups, err := r.source.OpenGroups(ctx, r.Plan, count, len(r.Trials))
	if err != nil {
		return err
	}
	r.outcome.Groups, r.gauge.to = extent.Groups, r.to
	for id, g := range groups {
		r.outcome.Replayed = append(r.outcome.Replayed, id)
		r.gauge.indexes = append(r.gauge.indexes, g.Index)
		if extent.Last != nil {
			r.gauge.total += extent.Last[id] - g.Index
		}
	}
	r.history, err = openHistory(groups)
	return err
}

func (r *run) countNeededGroups(extent Extent) (int, error) {
	if extent.Groups == 1 || r.NeedsAllGroups == nil {
		return extent.Groups, nil
	}
	needsAll, err := r.NeedsAllGroups(extent.Sharding)
	if needsAll {
		return extent.Groups, err
	}
	return 1, err
}

func (r *run) openLogs(ctx context.Context) (logs []replay.Log) {
	for _, log := range r.source.OpenLogs(ctx)[:len(r.outcome.Replayed)] {
		if r.to != 0 {
			log = cutLog(log, r.history.config.Clock, r.to, func() { r.isCut = true })
		}
		logs = append(logs, log)
	}
	return logs
}

func (r *run) replayEntry(ctx context.Context, group int, e replay.Entry) error {
	if err := r.advancePhase(ctx, group, e); err != nil {
		return err
	}
	r.reportProgress(activities[r.phase])
	h := r.history
	if err := h.applyEntry(group, e); err != nil {
		return err
	}
	r.now = 0 // log time may have been set back
	for g := range r.outcome.Replayed {
		r.now = max(r.now, h.cores[g].LogTime())
	}
	r.gauge.countEntry(group, e.Index, r.now)
	if r.phase == phaseLeadIn || len(h.entries) == 0 {
		return nil
	}

	r.step = Step{Group: group, Time: h.out.Time, History: Effects{h.out.Records, h.cores}, Trials: r.step.Trials[:0]}
	for _, c := range r.clusters {
		if err := c.followStep(ctx); err != nil {
			return fmt.Errorf("%s: %w", c.Name, err)
		}
		r.step.Trials = append(r.step.Trials, Effects{c.records, c.cores})
	}
	return observers(r.Observers).reportStep(&r.step)
}

// advancePhase begins the warm-up and the period if an entry reaches them.
func (r *run) advancePhase(ctx context.Context, group int, e replay.Entry) error {
	if r.phase == phasePeriod {
		return nil
	}
	clock, now := r.history.config.Clock, r.history.cores[group].LogTime()
	if r.from == 0 {
		first := findFirstEvent(e.Entry, clock, now)
		if first == 0 {
			return nil
		}
		r.fixStart(first)
	}
	reached := max(now, findLastTime(e.Entry, clock))
	if r.phase == phaseLeadIn && reached >= r.from-r.WarmUp {
		r.phase = phaseWarmUp
		if err := r.forkTrials(ctx); err != nil {
			return err
		}
	}
	if reached < r.from {
		return nil
	}
	r.phase = phasePeriod
	return observers(r.Observers).reportBegin(r.from, r.history.cores)
}

// fixStart begins the period no earlier than the first event of the source.
func (r *run) fixStart(first state.Time) {
	if r.From == 0 {
		r.from = first + r.WarmUp
		return
	}
	r.from = max(r.From, first)
	if first > r.From+endSlack {
		r.warnf("The period begins at %s, with the first event of the archive.", first)
	}
	// A night without events is not worth a word.
	if r.from-first < r.WarmUp-r.WarmUp/20 {
		r.warnf("The warm-up is shorter than requested: the archive has no events before %s.", first)
	}
}

func (r *run) forkTrials(ctx context.Context) error {
	r.reportProgress("copying the state")
	for _, t := range r.Trials {
		c, err := forkCluster(ctx, t, r.history, r.source)
		if err != nil {
			return fmt.Errorf("%s: %w", t.Name, err)
		}
		t.fillAgenda(r.from-r.WarmUp, r.from)
		r.clusters = append(r.clusters, c)
	}
	return observers(r.Observers).reportFork(r.from)
}

// endSlack is by how much the logs may fall short of the period without a warning. Those of several groups never end at one instant.
const endSlack = state.Minute

// endPeriod takes the entries that could not be applied for want of their causes.
func (r *run) endPeriod(waiting []replay.Entry) error {
	end := r.now + 1
	if r.isCut {
		end = r.to
	}
	if r.To > end+endSlack {
		r.warnf("The archived log ends at %s, before the end of the period.", r.now)
	}
	if len(waiting) > 0 && waiting[0].Moment+endSlack < end {
		r.warnf("Not all groups could be replayed after %s, because one group's log ends there.", waiting[0].Moment)
	}
	for g, held := range r.history.held {
		if len(held) > 0 {
			r.warnf("Group %d was halted from %s to the end of the period.", g, held[0].Moment)
		}
	}
	r.outcome.From, r.outcome.To = r.from, end

	var trials []Cores
	for _, c := range r.clusters {
		r.outcome.Warnings = append(r.outcome.Warnings, c.listWarnings()...)
		trials = append(trials, c.cores)
	}
	r.gauge.fraction = 1
	r.reportProgress(activities[r.phase])
	return observers(r.Observers).reportEnd(r.history.cores, trials)
}

func (r *run) warnf(format string, args ...any) {
	r.outcome.Warnings = append(r.outcome.Warnings, fmt.Sprintf(format, args...))
}

func (r *run) reportProgress(activity string) {
	if r.Progress != nil {
		r.Progress(Progress{Activity: activity, Time: r.now, Fraction: r.gauge.fraction})
	}
}
