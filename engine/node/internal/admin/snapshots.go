package admin

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/state"
)

// Snapshots takes and serves snapshots of the whole cluster. It has no state: each group's copy
// stays with the replica that made it.
//
// A snapshot is a consistent cut. First every leader holds back what other groups send it. Once
// all do, each begins its copy, which only fixes an index. Then all release their holds. The
// attempt fails if a hold was interrupted by a change of leader or by holdLimit. Package backup
// explains why this suffices.
type Snapshots struct {
	cfg       *config.Config
	dir       *datadir.Directory
	replicas  *replica.Set
	peers     *roster.Peers
	transport *rpc.Transport
	router    *rpc.Router
}

// NewSnapshots returns the server of snapshots.
func NewSnapshots(
	cfg *config.Config, dir *datadir.Directory, replicas *replica.Set, peers *roster.Peers, transport *rpc.Transport,
	router *rpc.Router,
) *Snapshots {
	return &Snapshots{cfg: cfg, dir: dir, replicas: replicas, peers: peers, transport: transport, router: router}
}

const (
	// holdLimit bounds how long messages between groups are held back.
	holdLimit = 3 * time.Second
	cutTries  = 3
)

// TakeSnapshot makes a cut, and tries again if a hold was interrupted. The groups' copies
// may not be complete yet; [Snapshots.DescribeSnapshot] waits for them.
func (sn *Snapshots) TakeSnapshot(ctx context.Context) (connectors.Snapshot, error) {
	for try := 1; ; try++ {
		s, err := sn.tryCut(ctx)
		if err == nil {
			return s, nil
		}
		// Leftovers of this attempt would block the next.
		if dropped := sn.DropSnapshot(context.WithoutCancel(ctx), s.ID); dropped != nil {
			sn.cfg.Log.Warn("cannot delete parts of a snapshot; they will expire later", "id", s.ID, "err", dropped)
		}
		if !errors.Is(err, group.ErrHoldLost) && !errors.Is(err, connectors.ErrUnknown) {
			return connectors.Snapshot{}, fmt.Errorf("take snapshot: %w", err)
		}
		if try == cutTries || ctx.Err() != nil {
			return connectors.Snapshot{}, fmt.Errorf("take snapshot: %w: attempt %d failed: %w",
				connectors.ErrUnavailable, try, err)
		}
		sn.cfg.Log.Info("retrying the snapshot", "err", err)
	}
}

func (sn *Snapshots) tryCut(ctx context.Context) (connectors.Snapshot, error) {
	s := sn.newSnapshot(rand.Text())
	if _, err := sn.callLeaders(ctx, callHoldLanes, s.ID, sn.serveHoldLanes); err != nil {
		return s, err
	}
	copies, beginErr := sn.callLeaders(ctx, callBeginCopy, s.ID, sn.serveBeginCopy)
	for id, a := range copies {
		s.Parts[id] = partOf(id, a)
	}
	_, releaseErr := sn.callLeaders(ctx, callReleaseLanes, s.ID, sn.serveReleaseLanes)
	return s, errors.Join(beginErr, releaseErr)
}

// newSnapshot describes a snapshot of this cluster, with its parts still empty.
func (sn *Snapshots) newSnapshot(id string) connectors.Snapshot {
	cfg, own := sn.cfg, sn.dir.Identity()
	return connectors.Snapshot{ID: id, Cluster: cfg.Cluster, Incarnation: own.Incarnation, Topology: cfg.Plan.Name,
		FeatureLevel: int(sn.replicas.HighestLevel()), Version: cfg.Version, Shards: cfg.Shards, Groups: cfg.Groups, Clock: cfg.Clock, Lateness: cfg.Lateness,
		Fingerprint: cfg.Fingerprint, Origin: own.Origin(), Parts: make([]connectors.SnapshotPart, cfg.Groups)}
}

// callLeaders calls the leaders of all groups in parallel. It returns their answers by group,
// or the first error.
func (sn *Snapshots) callLeaders(ctx context.Context, method, id string, serve rpc.ServeFunc[*copyRequest, copyAnswer]) ([]*copyAnswer, error) {
	answers := make([]*copyAnswer, sn.cfg.Groups)
	var calls errgroup.Group
	for i := range sn.cfg.Groups {
		calls.Go(func() (err error) {
			q := &copyRequest{Group: uint64(i), ID: id}
			answers[i], err = rpc.RouteToGroup(ctx, sn.router, i, method, rpc.AtMostOnce, q, serve)
			if err != nil {
				return fmt.Errorf("group %d: %w", i, err)
			}
			return nil
		})
	}
	if err := calls.Wait(); err != nil {
		return nil, err
	}
	return answers, nil
}

func (sn *Snapshots) serveHoldLanes(ctx context.Context, q *copyRequest) (*copyAnswer, error) {
	err := sn.replicas.WithLeader(int(q.Group), func(g *group.Group) error { return g.HoldLanes(ctx, q.ID, holdLimit) })
	return &copyAnswer{Node: sn.cfg.ID}, err
}

func (sn *Snapshots) serveBeginCopy(_ context.Context, q *copyRequest) (*copyAnswer, error) {
	a := &copyAnswer{Node: sn.cfg.ID}
	return a, sn.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		c, err := g.BeginCopy(q.ID)
		a.setCopy(c)
		return err
	})
}

func (sn *Snapshots) serveReleaseLanes(ctx context.Context, q *copyRequest) (*copyAnswer, error) {
	err := sn.replicas.WithLeader(int(q.Group), func(g *group.Group) error { return g.ReleaseLanes(ctx, q.ID) })
	return &copyAnswer{Node: sn.cfg.ID}, err
}

// DescribeSnapshot waits until the copies of all groups are complete, and lists their files.
func (sn *Snapshots) DescribeSnapshot(ctx context.Context, id string) (connectors.Snapshot, error) {
	s := sn.newSnapshot(id)
	for i := range sn.cfg.Groups {
		q := &copyRequest{Group: uint64(i), ID: id}
		a, err := callCopyHolder(ctx, sn, callCopied, q, sn.serveDescribeCopy)
		if group.IsDiskFull(err) { // this copy will never be complete, so the client must not wait for it
			// %.0w wraps the sentinel without its text, which does not fit here.
			err = fmt.Errorf("a disk was too full to take the snapshot; free some space and take a new one: %w%.0w",
				err, connectors.ErrNotFound)
		} else if errors.Is(err, connectors.ErrNotFound) { // every node was asked, so this node's reason would mislead
			err = fmt.Errorf("%w: no node has this part of the snapshot; check the id, or take a new snapshot, "+
				"because a snapshot expires when it is not read", connectors.ErrNotFound)
		}
		if err != nil {
			return connectors.Snapshot{}, fmt.Errorf("snapshot %s: group %d: %w", id, i, err)
		}
		s.Parts[i] = partOf(i, a)
	}
	return s, nil
}

func (sn *Snapshots) serveDescribeCopy(ctx context.Context, q *copyRequest) (*copyAnswer, error) {
	g, err := sn.replicas.RequireGroup(q.Group, connectors.ErrNotFound)
	if err != nil {
		return nil, err
	}
	a := &copyAnswer{Node: sn.cfg.ID}
	c, err := g.AwaitCopy(ctx, q.ID)
	a.setCopy(c)
	return a, err
}

// ReadFile returns a piece of a file of a group's copy, from whichever node holds it.
func (sn *Snapshots) ReadFile(ctx context.Context, id string, group int, file string, offset int64) ([]byte, error) {
	if err := sn.replicas.CheckGroup(group); err != nil {
		return nil, err
	}
	q := &copyRequest{Group: uint64(group), ID: id, File: file, Offset: offset}
	a, err := callCopyHolder(ctx, sn, callReadCopy, q, sn.serveReadCopy)
	if err != nil {
		return nil, fmt.Errorf("snapshot %s: %w", id, err)
	}
	return a.Data, nil
}

func (sn *Snapshots) serveReadCopy(ctx context.Context, q *copyRequest) (*copyBytes, error) {
	g, err := sn.replicas.RequireGroup(q.Group, connectors.ErrNotFound)
	if err != nil {
		return nil, err
	}
	b, err := g.ReadCopy(ctx, q.ID, q.File, q.Offset)
	return &copyBytes{Data: b}, err
}

// callCopyHolder has the node that holds a group's copy answer q. It tries this node, then the
// others in turn.
func callCopyHolder[A any, P rpc.Visitable[A]](ctx context.Context, sn *Snapshots, method string, q *copyRequest, serve rpc.ServeFunc[*copyRequest, A]) (*A, error) {
	a, err := serve(ctx, q)
	if !errors.Is(err, connectors.ErrNotFound) {
		return a, err
	}
	var silent error
	for _, m := range sn.peers.ListFreshFirst() {
		switch a, err := rpc.CallNode[A, P](ctx, sn.transport, m.ID, method, q); {
		case err == nil:
			return a, nil
		case group.IsDiskFull(err):
			return nil, err
		case !errors.Is(err, connectors.ErrNotFound):
			silent = errors.Join(silent, err)
		}
	}
	if silent != nil { // a node that does not answer may have it
		return nil, fmt.Errorf("%w: %w", connectors.ErrUnavailable, silent)
	}
	return nil, err
}

// DropSnapshot deletes a snapshot's copies on all members.
func (sn *Snapshots) DropSnapshot(ctx context.Context, id string) error {
	ctx, cancel := context.WithTimeout(ctx, rpc.ContactTimeout)
	defer cancel()
	others := sn.peers.ListFreshFirst()
	errs := make([]error, len(others), len(others)+1)
	var wg sync.WaitGroup
	for i, m := range others {
		wg.Go(func() {
			if _, err := rpc.CallNode[rpc.Empty](ctx, sn.transport, m.ID, callDropCopy, &copyRequest{ID: id}); err != nil {
				errs[i] = fmt.Errorf("%w: %w", connectors.ErrUnavailable, err)
			}
		})
	}
	dropped := sn.serveDropCopies(ctx, &copyRequest{ID: id})
	wg.Wait()
	return errors.Join(append(errs, dropped)...)
}

func (sn *Snapshots) serveDropCopies(_ context.Context, q *copyRequest) error {
	var errs []error
	for _, g := range sn.replicas.All() {
		errs = append(errs, g.DropCopy(q.ID))
	}
	return errors.Join(errs...)
}

// copyRequest names a group's copy, or a position in one of its files.
type copyRequest struct {
	Group  uint64 `v:"group"`
	ID     string `v:"id"`
	File   string `v:"file"`
	Offset int64  `v:"offset"`
}

// copyAnswer is a [group.Copy] and the node that holds it.
type copyAnswer struct {
	Node    string       `v:"node"`
	Index   uint64       `v:"index"`
	Term    uint64       `v:"term"`
	LogTime state.Time   `v:"log_time"`
	Files   []copiedFile `v:"files"`
}

func (a *copyAnswer) setCopy(c group.Copy) {
	a.Index, a.Term, a.LogTime = c.Index, c.Term, c.LogTime
	for _, f := range c.Files {
		a.Files = append(a.Files, copiedFile{Name: f.Name, Size: f.Size})
	}
}

func partOf(id int, a *copyAnswer) connectors.SnapshotPart {
	p := connectors.SnapshotPart{Group: id, Node: a.Node, Index: a.Index, Term: a.Term, LogTime: a.LogTime}
	for _, f := range a.Files {
		p.Files = append(p.Files, connectors.SnapshotFile{Name: f.Name, Size: f.Size})
	}
	return p
}

type copiedFile struct {
	Name string `v:"name"`
	Size int64  `v:"size"`
}

type copyBytes struct {
	Data []byte `v:"data"`
}
