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
		Short: "Rebuild a cluster from the surviving nodes after a permanent loss of quorum",
		Long: `Converts a stopped node's data directory to a new incarnation (generation) of the
cluster, with only the survivors as members. Run the command on every survivor, with the
same list, before starting any node. Without --acknowledge-loss, this is a dry run that
reports the possible data loss.

Each group keeps all log entries that the survivors have, committed or not. Other
entries are lost, even if their decisions are already in Kafka. Groups resume from
different points, so they resend their messages to each other. Input is read again from
each group's stored offsets, and deduplicated by event source and id.

Never start a lost node with its old data; the survivors reject it. Each survivor keeps
its old directory beside the new one. If you can still start a quorum, do that instead:
it loses no data. Alternatively, restore a recent backup, which is consistent across
groups.`,
		Example: `  anabranch cluster recover --config anabranch.yaml --survivors n1
  anabranch cluster recover --config anabranch.yaml --survivors n1 --acknowledge-loss production`,
		Args: cobra.NoArgs,
	}
	var file, acknowledged string
	r := node.RecoverOptions{}
	cmd.Flags().StringVar(&file, "config", "", "configuration file of the node, YAML (required)")
	cmd.Flags().StringSliceVar(&r.Survivors, "survivors", nil, "ids of all surviving nodes, the same list on each (required)")
	cmd.Flags().StringVar(&acknowledged, "acknowledge-loss", "", "the cluster's name, to confirm that you accept the loss")
	cmd.Flags().Uint64Var(&r.Incarnation, "incarnation", 0,
		"new incarnation (cluster generation) number; by default the next")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		loaded, err := nodeconfig.Load(b, file)
		if err != nil {
			return err
		}
		cfg := loaded.Settings
		switch {
		case len(r.Survivors) == 0:
			return ui.Usagef("--survivors is missing: list all surviving nodes, including this node")
		case acknowledged != "" && acknowledged != cfg.Cluster.Name:
			return ui.Usagef("--acknowledge-loss is %q, but must be the cluster's name, %s", acknowledged, cfg.Cluster.Name)
		}
		if _, err := os.Stat(filepath.Join(cfg.Node.Data, "node")); err != nil {
			return fmt.Errorf("data directory %s contains no node data; check node.data", cfg.Node.Data)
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
	w.Printf("\nMay be lost: decisions that %s made after these log entries, even if they are already in Kafka.\n"+
		"May be duplicated in Kafka: records that count as UNDELIVERED here, but were in fact delivered.\n", lost)
	if d.Before == "" {
		w.Printf("Nothing was changed. To recover with %s as incarnation %d, add --acknowledge-loss %s\n",
			strings.Join(d.Survivors, ", "), d.Incarnation, d.Cluster)
	} else {
		w.Printf("Node %s now belongs to incarnation %d of cluster %s, whose members are %s. "+
			"Its previous data is in %s\n", d.Node, d.Incarnation, d.Cluster, strings.Join(d.Survivors, ", "), d.Before)
	}
}
