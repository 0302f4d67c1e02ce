package retailapi

import (
	"reflect"
	"slices"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/operators/event"
	"anabranch.dev/topology"
)

// allowOwn returns the rule of a route that gives a token only what is of its locations and of its brands.
func allowOwn(roles ...access.Role) access.Rule {
	return access.Allow(access.ScopeOwn, roles...).ForBrands(access.ScopeOwn)
}

// inputRules says who may send the shipped event types of each topic.
var inputRules = map[string]access.Rule{
	"sales":        access.Allow(access.ScopeOwn, access.RoleOrders),
	"stock":        access.Allow(access.ScopeOwn, access.RoleAct),
	"rfid":         access.Allow(access.ScopeOwn, access.RoleAct),
	"interactions": access.Allow(access.ScopeOwn, access.RoleAct),
	"clicks":       access.Allow(access.ScopeOwn, access.RoleAct),
	"beacons":      access.Allow(access.ScopeNone, access.RoleAct),
	"identities":   access.Allow(access.ScopeNone, access.RoleAct),
	"reference":    access.OperatorsOnly,
}

// eventRules holds the event types whose rule is not that of their topic.
var eventRules = map[string]access.Rule{
	"coupon.redeemed":  access.Allow(access.ScopeOwn, access.RoleOrders),
	"subject.erased":   access.OperatorsOnly,
	"policy.published": access.OperatorsOnly,
	"stock.valued":     access.OperatorsOnly,
	event.TypeEPCIS:    access.Allow(access.ScopeNone, access.RoleAct),
}

// jobEvents lists the event types that a job role may send too. [eventCheck.limitGuide] narrows those of a guide.
var jobEvents = []struct {
	job   access.Role
	types []string
}{
	{access.RoleGuide, []string{"order.picking", "order.ready", "order.collected", "order.shipped", "order.rejected",
		"return.received", "coupon.redeemed", "alert.acknowledged", "alert.outcome"}},
	{access.RoleMarketer, []string{"campaign", "campaign.spent"}},
}

// FindEventRule implements [access.Policy].
func (*accessPolicy) FindEventRule(input *topology.Input) access.Rule {
	payload := input.Port.New()
	r, known := eventRules[input.Type]
	if !known {
		r, known = inputRules[input.Topic]
	}
	if !known || !isShipped(payload) {
		return access.AllRightsOnly
	}
	for _, granted := range jobEvents {
		if slices.Contains(granted.types, input.Type) {
			r = r.OrJob(granted.job)
		}
	}
	if tenancy.MaySend(payload) {
		return r.ForBrands(access.ScopeOwn)
	}
	return r
}

// outputRules says who may follow the shipped record types of each topic on the live feed.
var outputRules = map[string]access.Rule{
	"stock-levels":    access.Allow(access.ScopeOwn, access.RoleStock),
	"stock-movements": {Scope: access.ScopeOwn, Roles: []access.Role{access.RoleStock}, Also: []access.Role{access.RoleOrders}},
	"allocations":     access.Allow(access.ScopeOwn, access.RoleOrders),
	"credits":         access.Allow(access.ScopeNone, access.RoleOrders),
	"alerts":          access.Allow(access.ScopeOwn, access.RoleAct),
	"service":         access.Allow(access.ScopeNone, access.RoleAct),
	"customers":       access.Allow(access.ScopeNone, access.RoleCustomers),
	"segments":        access.Allow(access.ScopeNone, access.RoleCustomers),
}

// FindRecordRule implements [access.Policy]. A type that can name a customer also needs that role.
func (*accessPolicy) FindRecordRule(sink *topology.SinkLink) access.Rule {
	payload := sink.Port.New()
	r, known := outputRules[sink.Topic]
	if !known || !isShipped(payload) {
		return access.AllRightsOnly
	}
	if _, named := reflect.TypeOf(payload).Elem().FieldByName("Customer"); named && !r.RevealsCustomers() {
		r.Also = []access.Role{access.RoleCustomers}
	}
	if tenancy.MayFollow(payload) {
		return r.ForBrands(access.ScopeOwn)
	}
	return r
}
