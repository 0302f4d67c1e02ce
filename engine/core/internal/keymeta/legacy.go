package keymeta

import (
	"slices"

	"anabranch.dev/state"
)

// TabLegacy holds a [Meta] below feature.Blocks. Its row is replaced when it next changes.
var TabLegacy = newTable[Row]("register")

func (m *Meta) readLegacyRow() {
	stored, ok := m.Cell.Get(TabLegacy, "").(*Row)
	m.legacy = ok
	if !ok {
		return
	}
	m.row = Row{stored.Expiry, append(m.row.Timers, stored.Timers...), stored.TimerRows, append(m.row.Numbers, stored.Numbers...)}
	for i, n := range m.row.Numbers {
		m.row.Numbers[i].topicID = state.IDOf(n.Topic)
	}
	m.storedDue = stored.NextDue()
	m.indexed = IndexTimes{First: m.storedDue}
}

func (s *Saver) saveLegacyRow(m *Meta) {
	if r := &m.row; m.isEmpty() {
		m.Cell.Delete(TabLegacy, "")
	} else {
		m.Cell.Set(TabLegacy, "", &Row{r.Expiry, slices.Clone(r.Timers), r.TimerRows, slices.Clone(r.Numbers)}, 0)
	}
}
