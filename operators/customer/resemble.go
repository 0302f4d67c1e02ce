package customer

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
)

// Alike is the kind of an alert about two customers who are probably one person. Somebody
// has to look: either it is not certain enough, or both have accounts.
const Alike = "alike"

// resembles says that somebody else may be the same person, unless he is known to be.
func (h *home) resembles(id string, l *event.Likeness) {
	other := l.Name
	if m, here := h.o.members.Get(h.c, l.Other); here {
		other = h.customerID(m.Customer)
	}
	h.propose(id, other)
}

func (h *home) propose(id, other string) {
	if other != id {
		h.o.Alert.Emit(h.c, id, &event.IdentityAlert{Kind: Alike, Customer: id, Other: other})
	}
}

// proposeRefused names, once, who is described alike and still not taken for one.
func (s *settlement) proposeRefused(refused []identity.Refusal) {
	for i := range refused {
		l := &refused[i].Link
		if l.Evidence.Rule != identity.RuleMatched || refused[i].Reason != identity.RefusedKnown && refused[i].Reason != identity.RefusedUnique {
			continue
		}
		s.do(Task{Kind: taskPropose, Key: hold.Key(l.A, l.B), Customer: s.now[l.A], Other: s.now[l.B]})
	}
}

func (h *home) proposeOnce(link, id, other string) {
	if stored, _ := h.o.links.Get(h.c, link); !stored.Proposed {
		stored.Proposed = true
		h.o.links.Set(h.c, link, stored)
		h.propose(id, other)
	}
}
