package core

import (
	"strings"

	"anabranch.dev/engine/core/internal/duetime"
	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// call is the [operators.Context] of a handler; the interfaces document its exported methods.
// It enforces the limits of a call, writes the rows and timers of the handler's cell, and
// buffers all else as effects for [invoker]. It is reused, so a call allocates nothing.
type call struct {
	cellReader
	watermarks *watermarks
	timers     *timers
	decisions  *decisions
	conflater  *conflater
	erasures   *erasures
	router     *router

	callee     *call // context of a direct request; nil in the callee itself
	caller     *call // set in the callee, as are the next two
	answerPort *operators.OutPort
	answer     state.Visitable

	effects   *[]effect // shared by caller and callee
	scratches map[state.StageID]*any
	recent    [256]recentScratch // by the stage's id; cheaper than the map
	sizer     sizeBound

	// runHandler resets the rest.
	stage       *topology.Stage
	message     *Message
	firstEffect int // those before it are the caller's, and stay if this call fails
	effectCount int
	watermark   state.Time // computed on first use
	minLifetime state.Time // of the rows set, 0 if none expires
}

var (
	_ operators.Context      = (*call)(nil)
	_ operators.Asker        = (*call)(nil)
	_ operators.Engine       = (*call)(nil)
	_ operators.Numbering    = (*call)(nil)
	_ operators.AskShortcuts = (*call)(nil)
	_ operators.RowShortcuts = (*call)(nil)
)

const (
	// Limit (operators): Effects, such as messages and timers, per handler call.
	// Beyond (refusal): The message fails with `too_many_emits`.
	maxEffects = 8192
	// Limit (operators): Length of a chain of internal messages, each causing the next.
	// Beyond (refusal): The message fails with `too_deep`.
	maxDepth      = 32
	envelopeBytes = 4096 // reserved in an outbox row for all but the payload
)

func newCall(t *txn, w *watermarks, timers *timers, d *decisions, cf *conflater, e *erasures, b *broadcasts, r *router) *call {
	c := call{cellReader: cellReader{txn: t, broadcasts: b}, watermarks: w, timers: timers, decisions: d, conflater: cf,
		erasures: e, router: r, effects: new([]effect), scratches: map[state.StageID]*any{}}
	for _, s := range t.cfg.Plan.Stages {
		c.scratches[s.ID] = new(any)
	}
	c.callee = new(c)
	c.callee.caller = &c
	return &c
}

// runHandler runs handler for a cell, and takes back its writes and effects if it fails.
// After a success the caller must call saveMeta.
func (c *call) runHandler(stage *topology.Stage, shard state.Shard, key string, m *Message, handler func(*call) error) error {
	savepoint, effects, edits := c.store.Savepoint(), len(*c.effects), len(c.timers.saver.IndexEdits)
	c.firstEffect = effects
	c.meter.CountCall()
	c.id = state.CellID{Shard: shard, Stage: stage.ID, Key: key}
	c.cell = c.store.Cell(c.id)
	c.meta.SwitchTo(c.id, c.cell)
	c.meta.IsStaggered = c.staggersExpiries
	c.stage, c.message, c.effectCount, c.watermark, c.minLifetime = stage, m, 0, 0, 0
	err := c.catchPanic(handler)
	c.meter.CountRows(c.effectCount)
	if err != nil {
		if !planted.Is("core: failed call keeps its rows") {
			c.store.Rollback(savepoint)
		}
		*c.effects, c.timers.saver.IndexEdits = (*c.effects)[:effects], c.timers.saver.IndexEdits[:edits]
		return err
	}
	switch {
	case c.minLifetime == 0:
	case m.Cause.Source == operators.ImportSource && operators.IsImport(c):
		c.meta.ScatterExpiry(c.logTime+c.minLifetime, c.minLifetime)
	default:
		c.meta.ScheduleExpiry(c.logTime+c.minLifetime, c.minLifetime)
	}
	return nil
}

func (c *call) saveMeta() { c.timers.saveMeta(&c.meta) }

// catchPanic turns a handler's panic into an error. Store faults and halts unwind further.
func (c *call) catchPanic(handler func(*call) error) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case *state.Fault, *haltSignal:
			panic(r)
		case *abortSignal:
			err = &operators.Rejection{Code: r.code, Text: c.stage.Name}
		default:
			err = operators.Rejectf(operators.CodeOperatorPanic, "%s: panic", c.stage.Name)
		}
	}()
	return handler(c)
}

// abortSignal is the panic with which a context method fails the call.
type abortSignal struct{ code string }

func abortCall(code string) { panic(&abortSignal{code}) }

func (c *call) isCallee() bool { return c.callee == nil }

func (c *call) countEffect() {
	c.effectCount++
	if c.effectCount > maxEffects {
		c.checkRaisedEffects()
	}
}

// addEffect returns a new effect, to be completed in place. The caller must count it.
func (c *call) addEffect(key string, payload state.Visitable) *effect {
	*c.effects = append(*c.effects, effect{})
	e := &(*c.effects)[len(*c.effects)-1]
	e.from, e.key, e.payload = c.id, key, payload
	return e
}

func (c *call) EventTime() state.Time  { return c.message.Time }
func (c *call) Cause() operators.Cause { return c.message.Cause }

func (c *call) Change() *operators.Change { return c.message.Change }
func (c *call) IsDelayed() bool           { return c.message.IsDelayed }
func (c *call) IsRepeatedErasure() bool   { return c.repeatsErasures }
func (c *call) QueryScratch() *any        { return new(any) }

func (c *call) Release(h *operators.Held) {
	c.countEffect()
	c.addEffect("", h)
}

func (c *call) Watermark() state.Time {
	if !c.stage.HasClock() {
		panic("the stage has not declared that it reads its watermark")
	}
	if c.stage.Decl.Ordered {
		return c.watermarks.byStage[c.stage].reached
	}
	if c.watermark == 0 {
		c.watermark = c.watermarks.stageTime(c.stage)
	}
	return c.watermark
}

func (c *call) Request() string {
	if c.isCallee() {
		return ""
	}
	return c.message.Request
}

func (c *call) Scratch() *any {
	recent := &c.recent[uint8(c.stage.ID)]
	if recent.stage != c.stage {
		*recent = recentScratch{c.stage, c.scratches[c.stage.ID]}
	}
	return recent.slot
}

type recentScratch struct {
	stage *topology.Stage
	slot  *any
}

func (c *call) SetRow(t *state.Table, row string, value state.Visitable) {
	c.checkOwnTable(t)
	switch {
	case len(row) > state.KeyLimitsAt(c.level).Row:
		abortCall(operators.CodeRowTooLarge)
	case t.Piecemeal && c.meta.HasRow(t, row): // counting would read the table from disk
	case t.Inline && c.meta.HasInlineRow(t, row): // replacing a row needs no count
	case t.MaxRows > 0 && c.CountRows(t) >= t.MaxRows && !c.meta.HasRow(t, row):
		c.checkRaisedLimit(operators.CodeTooManyRows, t, c.CountRows(t)+1)
	}
	size := c.boundSize(value, t.Sized, t.MaxBytes)
	if size > t.MaxBytes {
		c.checkRaisedLimit(operators.CodeRowTooLarge, t, size)
	}
	c.meter.CountRows(1)
	c.meter.CountBytes(size)
	var expires state.Time
	if t.Lifetime > 0 {
		expires, c.minLifetime = c.logTime+t.Lifetime, duetime.Earlier(c.minLifetime, t.Lifetime)
	}
	if t.Inline && c.inBlocks {
		// Size is only a bound, which another build may estimate otherwise.
		large := size > keymeta.MaxInlineBytes && !t.Main && c.codec.Size(c.level, value) > keymeta.MaxInlineBytes
		stored := c.meta.SetInline(t, row, value, expires, large)
		if stored {
			return
		}
	}
	c.cell.Set(t, row, value, expires)
}

func (c *call) DeleteRow(t *state.Table, row string) {
	c.checkOwnTable(t)
	c.meter.CountRows(1)
	if c.meta.HasInlineRow(t, row) {
		c.meta.DeleteInline(t)
	} else {
		c.cell.Delete(t, row)
	}
}

func (c *call) Emit(out *operators.OutPort, key string, event state.Visitable) string {
	if c.isDirectAnswer(out, key) {
		c.countEffect()
		c.answer = event
		return ""
	}
	e := c.addEvent(out, key, event)
	if e == nil || e.route.sink == nil || e.route.sink.Conflated {
		return ""
	}
	e.number, e.decisionID = c.decisions.numberRecord(&c.meta, c.stage.Name, e.route.sink.Topic, key)
	return e.decisionID
}

func (c *call) EmitNumbered(out *operators.OutPort, key string, event state.Visitable, last uint64) (number uint64) {
	if c.level < feature.ShelfNumbers { // a waiting record would be stored without its number
		panic("EmitNumbered below its feature level")
	}
	e := c.addEvent(out, key, event)
	if e == nil || e.route.sink == nil {
		return last
	}
	e.number = last + 1
	if !e.route.sink.Conflated {
		e.decisionID = c.decisions.formatID(c.id.Shard, c.stage.Name, e.route.sink.Topic, key, e.number)
	} else if c.conflater.mayReplace(c.id.Shard, out, key, last) {
		e.number = last
	}
	return e.number
}

// addEvent returns the effect of an emitted event, or nil if its port is closed.
func (c *call) addEvent(out *operators.OutPort, key string, event state.Visitable) *effect {
	via, depth := c.router.routeOf(out), c.message.Depth
	if via.closed {
		return nil
	}
	if !isValidKey(key, c.level) {
		abortCall(operators.CodeKeyInvalid)
	}
	if via.addsDepth {
		depth++
	}
	if depth > maxDepth {
		abortCall(operators.CodeTooDeep)
	}
	e := c.addEffect(key, event)
	e.route, e.depth = via, depth
	if via.sink != nil {
		limit := state.MaxOutboxBytes - envelopeBytes - max(0, len(key)-state.MaxKeyBytes)
		e.maxBytes = uint64(c.checkSize(event, via.sized, limit, operators.CodeRecordTooLarge))
		c.meter.CountBytes(int(e.maxBytes))
	}
	c.countEffect()
	return e
}

func (c *call) Publish(p *operators.PublicationPort, row string, value state.Visitable) {
	if c.level < p.Since {
		return
	}
	if len(row) > state.KeyLimitsAt(c.level).Row {
		abortCall(operators.CodeRowTooLarge)
	}
	if value != nil {
		c.meter.CountBytes(c.checkSize(value, p.Table.Sized, state.MaxRowBytes, operators.CodeRowTooLarge))
	}
	c.countEffect()
	c.addEffect(row, value).table = p.Table
}

func (c *call) Answer(request, decisionID string) {
	if request == "" {
		return
	}
	if c.isCallee() {
		// An answer changes the cell's Meta, and a callee's is saved before effects are applied.
		// Failing makes Ask send the request as a message.
		abortCall(operators.CodeOperatorPanic)
	}
	c.countEffect()
	c.addEffect(request, nil).decisionID = decisionID
}

func (c *call) SetTimer(t *operators.TimerPort, id string, due state.Time) {
	c.countEffect()
	if len(id) > state.KeyLimitsAt(c.level).Timer {
		abortCall(operators.CodeKeyInvalid)
	}
	c.timers.setTimer(&c.meta, t, id, due, c.message)
}

func (c *call) ClearTimer(t *operators.TimerPort, id string) { c.timers.clearTimer(&c.meta, t, id) }

func (c *call) RestoreCause(cause operators.Cause) {
	if cause.Topic != c.message.Cause.Topic {
		c.message.TopicID = ""
	}
	c.message.Cause = cause
}

func (c *call) SetErasing(unfinished bool) {
	c.erasures.setUnfinished(c.id.Shard, c.stage.Name, c.id.Key, unfinished)
	if !unfinished {
		c.countEffect()
		c.addEffect("", nil).table = tabErased
	}
}

func (c *call) CountShards() int {
	_, count := c.cfg.Sharding().Range(c.stage.Together)
	return count
}

func (c *call) ListKeys(stage, from string, limit int) []string {
	listed := c.cfg.Plan.Stage(stage)
	if listed.Together != c.stage.Together {
		panic("keys of a stage in other shards: name both stages to topology.Together, or neither")
	}
	keys := c.store.(state.KeyLister).Keys(c.id.Shard, listed.ID, from, limit)
	c.meter.CountRows(len(keys))
	return keys
}

func (c *call) checkOwnTable(t *state.Table) {
	if t.Stage != c.stage.Name {
		panic("table of another stage")
	}
}

// checkSize is boundSize, but aborts the call with code if the size exceeds limit.
func (c *call) checkSize(v state.Visitable, sized bool, limit int, code string) int {
	size := c.boundSize(v, sized, limit)
	if size > limit {
		abortCall(code)
	}
	return size
}

// boundSize returns an upper bound of v's stored size, trying the cheapest estimate first. A result above limit is exact.
func (c *call) boundSize(v state.Visitable, sized bool, limit int) int {
	if sized {
		if size := v.(operators.Sized).MostBytes(); size <= limit {
			return size
		}
	}
	level := c.level
	if planted.Is("core: sizes as the build would write") {
		level = uint8(c.cfg.Knows)
	}
	if size := c.sizer.measureValue(level, v); size <= limit {
		return size
	}
	return c.codec.Size(level, v)
}

func isValidKey(key string, level uint8) bool {
	return key != "" && len(key) <= state.KeyLimitsAt(level).Key && strings.IndexByte(key, 0) < 0
}
