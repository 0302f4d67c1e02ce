package replay

import "anabranch.dev/engine/core"

// screenSwitch reports whether a control of a partition is to be redone now.
//
// A switch to a mirror is redone only if the replaced partition has reached the offset at which it was left. After a
// gap in the archive it has not. It then stays open, so that another switch finds the missing records in the mirror.
func (r *redoer) screenSwitch(k core.Control) bool {
	p := *k.Partition
	switch {
	case k.Kind == core.ControlBinlog:
		r.pages[p] = append(r.pages[p], k)
		return false
	case k.Kind == core.ControlClose:
		return !r.keptOpen[p]
	case k.Kind != core.ControlOpen || k.Resume == nil:
		return true
	}
	pages := r.pages[p]
	delete(r.pages, p)
	if old, isBehind := r.findLaggingPredecessor(&k); isBehind {
		r.keptOpen[old.Partition] = true
		r.unread[old.Partition] = max(r.unread[old.Partition], old.Next+1)
		return false
	}
	for i := range pages {
		r.queueItem(r.findReader(p), core.Item{Control: &pages[i]})
	}
	return true
}

// findLaggingPredecessor compares shifted offsets, which continue across a switch.
func (r *redoer) findLaggingPredecessor(open *core.Control) (old core.PartitionState, isBehind bool) {
	mirror := *open.Partition
	for _, g := range r.groups {
		for _, old := range g.core.Partitions() {
			p := old.Partition
			isPredecessor := p.Topic == mirror.Topic && p.Partition == mirror.Partition && p.TopicID != mirror.TopicID
			if isPredecessor && old.Next+old.IDShift < open.From+open.Resume.IDShift {
				return old, true
			}
		}
	}
	return old, false
}

// countUnread counts the partitions with unread records, and those of them that are still open under an earlier topic
// id. A partition and its mirror count once.
func (r *redoer) countUnread() (unread, unswitched int) {
	openIDs := map[core.Partition]string{}
	for _, g := range r.groups {
		for _, open := range g.core.Partitions() {
			openIDs[withoutTopicID(open.Partition)] = open.Partition.TopicID
		}
	}
	needsSwitch := map[core.Partition]bool{}
	for p := range r.unread {
		name := withoutTopicID(p)
		id, isOpen := openIDs[name]
		needsSwitch[name] = needsSwitch[name] || r.keptOpen[p] || isOpen && id != p.TopicID
	}
	for _, isNeeded := range needsSwitch {
		if isNeeded {
			unswitched++
		}
	}
	return len(needsSwitch), unswitched
}

func withoutTopicID(p core.Partition) core.Partition {
	p.TopicID = ""
	return p
}
