package snapshotcmd

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/engine/backup"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// NewSnapshot groups the backup commands.
func NewSnapshot(b nodeconfig.Blueprint) *cobra.Command {
	return ui.NewGroup("snapshot", "Back up a cluster and restore it",
		`  anabranch snapshot save /backup/monday --addr 10.0.0.1:8470
  anabranch snapshot list /backup
  anabranch snapshot restore /backup/monday --config anabranch.yaml`,
		newSnapshotSave(), newSnapshotList(), newSnapshotRestore(b))
}

func newSnapshotSave() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "save DIR",
		Short: "Save a snapshot of a running cluster to a new local directory",
		Long: `Takes one consistent snapshot of all groups while the cluster keeps running, downloads
it from the leaders through the node at --addr, and writes it to DIR. DIR appears only
when it is complete and on disk. An interrupted save leaves DIR.partial, which the
next save replaces.

From feature level 2, the manifest has a message authentication code (MAC), which a
restore checks with the pseudonym key. The snapshot contains neither that key nor
Kafka's topics: back the key up separately.`,
		Example: "  anabranch snapshot save /backup/monday --addr 10.0.0.1:8470,10.0.0.2:8470",
		Args:    cobra.ExactArgs(1),
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		began := time.Now()
		p := ui.NewProgress(cmd.ErrOrStderr(), "bytes saved", 0)
		m, err := backup.Saver{Dir: args[0], From: &snapshotClient{c}, Progress: func(done, total int64) {
			p.SetTotal(total)
			p.SetDone(done)
		}}.Save(cmd.Context())
		if err != nil {
			return err
		}
		if m.MAC == "" {
			cmd.PrintErrf("WARNING: this backup is NOT AUTHENTICATED: anyone with write access can change it "+
				"undetected; backups have a MAC once 'anabranch cluster upgrade' has activated feature level %d\n",
				feature.BackupMAC)
		}
		return out.PrintValue(m, func(w *ui.Page) {
			w.PrintTable(manifestTable(m))
			w.Printf("\n%s: cluster %s, incarnation %d, %s in %s, saved in %.1f s\n", args[0], m.Cluster, m.Incarnation,
				ui.FormatBytes(m.Bytes()), ui.Plural(countFiles(m), "file"), time.Since(began).Seconds())
		})
	})
}

func countFiles(m *backup.Manifest) (n int) {
	for _, g := range m.Groups {
		n += len(g.Files)
	}
	return n
}

func manifestTable(m *backup.Manifest) *ui.Table {
	t := ui.NewTable(">GROUP", ">INDEX", ">TERM", "LOG TIME", ">FILES")
	for _, g := range m.Groups {
		t.AddRow(g.Group, g.Index, g.Term, g.LogTime.Format(time.RFC3339Nano), len(g.Files))
	}
	return t
}

// snapshotClient implements [connectors.Snapshots] over the HTTP API, for 'snapshot save'.
type snapshotClient struct{ client *api.Client }

func (s *snapshotClient) TakeSnapshot(ctx context.Context) (connectors.Snapshot, error) {
	return s.fetchDescription(ctx, api.Post(nil, "cluster", "snapshots"))
}

func (s *snapshotClient) DescribeSnapshot(ctx context.Context, id string) (connectors.Snapshot, error) {
	return retryWhileUnavailable(ctx, func(ctx context.Context) (connectors.Snapshot, error) {
		return s.fetchDescription(ctx, api.Get(nil, "cluster", "snapshots", id))
	})
}

func (s *snapshotClient) ReadSnapshot(ctx context.Context, id string, group int, file string, offset int64) ([]byte, error) {
	query := url.Values{"group": {strconv.Itoa(group)}, "name": {file}, "offset": {strconv.FormatInt(offset, 10)}}
	return retryWhileUnavailable(ctx, func(ctx context.Context) ([]byte, error) {
		return s.client.Send(ctx, api.Get(query, "cluster", "snapshots", id, "file"))
	})
}

func (s *snapshotClient) DropSnapshot(ctx context.Context, id string) error {
	_, err := s.client.Send(ctx, api.Post(nil, "cluster", "snapshots", id, "drop"))
	return err
}

// retryWhileUnavailable repeats a call while the nodes are still writing the snapshot's files.
func retryWhileUnavailable[T any](ctx context.Context, call func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	for {
		v, err := call(ctx)
		retry := api.HasStatus(err, http.StatusServiceUnavailable, http.StatusGatewayTimeout)
		if !retry || !wait.Sleep(ctx, 200*time.Millisecond) {
			return v, err
		}
	}
}

func (s *snapshotClient) fetchDescription(ctx context.Context, r api.Request) (connectors.Snapshot, error) {
	got, _, err := api.Call[clusterapi.SnapshotBody](ctx, s.client, r)
	if err != nil {
		return connectors.Snapshot{}, err
	}
	out := connectors.Snapshot{ID: got.ID, Cluster: got.Cluster, Incarnation: got.Incarnation, Topology: got.Topology, FeatureLevel: got.FeatureLevel,
		Version: got.Version, Shards: got.Shards, Groups: len(got.Groups), Clock: got.Clock, Lateness: time.Duration(got.LatenessUS) * time.Microsecond,
		Fingerprint: got.Fingerprint, Origin: got.Origin, ManifestKey: got.ManifestKey}
	for _, g := range got.Groups {
		part := connectors.SnapshotPart{Group: g.Group, Node: g.Node, Index: g.Index, Term: g.Term}
		for _, f := range g.Files {
			part.Files = append(part.Files, connectors.SnapshotFile(f))
		}
		if !g.LogTime.IsZero() {
			part.LogTime = state.TimeOf(g.LogTime)
		}
		out.Parts = append(out.Parts, part)
	}
	return out, nil
}
