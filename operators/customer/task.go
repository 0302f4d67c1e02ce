package customer

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/state"
)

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
