package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/holdout"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Task is a change of bounded cost to one identifier, link or customer. A small home runs it
// at once; a large one can store it for a later step. [taskRunner.runTask] shows which fields each
// kind uses.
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
	Meeting    *event.HomeMerge    `v:"meeting"`
	Fact       *event.Fact         `v:"fact"`
}

// Assignment holds a member's new fields after its customer has changed.
type Assignment struct {
	Published  bool   `v:"told"`
	AliasOf    string `v:"into"`
	Version    int64  `v:"version"`
	Founder    bool   `v:"head"`
	Identified bool   `v:"identified"` // the customer has more than payment tokens

	HoldOuts *holdout.Change `v:"hold_outs" since:"feature.HoldOuts" rare:"true"`
}

// Tasks is a stored batch of tasks, in order.
type Tasks struct {
	List []Task `v:"list"`
}

// Kinds of tasks. They are stored: new ones go at the end.
const (
	taskAlertLarge = iota
	taskMerge
	taskSplit
	taskAssign
	taskPublish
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
	taskReviewBrands
	taskCopyWithdrawals
	taskReviewConsents
	taskKeepContested
	taskReassign
	taskExpire
	taskNoteSplit
	taskEndUnlinking
)

// mostBytes estimates a task's stored size; rows leave room for twice that.
func (t *Task) mostBytes() int {
	if t.Fact != nil {
		return state.MaxRowBytes
	}
	const fixed, summary, perTime, perStanding = 80, 300, 10, 60
	n, evidence := fixed+len(t.Key)+len(t.Customer)+len(t.Other), t.Evidence
	if t.Summary != nil {
		n, evidence = n+summary, t.Summary.Weakest
		for _, typ := range t.Summary.Traits.Types {
			n += len(typ.Type) + perTime*len(typ.Firsts)
		}
	}
	if a := t.Assignment; a != nil && a.HoldOuts != nil {
		n += len(a.HoldOuts.Former) + perStanding*len(a.HoldOuts.Merges)
	}
	if evidence != nil {
		n += len(evidence.Source) + len(evidence.ID) + len(evidence.Rule)
	}
	return n
}

// backlog is the work that a large home has yet to do: its tasks, and the members that have arrived
// but are not indexed (arrival.go). It only keeps that work; a [taskRunner] does it.
type backlog struct {
	*call

	tasks    operators.Table[Tasks]
	arrivals operators.Table[Arrival]

	plan []Task // of this call; they run before the stored ones
}

// planTask adds a task behind those of this call.
func (bl *backlog) planTask(t Task) { bl.plan = append(bl.plan, t) }

// planIndex plans to store a customer's summary, and to add some members to their index rows.
func (bl *backlog) planIndex(s *Summary, keys []string) {
	bl.planTask(Task{Kind: taskStoreSummary, Summary: s})
	for _, key := range keys {
		bl.planTask(Task{Kind: taskIndex, Key: key})
	}
}

func (bl *backlog) hasTasks() bool { return len(bl.plan) > 0 || bl.tasks.Count(bl.c) > 0 }

// inTransition reports whether unfinished work leaves the rows inconsistent.
func (bl *backlog) inTransition() bool {
	return bl.large != nil && (bl.large.Stale || bl.tasks.Count(bl.r) > 0 || bl.arrivals.Count(bl.r) > 0)
}

// isBusy reports whether messages must wait.
func (bl *backlog) isBusy() bool { return len(bl.plan) > 0 || bl.inTransition() }

// loadNextTask returns the next task, of which there must be one. It stays the next until endTask.
// Stored batches form a stack, with the next on top.
func (bl *backlog) loadNextTask() *Task {
	if len(bl.plan) == 0 {
		row := operators.RowNumber(uint64(bl.tasks.Count(bl.c) - 1))
		bl.plan = slices.Clip(bl.tasks.Stored(bl.c, row).List) // so that planning never appends to the row's list
		bl.tasks.Delete(bl.c, row)
	}
	return &bl.plan[0]
}

func (bl *backlog) endTask() { bl.plan = bl.plan[1:] }

// storePlan keeps the tasks that this call has not run.
func (bl *backlog) storePlan() {
	for len(bl.plan) > 0 {
		from := len(bl.plan) - 1
		for size := bl.plan[from].mostBytes(); from > 0; from-- {
			size += bl.plan[from-1].mostBytes()
			if size > state.MaxRowBytes/2 {
				break
			}
		}
		bl.tasks.Set(bl.c, operators.RowNumber(uint64(bl.tasks.Count(bl.c))), Tasks{bl.plan[from:]})
		bl.plan = bl.plan[:from]
	}
}
