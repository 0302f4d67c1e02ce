package snapshotcmd

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/backup"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/textfile"
)

// newSnapshotRestore checks a saved snapshot and creates a stopped node's data directory
// from it, through node.Restore.
func newSnapshotRestore(b nodeconfig.Blueprint) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restore DIR",
		Short: "Create a node's data directory from a snapshot",
		Long: `Checks that the snapshot in DIR is intact and fits the configuration, then creates the
node's data directory, which must be empty or missing. The pseudonym key must be that
of the saved cluster. Restore the same snapshot on each node and start them. Several
nodes then need 'anabranch cluster init', which refuses nodes restored from different
snapshots.

Stop the old cluster first. The new one starts the next incarnation, or --incarnation,
which must be higher than that of any cluster of this name that has used the same
Kafka. Its leaders fence those of all earlier incarnations.

The manifest's MAC is checked with the pseudonym key. Backups of feature level 1 have
none and are restored with a warning. A forged backup can pass for one of those, so
use --require-authenticated once yours are of level 2.

With --clock wall, a snapshot of the replay clock goes live. The configuration must
then have the wall clock too, and may name other topics and where they start. The
cluster's feature level is raised if necessary. See docs/guides/going-live.md.

With --groups, the snapshot's shards are dealt to another number of groups, which must
be the configuration's cluster.groups. Save the snapshot after 'cluster pause',
so that nothing is decided twice. One that was saved while a shard or a message was
between two groups is refused. See docs/operate/regrouping.md.

If a restore is interrupted, run it again; until then the node refuses to start.`,
		Example: `  anabranch snapshot restore /backup/monday --config anabranch.yaml
  anabranch snapshot restore /backup/last --config anabranch.yaml --groups 4`,
		Args: cobra.ExactArgs(1),
	}
	var file string
	var o restoreOptions
	cmd.Flags().StringVar(&file, "config", "", "configuration file of the node, YAML (required)")
	cmd.Flags().Uint64Var(&o.incarnation, "incarnation", 0, "number of the new incarnation, if not the next")
	cmd.Flags().IntVar(&o.groups, "groups", 0, "deal the shards to this many groups, as cluster.groups says")
	cmd.Flags().StringVar(&o.clock, "clock", "", "wall: take a snapshot of the replay clock to the wall clock")
	cmd.Flags().BoolVar(&o.requireMAC, "require-authenticated", false, "refuse a backup without a MAC, even of feature level 1")
	cmd.Flags().BoolVar(&o.allowNoMAC, "allow-unauthenticated", false, "accept a backup without a MAC at any feature level, as older programs save it")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if o.requireMAC && o.allowNoMAC {
			return ui.Usagef("--require-authenticated and --allow-unauthenticated exclude each other")
		}
		if cmd.Flags().Changed("groups") && o.groups < 1 {
			return ui.Usagef("--groups is %d, not 1 or more", o.groups)
		}
		loaded, err := nodeconfig.Load(b, file)
		if err != nil {
			return err
		}
		cfg := loaded.Settings
		if cfg.Privacy.KeyFile == "" {
			return fmt.Errorf("%s: privacy.pseudonym_key_file is missing: name the key of the cluster that was saved, without which nobody in the state is recognised", file)
		}
		key, err := wire.LoadKey(cfg.Privacy.KeyFile)
		if err != nil {
			return err
		}
		m, err := backup.Open(args[0])
		if err != nil {
			return err
		}
		made, err := restoreNode(cmd, args[0], m, loaded, key.AsOf(m.Fingerprint), o)
		if err != nil {
			return textfile.JoinErrorLines(err)
		}
		return out.PrintValue(made, func(w *ui.Page) {
			w.PrintTable(manifestTable(m))
			next := "start it with 'anabranch serve'"
			if len(cfg.Cluster.Join) > 1 {
				next = "do the same on the other nodes, start them, and run 'anabranch cluster init' once"
			}
			if made.Groups != len(m.Groups) {
				w.Printf("\n%d shards of %s dealt to %d\n", m.Shards, ui.Plural(len(m.Groups), "group"), made.Groups)
			}
			w.Printf("\n%s: node %s of cluster %s, incarnation %d; %s\n", cfg.Node.Data, cfg.Node.ID, m.Cluster, made.Incarnation, ui.InsertName(cmd, next))
		})
	}
	return cmd
}

// restoreResult is the command's output.
type restoreResult struct {
	Node        string           `json:"node"`
	Data        string           `json:"data"`
	Cluster     string           `json:"cluster"`
	Incarnation uint64           `json:"incarnation"`
	Groups      int              `json:"groups"`
	Snapshot    *backup.Manifest `json:"snapshot"`
}

type restoreOptions struct {
	incarnation            uint64
	groups                 int
	clock                  string
	requireMAC, allowNoMAC bool
}

func restoreNode(cmd *cobra.Command, dir string, m *backup.Manifest, loaded *nodeconfig.File, key wire.Key, o restoreOptions) (made *restoreResult, err error) {
	cfg := loaded.Settings
	if err := o.checkClock(m.Clock, cfg.Cluster.Clock); err != nil {
		return nil, err
	}
	if err := o.checkGroups(len(m.Groups), cfg.Cluster.Groups); err != nil {
		return nil, err
	}
	incarnation, err := m.CheckTarget(backup.Target{Cluster: cfg.Cluster.Name, Topology: loaded.Plan.Name, FeatureLevel: core.Level, Shards: cfg.Cluster.Shards,
		Groups: len(m.Groups), Clock: m.Clock, Lateness: cfg.Kafka.Lateness, Fingerprint: key.Fingerprint(), Incarnation: o.incarnation})
	if err != nil {
		return nil, err
	}
	maxLevel, err := o.checkMAC(cmd.ErrOrStderr(), m, key)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	err = loaded.EditOffline(true, cmd.ErrOrStderr(), func(parts node.Config) error {
		r := node.RestoreOptions{Incarnation: incarnation, Snapshot: m.Sum, Origin: m.Origin, MaxLevel: maxLevel, GoLive: m.Clock != cfg.Cluster.Clock, Regroup: o.groups != 0,
			Extract: func(g int, to string) error { return backup.ExtractGroup(cmd.Context(), dir, m.Groups[g], to) }}
		for _, g := range m.Groups {
			r.Parts = append(r.Parts, node.RestorePart{Index: g.Index, Term: g.Term})
		}
		return node.Restore(cmd.Context(), parts, r)
	})
	if maxLevel != 0 && errors.Is(err, core.ErrLevelUnknown) {
		err = fmt.Errorf("%s: its state is of a higher feature level than its manifest says: %w", dir, errMACRemoved)
	}
	if errors.Is(err, core.ErrNotDrained) {
		drain := "run 'cluster pause'"
		if m.Clock == node.ClockReplay {
			drain = "stop the producers, wait until nothing lags,"
		}
		err = fmt.Errorf("%w; %s and save another snapshot, if need be of a cluster that is restored from this one without --groups", err, drain)
	}
	return &restoreResult{Node: cfg.Node.ID, Data: cfg.Node.Data, Cluster: m.Cluster, Incarnation: incarnation, Groups: cfg.Cluster.Groups, Snapshot: m}, err
}

// checkGroups allows another number of groups than the snapshot's only if that is asked for.
func (o restoreOptions) checkGroups(saved, configured int) error {
	switch {
	case o.groups != 0 && o.groups != configured:
		return ui.Usagef("--groups is %d, but the configuration's cluster.groups is %d", o.groups, configured)
	case o.groups == 0 && saved != configured:
		return fmt.Errorf("the snapshot does not fit: cluster.groups is %d in the snapshot, not %d; to regroup, add --groups %[2]d", saved, configured)
	}
	return nil
}

// checkClock allows another clock than the snapshot's only for going live, and only if that is asked for.
func (o restoreOptions) checkClock(saved, configured string) error {
	switch {
	case o.clock != "" && o.clock != configured:
		return ui.Usagef("--clock is %s, but the configuration's cluster.clock is %s", o.clock, configured)
	case saved == configured || o.clock == node.ClockWall:
		return nil
	case saved == node.ClockReplay:
		return errors.New("the snapshot does not fit: cluster.clock is replay in the snapshot, not wall; to go live, add --clock wall")
	}
	return errors.New("the snapshot does not fit: cluster.clock is wall in the snapshot, not replay")
}

var errMACRemoved = fmt.Errorf("%w; backups of feature level %d or higher have one, unless it was removed or an older program saved them: "+
	"if you trust this one, restore it with --allow-unauthenticated", backup.ErrNoMAC, feature.BackupMAC)

// checkMAC refuses a backup that is not authentic, or warns about one without a MAC. The
// manifest of such a backup can claim any feature level, so its state must be held to
// maxLevel (0: no limit).
func (o restoreOptions) checkMAC(warnings io.Writer, m *backup.Manifest, key wire.Key) (maxLevel uint64, err error) {
	err = m.Authenticate(key.BackupKey(m.ID))
	if !errors.Is(err, backup.ErrNoMAC) || o.requireMAC {
		return 0, err
	}
	if !o.allowNoMAC {
		if m.FeatureLevel >= feature.BackupMAC {
			return 0, errMACRemoved
		}
		maxLevel = feature.BackupMAC - 1
	}
	_, err = fmt.Fprintf(warnings, "WARNING: %v; --require-authenticated refuses such a backup\n", err)
	return maxLevel, err
}
