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
		r.warnf("the archive's last recovery window ends at %s, before --to, "+
			"so the restore stops at the end of that window", chosen.To)
	}
	for g, cut := range result.Cut.Groups {
		if cut.Halt != nil {
			r.warnf("group %d was halted at entry %d (%s), and is restored to before that entry", g, cut.Halt.Index, cut.Halt.Code)
		}
		if cut.Waits && cut.LogTime < min(r.request.To, chosen.To)-usualLag {
			r.warnf("group %d is restored only to %s, because its later log entries depend on entries that another "+
				"group's archived log does not contain up to the restore point", g, cut.LogTime)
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
			r.warnf("the restore point is before the earlier restore that started incarnation %d: "+
				"events excluded by that restore are applied again, unless you used the same --without",
				timeline.ID.Incarnation)
		}
	}
	for _, damage := range result.Skipped {
		r.warnf("skipped: %s; resend the API commands in the skipped data, especially erasures and consent withdrawals",
			damage)
	}
	if faults := r.catalog.Faults(); len(faults) > 0 && len(result.Skipped) == 0 {
		r.warnf("'archive list' reports %s in parts of the archive that this restore did not use, such as: %v",
			ui.Plural(len(faults), "finding"), faults[0])
	}
	if r.noKafka {
		r.warnf("Kafka was not checked (--no-kafka), so already published records are not listed; "+
			"if incarnation %d has already run without archiving, repeat this restore with a higher --incarnation",
			r.request.Incarnation)
	}
}

func (r *restoreRun) warnOfGaps(incarnation uint64, group int, log *archive.Log, after uint64) {
	for reach := log.FindReach(after); reach.Resumes != 0; reach = log.FindReach(reach.Resumes - 1) {
		if reach.Last == 0 {
			continue // A restored log begins at the index of its backup.
		}
		r.warnf("the archive is missing log entries %d to %d of group %d in incarnation %d, after %s: "+
			"the API commands in those entries are lost; resend them, especially consent withdrawals",
			reach.Last+1, reach.Resumes-1, group, incarnation, max(reach.Time, r.request.Snapshot.Time))
	}
}

// warnOfRedo says what of the later input needs somebody's attention.
func (r *restoreRun) warnOfRedo(result *restore.Result) {
	redo := result.Redo
	if redo.ErasureUnfinished {
		r.warnf("an erasure is incomplete, so the backup may still contain that person's data; " +
			"check the erasure once the cluster is running")
	}
	if redo.AlsoErased > 0 {
		r.warnf("the reapplied erasures deleted %s more than the original erasures, "+
			"because they followed the identity links at the restore point; if a wrong link was split later, "+
			"another person has been erased too, so restore to a time after the split",
			ui.Plural(redo.AlsoErased, "identifier"))
	}
	if redo.DeadLetters > 0 {
		r.warnf("reprocessing the input after the restore point produced %s; "+
			"run 'dead-letters list' once the cluster is running", ui.Plural(redo.DeadLetters, "dead letter"))
	}
	if redo.Skipped > 0 {
		r.warnf("skipped %s that halted a group; see the dead letters", ui.Plural(redo.Skipped, "message"))
	}
	if redo.FailedRedrives > 0 {
		r.warnf("%s could not be repeated, because dead letters after the restore point have new ids; "+
			"redrive or dismiss those dead letters again", ui.Plural(redo.FailedRedrives, "redrive or dismiss request"))
	}
	if redo.UnreadPartitions > 0 {
		r.warnf("the archive is missing records of %s; the restored cluster reads these records from Kafka, "+
			"so they are applied after API commands that originally came later",
			ui.Plural(redo.UnreadPartitions, "partition"))
	}
	if redo.UnswitchedPartitions > 0 {
		r.warnf("the switch of %s to a Kafka mirror was not repeated, because the archive is missing earlier records; "+
			"run 'cluster switch-kafka' once the cluster is running", ui.Plural(redo.UnswitchedPartitions, "partition"))
	}
	if result.OutboxBytes > largeOutboxBytes {
		r.warnf("the restored cluster must first deliver %s, up to %s: give its nodes that much more memory, and expect new input to wait",
			ui.Plural(result.OutboxRecords, "record"), ui.FormatBytes(result.OutboxBytes))
	}
}
