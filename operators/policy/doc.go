// Package policy numbers and publishes the rules that shape decisions.
//
// A proposed policy is checked whole; every fault is named at once and nothing of a
// faulty one is kept. What passes gets the next version, counted from 1, and is
// broadcast to every group, so that later decisions name it. The built-in default is
// version 0 and needs no publication. The versions replaced last stay broadcast, for
// what has begun under them and is to end under them.
//
// A policy may be published as the shadow of the one in force. It decides nothing:
// whoever decides also works out what it would have chosen and tells this stage, which
// counts the differences and keeps the last of them. The next policy in force ends it.
//
// Conditions in policies are written in CEL, the Common Expression Language
// (https://cel.dev), over a [Vocabulary] of named facts; see [Expression].
//
// Start at [Operator] and [Check]. Each kind of policy has a file with its default:
// allocation.go, actions.go, identity.go and value.go.
package policy

//go:generate go run anabranch.dev/internal/visitgen .
