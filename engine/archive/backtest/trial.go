package backtest

import (
	"cmp"
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Trial is one way in which the period might have gone.
type Trial struct {
	Name string
	Plan *topology.Plan // its own, so that the handlers of its ports can be wrapped
	// Events are applied at their times, or when the period begins if that is later. Each needs a type and the value
	// of its payload, and its key's group must be replayed. One that is refused ends the backtest.
	Events   []operators.Event
	Override Override // or nil

	agenda       agenda
	hasScheduled bool
	further      map[[2]string]bool // the sources and ids of Events
}

// Override replaces rows of broadcast tables, such as a policy.
type Override interface {
	// ListWarmUpRows returns what a group lacks for the warm-up. It is asked at its start, and after each of its entries.
	ListWarmUpRows(group *core.Core) ([]Row, error)
	// ListRows returns what a group gets when the period begins.
	ListRows(group *core.Core) ([]Row, error)
	// DropBroadcast is asked in the period, at least once for each row that comes from another group.
	DropBroadcast(table state.TableID, key string, value state.Nested) (isDropped bool)
}

// Row is a row of a broadcast table. Without a value it is deleted.
type Row struct {
	Table *state.Table
	Key   string
	Value state.Visitable
}

// EventSource is the source of those [Trial.Events] that name none.
const EventSource = "backtest"

// Schedule has an event applied as a command at its time, or after the current entry if that is later. A handler may call it.
// The event needs a source and an id of its own. If it fails, it becomes a dead letter.
func (t *Trial) Schedule(e operators.Event) {
	t.hasScheduled = true
	t.agenda.addTask(task{due: e.Time, event: &e})
}

// IsFurther reports whether a cause is one of [Trial.Events].
func (t *Trial) IsFurther(c operators.Cause) bool { return t.further[[2]string{c.Source, c.ID}] }

func (t *Trial) checkEvents(to state.Time) error {
	for i, e := range t.Events {
		input := t.Plan.Input(e.Type)
		switch {
		case e.Reject != nil:
			return refuseEvent(i+1, &e, e.Reject.Code)
		case input == nil || e.Payload.Value == nil:
			return refuseEvent(i+1, &e, operators.CodeUnknownType)
		case to != 0 && e.Time >= to:
			return refuseEvent(i+1, &e, fmt.Sprintf("its time %s is after the period", e.Time))
		case input.Screener == nil:
			continue
		}
		if rejection := input.Screener.ScreenInput(e.Payload.Value); rejection != nil {
			return refuseEvent(i+1, &e, rejection.Error())
		}
	}
	return nil
}

func refuseEvent(number int, e *operators.Event, cause string) error {
	return Refusef("additional event %d (%s) was rejected: %s", number, e.Type, cause)
}

// fillAgenda plans the warm-up, the period and the further events.
func (t *Trial) fillAgenda(start, from state.Time) {
	if start < from {
		t.agenda.addTask(task{due: start, phase: phaseWarmUp})
	}
	t.agenda.addTask(task{due: from, phase: phasePeriod})
	t.further = map[[2]string]bool{}
	for i, e := range t.Events {
		e.Source = cmp.Or(e.Source, EventSource)
		e.ID = cmp.Or(e.ID, fmt.Sprintf("further-%d", i+1))
		t.further[[2]string{e.Source, e.ID}] = true
		e.Time = max(e.Time, from)
		t.agenda.addTask(task{due: e.Time, event: &e, further: i + 1})
	}
}
