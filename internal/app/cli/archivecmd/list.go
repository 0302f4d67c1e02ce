package archivecmd

import (
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/engine/archive"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
)

func newList(b nodeconfig.Blueprint) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the periods that can be restored",
		Long: `A recovery window is a snapshot and the unbroken log after it. A gap in the log ends a
window, and each restore starts a new window. The exit code is 3 if part of the archive
is missing. To check the contents of logs and snapshots, use 'anabranch archive verify'.`,
		Example: "  anabranch archive list --config anabranch.yaml",
		Args:    cobra.NoArgs,
	}
	from, out := AddSourceFlags(cmd, b), ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := from.openArchive(cmd); err != nil {
			return addAdvice(err)
		}
		list := listRanges(from.catalog)
		if err := out.PrintValue(list, list.render); err != nil {
			return err
		}
		return sumUpFindings(list.Findings)
	}
	return cmd
}

// rangeList is the output of list.
type rangeList struct {
	Ranges []listedRange `json:"ranges"`
	// WithoutSnapshot are the incarnations that have archived a log, but have no range.
	WithoutSnapshot []uint64 `json:"without_snapshot,omitempty"`
	Findings        []string `json:"findings"`
}

type listedRange struct {
	Incarnation uint64      `json:"incarnation"`
	From        time.Time   `json:"from"`
	To          time.Time   `json:"to"`
	Complete    time.Time   `json:"complete"` // every group's log has reached it
	Snapshots   []time.Time `json:"snapshots"`
	StateBytes  int64       `json:"state_bytes"` // of the last snapshot
	End         string      `json:"end"`
}

func listRanges(c *archive.Catalog) *rangeList {
	list := &rangeList{Ranges: []listedRange{}, Findings: []string{}}
	for i, r := range c.Ranges {
		listed := listedRange{Incarnation: r.Timeline.ID.Incarnation, From: r.From.Wall(), To: r.To.Wall(),
			Complete: r.Complete.Wall(), End: nameEnd(r, c.Ranges[i+1:])}
		for _, s := range r.Snapshots {
			listed.Snapshots = append(listed.Snapshots, s.Time.Wall())
			listed.StateBytes = s.Bytes()
		}
		list.Ranges = append(list.Ranges, listed)
	}
	for _, timeline := range c.Timelines {
		if len(timeline.Snapshots) == 0 && timeline.HasEntries() {
			list.WithoutSnapshot = append(list.WithoutSnapshot, timeline.ID.Incarnation)
		}
	}
	for _, fault := range c.Faults() {
		list.Findings = append(list.Findings, fault.Error())
	}
	return list
}

// nameEnd says why a range goes no further.
func nameEnd(r *archive.Range, later []*archive.Range) string {
	switch {
	case r.Fault != nil:
		return "damage"
	case r.EndsInGap:
		return "gap"
	case len(later) > 0 && later[0].Timeline != r.Timeline:
		return "restore"
	}
	return "open"
}

func (l *rangeList) render(w *ui.Page) {
	t := ui.NewTable(">INCARNATION", "FROM", "TO", ">SNAPSHOTS", ">STATE", "END")
	for _, r := range l.Ranges {
		t.AddRow(r.Incarnation, formatTime(r.From), formatTime(r.To), len(r.Snapshots), ui.FormatBytes(r.StateBytes), r.End)
	}
	if t.Len() > 0 {
		w.PrintTable(t)
	} else {
		w.Println("nothing can be restored: the archive has no snapshot")
	}
	for _, incarnation := range l.WithoutSnapshot {
		w.Printf("\nincarnation %d has archived its log, but no snapshot\n", incarnation)
	}
	renderFindings(w, l.Findings)
}

func renderFindings(w *ui.Page, findings []string) {
	for _, finding := range findings {
		w.Printf("\n%s\n", finding)
	}
}

func sumUpFindings(findings []string) error {
	if len(findings) == 0 {
		return nil
	}
	return ui.Findingsf("%s; see docs/operate/backup.md#restore-errors", ui.Plural(len(findings), "finding"))
}
