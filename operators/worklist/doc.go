// Package worklist turns a location's open proposals into a list that a person can work through in a day,
// and takes that person's answers.
//
// It makes no proposals and books nothing. The stages that propose tell it through a [Reporter] what has
// begun, changed and ended. It keeps the unanswered proposals sorted by the money at stake, so a list reads
// only the best of them, however many there are. Times are log time.
//
// Start at [Operator]. compose.go makes a list, and answer.go takes the answers.
package worklist

//go:generate go run anabranch.dev/internal/visitgen .
