package core

import (
	"slices"

	"anabranch.dev/state"
)

// Below [BlockLevel] a [keyMeta] has a row of its own, which is replaced when it next changes. The
// index lists its cell at exactly its next due time.

var tabKeyMeta = newTable[keyMetaRow](cellStageName, "register")

func (m *keyMeta) readLegacyRow() {
	stored, ok := m.cell.Get(tabKeyMeta, "").(*keyMetaRow)
	if m.legacy = ok; !ok {
		return
	}
	m.row = keyMetaRow{stored.Expiry, append(m.row.Timers, stored.Timers...), stored.TimerRows, append(m.row.Numbers, stored.Numbers...)}
	for i, n := range m.row.Numbers {
		m.row.Numbers[i].topicID = state.IDOf(n.Topic)
	}
	m.storedDue = stored.nextDue()
	m.indexed = indexTimes{first: m.storedDue}
}

func (t *timers) saveLegacyMeta(m *keyMeta) {
	if r := &m.row; m.isEmpty() {
		m.cell.Delete(tabKeyMeta, "")
	} else {
		m.cell.Set(tabKeyMeta, "", &keyMetaRow{r.Expiry, slices.Clone(r.Timers), r.TimerRows, slices.Clone(r.Numbers)}, 0)
	}
}

func (t *timers) moveLegacyIndexRow(s *staleCell) {
	stored, _ := s.cell.Get(tabKeyMeta, "").(*keyMetaRow)
	if due := stored.nextDue(); due != s.listedAt {
		t.moveIndexRows(s.id, indexTimes{first: s.listedAt}, indexTimes{first: due})
	} else {
		t.lowerBound(s.id.Shard, logClockKey, due)
	}
}
