// Package tenancy keeps a token that is limited to brands to what is theirs. Its promise is that the token's answers
// are the same whether or not other brands have ever sent anything; docs/reference/permissions.md#brand-tokens lists what is shared.
//
// Two rules give that. What a tenant makes gets its brand as a prefix, so no name of another can be in its way. And
// what is not the tenant's is refused in the same words as what does not exist. So no view may depend on whether an
// order has lines of others: it depends only on who has placed the order.
//
// The package keeps nothing between requests. The access entries of package retailapi choose its function for each type.
//
// Start at [Tenant]. events.go has what a tenant sends, answers.go and records.go what it sees, and lists.go its pages.
package tenancy
