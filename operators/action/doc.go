// Package action decides what is best done for a customer.
//
// Whoever knows the customer sends a trigger, what has happened, with his portrait. The
// rules of the policy that the kind of trigger calls for are asked, SKUs are asked for
// stock where a rule speaks of goods, and what then is right is weighed: priority =
// propensity × context × value × lever. Service comes before marketing, and doing
// nothing is a candidate. The best one that is allowed is offered; each better one that
// is not is told with what has stopped it.
//
// It guarantees that consent, quiet hours, open cases and caps are never violated: they
// are judged when the offer is made, by the calendar and clock of the customer, and over
// all that was offered to him under any name. What was told of a cause is not told
// again, and what has become too old by log time is counted, not told.
//
// An alert stays with the customer id under which it was told: its explanation, and its
// way up along the superiors until somebody answers. When two customers turn out to be
// one, the former one hands over when he was approached, and the other offers nothing
// until that has come; see succession.go.
//
// Start at [Operator] and [Operator.Declare]; a trigger's way is in trigger.go, what a
// decision knows in moment.go, the candidates in candidate.go, what may stop them in
// eligibility.go, what is told in offer.go, and what happens to it then in alert.go.
package action

//go:generate go run anabranch.dev/internal/visitgen .
