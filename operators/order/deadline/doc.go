// Package deadline says by when each location must have done its part of an order, and which orders need a person.
// It sends nothing: package order raises the alerts and moves the units.
//
// Deadlines are not stored. They follow from the order's parts, the policy and the locations as they are now, so an edit
// or a closure can't leave an outdated one behind. Only a [Miss] has a row.
//
// Start at [Planner.AppendDeadlines] (plan.go), which dates a [Task] (task.go) in opening hours (calendar.go).
// risk.go has the reasons for which an order is listed, and urgency.go the order of that list.
package deadline

//go:generate go run anabranch.dev/internal/visitgen .
