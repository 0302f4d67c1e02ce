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
// A token with all basic roles has them without naming them.
const (
	RoleGuide Role = "guide" // serves the orders and the visitors of a store
)

var (
	basicRoles = []Role{RoleStock, RoleOrders, RoleCustomers, RoleAct, RoleOperate}
	jobRoles   = []Role{RoleGuide}
	knownRoles = slices.Concat(basicRoles, jobRoles)
)

// ListRoles returns the basic roles, which are those of a token with all rights.
func ListRoles() []Role { return slices.Clone(basicRoles) }

// ListKnownRoles returns the basic roles and the job roles.
func ListKnownRoles() []Role { return slices.Clone(knownRoles) }

// HasRole reports whether the caller has a role, named or implied.
func (c *Caller) HasRole(r Role) bool {
	return slices.Contains(c.Roles, r) || slices.Contains(jobRoles, r) && c.hasBasicRoles()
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
