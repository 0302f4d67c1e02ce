package core

import (
	"math"
	"strconv"

	"anabranch.dev/state"
)

// This file is the half of [watermarks] that talks to other groups. An announcement to a
// group waits until all lane messages sent there before it are acknowledged, so it can't
// overtake an event on another lane. At most one waits per group.

// The row key is the other group.
var (
	tabWatermarkPending   = newTable[announcementRow](groupStageName, "watermark-out")
	tabWatermarkAnnounced = newTable[watermarkList](groupStageName, "watermark-told")
	tabWatermarkReceived  = newTable[watermarkList](groupStageName, "watermark-got")
)

// announcementRow is an announcement that waits.
type announcementRow struct {
	Index   uint64      `v:"index"` // entry that prepared it
	Unacked uint64      `v:"left"`  // messages it still waits for
	Marks   []watermark `v:"marks"`
}

// watermarkList is sorted by topic and depth. It is also the payload of an announcement.
type watermarkList struct {
	Marks []watermark `v:"marks"`
}

// truncateToSecond gives the precision of announcements. A group rounds its own share too,
// so that groups with the same announcements have the same watermark.
func truncateToSecond(t state.Time) state.Time { return t - t%state.Second }

func (w *watermarks) loadExchange() {
	w.pending, w.announced = map[int]*announcementRow{}, map[int][]watermark{}
	for g := range w.cfg.Groups {
		key := strconv.Itoa(g)
		for _, topic := range w.topics {
			topic.received = append(topic.received, make([]state.Time, w.maxDepth))
		}
		for _, m := range rowOr(w.groupCell, tabWatermarkReceived, key, watermarkList{}).Marks {
			if received := w.findReceived(g, m); received != nil {
				*received = m.Time
			}
		}
		w.pending[g], _ = w.groupCell.Get(tabWatermarkPending, key).(*announcementRow)
		w.announced[g] = rowOr(w.groupCell, tabWatermarkAnnounced, key, watermarkList{}).Marks
	}
	w.updateRemoteMins()
}

// findReceived returns where a group's mark is kept, or nil if no stage of this plan reads it.
func (w *watermarks) findReceived(group int, m watermark) *state.Time {
	if topic := w.findTopic(m.Topic); topic != nil && uint64(m.Depth) < uint64(w.maxDepth) {
		return &topic.received[group][m.Depth]
	}
	return nil
}

// listOutgoing returns the watermarks that other groups need: those below maxDepth.
func (w *watermarks) listOutgoing() []watermark {
	marks := make([]watermark, 0, len(w.topics)*w.maxDepth)
	for _, topic := range w.topics {
		mark := w.localTime(topic)
		for depth, remote := range topic.remoteMin {
			marks = append(marks, watermark{topic.name, int64(depth), truncateToSecond(mark)})
			mark = min(mark, remote)
		}
	}
	return marks
}

func (w *watermarks) announceChanges() {
	var marks []watermark
	for g := range w.otherGroups {
		if w.pending[g] != nil {
			continue
		}
		if marks == nil {
			marks = w.listOutgoing()
		}
		w.prepareAnnouncement(g, marks)
	}
}

// prepareAnnouncement queues those marks for a group that have advanced since it was last told.
func (w *watermarks) prepareAnnouncement(group int, marks []watermark) {
	last, row := w.announced[group], announcementRow{Index: w.index}
	for i, m := range marks {
		if i >= len(last) || last[i].Topic != m.Topic || last[i].Depth != m.Depth || last[i].Time < m.Time {
			row.Marks = append(row.Marks, m)
		}
	}
	if len(row.Marks) == 0 {
		return
	}
	w.announced[group] = marks
	w.groupCell.Set(tabWatermarkAnnounced, strconv.Itoa(group), &watermarkList{marks}, 0)
	for _, unacked := range w.lanes.lanesInto(group) {
		row.Unacked += unacked
	}
	w.sendOrWait(group, row)
}

// countAck notes that a group has acknowledged a message sent by the entry at index.
func (w *watermarks) countAck(group int, index uint64) {
	if row := w.pending[group]; row != nil && index <= row.Index && row.Unacked > 0 {
		w.sendOrWait(group, announcementRow{row.Index, row.Unacked - 1, row.Marks})
	}
}

// recountUnacked must follow a change of placement, after which lanes lead to other groups.
func (w *watermarks) recountUnacked() {
	for g := range w.otherGroups {
		if row := w.pending[g]; row != nil {
			var unacked uint64
			for lane := range w.lanes.lanesInto(g) {
				unacked += w.lanes.countUnacked(lane, row.Index)
			}
			w.sendOrWait(g, announcementRow{row.Index, unacked, row.Marks})
		}
	}
}

func (w *watermarks) sendOrWait(group int, row announcementRow) {
	if row.Unacked == 0 {
		w.sendAnnouncement(group, row.Marks, false)
		return
	}
	w.pending[group] = &row
	w.groupCell.Set(tabWatermarkPending, strconv.Itoa(group), &row, 0)
}

// sendAnnouncement sends marks at once, in place of an announcement that waits.
func (w *watermarks) sendAnnouncement(group int, marks []watermark, lowered bool) {
	delete(w.pending, group)
	w.groupCell.Delete(tabWatermarkPending, strconv.Itoa(group))
	w.lanes.sendMessage(w.lanes.laneToGroup(group), &Message{Kind: KindWatermark, Depth: uint64(w.cfg.Group),
		Deleted: lowered, Payload: state.Nested{Value: &watermarkList{marks}}})
}

// announceLowered tells the other groups that this one's watermarks are at most marks.
func (w *watermarks) announceLowered(marks []watermark) {
	if len(marks) == 0 {
		return
	}
	for g := range w.otherGroups {
		w.forgetAnnounced(g)
		w.sendAnnouncement(g, marks, true)
	}
}

// forgetAnnounced makes the next announcement to a group a complete one.
func (w *watermarks) forgetAnnounced(group int) {
	delete(w.announced, group)
	w.groupCell.Delete(tabWatermarkAnnounced, strconv.Itoa(group))
}

// hasUnacked reports whether a group has yet to apply what was announced up to an entry. It
// needs that limit because a newer announcement is nearly always in flight.
func (w *watermarks) hasUnacked(index uint64) bool {
	for g := range w.otherGroups {
		if w.lanes.countUnacked(w.lanes.laneToGroup(g), index) > 0 {
			return true
		}
	}
	return false
}

func (w *watermarks) applyAnnouncement(m *Message) {
	list, ok := w.decodePayload(&m.Payload, tabWatermarkReceived.New).(*watermarkList)
	if !ok || m.Depth >= uint64(w.cfg.Groups) {
		haltGroup("watermarks_undecodable")
	}
	group, lowered := int(m.Depth), m.Deleted
	for _, mark := range list.Marks {
		if old := w.findReceived(group, mark); old != nil && (lowered && mark.Time < *old || !lowered && mark.Time > *old) {
			*old = mark.Time
		}
	}
	w.updateRemoteMins()
	all := w.listMarks(0, func(topic *topicClock, depth int) state.Time { return topic.received[group][depth] })
	w.groupCell.Set(tabWatermarkReceived, strconv.Itoa(group), &watermarkList{all}, 0)
}

func (w *watermarks) updateRemoteMins() {
	for _, topic := range w.topics {
		topic.remoteMin = topic.remoteMin[:0]
		mark := state.Time(math.MaxInt64)
		for depth := range w.maxDepth {
			for g := range w.otherGroups {
				mark = min(mark, topic.received[g][depth])
			}
			topic.remoteMin = append(topic.remoteMin, mark)
		}
	}
}
