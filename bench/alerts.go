package bench

import (
	"encoding/json"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/event"
)

// alertTracker times and counts the alerts of one trigger in [Mix]: the event at a fixed
// position of every round, which should cause one alert.
type alertTracker struct {
	slot  int    // in the round
	from  int    // the first round in which the cluster knows enough to alert
	kind  string // the trigger, as alerts name it
	meter *latencyMeter
	seen  *deliveryCounter // alerts that have reached the output topic
}

func newAlertTracker(place, from int, kind string, warmups, rounds int) *alertTracker {
	return &alertTracker{slot: place, from: from, kind: kind, meter: newLatencyMeter(max(warmups, from), rounds),
		seen: newDeliveryCounter(rounds, func(int) int { return 1 })}
}

// setSchedule takes the schedule of all events of the mix.
func (c *alertTracker) setSchedule(s schedule) { c.meter.setSchedule(s.everyNth(perRound, c.slot)) }

// expectedAlerts counts the events that should cause an alert.
func (c *alertTracker) expectedAlerts() int { return max(0, len(c.seen.times)-c.from) }

// alert is the part of an alert's JSON that identifies its trigger.
type alert struct {
	Type    string   `json:"type"`
	Trigger string   `json:"trigger"`
	Causes  []string `json:"causes"`
	Level   int64    `json:"level"`
}

func readAlert(r *connectors.OutRecord) (a alert, err error) {
	err = json.Unmarshal(r.Value, &a)
	return a, err
}

// recordReplicated times an alert that has just been decided.
func (c *alertTracker) recordReplicated(e *event.ActionOffered) {
	if n, ok := c.findRound(e.Trigger, e.Level, e.Causes); ok {
		c.meter.recordDecision(n, time.Now())
	}
}

// recordDelivered counts an alert that has reached the output topic.
func (c *alertTracker) recordDelivered(a *alert) {
	if n, ok := c.findRound(a.Trigger, a.Level, a.Causes); ok {
		c.seen.mu.Lock()
		defer c.seen.mu.Unlock()
		c.seen.countLocked(n)
	}
}

// findRound returns the round that triggered an alert. It ignores escalations, which
// repeat an earlier alert.
func (c *alertTracker) findRound(trigger string, level int64, causes []string) (n int, ok bool) {
	if trigger != c.kind || level > 0 || len(causes) == 0 {
		return 0, false
	}
	digits, ours := strings.CutPrefix(causes[0], "m")
	event, err := strconv.Atoi(digits)
	n = event / perRound
	return n, ours && err == nil && event%perRound == c.slot && n >= c.from && n < len(c.seen.times)
}

// fillReport counts delivered, missing and doubled alerts and returns their latency.
func (c *alertTracker) fillReport(checks *Checks, m *MixTimes) Latency {
	c.meter.timeMissed(c.seen)
	m.Alerts += int64(c.seen.deliveredCount())
	m.Unanswered += int64(c.expectedAlerts() - c.seen.deliveredCount())
	var seen Checks
	c.seen.fillChecks(&seen)
	checks.Doubled += seen.Doubled // a missing alert counts as unanswered, not as lost
	return latencyOf(c.meter.latency)
}
