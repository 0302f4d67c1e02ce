package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// Mix measures the whole topology under a fixed mix of all streams; see [mixGenerator].
func Mix(ctx context.Context, cfg Config, progress io.Writer) (*Report, error) {
	cfg.setDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	r := newMixRun(cfg, progress)
	report, err := r.run(ctx, "mix", r.recordReplicated, r.measureMix)
	if err == nil {
		r.fillReport(report)
	}
	return report, err
}

// MixTimes holds the results specific to [Mix]. The latency of orders is in [Report].
type MixTimes struct {
	Events map[string]int64 `json:"events"` // offered by stream, warm-up included
	// ClickToAlert and PingToAlert run from when the trigger is due until the alert is replicated.
	ClickToAlert Latency `json:"click_to_alert_us"`
	PingToAlert  Latency `json:"ping_to_alert_us"`
	Alerts       int64   `json:"alerts"`
	// Unanswered counts clicks and pings without the expected alert. Under overload a
	// visitor can arrive before their identity is linked.
	Unanswered  int64 `json:"unanswered"`
	DeadLetters int64 `json:"dead_letters"`
	// CPUPerEvent is per replica and excludes the load generator.
	CPUPerEvent float64 `json:"cpu_us_per_event_and_replica"`
}

// mixRun is the state of one [Mix] run.
type mixRun struct {
	*memoryRun
	events, warmups int // whole rounds
	load            *mixGenerator
	offered         map[string]int64
	applied         time.Time // when the last event was applied

	decided     *deliveryCounter
	orders      *latencyMeter
	clicks      *alertTracker
	pings       *alertTracker
	deadLetters int64 // includes unreadable alerts; under the mutex of memoryKafka
}

func newMixRun(cfg Config, progress io.Writer) *mixRun {
	rounds, warm := cfg.totalEvents()/perRound, cfg.warmupEvents()/perRound
	each := perRound / perOrder
	r := &mixRun{memoryRun: newMemoryRun(cfg, progress, retail.TopicReference, retail.TopicStock, retail.TopicSales, retail.TopicClicks,
		retail.TopicBeacons, retail.TopicRFID, retail.TopicIdentities, retail.TopicInteractions),
		events: rounds * perRound, warmups: warm * perRound, offered: map[string]int64{},
		decided: newDeliveryCounter(rounds*each, cfg.tamper), orders: newLatencyMeter(warm*each, rounds*each),
		clicks: newAlertTracker(cartSlot, 0, "cart.added", warm, rounds),
		pings:  newAlertTracker(arrivalSlot, firstAlertRound(cfg.Rate), event.FactVisitStarted, warm, rounds)}
	names := retail.DefaultTopics()
	r.kafka.delivered = func(out *connectors.OutRecord) {
		switch out.Topic {
		case names[retail.TopicAllocations]:
			r.decided.recordDecision(out)
		case names[retail.TopicAlerts]:
			r.recordAlert(out)
		case names[retail.TopicDeadLetters]:
			r.deadLetters++
		}
	}
	return r
}

func (r *mixRun) recordReplicated(rec *operators.Record) {
	r.orders.recordReplicated(rec)
	if offer, ok := rec.Payload.Value.(*event.ActionOffered); ok {
		r.clicks.recordReplicated(offer)
		r.pings.recordReplicated(offer)
	}
}

func (r *mixRun) recordAlert(out *connectors.OutRecord) {
	if a, err := readAlert(out); err != nil {
		r.deadLetters++
	} else if a.Type == "action.offered" {
		r.clicks.recordDelivered(&a)
		r.pings.recordDelivered(&a)
	}
}

// measureMix offers the load and waits until all of it is applied and decided.
func (r *mixRun) measureMix(ctx context.Context, report *Report) error {
	if err := r.loadFixtures(ctx); err != nil {
		return err
	}
	s := r.generateEvents()
	if _, err := fmt.Fprintf(r.progress, "offering %g events/s for %v after a warm-up of %v\n", r.cfg.Rate, r.cfg.Duration, r.cfg.Warmup); err != nil {
		return err
	}
	r.orders.setSchedule(s.everyNth(perOrder, 0))
	r.clicks.setSchedule(s)
	r.pings.setSchedule(s)
	if _, err := s.offerEvents(ctx, 0, r.warmups, r.publishEvents); err != nil {
		return err
	}
	m := startUsageMeter(r.cluster, r.leaderships.Load())
	busy, err := s.offerEvents(ctx, r.warmups, r.events, r.publishEvents)
	if err != nil {
		return err
	}
	if err := r.awaitApplied(ctx); err != nil {
		return err
	}
	m.fillReport(report, busy, r.leaderships.Load())
	return r.cfg.awaitCount(ctx, r.clicks.expectedAlerts()+r.pings.expectedAlerts(), func() int { return r.clicks.seen.deliveredCount() + r.pings.seen.deliveredCount() })
}

// cartRule answers a click at once. The default policy waits until the customer stops browsing.
var cartRule = event.ActionRule{Rule: "wanted_now", Action: "help_to_decide", Purpose: event.PurposeService, On: []string{"cart.added"},
	About: event.AboutTrigger, Suits: "stock.here + stock.elsewhere > 0", To: event.ToAgent, Once: event.OncePerTrigger,
	Valid: state.Hour, Propensity: state.One / 2, Context: state.One, Lever: state.One, Say: "has put it into the cart"}

// newActionPolicy returns the default action policy with cartRule added.
func newActionPolicy() *event.PolicyPublished {
	p := *policy.Default(policy.NameActions).Actions
	p.Rules = append([]event.ActionRule{cartRule}, p.Rules...)
	return &event.PolicyPublished{Name: policy.NameActions, Actions: &p}
}

// loadFixtures loads reference data, stock and the action policy.
func (r *mixRun) loadFixtures(ctx context.Context) error {
	around, err := newMixGenerator(r.cfg.Workload, schedule{rate: r.cfg.Rate, began: r.shop.began}).fixtureRecords()
	if err != nil {
		return err
	}
	for _, e := range around {
		r.partitionOf(retail.TopicReference, 0).addRecord(e.value)
	}
	return r.openShop(ctx, newActionPolicy())
}

// generateEvents generates all events and returns a schedule that starts soon afterwards.
func (r *mixRun) generateEvents() schedule {
	const each = 4 * time.Microsecond // usually enough to generate one
	s := schedule{rate: r.cfg.Rate, began: time.Now().Add(time.Duration(r.events) * each)}
	r.load = newMixGenerator(r.cfg.Workload, s)
	for n := range r.events {
		stream, value := r.load.eventAt(n)
		r.scheduleEvent(stream, n/perRound, value)
		r.offered[stream]++
	}
	s.began = laterOf(s.began, time.Now())
	return s
}

// awaitApplied waits until every event is applied and every order decided.
func (r *mixRun) awaitApplied(ctx context.Context) (fault error) {
	arrived, inputs := 0, localInputs(r.cluster)
	for _, p := range r.kafka.partitions {
		arrived += len(p.ends)
	}
	err := r.cfg.awaitCount(ctx, arrived, func() (applied int) {
		var list []inputPosition
		list, fault = inputs(ctx)
		for _, in := range list {
			applied += int(in.Next)
		}
		return applied
	})
	r.applied = time.Now()
	return errors.Join(fault, err, r.cfg.awaitCount(ctx, len(r.decided.times), r.decided.deliveredCount))
}

func (r *mixRun) fillReport(report *Report) {
	r.decided.fillChecks(&report.Checks)
	r.orders.timeMissed(r.decided)
	r.orders.fillReport(report)
	r.decided.fillOutcomes(report, r.orders.schedule.Load().began)
	m := &MixTimes{Events: r.offered, DeadLetters: r.deadLetters}
	m.ClickToAlert, m.PingToAlert = r.clicks.fillReport(&report.Checks, m), r.pings.fillReport(&report.Checks, m)

	measured := r.events - r.warmups
	report.Events, report.Mix = int64(measured), m
	if took := r.applied.Sub(r.load.dueAt(r.warmups)).Seconds(); took > 0 {
		report.AchievedPerSecond = round3(float64(measured) / took)
	}
	m.CPUPerEvent = round3((report.CPUSeconds - report.GeneratorCPUSeconds) * 1e6 / float64(measured*r.cfg.Nodes))
}
