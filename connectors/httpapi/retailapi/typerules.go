package retailapi

import (
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/topology"
)

// allowOwn returns the rule of a route that gives a token only what is of its locations and of its brands.
func allowOwn(roles ...access.Role) access.Rule {
	return access.Allow(access.ScopeOwn, roles...).ForBrands(access.ScopeOwn)
}

// inputRules says who may send the shipped event types of each topic, unless a type's entry has its own rule.
// A Go type alone can't decide the role: an import or a user's topic may carry the same type, and needs all rights.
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

// FindEventRule implements [access.Policy].
func (p *accessPolicy) FindEventRule(input *topology.Input) access.Rule {
	a, found := findAccess[eventAccess](p.entries, input.Port.New())
	// An entry's roles apply to the shipped event names only. A user's port may reuse the Go type under another name.
	named, _ := findAccess[eventAccess](p.entries, shipped().events[input.Type])
	r := named.rule
	if r.Roles == nil {
		r = inputRules[input.Topic]
	}
	if !found || r.Roles == nil {
		return access.AllRightsOnly
	}
	if named.job != "" {
		r = r.OrJob(named.job)
	}
	if a.brand != nil {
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

	"fulfilment-orders": access.Allow(access.ScopeOwn, access.RoleOrders),
}

// FindRecordRule implements [access.Policy]. A type that can name a customer also needs that role.
func (p *accessPolicy) FindRecordRule(sink *topology.SinkLink) access.Rule {
	a, found := findAccess[recordAccess](p.entries, sink.Port.New())
	r, known := outputRules[sink.Topic]
	if !known || !found {
		return access.AllRightsOnly
	}
	if a.namesCustomer && !r.RevealsCustomers() {
		r.Also = []access.Role{access.RoleCustomers}
	}
	if a.forBrands.MayFollow() {
		return r.ForBrands(access.ScopeOwn)
	}
	return r
}
