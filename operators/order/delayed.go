package order

import "anabranch.dev/state"

// When Kafka is back after an outage, producers empty their buffers together, and an order may arrive before stock that was
// sent before it. So a delayed order or edit that lacks units puts its attempt off, once.

// Limit (retention): An order that arrived late and is short of stock, while it waits for stock events that may also be
// late. Late means that the order's record is 2 seconds to 1 hour behind log time (the cluster's clock).
// Beyond: The order is sourced from the stock that is then available. An order does not wait if competing orders took
// the stock in all of its reservation tries.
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
