package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// repartition is settle for a large home. It reads members and links once, and plans all
// that follows: a new index, what is said outside, who is sent away. With a meeting, all that
// is linked with an identifier goes to the home that it names.
//
// Nobody is half moved in when it is called, so a link to somebody elsewhere is a new one and
// counts when he has come.
func (h *home) repartition(key string, meeting *event.HomeMeeting) {
	h.gone, h.large.Gone = h.large.Gone, nil
	s := h.newSettlement(h.all(), h.allLinks())
	incomplete, keepers := s.incomplete(), map[string]bool{}
	var outward []identity.Link
	s.links = slices.DeleteFunc(s.links, func(l identity.Link) bool {
		a, b := s.resident(l.A) != nil, s.resident(l.B) != nil
		if keepers[l.A] = true; a != b {
			outward = append(outward, l)
		}
		return !a || !b
	})
	h.beginPass(len(s.residents))
	parts, leaving := identity.Components(s.links, members(s.residents)), map[string]string{} // to where, by key
	for _, p := range parts {
		to := p.Members[0]
		switch {
		case meeting != nil && contains(p.Members, key):
			to = meeting.Home
		case to == h.c.Key():
			continue
		case incomplete(p):
			h.large.Misplaced = true
			continue
		}
		for _, key := range p.Members {
			leaving[key] = to
		}
	}
	s.planCustomers(leaving)
	for _, p := range parts {
		if to := leaving[p.Members[0]]; to != "" {
			h.planHandover(p.Members, keepers, to)
		}
	}
	for i := range outward {
		if l := &outward[i]; leaving[l.A] == "" && leaving[l.B] == "" {
			h.do(Task{Kind: taskInvite, Key: l.A, Other: l.B})
		}
	}
	if meeting != nil {
		h.do(Task{Kind: taskReply, Key: key, Meeting: meeting})
	}
	h.do(Task{Kind: taskEndPass})
	h.gone = nil
}

// beginPass notes that all who are here, of whom so many are not erased, are being dealt with.
func (h *home) beginPass(residents int) {
	l := h.large
	l.Stale, l.Dirty, l.Misplaced, l.Erasing, l.Policy = false, false, false, false, h.policy
	if residents < h.o.members.Count(h.c) {
		h.o.members.Scan(h.c, "", func(_ string, m *Member) bool {
			l.Erasing = m.Erased && m.Customer != ""
			return !l.Erasing
		})
	}
	for _, row := range rowsOf(h.c, h.o.arrivals, arrivalComplete) {
		h.o.arrivals.Delete(h.c, row)
	}
	h.do(Task{Kind: taskClearIndex})
}

// planCustomers divides the residents into customers, and plans their changes and their index.
func (s *settlement) planCustomers(leaving map[string]string) {
	all := members(s.residents)
	customers, refused := identity.Partition(s.links, all, s.guards)
	s.setCustomers(customers)
	s.reasons = map[string]*event.LinkEvidence{}
	s.o.withdrawn.Scan(s.c, "", func(key string, because *event.LinkEvidence) bool {
		s.reasons[s.now[key]], s.because = because, cmp.Or(s.because, because)
		return true
	})
	joined, weakest := s.regroup(customers), map[string]*event.LinkEvidence{}
	for i := range s.links {
		if l := &s.links[i]; s.now[l.A] == s.now[l.B] {
			weakest[s.now[l.A]] = s.weaker(weakest[s.now[l.A]], &l.Evidence)
		}
	}
	for i := range s.residents {
		if r := &s.residents[i]; r.Customer != s.now[r.key] {
			s.do(Task{Kind: taskRelabel, Key: r.key, Customer: s.now[r.key]})
		}
	}
	for i, traits := range s.guards.TraitsOf(customers, s.links, all) {
		c := &customers[i]
		link, changed := joined[c.ID]
		stays := leaving[c.Members[0]] == ""
		if stays || changed {
			s.planIndex(&Summary{Label: c.ID, Traits: traits, Weakest: weakest[c.ID]}, c.Members)
		}
		if changed {
			s.do(Task{Kind: taskGreet, Customer: c.ID, Evidence: link})
		}
		if changed && !stays {
			s.do(Task{Kind: taskClearIndex, Key: hold.Key(c.ID)})
		}
	}
	s.proposeRefused(refused)
}

// weaker is the evidence that comes later in canonical order. Either may be nil.
func (h *home) weaker(a, b *event.LinkEvidence) *event.LinkEvidence {
	if b == nil || a != nil && h.guards.Compare(a, b) >= 0 {
		return a
	}
	own := *b // a row must not keep the list of all links alive
	return &own
}

func (h *home) planIndex(s *Summary, keys []string) {
	h.do(Task{Kind: taskStoreSummary, Summary: s})
	for _, key := range keys {
		h.do(Task{Kind: taskIndex, Key: key})
	}
}

// planHandover is hand, identifier by identifier.
func (h *home) planHandover(keys []string, keepers map[string]bool, to string) {
	for _, key := range keys {
		if keepers[key] {
			h.do(Task{Kind: taskHandLinks, Key: key, Other: to})
		}
	}
	for i, key := range keys {
		h.do(Task{Kind: taskHandMember, Key: key, Other: to, Last: i == len(keys)-1})
	}
}

// awaitLinked notes a link of which one end is missing, and invites that one.
func (h *home) awaitLinked(keeper, other string) {
	h.o.awaited.Set(h.c, hold.Key(other, keeper), MemberRef{keeper})
	if h.o.members.Stored(h.c, keeper) == nil {
		keeper, other = other, keeper
	}
	if h.o.members.Stored(h.c, other) == nil {
		h.o.inviting.Set(h.c, keeper+"\x00"+other, h.c.LogTime())
		h.meter.work += emitWork
	}
}

// Task is a change of bounded cost: it concerns one identifier, link or customer. Which
// fields count is up to its kind; see [home.run].
type Task struct {
	Kind       int64               `v:"kind"`
	Key        string              `v:"key"`
	Customer   string              `v:"customer"`
	Other      string              `v:"other"` // identifier, customer or home
	Number     int64               `v:"number"`
	Last       bool                `v:"last"`
	Evidence   *event.LinkEvidence `v:"evidence"`
	Assignment *Assignment         `v:"assignment"`
	Summary    *Summary            `v:"summary"`
	Meeting    *event.HomeMeeting  `v:"meeting"`
	Fact       *event.Fact         `v:"fact"`
}

// Assignment is what a member is after his customer has changed.
type Assignment struct {
	Told       bool   `v:"told"`
	Into       string `v:"into"`
	Version    int64  `v:"version"`
	Head       bool   `v:"head"`       // the customer is named after it
	Identified bool   `v:"identified"` // the customer is, by more than payments
}

// Tasks are some tasks, in order.
type Tasks struct {
	List []Task `v:"list"`
}

// Kinds of tasks. They are stored: new ones go at the end.
const (
	taskAlertLarge = iota
	taskMerge
	taskSplit
	taskAssign
	taskGreet
	taskPropose
	taskClearIndex
	taskRelabel
	taskStoreSummary
	taskIndex
	taskInvite
	taskHandLinks
	taskHandMember
	taskReply
	taskUnlink
	taskErase
	taskRemove
	taskEndPass
	taskReact
)

// do runs a task, or plans it if the home is large.
func (h *home) do(t Task) {
	if h.large == nil {
		h.run(&t)
		return
	}
	h.plan = append(h.plan, t)
}

// run runs a task and says whether it is done.
func (h *home) run(t *Task) bool {
	switch t.Kind {
	case taskAlertLarge:
		h.o.Alert.Emit(h.c, t.Customer, &event.IdentityAlert{Kind: "large", Customer: t.Customer, Size: t.Number})
	case taskMerge, taskSplit:
		h.announce(t)
	case taskAssign:
		h.assign(t.Key, t.Customer, t.Assignment)
	case taskGreet:
		h.greet(t.Customer, t.Evidence)
	case taskPropose:
		h.proposeOnce(t.Key, t.Customer, t.Other)
	case taskClearIndex:
		return h.clearIndex(t.Key)
	case taskRelabel:
		h.relabel(t.Key, t.Customer)
	case taskStoreSummary:
		h.storeSummary(t.Summary)
	case taskIndex:
		h.indexMember(t.Key)
	case taskInvite:
		h.awaitLinked(t.Key, t.Other)
	case taskHandLinks:
		h.handLinks([]string{t.Key}, t.Other)
	case taskHandMember:
		h.handMembers([]string{t.Key}, t.Other, t.Last)
	case taskReply:
		h.reply(t.Key, t.Meeting, t.Meeting.Home)
	case taskUnlink:
		h.o.links.Delete(h.c, t.Key)
	case taskErase:
		h.erase(t.Key, state.Time(t.Number))
	case taskRemove:
		h.remove(t.Key, t.Other)
		h.large.Stale, h.large.Gone = true, h.gone
	case taskReact:
		h.react(t.Key, t.Fact)
	case taskEndPass:
		h.large.Earliest = h.c.LogTime() + state.Time(h.o.members.Count(h.c)+h.o.links.Count(h.c))*pausePerRow
	}
	return true
}

// runNextTask is false if there is none. Stored tasks are a stack, the next ones on top.
func (h *home) runNextTask() bool {
	if n := h.o.tasks.Count(h.c); len(h.plan) == 0 && n > 0 {
		row := hold.Number(uint64(n - 1))
		h.plan = slices.Clip(h.o.tasks.Stored(h.c, row).List)
		h.o.tasks.Delete(h.c, row)
	}
	if len(h.plan) == 0 {
		return false
	}
	if h.run(&h.plan[0]) {
		h.plan = h.plan[1:]
	}
	return true
}

// storePlan keeps the tasks that this call has not run.
func (h *home) storePlan() {
	for len(h.plan) > 0 {
		from := len(h.plan) - 1
		for size := h.plan[from].mostBytes(); from > 0; from-- {
			if size += h.plan[from-1].mostBytes(); size > state.MaxRowBytes/2 {
				break
			}
		}
		h.o.tasks.Set(h.c, hold.Number(uint64(h.o.tasks.Count(h.c))), Tasks{h.plan[from:]})
		h.plan = h.plan[:from]
	}
}

// mostBytes is about how much a task takes when it is stored; rows leave room for twice that.
func (t *Task) mostBytes() int {
	if t.Fact != nil {
		return state.MaxRowBytes
	}
	const fixed, summary, perTime = 80, 300, 10
	n, evidence := fixed+len(t.Key)+len(t.Customer)+len(t.Other), t.Evidence
	if t.Summary != nil {
		n, evidence = n+summary, t.Summary.Weakest
		for _, typ := range t.Summary.Traits.Types {
			n += len(typ.Type) + perTime*len(typ.Firsts)
		}
	}
	if evidence != nil {
		n += len(evidence.Source) + len(evidence.ID) + len(evidence.Rule)
	}
	return n
}
