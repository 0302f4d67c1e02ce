package action

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// NextQuestion ("next") is a dry run of a trigger: it emits and stores nothing. A trigger
// without a time happens now.
//
// The answer's Wants lists the SKUs whose stock is needed. Ask again with Stock filled in, until
// it wants no more.
type NextQuestion struct {
	Asked event.ActionTriggered `v:"asked"`
	Stock []StockLookup         `v:"stock"`
}

// NextAnswer ranks the candidates, including doing nothing, best first.
type NextAnswer struct {
	Customer   string                 `v:"customer"`
	Policy     event.PolicyRef        `v:"policy"`
	Ranked     []Ranked               `v:"ranked"`
	Wants      []event.StockRequested `v:"wants"`
	Awaits     bool                   `v:"awaits"` // a handover is pending, so nothing is offered now
	SurvivorID string                 `v:"heir"`   // set for an alias: ask there instead
}

// Ranked is a candidate with the offer that it would make.
type Ranked struct {
	Candidate Candidate         `v:"candidate"`
	Allowed   bool              `v:"allowed"`
	To        event.Addressee   `v:"to"`
	Message   string            `v:"message"`
	Facts     event.ActionFacts `v:"facts"`
}

const actionNothing = "nothing"

func (o *Operator) queryNext(r operators.Reader, q *NextQuestion) (*NextAnswer, error) {
	head, _ := o.heads.Get(r, "")
	asked := q.Asked
	if asked.Trigger.Time == 0 {
		asked.Trigger.Time = r.LogTime()
	}
	tx := &txn{head: head, request: asked, isQuery: true}
	tx.loadRules(o, r, operators.LevelOf(r))
	tx.matchRules(o, r, operators.NewDryRun(r, 0).Level())
	a := &NextAnswer{Customer: r.Key(), Policy: tx.policyRef(), SurvivorID: head.SurvivorID, Awaits: head.PendingHandovers > 0}
	for more := tx.collectItems(); more; more = len(a.Wants) == 0 && tx.searchNewItem() {
		at, lat, lon := tx.customerPosition()
		for i := range tx.items {
			it := &tx.items[i]
			if it.Style != nil {
				a.Wants = append(a.Wants, tx.fillStyleStock(it, q.Stock, tx.requestFor(it, int64(i), at, lat, lon))...)
			} else if !it.fillStock(q.Stock) {
				a.Wants = append(a.Wants, tx.requestFor(it, int64(i), at, lat, lon))
			}
		}
	}
	tx.rankCandidates()
	nothing := Ranked{Allowed: true, Candidate: Candidate{Action: actionNothing, Score: event.ActionScore{Priority: tx.actions.Nothing}}}
	for i := range tx.candidates {
		x := &tx.candidates[i]
		if nothing.Allowed && tx.isBelowThreshold(x) {
			a.Ranked, nothing.Allowed = append(a.Ranked, nothing), false
		}
		if x.fate == "" {
			x.fate, _ = tx.checkEligibility(x)
		}
		f := tx.factsFor(x)
		a.Ranked = append(a.Ranked, Ranked{Candidate: x.asExplanation(), Allowed: x.fate == "" && !a.Awaits, To: x.to, Message: tx.composeMessage(x, &f), Facts: f})
	}
	if nothing.Allowed {
		a.Ranked = append(a.Ranked, nothing)
	}
	return a, nil
}

// fillStock copies the item's stock from known, and reports whether it was there.
func (it *item) fillStock(known []StockLookup) bool {
	for i := range known {
		if known[i].SKU == it.SKU && known[i].Exchange == it.Exchange {
			it.Known, it.Found = true, known[i].Found
			return true
		}
	}
	return false
}

// AlertQuestion ("alert") asks for an [Alert] at the customer id it was offered to.
type AlertQuestion struct {
	ID string `v:"id"` // decision id of the offer or of an escalation
}

func (o *Operator) queryAlert(r operators.Reader, q *AlertQuestion) (*Alert, error) {
	if a, known := o.alerts.Get(r, q.ID); known {
		return &a, nil
	}
	var found *Alert
	o.alerts.Scan(r, "", func(_ string, a *Alert) bool {
		for i := range a.Levels {
			if a.Levels[i].ID == q.ID {
				found = a
			}
		}
		return found == nil
	})
	return found, nil
}
