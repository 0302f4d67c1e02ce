package core

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// This file is the part of [call] that implements [operators.Queuing].

var _ operators.Queuing = (*call)(nil)

func (c *call) EnqueueTimer(t *operators.TimerPort, id string, due state.Time, event state.Visitable) bool {
	if !c.inBlocks || !c.stage.Decl.Ordered || t.Clock != operators.EventClock || due <= max(c.Watermark(), 0) {
		return false
	}
	if c.countEffect(); len(id) > state.KeyLimitsAt(c.level).Timer {
		abortCall(operators.CodeKeyInvalid)
	}
	if event != nil {
		c.checkSize(event, false, state.MaxRowBytes, operators.CodeRowTooLarge)
	}
	e := c.addEffect(id, event)
	e.timer, e.number = t, uint64(due)
	return true
}

func (c *call) ReadTimerEvent(event state.Visitable) {
	if c.cfg.Codec.Decode(c.message.Payload.Raw, event) != nil {
		abortCall("payload_undecodable")
	}
}

func (c *call) HasTiedTimer() bool { return c.timers.pass != nil && c.timers.pass.tied }
