package offline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/faultdisk"
)

// Recover rewrites a surviving node's data directory, offline, after the cluster has lost its
// majority. The result belongs to a new incarnation whose only members are the survivors.
//
// Each group starts with all that this node has of it, committed or not. Among several
// survivors the one with the most is elected, and the others take its state.
func Recover(ctx context.Context, cfg config.Config, r RecoverOptions) (out *Recovered, err error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	// A bad identity is reported below; stray files don't prevent a recovery.
	o, err := Open(cfg.Dir, func(string, error) {})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, o.Close()) }()
	id, err := o.readIdentity()
	if err != nil {
		return nil, fmt.Errorf("data directory %s: %s: %w", cfg.Dir, datadir.IdentityFile, err)
	}
	if err := errors.Join(id.CheckFixed(cfg.Dir, datadir.NewIdentity(&cfg)), checkSurvivors(id, r.Survivors)); err != nil {
		return nil, err
	}
	next := id.NextIncarnation(r.Survivors, r.Incarnation)
	out = &Recovered{Node: cfg.ID, Cluster: cfg.Cluster, Incarnation: next.Incarnation, Survivors: datadir.MemberIDs(next.Members)}
	for _, m := range id.Members {
		if next.FindMember(m.ID) == nil {
			out.Lost = append(out.Lost, m.ID)
		}
	}
	partial := cfg.Dir + PartialSuffix
	if err := makeEmptyDir(partial); err != nil {
		return nil, fmt.Errorf("data directory %w", err)
	}
	for _, replica := range o.Replicas {
		if next.Replicas[replica.Group].Vacant {
			continue // it was still being copied here, or had been replaced
		}
		g, err := recoverGroup(ctx, &cfg, partial, &replica, id)
		if err != nil {
			return nil, errors.Join(err, os.RemoveAll(partial))
		}
		out.Groups = append(out.Groups, *g)
	}
	out.Shards = listDisputedShards(out.Groups)
	if !r.Apply {
		return out, os.RemoveAll(partial)
	}
	if err := datadir.WriteIdentity(filepath.Join(partial, datadir.IdentityFile), next); err != nil {
		return nil, err
	}
	out.Before = fmt.Sprintf("%s.before-incarnation-%d-%s", cfg.Dir, next.Incarnation, r.Now.UTC().Format("20060102T150405Z"))
	return out, errors.Join(os.Rename(cfg.Dir, out.Before), os.Rename(partial, cfg.Dir), faultdisk.SyncDir(filepath.Dir(filepath.Clean(cfg.Dir))))
}

// RecoverOptions holds the options of [Recover].
type RecoverOptions struct {
	// Survivors are the nodes that are left, this one among them. The same list
	// must be given on each.
	Survivors   []string
	Incarnation uint64 // 0: the next one
	// Apply replaces the directory. Without it Recover is a dry run.
	Apply bool
	Now   time.Time
}

// Recovered reports what [Recover] keeps of a node.
type Recovered struct {
	Node        string           `json:"node"`
	Cluster     string           `json:"cluster"`
	Incarnation uint64           `json:"incarnation"` // the new one
	Survivors   []string         `json:"survivors"`
	Lost        []string         `json:"lost"`
	Groups      []RecoveredGroup `json:"groups"`
	Shards      []string         `json:"shards,omitempty"` // describes those without exactly one owner
	Before      string           `json:"before,omitempty"` // where the old directory is now
}

// RecoveredGroup reports what is kept of this node's replica of a group.
type RecoveredGroup struct {
	Group   int       `json:"group"`
	Replica string    `json:"replica"`
	Index   uint64    `json:"index"`    // of the last entry that is kept
	Term    uint64    `json:"term"`     // and its term
	LogTime time.Time `json:"log_time"` // of that entry; later decisions are lost
	// Unreadable is how many entries follow in the log that can't be used,
	// because one before them can't be read or halts the group.
	Unreadable    uint64   `json:"unreadable"`
	OutboxRecords int      `json:"outbox_records"` // that may be in Kafka already
	LaneMessages  int      `json:"lane_messages"`  // that other groups may have applied already
	Faults        []string `json:"faults,omitempty"`

	placements []core.Placement // where the group believes all shards to be
}

func checkSurvivors(id *datadir.Identity, nodes []string) error {
	if id.Stage != datadir.StageFormed {
		return fmt.Errorf("node %s is not a member of a cluster: there is nothing to recover", id.Node)
	}
	var unknown []string
	for _, n := range nodes {
		if id.FindMember(n) == nil {
			unknown = append(unknown, n)
		}
	}
	list := strings.Join(datadir.MemberIDs(id.Members), ", ")
	switch {
	case len(unknown) > 0:
		return fmt.Errorf("the list of survivors has unknown nodes: %s; the cluster's members are %s",
			strings.Join(unknown, ", "), list)
	case !slices.Contains(nodes, id.Node):
		return fmt.Errorf("this data directory belongs to node %s, which is not among the survivors", id.Node)
	case len(slices.Compact(slices.Sorted(slices.Values(nodes)))) != len(nodes):
		return errors.New("a survivor is listed twice")
	case id.Layout != nil:
		return checkSurvivingHolders(id, nodes)
	case len(nodes) > len(id.Members)/2 && len(id.Members) > 1:
		return fmt.Errorf("the survivors (%s) are a majority of the members (%s), so no recovery is needed: "+
			"start them, and nothing is lost",
			strings.Join(nodes, ", "), list)
	}
	return nil
}

// checkSurvivingHolders makes sure that some group may have lost its majority, and none all its replicas.
// The layout does not tell whether both ends of a move were voting.
func checkSurvivingHolders(id *datadir.Identity, nodes []string) error {
	left, needed := id.Layout.KeepOnly(nodes), len(id.Members) == 1
	for g := range left.Groups {
		voters := id.Layout.ListStableHolders(g)
		if len(left.Groups[g].Holders) == 0 {
			return fmt.Errorf("group %d had its replicas on %s, and none of these nodes has survived: restore a backup",
				g, strings.Join(voters, ", "))
		}
		needed = needed || !isMajority(nodes, voters) || !isMajority(nodes, id.Layout.Groups[g].Holders)
	}
	if !needed {
		return fmt.Errorf("%s have a majority of every group, so no recovery is needed: start them, and nothing is lost",
			strings.Join(nodes, ", "))
	}
	return nil
}

func isMajority(nodes, voters []string) bool {
	missing := slices.DeleteFunc(slices.Clone(voters), func(node string) bool { return slices.Contains(nodes, node) })
	return 2*len(missing) < len(voters)
}

// listDisputedShards describes the shards that have no owner or several. Groups are recovered
// to different points in time, so one may have lost a shard's departure or arrival.
func listDisputedShards(groups []RecoveredGroup) (list []string) {
	if len(groups) == 0 {
		return nil
	}
	for at := range groups[0].placements {
		shard := groups[0].placements[at].Shard
		var owners []core.Placement
		elsewhere := false // a group that this node does not have may own it
		for i := range groups {
			if p := groups[i].placements[at]; p.Group == groups[i].Group {
				owners = append(owners, p)
			} else if !slices.ContainsFunc(groups, func(g RecoveredGroup) bool { return g.Group == p.Group }) {
				elsewhere = true
			}
		}
		switch len(owners) {
		case 0:
			if elsewhere {
				continue
			}
			list = append(list, fmt.Sprintf("shard %d: "+
				"no group owns the shard, because the group that it moved to was recovered to a point before the move. "+
				"The shard's data is lost, and requests for its keys fail: try another survivor, or restore a backup",
				shard))
		case 1:
		default:
			slices.SortFunc(owners, func(a, b core.Placement) int { return cmp.Compare(b.Version, a.Version) })
			list = append(list, fmt.Sprintf("shard %d: the shard moved to group %d, but its previous owner, group %d, "+
				"was recovered to a point before the move: "+
				"the previous owner releases the shard when it learns of the move",
				shard, owners[0].Group, owners[1].Group))
		}
	}
	return list
}

var errStateTooOld = errors.New("state is older than the replica's snapshot, " +
	"so the log can't be replayed onto that state")

// recoverGroup builds a group's seed by replaying the log onto the first usable base: the
// replica's state, its newest snapshot, or nothing. id is the identity that the log was
// written under, so that entries are applied as they were then.
func recoverGroup(ctx context.Context, c *config.Config, partial string, r *Replica, id *datadir.Identity) (*RecoveredGroup, error) {
	out := &RecoveredGroup{Group: r.Group, Replica: r.ID}
	note := func(place string, err error) { out.Faults = append(out.Faults, fmt.Sprintf("%s: %v", place, err)) }
	tries := []raftlog.InspectedSnapshot{{State: filepath.Join(r.Dir, "state")}}
	newest := raftlog.InspectedSnapshot{}
	for _, s := range raftlog.InspectSnapshots(filepath.Join(r.Dir, "snapshots"), note) {
		if s.Whole && s.Index >= newest.Index {
			newest = s
		}
	}
	if newest.Index > 0 {
		tries = append(tries, newest)
	}
	tries = append(tries, raftlog.InspectedSnapshot{}) // an untruncated log needs no state
	lanes := core.LanesRestart
	if c.Groups == 1 {
		lanes = core.LanesContinue // both ends of each lane are at the same entry
	}
	var faults []error
	for _, from := range tries {
		l := &logTail{cfg: c, replica: r, snapshot: newest, from: from.Index}
		copyState := func(to string) error {
			if from.State == "" {
				return nil
			}
			return raftlog.CopyState(from.State, to)
		}
		seed := &group.SeedConfig{Core: c.CoreConfig(r.Group, id.Incarnation, id.Sharding()), Lanes: lanes, Replay: l.replayEntries}
		seeded, err := buildSeed(ctx, c, partial, r.Group, copyState, seed)
		if errors.Is(err, group.ErrTopologyChanged) { // an older state might pass, and lose the rows
			return nil, err
		}
		if err != nil {
			faults = append(faults, err)
			continue
		}
		out.Index, out.Term, out.Unreadable = l.last, l.term, l.left
		out.LogTime = seeded.LogTime.Wall()
		out.OutboxRecords, out.LaneMessages, out.placements = seeded.OutboxRecords, seeded.LaneMessages, seeded.Placements
		out.Faults = append(out.Faults, l.faults...)
		if err := r.RecordedDamage(); err != nil { // its files may look good
			note("replica "+r.ID, err)
		}
		return out, nil
	}
	return nil, fmt.Errorf("group %d has no usable state or snapshot; restore a backup: %w",
		r.Group, errors.Join(faults...))
}
