// Package storytest gives the tests of an operator their part of the shipped topology, and defines the
// vocabulary of the stories in topology/retail/testdata/stories. Package retail runs those on cores in memory,
// and cmd/anabranch/acceptance on processes through Kafka.
//
// It imports no feature, so a test links only those that it names. Start at [BuildPlan].
package storytest

import (
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/outline"
)

// BuildPlan returns some features of the shipped topology, with those that they build on; see [outline.BuildPart].
func BuildPlan(t testing.TB, features ...topology.Feature) *topology.Plan {
	t.Helper()
	plan, err := outline.BuildPart(features...)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// CutPlan returns some stages of a feature and of those that it builds on; see [topology.Cut]. wire, unless
// it is nil, feeds and shows the ports that the cut leaves open.
func CutPlan(t testing.TB, feature topology.Feature, stages []string, wire func(b *topology.Builder)) *topology.Plan {
	t.Helper()
	b := topology.Cut(BuildPlan(t, feature), stages...)
	if wire != nil {
		wire(b)
	}
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// MuteStage makes a stage ignore every event and message that it gets.
func MuteStage(plan *topology.Plan, stage string) {
	for _, in := range plan.Stage(stage).Decl.Ins {
		in.Handle = func(operators.Context, state.Visitable) error { return nil }
	}
}

// NewSuite returns the verbs of the shipped topology's stories, for all or part of it, spread over groups.
func NewSuite(plan *topology.Plan, groups int) *operatortest.Suite {
	shoe := map[string]string{"sku": "SHOE-42", "pool": "store"}
	return &operatortest.Suite{Plan: plan, Groups: groups, Sorted: true, Idles: true,
		Verbs: map[string]operatortest.Verb{
			"count":      {Type: "stock.counted", Defaults: shoe},
			"receive":    {Type: "stock.received", Defaults: shoe},
			"withhold":   {Type: "stock.withheld"},
			"unwithhold": {Type: "stock.released"},
			"ask":        {Type: "stock.asked", Defaults: map[string]string{"sku": "SHOE-42"}},
			"place":      {Type: "order.placed", Defaults: map[string]string{"currency": "CNY"}},
			"ship":       {Type: "order.shipped"},
			"sell":       {Type: "sale.completed", Defaults: map[string]string{"channel": "own_store", "currency": "CNY"}},
			"reject":     {Type: "order.rejected"},
			"view":       {Type: "product.viewed", Defaults: map[string]string{"channel": "own_online"}},
			"ping":       {Type: "beacon.ping", Defaults: map[string]string{"beacon.uuid": "B1", "rssi_dbm": "-60"}},
			"read":       {Type: "tag.read", Defaults: map[string]string{"epc": "3034257BF7194E4000001A85", "reader": "RM", "antenna": "1", "rssi_dbm": "-55"}},
			"link":       {Type: "identity.linked"},
			"split":      {Type: "identity.split"},
			"return":     {Type: "return.received", Defaults: map[string]string{"channel": "own_store", "currency": "CNY"}},
			"contact":    {Type: "service.contacted"},
			"agent":      {Type: "agent.status", Defaults: map[string]string{"available": "true"}},
			"chat":       {Type: "service.contacted", Defaults: map[string]string{"medium": "text"}},
			"route": {Type: "policy.published", Defaults: map[string]string{"name": "service", "service.enabled": "true", "service.capacity": "1",
				"service.own_agent_us": "24h", "service.former_agent_us": "72h", "service.timeout_us": "30m", "service.sale_window_us": "24h", "service.max_waiting": "100"}},
			"resolve": {Type: "service.resolved"},
			"consent": {Type: "consent.changed", Defaults: map[string]string{"purpose": "marketing", "granted": "true"}},
			"credit": {Type: "policy.published", Defaults: map[string]string{"name": "credit", "credit.enabled": "true", "credit.both_targets": "true",
				"credit.split.originator": "0.4", "credit.split.assister": "0.15", "credit.split.fulfiller": "0.25", "credit.split.service": "0.05", "credit.split.media": "0.1", "credit.split.referrer": "0.05",
				"credit.staff_window_us": "7d", "credit.media_window_us": "30d", "credit.media_by": "medium", "credit.media_model": "last", "credit.contact_points": "1", "credit.saved_points": "3"}},
		},
		Print: map[string][]string{
			"stock.level":         {},
			"stock.alert":         {"kind", "location", "pool", "here", "elsewhere", "places", "expected", "found", "staff", "gate"},
			"price.suggested":     {"sku", "kind"},
			"worklist.suggested":  {},
			"allocation.decided":  {"order", "attempt", "origin", "because", "cost.total", "lines.line", "lines.outcome", "lines.parts"},
			"allocation.failed":   {"order", "attempt", "because", "lines.line", "lines.outcome", "lines.reason"},
			"allocation.released": {"order", "attempt", "reason", "lines.line", "lines.parts"},
			"action.offered":      {"action", "to", "trigger", "message", "policy", "valid_until", "causes", "level"},
			"action.suppressed":   {"action", "trigger", "reason", "cap"},
			"action.withdrawn":    {"action", "reason"},
			"alert.withdrawn":     {"kind", "document", "tags.epc", "remaining"},
			"execution.alert":     {"location", "score", "bar", "weakest"},
			"credit.booked":       {"sale", "reason", "amount", "online", "offline", "entries.account", "entries.role", "entries.amount"},
			"points.booked":       {"staff", "kind", "points", "day", "sale", "because"},
			"feature.off":         {"feature", "event_type"},
			"coupon.granted":      {"customer", "campaign", "brand"},
			"coupon.refused":      {"reason", "customer", "campaign"},
			"coupon.flagged":      {"customer", "campaign"},
			"customer.merged":     {"customer", "loser", "link.id", "link.rule"},
			"contact.assigned":    {"contact", "customer", "agent", "skill", "load", "reason", "because"},
			"contact.queued":      {"contact", "customer", "skill", "position", "because"},
			"contact.ended":       {"contact", "agent", "reason"},
			"customer.split":      {"customer", "other"},
			"segment.entered":     {"customer", "segment", "reason"},
			"segment.left":        {"customer", "segment", "reason"},
			"customer.value":      {"index", "terms.channels", "tier", "stage", "strategy"},
		}}
}
