// Package action chooses the next best action for a customer.
//
// A trigger arrives with the customer's profile (trigger.go). The policy's rules for it are
// evaluated (txn.go), stock is looked up for the items they concern (item.go), and the
// candidates are ranked by priority = propensity × context × value × lever (candidate.go).
// Service outranks marketing, and doing nothing is a candidate. The best eligible one is
// offered, or sometimes a random one; each better one is reported as suppressed (choice.go, offer.go). Quiet hours
// postpone an offer (quiet.go). No stock is ever held.
//
// The propensity comes from the rule's model in package response. features.go describes a candidate to that model,
// and feedback.go tells it what became of each offer. recall.go finds the responses that a merge reveals.
//
// Consent, quiet hours, open cases, caps and hold-outs are never violated (eligibility.go). They are
// checked at the time of the offer, in the customer's time zone, and across all their ids
// (succession.go). A cause is offered once (once.go), and a trigger that is too old by log time is only
// counted.
//
// An alert stays under the customer id that it was offered to, with its explanation and its
// escalation (alert.go). A flood of offers pushes the oldest out (forget.go).
//
// Items are ranked for a customer (ranking.go, score.go) both for the API (recommendation.go) and for
// the new item of an alert (newitem.go). What an offer has named rests (rest.go), and other sizes of what the
// customer has kept are left out (fit.go). exchange.go finds what could replace the goods of a complaint.
//
// A click may name a style in place of an SKU. The style is then one item, with the purchases (style.go) and the
// stock (stylestock.go) of its variants. A reminder waits for any variant (stylewatch.go), and a recommendation is
// for a variant that is in stock (styleshortlist.go).
//
// Start at [Operator] and trigger.go.
package action

//go:generate go run anabranch.dev/internal/visitgen .
