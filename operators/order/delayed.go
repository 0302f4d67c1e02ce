package order

import "anabranch.dev/state"

// When Kafka is back after an outage, producers empty their buffers together, and an order may arrive before stock that was
// sent before it. So a delayed order or edit that lacks units puts its attempt off, once.

// Limit (retention): How long an order that lacks units waits for stock, if its record was 2 seconds to an hour older than log time.
// Beyond: It is decided with the stock that has come. The wait adds no rounds, so an order that others have beaten in all three does not wait.
const delayedWait = 5 * state.Second

// postponeAttempt takes back an attempt that has no open claims. The step timer leads on to [saga.resumeAttempt].
func (sg *saga) postponeAttempt() {
	sg.rows.ForgetAnswers()
	sg.head.PostponeAttempt()
	sg.steps.Set(sg.c, timerStep, sg.c.LogTime()+delayedWait)
}

// resumeAttempt begins a postponed attempt again. Its rounds count on, since resources remember the claims of the earlier ones.
func (sg *saga) resumeAttempt() {
	round := sg.head.Round
	sg.head.EndDelay()
	sg.beginAttempt()
	sg.head.Round = round
}
