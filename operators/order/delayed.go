package order

import "anabranch.dev/state"

// When Kafka is back after an outage, producers empty their buffers together, and an order may arrive before stock that was
// sent before it. So a delayed order that lacks units puts its first attempt off, once.

// Limit (retention): How long an order that lacks units waits for stock, if its record was 2 seconds to an hour older than log time.
// Beyond: It is decided with the stock that has come.
const delayedWait = 5 * state.Second

// postponeAttempt takes back a first attempt that has claimed nothing yet. The step timer begins it again.
func (sg *saga) postponeAttempt() {
	sg.rows.forgetAnswers()
	sg.head.State, sg.head.Attempt, sg.head.Pending = Starting, 0, 0
	sg.head.editExtras().IsDelayed = false
	sg.stepTimer.Set(sg.c, timerStep, sg.c.LogTime()+delayedWait)
}

func (h *Head) isPostponed() bool { return h.State == Starting && h.Attempt == 0 }
