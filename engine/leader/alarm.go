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
	// Alarm (critical): The progress topic was deleted or truncated. See docs/operate/failures.md#lost-progress.
	codeProgressLost = "progress_lost"
	// Alarm (critical after 30 seconds): Kafka rejects a write, which blocks all of the group's output. The alarm
	// clears when the cause is fixed. See docs/operate/kafka.md#rejected-writes.
	codeDeliveryRefused = "delivery_refused"
	// Alarm (critical): Output to Kafka has stopped. The progress topic, which tracks delivered records, is unreadable
	// or inconsistent with the group's pending output. Or a record cannot be encoded. Or the brokers belong to another
	// Kafka cluster: see docs/operate/kafka-failover.md.
	codeDeliveryStopped = "delivery_stopped"
	// Alarm (critical): Another producer with the same transactional ids fenced the leader three times in a minute.
	codeDeliveryFenced = "delivery_fenced"
	// Alarm (critical): Records are pending and none was delivered for 30 seconds.
	codeDeliveryStalled = "delivery_stalled"
	// Alarm (not critical): `cluster pause` has stopped event processing. `--undo` resumes it. See
	// docs/operate/regrouping.md#the-pause.
	codePaused = "paused"
	// Alarm (critical beyond an hour): Log time (the cluster's clock) is over a minute ahead of the leader's clock. See
	// docs/operate/failures.md#a-wrong-clock.
	codeLogTimeAhead = "log_time_ahead"
	// Alarm (not critical): The leader's clock is over a minute ahead of log time (the cluster's clock). Log time has
	// not followed, because no event timestamp confirms that the leader's clock is right. See
	// docs/operate/failures.md#a-wrong-clock.
	codeLogTimeBehind = "log_time_behind"
	// Alarm (not critical): Another cluster with the same name wrote to Kafka in the last 15 to 30 seconds.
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
	case d.IsKafkaReplaced():
		critical(codeDeliveryStopped, "nothing is delivered: "+d.stopReason, "decisions are kept in the outbox; "+
			"if the change is intended, run: anabranch cluster switch-kafka --dry-run")
	case d.state == Stopped && d.watch.lost:
		critical(codeProgressLost, "nothing is delivered: "+d.stopReason,
			"decisions are kept in the outbox; run: anabranch cluster repair-progress")
	case d.state == Stopped:
		critical(codeDeliveryStopped, "nothing is delivered: "+d.stopReason,
			"fix the cause, then run 'anabranch cluster transfer GROUP' or restart the leader's node")
	case d.isRefused():
		// Rights flicker on managed brokers: that must not take the node out of a load balancer.
		r := d.refusal
		list = append(list, connectors.Alarm{Code: codeDeliveryRefused, Message: "nothing is delivered: " + r.cause.Error(),
			Action:   r.cause.Remedy + "; decisions are kept, and delivery resumes automatically",
			Critical: now-r.first > stuckLimit})
	case len(d.fences) == fenceLimit && now-d.fences[0] < alarmMemory:
		critical(codeDeliveryFenced, "another producer with the same transactional ids keeps fencing the leader",
			"stop the other cluster, which uses the same name on this Kafka or runs on a copy of this cluster's data")
	case d.stuckSince != 0 && now-d.stuckSince > stuckLimit:
		critical(codeDeliveryStalled, fmt.Sprintf("nothing was delivered for %s, %d records are waiting",
			formatSpan(now-d.stuckSince), len(d.queue)),
			"check the brokers and the network; delivery resumes when Kafka is back, so do not restart nodes")
	}
	if w := &d.watch; w.twin != "" {
		list = append(list, connectors.Alarm{Code: codeClusterNameShared,
			Message: "another cluster with the same name is writing to this Kafka; its id is " + w.twin,
			Action: "if both clusters use the same topics, consumers get decisions from both: " +
				"stop one cluster, or change its name and topics"})
	}
	return list
}

func (p *Proposer) clockAlarms(now state.Time) []connectors.Alarm {
	ahead := p.clock.peekTime(now) - now
	if p.replay || max(ahead, -ahead) <= maxStep {
		return nil
	}
	wall := now.Wall().UTC().Format(time.RFC3339)
	a := connectors.Alarm{Action: "if the leader's clock is wrong, correct it; otherwise run: " +
		"anabranch cluster accept-clock"}
	if ahead < 0 {
		a.Code = codeLogTimeBehind
		a.Message = fmt.Sprintf("the leader's clock says %s, %s ahead of log time; "+
			"log time catches up only when event timestamps confirm the clock", wall, formatSpan(-ahead))
	} else {
		a.Code, a.Critical = codeLogTimeAhead, ahead > aheadLimit
		a.Message = fmt.Sprintf("the leader's clock says %s, %s behind log time: events may be rejected as too old",
			wall, formatSpan(ahead))
	}
	return []connectors.Alarm{a}
}

func formatSpan(t state.Time) string {
	if t >= 2*state.Day {
		return fmt.Sprintf("%d days", (t+state.Day/2)/state.Day)
	}
	return (time.Duration(t/state.Second) * time.Second).String()
}
