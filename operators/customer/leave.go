package customer

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// leave drops an identifier that stands for nobody. If he was erased, so are all
// others of the same person.
func (h *home) leave(key string, m Member, e *event.MemberTold) {
	h.move(m.Stages, nil)
	if e.Leave == identity.Erased && m.Told {
		h.o.Erased.Emit(h.c, m.Name, &event.CustomerErased{Customer: m.Name})
	}
	if h.large != nil && m.Erased && !h.large.Erasing { // the index knows it no more
		for _, keeper := range taken(h.c, h.o.awaited, hold.Key(key)) {
			h.withdrawLink(keeper.Key, key, nil)
		}
		h.remove(key, identity.Erased)
		return
	}
	gone := map[string]bool{key: true}
	if e.Leave == identity.Erased {
		h.eraseOthers(key, &m, e.Erased, gone)
	}
	var links []string
	h.o.links.Scan(h.c, "", func(row string, l *Link) bool {
		if gone[l.A] || gone[l.B] {
			links = append(links, row)
		}
		return true
	})
	for _, row := range links {
		h.do(Task{Kind: taskUnlink, Key: row})
	}
	if h.large != nil {
		h.do(Task{Kind: taskRemove, Key: key, Other: e.Leave})
		return
	}
	h.remove(key, e.Leave)
	h.settle(nil)
}

// remove deletes a member that has no links any more, and tells its identifier.
func (h *home) remove(key, reason string) {
	m, _ := h.o.members.Get(h.c, key)
	h.clear(&resident{key: key, Member: m})
	h.o.members.Delete(h.c, key)
	h.o.Placed.Emit(h.c, key, &event.MemberPlaced{Move: m.Moves})
	if reason != identity.Erased {
		h.gone = &m
	}
}

// erasedAtOnce is how many identifiers of one person a home without tasks erases in one call: it
// may have to tell 64 places of each. Whoever leaves takes the next ones with him.
const erasedAtOnce = 100

// eraseOthers erases who belonged to the same person at a time, and who is left of those before,
// and adds them to erased. All stand for nobody from now on, so that no one becomes another
// customer's while he waits; who has been told has no customer any more.
func (h *home) eraseOthers(key string, gone *Member, at state.Time, erased map[string]bool) {
	var linked, others []string
	if !gone.Erased {
		linked = h.linked(key, at)
	}
	h.o.members.Scan(h.c, "", func(row string, m *Member) bool {
		if row != key && m.Customer != "" && (m.Erased || m.Customer == gone.Customer && contains(linked, row)) {
			others = append(others, row)
		}
		return true
	})
	for i, other := range others {
		if i < erasedAtOnce || h.large != nil {
			erased[other] = true
			h.do(Task{Kind: taskErase, Key: other, Number: int64(at)})
			continue
		}
		m, _ := h.o.members.Get(h.c, other)
		m.Erased = true
		h.o.members.Set(h.c, other, m)
	}
}

// erase empties a member and asks its identifier to leave.
func (h *home) erase(key string, at state.Time) {
	r := resident{key: key, Member: *h.o.members.Stored(h.c, key)}
	h.o.Erase.Emit(h.c, key, &event.IdentifierErased{Time: at})
	h.clear(&r)
	h.move(r.Stages, nil)
	r.Erased, r.Customer, r.Stages = true, "", nil
	r.Items, r.Consents, r.Stay = 0, 0, Stay{}
	h.o.members.Set(h.c, key, r.Member)
}

// clear deletes all that an identifier has brought.
func (h *home) clear(r *resident) {
	h.name(r, false)
	h.o.partials.Delete(h.c, r.key)
	for _, row := range rowsOf(h.c, h.o.timeline, hold.Key(r.key)) {
		h.o.timeline.Delete(h.c, row)
	}
	for _, row := range rowsOf(h.c, h.o.consents, hold.Key(r.key)) {
		h.o.consents.Delete(h.c, row)
	}
	h.forget(r.Name)
}
