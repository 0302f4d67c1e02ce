// Package backend is how a route's handler reaches the cluster: it asks stages, reveals their answers,
// and turns bodies into events.
//
// [Answers] reveals nothing that the caller may not see or that the audit has not recorded. [Intake]
// returns events whose identifiers are already pseudonyms. Both leave what takes knowledge of the plan's
// types to an [access.Policy]. The package keeps nothing between requests, and no goroutine outlives its call.
//
// Start at [Parts].
package backend
