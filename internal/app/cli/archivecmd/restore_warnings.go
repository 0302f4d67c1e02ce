package archivecmd

import (
	"fmt"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/state"
)

const (
	// usualLag is how far apart the archived logs of the groups end when all is well.
	usualLag = 5 * state.Second
	// largeOutboxBytes take a while to deliver, and much of a node's memory until then.
	largeOutboxBytes = 64 << 20
)

func (r *restoreRun) warnf(format string, args ...any) {
	r.report.Warnings = append(r.report.Warnings, fmt.Sprintf(format, args...))
}

// warnOfRange says where the archive has less than was asked for.
func (r *restoreRun) warnOfRange(chosen *archive.Range, result *restore.Result) {
	if to := r.request.To; to != archive.End && to > chosen.To {
		r.warnf("the archive's last range ends at %s, before --to, so this is a restore to its end", chosen.To)
	}
	for g, cut := range result.Cut.Groups {
		if cut.Halt != nil {
			r.warnf("group %d was halted at entry %d (%s), and is restored to before that entry", g, cut.Halt.Index, cut.Halt.Code)
		}
		if cut.Waits && cut.LogTime < min(r.request.To, chosen.To)-usualLag {
			r.warnf("group %d is restored only to %s, because its later entries depend on some that another group's log lacks up to that time", g, cut.LogTime)
		}
	}
	for i, timeline := range result.Later {
		for g, log := range timeline.Logs {
			var after uint64
			if i == 0 {
				after = result.Cut.Groups[g].Index
			}
			r.warnOfGaps(timeline.ID.Incarnation, g, log, after)
		}
		if i > 0 && !r.request.StateOnly {
			r.warnf("this goes back to before the restore that began incarnation %d: what that left out is back, unless you have left it out again",
				timeline.ID.Incarnation)
		}
	}
	for _, damage := range result.Skipped {
		r.warnf("skipped: %s; send the API commands that it held again, above all erasures and withdrawn consents", damage)
	}
	if faults := r.catalog.Faults(); len(faults) > 0 && len(result.Skipped) == 0 {
		r.warnf("'archive list' has %s in parts that this restore has not used, such as: %v", ui.Plural(len(faults), "finding"), faults[0])
	}
	if r.noKafka {
		r.warnf("Kafka was not asked: what it has been told since is unknown, and if incarnation %d has run without archiving, "+
			"this restore must be repeated with a higher --incarnation", r.request.Incarnation)
	}
}

func (r *restoreRun) warnOfGaps(incarnation uint64, group int, log *archive.Log, after uint64) {
	for reach := log.FindReach(after); reach.Resumes != 0; reach = log.FindReach(reach.Resumes - 1) {
		if reach.Last == 0 {
			continue // A restored log begins at the index of its backup.
		}
		r.warnf("the archive lacks entries %d to %d of group %d in incarnation %d, after %s: their API commands are lost, "+
			"so send them again, above all withdrawn consents", reach.Last+1, reach.Resumes-1, group, incarnation, max(reach.Time, r.request.Snapshot.Time))
	}
}

// warnOfRedo says what of the later input needs somebody's attention.
func (r *restoreRun) warnOfRedo(result *restore.Result) {
	redo := result.Redo
	if redo.ErasureUnfinished {
		r.warnf("an erasure has steps left, so the backup may hold that person; follow it up once the cluster runs")
	}
	if redo.AlsoErased > 0 {
		r.warnf("the erasures have reached %s more than they had, by the links of the restored time: "+
			"if a wrong link was split since, that erases somebody else, so restore to a time after the split", ui.Plural(redo.AlsoErased, "identifier"))
	}
	if redo.DeadLetters > 0 {
		r.warnf("the later input has made %s; see 'dead-letters list' once the cluster runs", ui.Plural(redo.DeadLetters, "dead letter"))
	}
	if redo.Skipped > 0 {
		r.warnf("skipped %s that halted a group; see the dead letters", ui.Plural(redo.Skipped, "message"))
	}
	if redo.FailedRedrives > 0 {
		r.warnf("%s could not be repeated, because later dead letters have new ids; redrive them again", ui.Plural(redo.FailedRedrives, "redrive"))
	}
	if redo.UnreadPartitions > 0 {
		r.warnf("the archive lacks records of %s, which the cluster reads from Kafka after the API commands that once followed them",
			ui.Plural(redo.UnreadPartitions, "partition"))
	}
	if result.OutboxBytes > largeOutboxBytes {
		r.warnf("the restored cluster must first deliver %s, up to %s: give its nodes that much more memory, and expect new input to wait",
			ui.Plural(result.OutboxRecords, "record"), ui.FormatBytes(result.OutboxBytes))
	}
}
