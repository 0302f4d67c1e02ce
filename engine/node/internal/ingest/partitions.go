package ingest

import (
	"context"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/leader"
	"anabranch.dev/engine/node/internal/config"
)

// This file decides which partitions a group opens and closes.
//
// A topic that gets another id was replaced: by an empty topic, or by a mirror that has the applied records again. Two
// rules keep such records from being applied twice, although a partition and its successor may be in different groups:
//
//   - While its predecessor is open, only a command or config.GapSkip opens a partition.
//   - A replaced partition is closed only after its successor was opened.

// clusterView is what [Inputs.listPartitions] knows of all groups.
type clusterView struct {
	*openSet
	mirrored map[core.Partition]bool // under config.GapSkip: the replaced partitions whose successors have old records
}

// choosePartitions returns the Kafka partitions that a group is to read. The other groups' leaders are asked only if
// there is a partition to open or close.
func (in *Inputs) choosePartitions(ctx context.Context, id int, g *group.Group) (list []group.Input, complete bool) {
	list, complete = in.listPartitions(id, g, nil)
	if complete {
		return list, true
	}
	all, err := in.fetchClusterView(ctx)
	if err != nil {
		in.setGroupsFault(err)
		return list, false
	}
	return in.listPartitions(id, g, all)
}

func (in *Inputs) fetchClusterView(ctx context.Context) (view *clusterView, err error) {
	view = &clusterView{mirrored: map[core.Partition]bool{}}
	if view.openSet, err = in.open.fetchAll(ctx); err != nil {
		return nil, err
	}
	for _, t := range in.topics.table.Load().list {
		in.mu.Lock()
		info, exists := in.findInfo(t)
		in.mu.Unlock()
		if !exists || !slices.ContainsFunc(view.topics[t.alias], func(id string) bool { return id != info.TopicID }) {
			continue
		}
		err := in.sideFetcher.withFetcher(func(f connectors.Fetcher) error {
			return view.examineReplacement(ctx, f, t.alias, &info, in.cfg.OnGap)
		})
		if err != nil {
			return nil, err
		}
	}
	return view, nil
}

// examineReplacement looks at a topic that is open under another id than that of info. With an outdated info, the new
// partitions would seem to be the replaced ones.
func (v *clusterView) examineReplacement(
	ctx context.Context, f connectors.Fetcher, alias string, info *connectors.TopicInfo, onGap string,
) error {
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	current, err := f.Describe(ctx, []string{info.Name})
	if err != nil {
		return err
	}
	if len(current) == 0 || current[0].TopicID != info.TopicID {
		return fmt.Errorf("topic %s has changed since it was looked up", info.Name)
	}
	for _, old := range v.listReplaced(alias, info.TopicID, info.Partitions) {
		if onGap == config.GapSkip && old.Partition.Partition < int64(info.Partitions) {
			if v.mirrored[old.Partition], err = hasOldRecords(ctx, f, info.Name, &old); err != nil {
				return err
			}
		}
	}
	return nil
}

// listPartitions returns the partitions of a group's shards. Without a view, the list has only those that are open,
// and is incomplete if there may be one to open or close.
//
// Open partitions of a deleted topic stay listed, so that the gap is noticed or, with config.GapSkip,
// until they are idle.
func (in *Inputs) listPartitions(id int, g *group.Group, view *clusterView) (list []group.Input, complete bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	table, isOpen := in.topics.table.Load(), map[core.Partition]bool{}
	complete = true
	for _, p := range g.Partitions() {
		at, t := p.Partition, table.findAlias(p.Partition.Topic)
		var info connectors.TopicInfo
		exists := false
		isOpen[at] = true
		if t != nil {
			info, exists = in.findInfo(t)
		}
		isReplaced := exists && info.TopicID != at.TopicID
		complete = complete && (!isReplaced || view != nil)
		switch _, added := core.SplitAlias(at.Topic); {
		case t == nil && added != "", isReplaced && view.hasSuccessor(at, &info):
			list = append(list, group.Input{Partition: at, Removed: true})
		case info.TopicID != at.TopicID && (in.cfg.OnGap == config.GapStop || !p.Idle):
			list = append(list, in.newInput(at, connectors.UnknownStart)) // once closed, it must not be opened again
		}
	}
	for _, t := range table.list {
		info, _ := in.findInfo(t)
		if view.isWaiting(t.alias, &info, in.cfg.OnGap) {
			in.recreated[t.alias] = true
		}
		for n := range info.Partitions {
			p := core.Partition{Topic: t.alias, TopicID: info.TopicID, Partition: int64(n)}
			input := in.newInput(p, max(info.Starts[n], connectors.UnknownStart))
			switch {
			case in.placements.GroupOf(core.PartitionShard(p, in.cfg.Plan, in.placements.Sharding())) != id:
			case isOpen[p]:
				list = append(list, input)
			case info.Starts[n] == startAhead:
			case view == nil:
				complete = false
			case view.mayOpen(p, &info, in.cfg.OnGap):
				if len(view.listReplaced(t.alias, info.TopicID, info.Partitions)) > 0 {
					input.Reason = leader.GapRecreated
				}
				list = append(list, input)
			}
		}
	}
	return list, complete
}

// hasSuccessor reports whether a partition that is open under an earlier id of its topic may be closed.
func (v *clusterView) hasSuccessor(old core.Partition, info *connectors.TopicInfo) bool {
	if v == nil || !v.hasPartitions {
		return false
	}
	return !slices.ContainsFunc(v.listReplaced(old.Topic, info.TopicID, info.Partitions),
		func(p openPartition) bool { return p.Partition == old })
}

// mayOpen reports whether a partition is opened without a command.
func (v *clusterView) mayOpen(p core.Partition, info *connectors.TopicInfo, onGap string) bool {
	if !v.hasPartitions {
		ids := v.topics[p.Topic]
		return onGap == config.GapSkip || len(ids) == 0 || slices.Contains(ids, p.TopicID)
	}
	return !slices.ContainsFunc(v.listReplaced(p.Topic, p.TopicID, info.Partitions), func(old openPartition) bool {
		return onGap == config.GapStop || old.Partition.Partition == p.Partition && v.mirrored[old.Partition]
	})
}

// isWaiting reports whether a partition of a topic, in any group, waits for a command.
func (v *clusterView) isWaiting(alias string, info *connectors.TopicInfo, onGap string) bool {
	for n := range int64(info.Partitions) {
		p := core.Partition{Topic: alias, TopicID: info.TopicID, Partition: n}
		if v != nil && v.findPartition(p) == nil && !v.mayOpen(p, info, onGap) {
			return true
		}
	}
	return false
}

func (in *Inputs) newInput(p core.Partition, start int64) group.Input {
	return group.Input{Partition: p, Start: start, ID: kafkaPartition(in.cfg, p)}
}

// reassignPartitions has the groups' lists of partitions made again now.
func (in *Inputs) reassignPartitions() {
	in.mu.Lock()
	clear(in.assigned)
	clear(in.recreated)
	in.mu.Unlock()
	in.changes.NotifyAll()
}

// setGroupsFault records why the other groups' open topics are not known, and logs each new
// reason.
func (in *Inputs) setGroupsFault(err error) {
	text := ""
	if err != nil {
		text = err.Error()
	}
	in.mu.Lock()
	changed := in.groupsFault != text
	in.groupsFault = text
	in.mu.Unlock()
	if changed && err != nil {
		in.cfg.Log.Info("new topics cannot be read yet", "err", err)
	}
}
