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
		Long: `Checks that the snapshot in DIR is intact and matches the configuration, then creates
the node's data directory, which must be empty or missing. Use the saved cluster's
pseudonym key. Restore the same snapshot on every node, then start the nodes. For a
multi-node cluster, run 'anabranch cluster init', which rejects nodes restored from
different snapshots.

Stop the old cluster first. The restored cluster gets the next incarnation (generation)
number, or --incarnation. The number must be higher than any that this cluster name has
used on the same Kafka. The new leaders fence the leaders of all earlier incarnations.

The manifest's MAC is checked with the pseudonym key. Backups from feature level 1 have
no MAC and are restored with a warning. A forged backup can claim to be from level 1, so
use --require-authenticated once your backups are from level 2 or higher.

--clock wall turns a snapshot of a backfill (replay clock) into a live cluster. The
configuration must set cluster.clock to wall, and may specify different topics and start
positions. The feature level is raised if necessary. See docs/guides/going-live.md.

--groups redistributes the shards over a different number of Raft groups, which must
equal cluster.groups. Save the snapshot after 'cluster pause', so that no decision is
repeated. The snapshot is rejected if a shard or message was in transit between groups.
See docs/operate/regrouping.md.

If a restore is interrupted, run it again. Until then the node cannot start.`,
		Example: `  anabranch snapshot restore /backup/monday --config anabranch.yaml
  anabranch snapshot restore /backup/last --config anabranch.yaml --groups 4`,
		Args: cobra.ExactArgs(1),
	}
	var file string
	var o restoreOptions
	cmd.Flags().StringVar(&file, "config", "", "configuration file of the node, YAML (required)")
	cmd.Flags().Uint64Var(&o.incarnation, "incarnation", 0,
		"new incarnation (cluster generation) number; by default the next")
	cmd.Flags().IntVar(&o.groups, "groups", 0, "redistribute the shards over this many groups; must equal cluster.groups")
	cmd.Flags().StringVar(&o.clock, "clock", "", "wall: switch a backfill (replay clock) snapshot to real time")
	cmd.Flags().BoolVar(&o.requireMAC, "require-authenticated", false,
		"reject a backup without a MAC, even from feature level 1")
	cmd.Flags().BoolVar(&o.allowNoMAC, "allow-unauthenticated", false,
		"accept a backup without a MAC at any feature level, such as one saved by an older CLI")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if o.requireMAC && o.allowNoMAC {
			return ui.Usagef("--require-authenticated and --allow-unauthenticated are mutually exclusive")
		}
		if cmd.Flags().Changed("groups") && o.groups < 1 {
			return ui.Usagef("--groups is %d; it must be at least 1", o.groups)
		}
		loaded, err := nodeconfig.Load(b, file)
		if err != nil {
			return err
		}
		cfg := loaded.Settings
		if cfg.Privacy.KeyFile == "" {
			return fmt.Errorf("%s: privacy.pseudonym_key_file is missing: set it to the saved cluster's key file, "+
				"which is needed to match identifiers to stored customers", file)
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
		err = fmt.Errorf("%s: the backup's state has a higher feature level than its manifest declares: %w, "+
			"which also skips this feature level check", dir, errMACRemoved)
	}
	if errors.Is(err, core.ErrNotDrained) {
		drain := "run 'cluster pause'"
		if m.Clock == node.ClockReplay {
			drain = "stop the producers, wait until the lag is zero,"
		}
		err = fmt.Errorf("%w; %s and save another snapshot; if the original cluster is gone, "+
			"first restore this snapshot without --groups", err, drain)
	}
	return &restoreResult{Node: cfg.Node.ID, Data: cfg.Node.Data, Cluster: m.Cluster, Incarnation: incarnation, Groups: cfg.Cluster.Groups, Snapshot: m}, err
}

// checkGroups allows another number of groups than the snapshot's only if that is asked for.
func (o restoreOptions) checkGroups(saved, configured int) error {
	switch {
	case o.groups != 0 && o.groups != configured:
		return ui.Usagef("--groups is %d, but the configuration's cluster.groups is %d", o.groups, configured)
	case o.groups == 0 && saved != configured:
		return fmt.Errorf("the snapshot is incompatible with this node: "+
			"cluster.groups is %d in the snapshot, not %d; to regroup, add --groups %[2]d", saved, configured)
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
		return errors.New("the snapshot is incompatible with this node: " +
			"cluster.clock is replay in the snapshot, not wall; to go live, add --clock wall")
	}
	return errors.New("the snapshot is incompatible with this node: " +
		"cluster.clock is wall in the snapshot, not replay")
}

var errMACRemoved = fmt.Errorf("%w; backups from feature level %d or higher have a MAC, "+
	"unless it was removed or an older CLI saved the backup; if you trust this backup, "+
	"restore it with --allow-unauthenticated", backup.ErrNoMAC, feature.BackupMAC)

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
	_, err = fmt.Fprintf(warnings, "WARNING: %v; --require-authenticated rejects such a backup\n", err)
	return maxLevel, err
}
