package httpapi

import (
	"reflect"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators/event"
	"anabranch.dev/topology"
)

// inputRules says who may send the shipped event types of each topic.
var inputRules = map[string]rule{
	"sales":        allow(scopeOwn, RoleOrders),
	"stock":        allow(scopeOwn, RoleAct),
	"rfid":         allow(scopeOwn, RoleAct),
	"interactions": allow(scopeOwn, RoleAct),
	"clicks":       allow(scopeOwn, RoleAct),
	"beacons":      allow(scopeNone, RoleAct),
	"identities":   allow(scopeNone, RoleAct),
	"reference":    operatorsOnly,
}

// eventRules holds the event types whose rule is not that of their topic.
var eventRules = map[string]rule{
	"coupon.redeemed":  allow(scopeOwn, RoleOrders),
	"subject.erased":   operatorsOnly,
	"policy.published": operatorsOnly,
	"stock.valued":     operatorsOnly,
	event.TypeEPCIS:    allow(scopeNone, RoleAct),
}

// findEventRule says who may send an event type. input is nil if the plan has no such type.
func findEventRule(input *topology.Input) rule {
	if input != nil && isShipped(input.Port.New()) {
		if r, ok := eventRules[input.Type]; ok {
			return r
		}
		if r, ok := inputRules[input.Topic]; ok {
			return r
		}
	}
	return allRightsOnly
}

// outputRules says who may follow the shipped record types of each topic on the live feed.
var outputRules = map[string]rule{
	"stock-levels": allow(scopeOwn, RoleStock),
	"allocations":  allow(scopeOwn, RoleOrders),
	"credits":      allow(scopeNone, RoleOrders),
	"alerts":       allow(scopeOwn, RoleAct),
	"service":      allow(scopeNone, RoleAct),
	"customers":    allow(scopeNone, RoleCustomers),
	"segments":     allow(scopeNone, RoleCustomers),
}

// listRecordRules returns the rule of each record type of a plan. A type that can name a customer also needs that role.
func listRecordRules(plan *topology.Plan) map[string]rule {
	rules := map[string]rule{core.DeadLetterType: {Roles: []Role{RoleOperate}, Also: []Role{RoleCustomers}, Scope: scopeNone}}
	for _, s := range plan.Sinks {
		payload := s.Port.New()
		r, known := outputRules[s.Topic]
		if !known || !isShipped(payload) {
			r = allRightsOnly
		} else if _, named := reflect.TypeOf(payload).Elem().FieldByName("Customer"); named && !r.revealsCustomers() {
			r.Also = []Role{RoleCustomers}
		}
		if other, shared := rules[s.Port.Name]; shared && !reflect.DeepEqual(other, r) { // readers choose by name alone
			r = allRightsOnly
		}
		rules[s.Port.Name] = r
	}
	return rules
}

func (r rule) revealsCustomers() bool {
	return slices.Contains(r.Roles, RoleCustomers) || slices.Contains(r.Also, RoleCustomers)
}

// documentTypeRules adds the rules of event and record types to the operations that carry them.
func (a *api) documentTypeRules() {
	const extension = ruleExtension + "-by-type"
	events, records := map[string]rule{}, map[string]rule{}
	for name, r := range a.recordRules {
		records[name] = a.fitRule(r)
	}
	for _, in := range a.cfg.Plan.Inputs {
		events[in.Type] = a.fitRule(findEventRule(a.cfg.Plan.Input(in.Type)))
	}
	paths := a.huma.OpenAPI().Paths
	paths[eventsPath].Post.Extensions[extension] = events
	paths[livePath].Get.Extensions[extension] = records
}
