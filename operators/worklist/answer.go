package worklist

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Codes of answers that are refused.
const (
	// Dead letter: A `proposal.answered` references a proposal that does not exist or has ended.
	// Remedy: Reload the worklist, and respond to its current proposals. See docs/reference/features/worklists.md.
	CodeUnknown = "proposal_unknown"
	// Dead letter: A `proposal.answered` has an unknown `outcome` or `kind`, no SKU, or over 100 SKUs. Or `from` is
	// missing for a transfer, or set for another kind. Or `quantity` is negative or not allowed: it is allowed only
	// when accepting a transfer or purchase of one SKU.
	// Remedy: Fix the sender.
	CodeInvalid = "proposal_answer_invalid"
)

// Answer keeps the proposals of a subject off the list for a time.
type Answer struct {
	Outcome string     `v:"outcome"` // the response to the proposal
	Staff   string     `v:"staff"`
	Reason  string     `v:"reason"` // the reason that the employee gave
	Until   state.Time `v:"until"`  // when the proposal is open again, if its condition lasts

	Quantity int64 `v:"quantity" since:"feature.PlannedQuantities" rare:"true"` // accepted in place of what is proposed, for all pools together
	Proposed int64 `v:"proposed" since:"feature.PlannedQuantities" rare:"true"` // what this pool's proposal said when it was accepted as it stood
}

// Usage is what the acceptances of one local day have taken of its budget.
type Usage struct {
	Day   int64   `v:"day"`
	Items int64   `v:"items"`
	Spent []Spent `v:"spent"`
}

// Spent is the cost of the accepted goods that are priced in one currency.
type Spent struct {
	Currency string        `v:"currency"`
	Amount   state.Decimal `v:"amount"`
}

// Charge says on which local day an item was last counted in a [Usage].
type Charge struct {
	Day int64 `v:"day"`

	Quantity int64   `v:"quantity" since:"feature.PlannedQuantities" rare:"true"` // of the [Answer] that was charged
	Spent    []Spent `v:"spent" since:"feature.PlannedQuantities" rare:"true"`    // what it has added, and another quantity takes back
}

func checkAnswer(e *event.ProposalAnswered) error {
	switch {
	case e.Outcome != event.ProposalAccepted && e.Outcome != event.ProposalDeclined:
		return operators.Rejectf(CodeInvalid, "outcome %q is neither accepted nor declined", e.Outcome)
	case !slices.Contains(event.ProposalKinds, e.Kind):
		return operators.Rejectf(CodeInvalid, "kind %q is none of %v", e.Kind, event.ProposalKinds)
	case (e.Kind == event.ProposalTransfer) != (e.From != ""):
		return operators.Rejectf(CodeInvalid, "a transfer needs the field from, and no other kind has it")
	case e.Kind != event.ProposalTransfer && e.SKU == "" && e.Query == "" && len(e.SKUs) == 0:
		return operators.Rejectf(CodeInvalid, "sku, skus and query are all missing")
	case e.Query != "" && (e.SKU != "" || len(e.SKUs) > 0):
		return operators.Rejectf(CodeInvalid, "query can't be combined with sku or skus; send separate responses")
	case len(e.SKUs) > maxBundleLines:
		return operators.Rejectf(CodeInvalid, "%d skus, at most %d", len(e.SKUs), maxBundleLines)
	case e.Quantity != 0:
		return checkQuantity(e)
	}
	return nil
}

func checkQuantity(e *event.ProposalAnswered) error {
	skus := len(e.SKUs)
	if e.SKU != "" {
		skus++
	}
	switch {
	case e.Quantity < 0:
		return operators.Rejectf(CodeInvalid, "quantity %d is not positive; to take nothing, decline", e.Quantity)
	case e.Outcome != event.ProposalAccepted:
		return operators.Rejectf(CodeInvalid, "only an acceptance has a quantity")
	case e.Kind != event.ProposalTransfer && !buysGoods(e.Kind):
		return operators.Rejectf(CodeInvalid, "a proposal of kind %s moves and buys no goods, so it has no quantity to change", e.Kind)
	case skus != 1:
		return operators.Rejectf(CodeInvalid,
			"a response with a quantity must specify exactly one SKU, but this response specifies %d", skus)
	}
	return nil
}

// answerProposals applies an answer to all that it names, or to nothing.
func (o *Operator) answerProposals(c operators.Context, e *event.ProposalAnswered) error {
	if err := checkAnswer(e); err != nil {
		return err
	}
	hint := "" // a refusal undoes the report, so its dead letter must say the same
	if c.Level() >= feature.OffAnswers && !policy.Stock(c, o.Policies).Stock.Proposals.Enabled {
		o.Off.Report(c, policy.SwitchProposals, "proposal.answered")
		hint = "; proposals are switched off: run 'anabranch policy enable proposals'"
	}
	tx := o.beginTxn(c)
	var subjects []string
	for _, sku := range tx.listAnsweredSKUs(e) {
		subject := formatSubject(e.Kind, e.From, sku, event.NormaliseQuery(e.Query))
		if !o.hasProposal(c, subject) {
			return operators.Rejectf(CodeUnknown, "%s has no such proposal of kind %s for %q; it may have ended"+hint, e.Location, e.Kind, sku)
		}
		subjects = append(subjects, subject)
	}
	if len(subjects) == 0 {
		return operators.Rejectf(CodeUnknown, "%s has no open bundle from %s"+hint, e.Location, e.From)
	}
	tx.answerSubjects(c, e, subjects...)
	return nil
}

// listAnsweredSKUs returns the SKUs that an answer is about. That of a search term is empty.
func (tx *txn) listAnsweredSKUs(e *event.ProposalAnswered) []string {
	skus := slices.Clone(e.SKUs)
	if e.SKU != "" || e.Query != "" {
		skus = append(skus, e.SKU)
	}
	if len(skus) > 0 {
		return skus
	}
	for _, item := range tx.newDraft().rankItems() {
		if item.From == e.From {
			for i := range item.Lines {
				skus = append(skus, item.Lines[i].SKU)
			}
		}
	}
	return skus
}

// followAlertAnswer takes the outcome of a replenish alert. The alert can be answered after its proposal has ended.
func (o *Operator) followAlertAnswer(c operators.Context, e *event.ProposalAnswered) error {
	if subject := formatSubject(e.Kind, "", e.SKU, ""); e.Outcome == event.ProposalDeclined || o.hasProposal(c, subject) {
		tx := o.beginTxn(c)
		tx.answerSubjects(c, e, subject)
	}
	return nil
}

// answerSubjects replaces earlier answers. One with the same outcome stays, unless the new one names another quantity.
func (tx *txn) answerSubjects(c operators.Context, e *event.ProposalAnswered, subjects ...string) {
	accepted, rest := e.Outcome == event.ProposalAccepted, tx.policy.DeclinedRest
	if accepted {
		rest = tx.policy.AcceptedRest
	}
	for _, subject := range subjects {
		old := tx.o.answers.Stored(c, subject)
		if old != nil && old.Outcome == e.Outcome && (e.Quantity == 0 || e.Quantity == old.Quantity) {
			continue
		}
		tx.setAnswer(c, subject, &Answer{Outcome: e.Outcome, Staff: e.Staff, Reason: e.Reason, Until: c.LogTime() + rest, Quantity: e.Quantity})
		if accepted {
			tx.chargeItem(c, e, subject)
		}
	}
	tx.commitHead(c)
}

// chargeItem takes an item off the day's budget. It does so once, even if a bundle is accepted
// line by line, or a person changes their mind twice. Only another quantity changes what its goods cost.
func (tx *txn) chargeItem(c operators.Context, e *event.ProposalAnswered, subject string) {
	item := subject
	if e.Kind == event.ProposalTransfer {
		item = formatSubject(e.Kind, e.From, "", "")
	}
	switch last := tx.o.charges.Stored(c, item); {
	case last == nil || last.Day != tx.today:
		tx.head.Used.Items++
	case buysGoods(e.Kind) && e.Quantity != last.Quantity:
		for _, s := range last.Spent {
			tx.addSpent(s.Currency, -s.Amount)
		}
	default:
		return
	}
	charge, spent := Charge{Day: tx.today}, tx.chargeGoods(c, subject, e.Quantity)
	if c.Level() >= feature.PlannedQuantities && buysGoods(e.Kind) {
		charge.Quantity, charge.Spent = e.Quantity, spent
	}
	tx.o.charges.Set(c, item, charge)
}

// chargeGoods charges a quantity of a subject's goods, or with 0 what is proposed. It returns what it has added.
func (tx *txn) chargeGoods(c operators.Context, subject string, quantity int64) (added []Spent) {
	tx.o.proposals.Scan(c, subject, func(_ string, p *Proposal) bool {
		cost := tx.estimateCost(p, cmp.Or(quantity, p.Line.Quantity))
		added = append(added, Spent{Currency: p.Line.Currency, Amount: tx.addSpent(p.Line.Currency, cost)})
		return quantity == 0 // a person's quantity is for all pools, which have one price
	})
	return added
}

// estimateCost returns what following a proposal with some quantity costs, in its own currency.
func (tx *txn) estimateCost(p *Proposal, quantity int64) state.Decimal {
	if !buysGoods(p.Kind) {
		return 0
	}
	return tx.PriceQuantity(&p.Line, quantity, tx.policy.CostShare)
}

// addSpent changes what the day has spent, and returns by how much. That is less than the amount where the sum meets its ceiling.
func (tx *txn) addSpent(currency string, amount state.Decimal) state.Decimal {
	spent := slices.Clone(tx.head.Used.Spent)
	i := slices.IndexFunc(spent, func(s Spent) bool { return s.Currency == currency })
	if i < 0 {
		i, spent = len(spent), append(spent, Spent{Currency: currency})
	}
	before := spent[i].Amount
	spent[i].Amount = tx.addAmounts(before, amount)
	tx.head.Used.Spent = spent
	return spent[i].Amount - before
}

// setAnswer gives a subject another answer, or with nil opens it again.
func (tx *txn) setAnswer(c operators.Context, subject string, answer *Answer) {
	o := tx.o
	old := o.answers.Stored(c, subject)
	for _, id := range o.proposals.Keys(c, subject) {
		p := o.proposals.Stored(c, id)
		tx.countProposal(c, p, old, -1)
		tx.countProposal(c, p, answer, +1)
		o.markProposal(c, p, noteProposed(c, answer, p))
	}
	if answer == nil {
		o.answers.Delete(c, subject)
		o.restTimer.Clear(c, subject)
		return
	}
	o.answers.Set(c, subject, *answer)
	o.restTimer.Set(c, subject, answer.Until)
}

// noteProposed returns an answer as it is listed with one proposal. That goes on following the stock, but what a person has accepted must not.
func noteProposed(c operators.Context, answer *Answer, p *Proposal) *Answer {
	if answer == nil || answer.Outcome != event.ProposalAccepted || answer.Quantity != 0 || c.Level() < feature.PlannedQuantities {
		return answer
	}
	noted := *answer
	noted.Proposed = p.Line.Quantity
	return &noted
}

func (o *Operator) endRest(c operators.Context, subject string) error {
	tx := o.beginTxn(c)
	tx.setAnswer(c, subject, nil)
	tx.commitHead(c)
	return nil
}

// markProposal tells the proposing stage of an answer, for the list of all proposals.
func (o *Operator) markProposal(c operators.Context, p *Proposal, answer *Answer) {
	port, key := o.MarkSKU, p.Line.SKU
	if key == "" {
		port, key = o.MarkSearch, (&event.DemandObserved{Location: p.Location}).Origin()
	}
	e := &Entry{Proposal: *p}
	if answer != nil {
		e.Answer = new(*answer)
	}
	port.Emit(c, key, e)
}
