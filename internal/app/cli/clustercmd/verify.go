package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/engine/backup"
	"anabranch.dev/engine/verify"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology"
)

// InvariantCheck reports the keys at which a state breaks the invariants of its topology.
type InvariantCheck func(plan *topology.Plan, r state.Reader, shards []state.Shard, report func(key, text string)) error

// NewVerify returns the command that checks a data directory through package verify, or a running
// cluster in verify_cluster.go. It changes neither. checkInvariants may be nil.
func NewVerify(buildPlan func() (*topology.Plan, error), checkInvariants InvariantCheck) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "verify [DIR|ADDR]",
		Short: "Check a stopped node's data directory, or a running cluster",
		Long: `With DIR, the command cross-checks a stopped node's data: identity, log records,
snapshot files, table blocks, rows, digests, outboxes, message queues, timers, input
offsets and the topology's invariants. It changes nothing, and ignores the embedded
broker's files.

With the ADDR of any node, the command checks that all nodes are reachable, ready and up
to date. Their settings must match, and so must their digests (state hashes) at a common
log index. The output notes any node whose digests could not be compared. Nodes also
compare digests and scrub their files in the background.

The exit code is 0 without findings, 3 with findings, and 1 if the check could not
run.`,
		Example: `  anabranch verify /var/lib/anabranch
  anabranch verify 10.0.0.1:8470 -o json`,
		Args: cobra.MaximumNArgs(1),
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		if len(args) == 1 && isDirectory(args[0]) {
			return directoryVerifier{buildPlan, checkInvariants}.verifyDirectory(cmd, args[0], out)
		}
		if len(args) == 1 {
			c.Addr = args[0]
		}
		return verifyCluster(cmd, c, out)
	})
}

// isDirectory tells a directory from an address: it exists, or looks like a path.
func isDirectory(arg string) bool {
	if _, err := os.Stat(arg); err == nil {
		return true
	}
	return !strings.Contains(arg, "://") && (strings.ContainsRune(arg, filepath.Separator) || strings.HasPrefix(arg, "."))
}

// directoryVerifier checks the data directories of one topology.
type directoryVerifier struct {
	buildPlan       func() (*topology.Plan, error)
	checkInvariants InvariantCheck // nil: the topology states none
}

func (v directoryVerifier) verifyDirectory(cmd *cobra.Command, path string, out *ui.Output) (err error) {
	held, err := assembly.OpenReadOnly(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, held.Close()) }()
	if _, err := backup.ReadManifest(path); !errors.Is(err, backup.ErrNoSnapshot) { // it would look like a damaged node
		return fmt.Errorf("%s is a saved snapshot, not a data directory: check it with 'anabranch snapshot list %s'",
			path, path)
	}
	report, err := v.inspectDirectory(cmd.Context(), path, held, cmd.ErrOrStderr())
	if err != nil {
		return err
	}
	if err := out.PrintValue(report, func(w *ui.Page) { renderDirectoryReport(w, report) }); err != nil {
		return err
	}
	return findingsError(len(report.Findings) + report.Left)
}

func findingsError(findings int) error {
	if findings == 0 {
		return nil
	}
	return ui.Findingsf("%s", ui.Plural(findings, "finding"))
}

func (v directoryVerifier) inspectDirectory(ctx context.Context, path string, held *assembly.ReadOnlyDir, progress io.Writer) (*verify.Report, error) {
	plan, err := v.buildPlan()
	if err != nil {
		return nil, err
	}
	printProgress := ui.NewProgressPrinter(progress)
	cfg := verify.Config{Plan: plan, Codec: codec.New(), Fingerprint: held.Fingerprint}
	cfg.Progress = func(what string) { printProgress("reading %s", what) }
	cfg.Invariants = func(r state.Reader, shards []state.Shard, report func(key, text string)) error {
		if v.checkInvariants == nil {
			return nil
		}
		return v.checkInvariants(plan, r, shards, report)
	}
	report, err := verify.CheckDirectories(ctx, cfg, path, held.Nodes)
	if err != nil {
		return nil, err
	}
	for _, fault := range held.Faults {
		report.AddFinding(verify.Identity, path, fault)
	}
	return report, nil
}

func renderDirectoryReport(w *ui.Page, r *verify.Report) {
	t := ui.NewTable("NODE", ">GROUP", "REPLICA", "LOG", ">RECORDS", ">SNAPSHOT", ">APPLIED", ">TABLES", ">ROWS")
	for _, a := range r.Replicas {
		t.AddRow(a.Node, a.Group, a.Replica, fmt.Sprintf("%d-%d", a.First, a.Last), a.Records, a.Snapshot, a.Applied, a.Tables, a.Rows)
	}
	if t.Len() > 0 {
		w.PrintTable(t)
	}
	renderFindings(w, r.Findings, r.Left)
}

// renderFindings prints the findings, then each distinct explanation once.
func renderFindings(w *ui.Page, list []verify.Finding, omitted int) {
	if len(list) == 0 {
		w.Printf("\nnothing is off\n")
		return
	}
	t := ui.NewTable("NODE", "GROUP", "PART", "PLACE", "FINDING")
	for _, f := range list {
		var group any = f.Group
		if f.Group < 0 {
			group = ""
		}
		t.AddRow(f.Node, group, f.Part, f.Place, f.Text)
	}
	w.Println()
	w.PrintTable(t)
	if omitted > 0 {
		w.Printf("and %d more of the same kinds\n", omitted)
	}
	printed := map[string]bool{}
	for _, f := range list {
		if line := fmt.Sprintf("%s: %s", f.Part, f.Meaning); f.Meaning != "" && !printed[line] {
			printed[line] = true
			w.Printf("\n%s\n", line)
		}
	}
}
