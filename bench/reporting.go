package bench

import (
	"context"
	"fmt"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/report"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// This file lets [Decide] run beside a report over many customers.

// ReportTimes says how long the reports took that ran beside the load.
type ReportTimes struct {
	Measure   string    `json:"measure"`
	Customers int       `json:"customers"` // loaded first; the orders add more
	Seconds   []float64 `json:"seconds"`   // of each report that ended during the load
	// LastPercent is how far the next one was when the load ended.
	LastPercent int `json:"last_percent"`
	// The latencies of decisions.
	During  Latency `json:"during"`
	Between Latency `json:"between"`

	during, between *hdrhistogram.Histogram
}

// loadCustomers gives each customer three or four identifiers, a consent, three clicks and a till sale. It also declares three segments.
func (r *decideRun) loadCustomers(ctx context.Context) error {
	n, w := r.cfg.Profiles, r.cfg.Workload
	if n == 0 {
		return nil
	}
	people := &customersRun{memoryRun: r.memoryRun, population: population{customers: n, skus: w.SKUs}}
	for _, phase := range []struct {
		what, topic string
		events      int
		event       func(i int) []byte
	}{
		{"products", retail.TopicReference, w.SKUs, func(i int) []byte {
			return fmt.Appendf(beginEvent(skuName(i), "product"), `"sku":"%s","brand":"brand-%d","category":"category-%d"}`, skuName(i), i%7, i%20)
		}},
		{"customers", retail.TopicIdentities, n, people.loginEvent},
		{"consents", retail.TopicIdentities, n, func(i int) []byte {
			return fmt.Appendf(beginEvent(fmt.Sprint("consent-", i), "consent.changed"), `"identifiers":[{"type":"loyalty","value":"l%d"}],"purpose":"marketing","granted":%t}`, i, i%3 > 0)
		}},
		{"clicks", retail.TopicClicks, 3 * n, func(i int) []byte { return people.clickEvent(fmt.Sprint("click-", i), i/3, i) }},
		{"sales", retail.TopicSales, n, func(i int) []byte {
			return fmt.Appendf(beginEvent(fmt.Sprint("sale-", i), "sale.completed"), `"receipt":"r%[1]d","channel":"own_store","location":"%[2]s","currency":"EUR",`+
				`"customer":[{"type":"loyalty","value":"l%[1]d"}],"lines":[{"line":1,"sku":"%[3]s","quantity":1,"unit_price":"9.99"}]}`, i, locationName(i%w.Locations), skuName(hashInt(i)%w.SKUs))
		}},
	} {
		if err := people.measurePhase(ctx, phase.what, new(Pace), phase.topic, phase.events, phase.event); err != nil {
			return err
		}
	}
	return r.publishPolicy(ctx, &event.PolicyPublished{Name: "segments", Segments: &event.SegmentsPolicy{ReviewEvery: state.Day, Declared: []event.Segment{
		{Segment: "lapsed", When: "customer.purchases > 0 && customer.days_since_purchase >= 90"},
		{Segment: "buyers", When: "customer.purchases > 0", Purpose: event.PurposeMarketing},
		{Segment: "gold", When: "customer.tier == 'gold'"},
	}}})
}

// startReports has reports run on the leader until stop is called. Each is followed by a pause of its own length, so
// that one run compares decisions with and without a report.
func (r *decideRun) startReports(ctx context.Context, into *Report) (stop func() error) {
	if r.cfg.Measure == "" {
		return func() error { return nil }
	}
	into.Reports = &ReportTimes{Measure: r.cfg.Measure, Customers: r.cfg.Profiles, during: newHistogram(), between: newHistogram()}
	return startTask(ctx, func(ctx context.Context) error { return r.repeatReport(ctx, into.Reports) })
}

func (r *decideRun) repeatReport(ctx context.Context, times *ReportTimes) error {
	for {
		began, node := time.Now(), leaderOf(r.cluster)
		r.meter.phase.Store(times.during)
		_, err := report.Compute(ctx, report.Source{Plan: node.Plan, Viewer: node}, report.Question{Measure: times.Measure, Consistency: connectors.Linearizable},
			func(done, shards int) { times.LastPercent = 100 * done / shards })
		switch {
		case ctx.Err() != nil:
			return nil
		case err != nil:
			return fmt.Errorf("report %s: %w", times.Measure, err)
		}
		times.Seconds = append(times.Seconds, round3(time.Since(began).Seconds()))
		times.LastPercent = 0
		r.meter.phase.Store(times.between)
		if !wait.Sleep(ctx, time.Since(began)) {
			return nil
		}
	}
}
