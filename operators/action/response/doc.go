// Package response learns how likely a customer responds to each action rule.
//
// Each rule has one linear [Model]. A prediction is the rule's overall response rate, plus one effect for each
// [Feature] of the customer and the trigger. The effects are a ridge regression, fitted from sums over all offers.
// Sums do not depend on the order of the offers, and a late outcome can correct them. They hold nothing about a person.
//
// The package decides nothing. It receives [Observation] messages from package action, and broadcasts the models.
// All arithmetic is in integers.
//
// Start at [Learner]. sums.go counts, forget.go lets old offers fade, and fit.go solves the regression.
// daily.go keeps the plain counts that reports show.
package response

//go:generate go run anabranch.dev/internal/visitgen .
