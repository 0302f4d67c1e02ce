package clustercmd

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/textfile"
)

// newClusterRecover rewrites the data directory of a stopped node, through node.Recover.
func newClusterRecover(b nodeconfig.Blueprint) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "recover",
		Short: "Rebuild a cluster from the surviving nodes after its majority is lost for good",
		Long: `Converts a stopped node's data directory to a new incarnation of the cluster whose
only members are the survivors. Run it on each survivor, with the same list, before
starting any. Without --acknowledge-loss it only reports what would be kept and what
may be lost.

Each group continues with everything the survivors have, committed or not. Entries
that only the lost nodes had are gone, along with decisions that may already be in
Kafka. Groups resume from different moments, so they resend their messages to each
other. Inputs are read again from each group's position; events already applied are
recognised by source and id.

Never start a lost node with its old data; the survivors refuse it. The old directory
is kept beside the new one. If you can still start a majority, do that instead: it
loses nothing. A recent backup is a consistent alternative.`,
		Example: `  anabranch cluster recover --config anabranch.yaml --survivors n1
  anabranch cluster recover --config anabranch.yaml --survivors n1 --acknowledge-loss production`,
		Args: cobra.NoArgs,
	}
	var file, acknowledged string
	r := node.RecoverOptions{}
	cmd.Flags().StringVar(&file, "config", "", "configuration file of the node, YAML (required)")
	cmd.Flags().StringSliceVar(&r.Survivors, "survivors", nil, "ids of all surviving nodes, the same list on each (required)")
	cmd.Flags().StringVar(&acknowledged, "acknowledge-loss", "", "the cluster's name, to confirm that you accept the loss")
	cmd.Flags().Uint64Var(&r.Incarnation, "incarnation", 0, "number of the new incarnation, if not the next")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		loaded, err := nodeconfig.Load(b, file)
		if err != nil {
			return err
		}
		cfg := loaded.Settings
		switch {
		case len(r.Survivors) == 0:
			return ui.Usagef("--survivors is missing: name the nodes that are left, this one among them")
		case acknowledged != "" && acknowledged != cfg.Cluster.Name:
			return ui.Usagef("--acknowledge-loss is %q; the cluster is named %s", acknowledged, cfg.Cluster.Name)
		}
		if _, err := os.Stat(filepath.Join(cfg.Node.Data, "node")); err != nil {
			return fmt.Errorf("data directory %s: there is no node in it", cfg.Node.Data)
		}
		r.Apply, r.Now = acknowledged != "", time.Now()
		var done *node.Recovered
		err = loaded.EditOffline(false, cmd.ErrOrStderr(), func(parts node.Config) (err error) {
			done, err = node.Recover(cmd.Context(), parts, r)
			return err
		})
		if err != nil {
			return textfile.JoinErrorLines(err)
		}
		return out.PrintValue(done, func(w *ui.Page) { renderRecovery(w, done, r.Now) })
	}
	return cmd
}

func renderRecovery(w *ui.Page, d *node.Recovered, now time.Time) {
	t := ui.NewTable(">GROUP", ">KEPT UP TO", ">TERM", "LOG TIME", ">AGE", ">UNREADABLE", ">UNDELIVERED", ">ON LANES")
	var faults []string
	for _, g := range d.Groups {
		t.AddRow(g.Group, g.Index, g.Term, g.LogTime.Format(time.RFC3339), now.Sub(g.LogTime).Round(time.Second), g.Unreadable, g.OutboxRecords, g.LaneMessages)
		for _, f := range g.Faults {
			faults = append(faults, fmt.Sprintf("group %d: %s", g.Group, f))
		}
	}
	w.PrintTable(t)
	for _, line := range slices.Concat(faults, d.Shards) {
		w.Println(line)
	}
	lost := cmp.Or(strings.Join(d.Lost, ", "), "this node")
	w.Printf("\nMay be lost: what %s decided after these entries, though it may be on Kafka.\n"+
		"May stand on Kafka twice: what is undelivered here and was delivered all the same.\n", lost)
	if d.Before == "" {
		w.Printf("Nothing was changed. To go on with %s as incarnation %d: --acknowledge-loss %s\n", strings.Join(d.Survivors, ", "), d.Incarnation, d.Cluster)
	} else {
		w.Printf("Node %s is one of incarnation %d of cluster %s now, with %s. What it was is in %s\n", d.Node, d.Incarnation, d.Cluster, strings.Join(d.Survivors, ", "), d.Before)
	}
}
