package access

import (
	"slices"
	"strings"
)

// Role is a set of rights that a token may have.
type Role string

// The basic roles. None includes another, and together they give all rights.
const (
	RoleStock     Role = "stock"     // reads stock
	RoleOrders    Role = "orders"    // places, fulfils and reads orders and sales
	RoleCustomers Role = "customers" // reads customers
	RoleAct       Role = "act"       // handles alerts, and reports what happens to goods and customers
	RoleOperate   Role = "operate"   // runs the cluster, and sets policies and reference data
)

// The job roles. Each gives the few rights that one job needs of several basic roles.
// A token with all rights has them without naming them. One for a store does not, since it may read no customer.
//
// A rule admits a job role with [Rule.OrJob]. Where the job gets less than the rule's basic role,
// the handler or the policy asks [Caller.ActsOnlyAs].
const (
	RoleGuide      Role = "guide"      // serves the orders and the visitors of a store
	RoleMarketer   Role = "marketer"   // runs campaigns, segments and action rules, and reads what they earn
	RoleAgent      Role = "agent"      // serves their own contacts in the customer service
	RoleSupervisor Role = "supervisor" // leads the agents, and may act on every contact
)

var (
	basicRoles = []Role{RoleStock, RoleOrders, RoleCustomers, RoleAct, RoleOperate}
	jobRoles   = []Role{RoleGuide, RoleMarketer, RoleAgent, RoleSupervisor}
	knownRoles = slices.Concat(basicRoles, jobRoles)
	// storeRoles are the job roles that count only for a token with locations. Their rights are harmless in one
	// store, but a forgotten setting must not give them over a whole chain.
	storeRoles = []Role{RoleGuide}
)

// ListRoles returns the basic roles, which are those of a token with all rights.
func ListRoles() []Role { return slices.Clone(basicRoles) }

// ListKnownRoles returns the basic roles and the job roles.
func ListKnownRoles() []Role { return slices.Clone(knownRoles) }

// HasRole reports whether the caller has a role, named or implied.
func (c *Caller) HasRole(r Role) bool {
	if slices.Contains(jobRoles, r) && c.HasAllRights() {
		return true
	}
	return slices.Contains(c.Roles, r) && !c.lacksStoreFor(r)
}

// ActsOnlyAs reports whether the caller has a job role, but not all the basic roles that would allow the same.
func (c *Caller) ActsOnlyAs(job Role, basic ...Role) bool {
	return c.HasRole(job) && slices.ContainsFunc(basic, func(r Role) bool { return !c.HasRole(r) })
}

// lacksStoreFor reports whether the caller names a role that does not count without locations.
func (c *Caller) lacksStoreFor(r Role) bool {
	return slices.Contains(storeRoles, r) && slices.Contains(c.Roles, r) && !c.IsLimited()
}

// ListImpliedRoles returns the job roles that the caller has without naming them.
func (c *Caller) ListImpliedRoles() []Role {
	return slices.DeleteFunc(slices.Clone(jobRoles), func(r Role) bool { return slices.Contains(c.Roles, r) || !c.HasRole(r) })
}

func (c *Caller) hasBasicRoles() bool {
	return !slices.ContainsFunc(basicRoles, func(r Role) bool { return !slices.Contains(c.Roles, r) })
}

func joinRoles(roles []Role, separator string) string {
	names := make([]string, len(roles))
	for i, r := range roles {
		names[i] = string(r)
	}
	return strings.Join(names, separator)
}
