package backtestcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/comparison"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/retailbacktest"
	"anabranch.dev/internal/lib/wait"
)

const runElsewhere = "run 'anabranch backtest --config' on another machine"

var errNoRoom = errors.New("the backtest would take the node's free disk space below its alarm threshold; " + runElsewhere)

// nodeJob is a backtest beside a running node, which must not suffer from it.
type nodeJob struct {
	node     *assembly.Node
	prepared retailbacktest.Prepared
	runs     int
	hasEnd   bool
	rested   time.Time
}

// PrepareOnNode prepares a backtest that the API of a node was asked for.
func PrepareOnNode(cluster connectors.Cluster, r *comparison.Request) (node string, job comparison.Job, err error) {
	n, isNode := cluster.(*assembly.Node)
	switch {
	case !isNode || n.Archive == nil:
		return "", nil, errors.New("a backtest needs an archive, but this node has no archive configured; " +
			"set archive.url, or start 'anabranch dev' with --archive")
	case len(n.Archive.Recipients) > 0:
		return "", nil, errors.New("the archive is encrypted, and no node has its secret key; run 'anabranch backtest' with --config and --identity")
	case n.SpareDiskBytes() < 0:
		return "", nil, errNoRoom
	}
	j := &nodeJob{node: n, runs: 1 + max(1, len(r.Policies)), hasEnd: !r.To.IsZero()}
	j.prepared, err = retailbacktest.Prepare(r, n.Plan, n.Decoder)
	return n.ID, j.runBacktest, err
}

func (j *nodeJob) runBacktest(ctx context.Context, report func(string, float64)) (result *comparison.Result, err error) {
	report("waiting for the archive", 0)
	isCurrent, err := j.awaitArchived(ctx)
	if err != nil {
		return nil, err
	}
	w, err := j.openWorkspace(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(w.Dir)) }()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	j.rested = time.Now()
	result, err = j.prepared.CompareIn(ctx, w, func(activity string, done float64) {
		report(activity, done)
		if j.node.SpareDiskBytes() < 0 {
			stop(errNoRoom)
		}
		j.restInTurn()
	})
	if err != nil && errors.Is(context.Cause(ctx), errNoRoom) {
		return nil, errNoRoom
	}
	if err == nil && !isCurrent && !j.hasEnd { // The replay itself warns of an end that it does not reach.
		result.Warnings = append(result.Warnings,
			"The archive is behind, so the newest events are missing. Run 'anabranch cluster status' to find the cause.")
	}
	return result, err
}

// awaitArchived waits a while for the upload of what is applied by now. Under the replay clock, the last seconds may be days of orders.
func (j *nodeJob) awaitArchived(ctx context.Context) (isCurrent bool, err error) {
	const pause, patience = 100 * time.Millisecond, 10 * time.Second
	noticed := time.Now().Add(500 * time.Millisecond) // An entry counts towards the lag only once the log has been sampled.
	isBehind := func(g connectors.ArchivedGroup) bool { return g.Lag > time.Since(noticed) }
	for time.Since(noticed) < patience {
		if status := j.node.ReadArchive(); status.Restorable && !slices.ContainsFunc(status.Groups, isBehind) {
			return true, nil
		}
		if !wait.Sleep(ctx, pause) {
			return false, ctx.Err()
		}
	}
	return false, nil
}

func (j *nodeJob) openWorkspace(ctx context.Context) (w *restore.Workspace, err error) {
	w = &restore.Workspace{Node: j.node.ConfigureReplays(j.runs), Dir: j.node.ScratchDir()}
	w.Reader, err = archive.OpenReader(ctx, *j.node.Archive)
	if err == nil {
		w.Catalog, err = w.Reader.ReadCatalog(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("open the archive: %w", err)
	}
	// Nothing looks at the disk during a download, so there must be room beforehand.
	if ranges := w.Catalog.Ranges; len(ranges) > 0 {
		snapshots := ranges[len(ranges)-1].Snapshots
		needed := int64(j.runs) * snapshots[len(snapshots)-1].Bytes()
		if spare := j.node.SpareDiskBytes(); spare != 0 && spare < needed {
			return nil, fmt.Errorf("%d copies of the state take %d MiB: %w", j.runs, needed>>20, errNoRoom)
		}
	}
	return w, errors.Join(os.RemoveAll(w.Dir), os.Mkdir(w.Dir, 0o700))
}

// restInTurn sleeps for as long as the replay has worked, so that it takes half of one processor.
func (j *nodeJob) restInTurn() {
	const shortestTurn, longestRest = 2 * time.Millisecond, 200 * time.Millisecond
	if worked := time.Since(j.rested); worked >= shortestTurn {
		time.Sleep(min(worked, longestRest))
		j.rested = time.Now()
	}
}
