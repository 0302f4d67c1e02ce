// Package value fits the models that package customer foresees purchases with to what
// customers have bought, and judges a score of customers by what they bought later.
//
// Floats are allowed here: what leaves is a policy of integers.
//
// Start at [FitPurchases] and [FitSpend]; what a policy publishes of them is in table.go.
package value
