package core

import (
	"anabranch.dev/internal/lib/prefetch"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// warmer is the part that loads what the next events of a range will need into the processor's cache. In a backlog
// another goroutine has decoded them long ago, and other keys have displaced their rows. Waiting for each miss in turn
// would take a tenth of the time. It writes no row, and no other part reads it.
//
// Only the events of a [forecaster] are warmed. For an event that is cheap to apply, such as a tag read, finding
// its key twice would be a large part of its cost.
type warmer struct {
	*txn
	dispatcher *dispatcher
	router     *router

	cache    cellCache // nil if the store has none
	cells    []state.CellID
	onTarget func(*operators.OutPort, string) // addTargetCells, which would be allocated for each use

	stage      *topology.Stage // of the last event
	forecaster forecaster      // its operator, or nil
}

// cellCache is a store that takes a hint of the cells that will be opened next.
type cellCache interface{ Warm([]state.CellID) }

// forecaster is an operator that can tell from an outside event to which keys it will probably send messages.
// A wrong forecast costs only time. The event is unchecked and the call is no part of an operator call, so
// like an input's key function it must return for every event: a panic would not become a dead letter.
type forecaster interface {
	ForecastKeys(event state.Visitable, name func(out *operators.OutPort, key string))
}

const (
	warmedEvents      = 16  // at a time; their rows must stay in the cache until the last is applied
	leastWarmedEvents = 4   // with fewer, too few misses would overlap
	payloadBytes      = 192 // of an order
)

func newWarmer(t *txn, d *dispatcher) *warmer {
	w := &warmer{txn: t, dispatcher: d, router: d.router}
	w.cache, _ = t.store.(cellCache)
	w.onTarget = w.addTargetCells
	return w
}

// warmEvents prepares the first warmedEvents of a range's remaining events, and loads the payloads of the next ones.
func (w *warmer) warmEvents(events []operators.Event) {
	if w.cache == nil || len(events) < leastWarmedEvents || !w.findForecaster(&events[0]) {
		return
	}
	for i := warmedEvents; i < min(len(events), 2*warmedEvents); i++ {
		prefetch.Pointee(events[i].Payload.Value, payloadBytes)
		prefetch.Text(events[i].ID) // the other strings of a record follow it
	}
	for i := range min(len(events), warmedEvents) {
		w.addEventCells(&events[i])
	}
	w.cache.Warm(w.cells)
	clear(w.cells)
	w.cells = w.cells[:0]
}

// findForecaster selects an event's stage, and reports whether its operator is a [forecaster].
func (w *warmer) findForecaster(e *operators.Event) bool {
	input := w.dispatcher.findInputOf(e.Type)
	if input == nil {
		return false
	}
	if w.stage == nil || w.stage.Name != input.Port.Stage {
		w.stage = w.cfg.Plan.Stage(input.Port.Stage)
		w.forecaster, _ = w.stage.Operator.(forecaster)
	}
	return w.forecaster != nil
}

// addEventCells lists an event's own cell and those that its operator forecasts.
func (w *warmer) addEventCells(e *operators.Event) {
	if !w.findForecaster(e) {
		return
	}
	r, code := w.dispatcher.resolveEvent(e, true)
	if code != "" {
		return
	}
	w.cells = append(w.cells, state.CellID{Shard: w.cfg.shardOf(r.key, r.input.Together), Stage: w.stage.ID, Key: r.key})
	w.forecaster.ForecastKeys(r.value, w.onTarget)
}

func (w *warmer) addTargetCells(out *operators.OutPort, key string) {
	for _, to := range w.router.routeOf(out).targets {
		shard := w.cfg.shardOf(key, to.stage.Together)
		w.cells = append(w.cells, state.CellID{Shard: shard, Stage: to.stage.ID, Key: key})
	}
}
