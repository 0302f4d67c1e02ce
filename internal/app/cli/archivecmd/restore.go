package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/textfile"
)

// The work folder and the list of told records lie beside the backup, and have its name with these suffixes.
const (
	workSuffix = ".replay.partial"
	toldSuffix = ".told.jsonl"
)

// restoreRun is one run of restore.
type restoreRun struct {
	*Source
	findOrder    OrderFinder
	toldWarnings map[string]string
	without      []string
	noKafka      bool

	request   restore.Request
	workspace *restore.Workspace
	report    restoreReport
}

func newRestore(b nodeconfig.Blueprint, findOrder OrderFinder, toldWarnings map[string]string) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restore DIR",
		Short: "Write a point-in-time backup from the archive",
		Long: `Replays the archived log on a snapshot, up to the restore point (--to), and writes a
backup to the new directory DIR. Then run 'anabranch snapshot restore' on each node.
Decisions up to the restore point keep their ids.

Input after the restore point is processed again: archived API commands and Kafka
records, in their original order. To undo a wrong import or policy, exclude its event
source with --without. Erasures and consent withdrawals always apply.

Records that were already published to Kafka after the restore point are listed in
DIR` + toldSuffix + `. The command changes neither the archive nor Kafka.

Except in a drill, stop the old cluster first, or the backup will miss its later
changes. See docs/operate/backup.md.`,
		Example: `  anabranch archive restore /backup/restored --config anabranch.yaml
  anabranch archive restore undone --config anabranch.yaml --to 2026-11-23T09:41Z --without anabranch:import`,
		Args: cobra.ExactArgs(1),
	}
	r := &restoreRun{Source: AddSourceFlags(cmd, b), findOrder: findOrder, toldWarnings: toldWarnings}
	flags := cmd.Flags()
	flags.String("to", "", "`TIME` to restore to, in RFC 3339; by default the end of the archive")
	flags.StringArrayVar(&r.without, "without", nil,
		"exclude events from `SOURCE` after --to; SOURCE=TYPE excludes one event type; may be repeated")
	flags.BoolVar(&r.request.StateOnly, "state-only", false,
		"do not resubmit API commands after --to, except erasures and consent withdrawals")
	flags.BoolVar(&r.request.SkipDamage, "skip-damage", false,
		"skip missing archive objects; move corrupt objects out of the archive first")
	flags.BoolVar(&r.noKafka, "no-kafka", false,
		"do not check Kafka for the cluster's identity, incarnations and already published records")
	flags.Uint64Var(&r.request.Incarnation, "incarnation", 0,
		"new incarnation (cluster generation) number, higher than any used before; by default the next")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := r.parseRequest(cmd, args[0]); err != nil {
			return err
		}
		if err := r.restoreArchive(cmd); err != nil {
			return textfile.JoinErrorLines(addAdvice(err))
		}
		err := out.PrintValue(r.report, func(w *ui.Page) { r.report.render(w, ui.ProgramName(cmd)) })
		ui.PrintWarnings(cmd, r.report.Warnings)
		return err
	}
	return cmd
}

func (r *restoreRun) parseRequest(cmd *cobra.Command, dir string) (err error) {
	r.request.To, err = ParseTime(cmd, "to", archive.End)
	switch {
	case err != nil:
		return err
	case len(r.without) > 0 && r.request.To == archive.End:
		return ui.Usagef("--without needs --to, with a time before the first event to exclude")
	case len(r.without) > 0 && r.request.StateOnly:
		return ui.Usagef("--without and --state-only are mutually exclusive")
	}
	for _, text := range r.without {
		selector := replay.Selector{Source: text}
		if at := strings.LastIndexByte(text, '='); at >= 0 { // A source may have one too, and a type has none.
			selector = replay.Selector{Source: text[:at], Type: text[at+1:]}
		}
		if selector.Source == "" {
			return ui.Usagef("--without is %q; want SOURCE or SOURCE=TYPE", text)
		}
		r.request.Without = append(r.request.Without, selector)
	}
	r.request.BackupDir = filepath.Clean(dir)
	// The list of an earlier run would pass for that of this one.
	for _, path := range []string{r.request.BackupDir, r.request.BackupDir + toldSuffix} {
		if _, err := os.Lstat(path); err == nil {
			return fmt.Errorf("%s already exists: specify a new directory", path)
		}
	}
	return nil
}

func (r *restoreRun) restoreArchive(cmd *cobra.Command) (err error) {
	if err := r.openArchive(cmd); err != nil {
		return err
	}
	chosen, snapshot, err := r.catalog.ChooseSnapshot(r.request.To)
	if err != nil {
		return err
	}
	if err := restore.CheckEnd(r.catalog, r.request.To); err != nil && !r.request.SkipDamage {
		return err
	}
	r.request.Snapshot, r.request.BackupKey = snapshot, r.key.BackupKey
	r.request.CheckCut = func(context.Context, *restore.CutState) error { return nil }
	r.report.Warnings = []string{}

	highest := r.catalog.HighestIncarnation()
	if !r.noKafka {
		k, err := r.openKafka(cmd.Context())
		if err != nil {
			return err
		}
		highest = max(highest, k.lineage.Incarnation)
		r.request.CheckCut = k.compareCut
	}
	if asked := r.request.Incarnation; asked != 0 && asked <= highest {
		return fmt.Errorf("--incarnation is %d, but incarnation %d has run already; use a higher number, "+
			"or omit the flag", asked, highest)
	}
	r.request.Incarnation = max(r.request.Incarnation, highest+1)

	result, err := r.writeBackup(cmd)
	if err != nil {
		return err
	}
	r.report.addResult(&r.request, result)
	r.warnOfRange(chosen, result)
	r.warnOfRedo(result)
	return nil
}

// writeBackup leaves the backup and the list beside it, or nothing. It replaces the work of a run that was killed.
func (r *restoreRun) writeBackup(cmd *cobra.Command) (result *restore.Result, err error) {
	dir := r.request.BackupDir
	if err := errors.Join(os.RemoveAll(dir+workSuffix), os.MkdirAll(dir+workSuffix, 0o700)); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir+workSuffix)) }()
	r.workspace, err = r.newWorkspace(dir+workSuffix, cmd.ErrOrStderr())
	if err != nil {
		return nil, err
	}
	result, err = r.workspace.Restore(cmd.Context(), r.request)
	if err != nil || r.noKafka {
		return result, err
	}
	if err := os.Rename(r.report.Told.File, dir+toldSuffix); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	r.report.Told.File = dir + toldSuffix
	return result, nil
}
