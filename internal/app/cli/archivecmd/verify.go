package archivecmd

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/state"
)

func newVerify(b nodeconfig.Blueprint) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify",
		Short: "Check the archive by replaying it",
		Long: `Authenticates the snapshots, logs and erasures, and checks each snapshot against its
digests (state hashes). Then replays the log on each snapshot. The replayed state must
match the archived digests and the next snapshot. A period with nothing to match is
listed as "not compared", which is not a failure.

The command needs space in $TMPDIR for the whole state. It contacts neither the cluster
nor Kafka. The exit code is 0 without findings, 3 with findings, and 1 if the check
could not run or had nothing to compare.`,
		Example: `  anabranch archive verify --config anabranch.yaml
  anabranch archive verify --config anabranch.yaml --from 2026-11-22T00:00:00Z`,
		Args: cobra.NoArgs,
	}
	archived, out := AddSourceFlags(cmd, b), ui.AddOutputFlag(cmd)
	cmd.Flags().String("from", "", "start at the last snapshot up to this `TIME`; by default the oldest")
	cmd.Flags().String("to", "", "replay up to this `TIME`; by default to the end")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		from, fromErr := ParseTime(cmd, "from", 0)
		to, toErr := ParseTime(cmd, "to", archive.End)
		if err := errors.Join(fromErr, toErr); err != nil {
			return err
		}
		if from > to {
			return ui.Usagef("--from is after --to")
		}
		verdict, err := archived.verifyArchive(cmd, from, to)
		if err != nil {
			return addAdvice(err)
		}
		report := reportVerdict(verdict)
		if err := out.PrintValue(report, report.render); err != nil {
			return err
		}
		switch {
		case report.Good || len(report.Findings) > 0:
			return sumUpFindings(report.Findings)
		case len(report.Stretches) == 0:
			return fmt.Errorf("%w in the requested period; see 'anabranch archive list'", archive.ErrNoRange)
		}
		return errors.New("nothing was compared: the archive objects are intact, " +
			"but there is no later digest or snapshot to compare the replay with; verify a longer period, " +
			"or try again later")
	}
	return cmd
}

func (s *Source) verifyArchive(cmd *cobra.Command, from, to state.Time) (verdict *restore.Verdict, err error) {
	err = s.openArchive(cmd)
	if errors.Is(err, archive.ErrDamaged) || errors.Is(err, archive.ErrMissing) {
		return &restore.Verdict{Findings: []string{err.Error()}}, nil
	}
	if err != nil {
		return nil, err
	}
	err = s.useTemporaryWorkspace(cmd, func(w *restore.Workspace) (err error) {
		verdict, err = w.Verify(cmd.Context(), from, to)
		return err
	})
	return verdict, err
}

// verifyReport is the output of verify.
type verifyReport struct {
	Good      bool              `json:"good"`
	Stretches []verifiedStretch `json:"stretches"`
	// Uncompared are those of the stretches whose replay no digest or snapshot confirms. Good says nothing about them.
	Uncompared []verifiedStretch `json:"uncompared"`
	Erasures   int               `json:"erasures"`
	Findings   []string          `json:"findings"`
}

type verifiedStretch struct {
	Incarnation uint64    `json:"incarnation"`
	From        time.Time `json:"from"`
	To          time.Time `json:"to"`
	Entries     int       `json:"entries"`
	Digests     int       `json:"digests"`
	ReachesNext bool      `json:"equals_next_snapshot"`
}

func reportVerdict(v *restore.Verdict) *verifyReport {
	r := &verifyReport{Good: len(v.Findings) == 0 && v.HasCompared(), Stretches: []verifiedStretch{},
		Uncompared: []verifiedStretch{}, Erasures: v.Erasures, Findings: append([]string{}, v.Findings...)}
	for _, s := range v.Stretches {
		stretch := verifiedStretch{s.Incarnation, s.From.Wall(), s.To.Wall(), s.Entries, s.Digests, s.ReachesNext}
		r.Stretches = append(r.Stretches, stretch)
		if !s.HasCompared() {
			r.Uncompared = append(r.Uncompared, stretch)
		}
	}
	return r
}

func (r *verifyReport) render(w *ui.Page) {
	t := ui.NewTable(">INCARNATION", "SNAPSHOT", "REPLAYED TO", ">ENTRIES", ">EQUAL DIGESTS", "NEXT SNAPSHOT")
	digests, snapshots := 0, 0
	for _, s := range r.Stretches {
		next := "-"
		if s.ReachesNext {
			next = "equal"
			snapshots++
		}
		digests += s.Digests
		t.AddRow(s.Incarnation, formatTime(s.From), formatTime(s.To), s.Entries, s.Digests, next)
	}
	if t.Len() > 0 {
		w.PrintTable(t)
	}
	if len(r.Uncompared) > 0 {
		w.Printf("\nnot compared: no digest or later snapshot confirms the replay of these periods\n")
	}
	for _, s := range r.Uncompared {
		w.Printf("  incarnation %d, from %s to %s\n", s.Incarnation, formatTime(s.From), formatTime(s.To))
	}
	renderFindings(w, r.Findings)
	if r.Good {
		w.Printf("\nnothing is off: the replay matches %s and %s; %s read\n",
			ui.Plural(digests, "digest"), ui.Plural(snapshots, "later snapshot"), ui.Plural(r.Erasures, "erasure"))
	}
}
