package policy

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// IsNewCluster reports whether the cluster has the built-in policies of [NewClusterDefault].
// An upgraded cluster keeps those of [Default], because its programs rely on them.
func IsNewCluster(r operators.Reader) bool { return operators.IsFoundedSince(r, feature.FoundingLevel) }

// BuiltIn is version 0 of a policy in the reader's cluster and at its feature level, or nil for an unknown name.
// It must not be modified.
func BuiltIn(r operators.Reader, name string) *event.Policy {
	switch {
	case name == NameActions:
		return findBuiltInActions(r)
	case name == NameIdentity:
		return findBuiltInIdentity(r)
	case name == NameStock:
		return findBuiltInStock(r)
	case name == NameDeadlines && operators.LevelOf(r) < feature.Deadlines:
		p := Default(name)
		p.Deadlines.Enabled = false // they begin with the upgrade
		return p
	case name == NameCredit && operators.LevelOf(r) >= feature.CampaignReports:
		return &event.Policy{Name: name, Credit: completeCredit(*event.DefaultCreditPolicy(), nil)}
	case IsNewCluster(r):
		return NewClusterDefault(name)
	}
	return Default(name)
}

// NewClusterDefault is version 0 of a policy in a new cluster, or nil for an unknown name.
func NewClusterDefault(name string) *event.Policy {
	p := Default(name)
	switch name {
	case NameActions:
		enableLearning(p.Actions)
	case NameIdentity:
		p.Identity.AnonymousRetention = defaultAnonymousRetention
	case NameStock:
		p.Stock.Shelves.Book = event.BookSurplus
	case NameReports:
		p.Reports.CountSales = true
	case NameDeadlines:
		p.Deadlines.SourceAgain = event.SourceForPromise
	}
	return p
}

// builtIns holds both versions 0 of a policy, so that a handler need not build one.
type builtIns struct{ upgraded, founded *event.Policy }

func newBuiltIns(name string) builtIns { return builtIns{Default(name), NewClusterDefault(name)} }

// findInForce returns the published policy, or else the cluster's built-in one. It must not be modified.
func (b builtIns) findInForce(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	if published := policies.Get(r, b.upgraded.Name); published != nil {
		return published
	}
	if IsNewCluster(r) {
		return b.founded
	}
	return b.upgraded
}
