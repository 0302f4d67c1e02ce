package leader

import (
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

const (
	stuckLimit  = 30 * state.Second // without a record delivered, while some wait
	alarmMemory = state.Minute      // how long fences count
	fenceLimit  = 3                 // fences within that time; a change of leader explains one or two
	aheadLimit  = state.Hour        // log time further ahead of the wall clock is critical
)

// Codes of alarms. They are a contract.
const (
	// Alarm (critical): The progress topic was deleted or shortened. See docs/operate/failures.md#lost-progress.
	codeProgressLost = "progress_lost"
	// Alarm (critical after 30 seconds): Kafka refuses a write, which holds back all outputs of the group. The alarm
	// ends by itself when the cause is fixed. See docs/operate/kafka.md#refused-writes.
	codeDeliveryRefused = "delivery_refused"
	// Alarm (critical): The progress topic contradicts the outbox or is unreadable, or a record cannot be encoded.
	codeDeliveryStopped = "delivery_stopped"
	// Alarm (critical): Another producer took the leader's transactional ids three times in a minute.
	codeDeliveryFenced = "delivery_fenced"
	// Alarm (critical): Records are pending and none was delivered for 30 seconds.
	codeDeliveryStalled = "delivery_stalled"
	// Alarm (not critical): Nothing is decided after `cluster pause`, until `--undo`. See
	// docs/operate/regrouping.md#the-pause.
	codePaused = "paused"
	// Alarm (critical beyond an hour): Log time is over a minute ahead of the leader's clock. See
	// docs/operate/failures.md#a-wrong-clock.
	codeLogTimeAhead = "log_time_ahead"
	// Alarm (not critical): The leader's clock is over a minute ahead of log time, and no event's timestamp confirms
	// its time. See docs/operate/failures.md#a-wrong-clock.
	codeLogTimeBehind = "log_time_behind"
	// Alarm (not critical): Another cluster of the same name delivered in the last 15 to 30 seconds.
	codeClusterNameShared = "cluster_name_shared"
)

// Alarms lists problems of delivery and of the clock that need a person, and a pause. It changes
// nothing.
func (t *Leadership) Alarms(now state.Time) []connectors.Alarm {
	return slices.Concat(t.Delivery.listAlarms(now), t.Proposer.clockAlarms(now), t.Proposer.pauseAlarms())
}

func (d *Delivery) listAlarms(now state.Time) (list []connectors.Alarm) {
	critical := func(code, message, action string) {
		list = append(list, connectors.Alarm{Code: code, Message: message, Action: action, Critical: true})
	}
	switch {
	case d.state == Stopped && d.watch.lost:
		critical(codeProgressLost, "nothing is delivered: "+d.stopReason, "decisions are kept and wait; run: anabranch cluster repair-progress")
	case d.state == Stopped:
		critical(codeDeliveryStopped, "nothing is delivered: "+d.stopReason, "mend that, then run 'anabranch cluster transfer GROUP', or restart the leading node")
	case d.isRefused():
		// Rights flicker on managed brokers: that must not take the node out of a load balancer.
		r := d.refusal
		list = append(list, connectors.Alarm{Code: codeDeliveryRefused, Message: "nothing is delivered: " + r.cause.Error(),
			Action: r.cause.Remedy + "; decisions are kept, and delivery goes on by itself", Critical: now-r.first > stuckLimit})
	case len(d.fences) == fenceLimit && now-d.fences[0] < alarmMemory:
		critical(codeDeliveryFenced, "another producer takes its transactional ids again and again",
			"stop the other cluster that has this name on this Kafka, or that runs on a copy of these data")
	case d.stuckSince != 0 && now-d.stuckSince > stuckLimit:
		critical(codeDeliveryStalled, fmt.Sprintf("nothing was delivered for %s, %d records wait", formatSpan(now-d.stuckSince), len(d.queue)),
			"look at the brokers, and at the way to them; records leave when Kafka is back, do not restart nodes")
	}
	if w := &d.watch; w.twin != "" {
		list = append(list, connectors.Alarm{Code: codeClusterNameShared, Message: "another cluster of this name delivers to this Kafka, with the id " + w.twin,
			Action: "if both use the same topics, consumers get the decisions of both: stop one, or give it other topics and another name"})
	}
	return list
}

func (p *Proposer) clockAlarms(now state.Time) []connectors.Alarm {
	ahead := p.clock.peekTime(now) - now
	if p.replay || max(ahead, -ahead) <= maxStep {
		return nil
	}
	wall := now.Wall().UTC().Format(time.RFC3339)
	a := connectors.Alarm{Action: "if that clock is wrong, put it right; if it is right, run: anabranch cluster accept-clock"}
	if ahead < 0 {
		a.Code = codeLogTimeBehind
		a.Message = fmt.Sprintf("the leader's clock says %s, %s after log time, which follows only when events confirm it", wall, formatSpan(-ahead))
	} else {
		a.Code, a.Critical = codeLogTimeAhead, ahead > aheadLimit
		a.Message = fmt.Sprintf("the leader's clock says %s, %s before log time: events may be refused as too old", wall, formatSpan(ahead))
	}
	return []connectors.Alarm{a}
}

func formatSpan(t state.Time) string {
	if t >= 2*state.Day {
		return fmt.Sprintf("%d days", (t+state.Day/2)/state.Day)
	}
	return (time.Duration(t/state.Second) * time.Second).String()
}
