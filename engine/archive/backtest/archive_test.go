package backtest_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/pebblestate"
)

func openOnDisk(o node.StoreOptions) (group.Store, error) {
	return pebblestate.Open(pebblestate.Options{Dir: o.Dir, Tables: o.Tables, Codec: codec.New(), Log: slog.New(slog.DiscardHandler),
		HotBytes: o.HotMemory, FlushEvery: time.Minute})
}

// writeArchive archives a snapshot of the empty state, and the logs.
func (c *chain) writeArchive() (openWorkspace func() *restore.Workspace) {
	t, ctx, first := c.t, c.t.Context(), c.configs[0]
	cfg := archive.Config{Store: objectstore.NewFolder(t.TempDir()), Cluster: "test", Key: []byte("key")}
	stores := node.Config{Plan: first.Plan, Codec: first.Codec, OpenStore: openOnDisk, Groups: first.Groups, HotMemory: 256 << 20}
	empty := &savedSnapshot{dir: t.TempDir(), Snapshot: connectors.Snapshot{Cluster: cfg.Cluster, Origin: "TESTr" + strconv.Itoa(first.Reserved),
		Topology: first.Plan.Name, Shards: first.Shards, Clock: string(c.clock), Lateness: 10 * time.Second}}
	writer, err := archive.NewWriter(cfg, empty.Origin, archive.TimelineID{Incarnation: 1, ClusterID: "test"})
	must(t, err)
	for id := range c.logs {
		dir := filepath.Join(empty.dir, strconv.Itoa(id))
		must(t, group.CheckpointSaved(ctx, stores.StoreOpener(id), t.TempDir(), dir, false))
		files, err := os.ReadDir(dir)
		must(t, err)
		part := connectors.SnapshotPart{Group: id}
		for _, file := range files {
			info, err := file.Info()
			must(t, err)
			part.Files = append(part.Files, connectors.SnapshotFile{Name: file.Name(), Size: info.Size()})
		}
		empty.Parts = append(empty.Parts, part)
	}
	_, err = writer.UploadSnapshot(ctx, opening.Wall(), empty)
	must(t, err)
	for id, log := range c.logs {
		shipper := writer.NewShipper(archive.ShipperConfig{Group: id, Log: log})
		for wait := time.Duration(0); wait == 0; {
			wait, err = shipper.Step(ctx, opening.Wall(), archive.SoleLeader)
			must(t, err)
		}
	}
	reader, err := archive.OpenReader(ctx, cfg)
	must(t, err)
	catalog, err := reader.ReadCatalog(ctx)
	must(t, err)
	return func() *restore.Workspace {
		return &restore.Workspace{Reader: reader, Catalog: catalog, Node: stores, Dir: t.TempDir()}
	}
}

// savedSnapshot implements [connectors.Snapshots].
type savedSnapshot struct {
	connectors.Snapshot
	dir string
}

func (s *savedSnapshot) TakeSnapshot(context.Context) (connectors.Snapshot, error) {
	return s.Snapshot, nil
}

func (s *savedSnapshot) DescribeSnapshot(context.Context, string) (connectors.Snapshot, error) {
	return s.Snapshot, nil
}

func (s *savedSnapshot) ReadSnapshot(_ context.Context, _ string, group int, name string, offset int64) ([]byte, error) {
	content, err := os.ReadFile(filepath.Join(s.dir, strconv.Itoa(group), name))
	return content[offset:], err
}

func (s *savedSnapshot) DropSnapshot(context.Context, string) error { return nil }
