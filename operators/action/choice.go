package action

import (
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// The choice is ε-greedy. The best allowed candidate wins, except in a share of the triggers. That share is spread
// evenly over the allowed marketing candidates, so the probability of every choice is known exactly.
// A service action always wins, and is never explored.

// chooseAction returns the candidate to offer and the probability of that choice, or nil. It sets every candidate's
// fate, and reports the suppressions.
func (o *Operator) chooseAction(c operators.Context, tx *txn) (chosen *candidate, probability state.Decimal) {
	best := o.judgeCandidates(c, tx)
	chosen, probability = tx.exploreCandidates(best)
	if chosen != nil {
		if best != nil {
			best.fate = fatePassedOver
		}
		chosen.fate = fateOffered
	}
	deferredUntil := o.deferQuietOffers(c, tx, chosen != nil)
	for i := range tx.candidates {
		x := &tx.candidates[i]
		if x.isDeferred {
			o.suppressAction(c, tx, x, deferredUntil)
		} else if x.isBlocked || x.fate == ReasonNotWorthIt && chosen == nil {
			o.suppressAction(c, tx, x, 0)
		}
	}
	return chosen, probability
}

// judgeCandidates sets the candidates' fates, and returns the first allowed one that is better than doing nothing, or
// nil. It also keeps the record of an earlier offer that must never be repeated.
func (o *Operator) judgeCandidates(c operators.Context, tx *txn) (best *candidate) {
	for i := range tx.candidates {
		x := &tx.candidates[i]
		x.isPossible = x.fate == ""
		switch {
		case x.fate == fateRepeated && x.rule.Once == event.OncePerCustomer:
			last, _ := tx.findLastOffer(x)
			o.keepLasting(c, x.cause, last.Time) // only the recent contacts may know of it
			continue
		case x.fate != "" && x.fate != ReasonCoolDown:
			continue
		case best != nil:
			x.fate = fateWeaker
			continue
		case tx.level < feature.ResponseModels && tx.isBelowThreshold(x):
			x.fate = ReasonNotWorthIt
			continue
		case x.fate == "":
			x.fate, x.limit = tx.checkEligibility(x)
		}
		switch {
		case x.fate != "":
			x.isPossible, x.isBlocked = false, true
		case tx.isBelowThreshold(x):
			x.fate = ReasonNotWorthIt
		default:
			x.fate, best = fateOffered, x
		}
	}
	return best
}

// exploreCandidates makes the random choice. best is nil if doing nothing is best.
func (tx *txn) exploreCandidates(best *candidate) (chosen *candidate, probability state.Decimal) {
	share, onlyRetries := tx.findExplorationShare(best)
	if share == 0 {
		return best, state.One
	}
	var few [8]*candidate
	allowed := few[:0]
	for i := range tx.candidates {
		x := &tx.candidates[i]
		if x == best || tx.mayExplore(x) && (!onlyRetries || tx.isPriorWorthIt(x)) {
			allowed = append(allowed, x)
		}
	}
	if len(allowed) == 0 || best != nil && len(allowed) == 1 {
		return best, state.One
	}
	each := share / state.Decimal(len(allowed))
	chosen = best
	if lot := tx.drawLot(); lot < each*state.Decimal(len(allowed)) {
		chosen = allowed[lot/each]
	}
	if chosen == best {
		return best, state.One - each*state.Decimal(len(allowed)-1)
	}
	return chosen, each
}

// findExplorationShare returns the share of triggers for which the choice is random.
//
// A policy from before feature.ResponseModels has no share, and does not explore. But its rules now learn from
// unanswered offers. A rule that this has made worse than doing nothing would never be offered again, so it is retried.
func (tx *txn) findExplorationShare(best *candidate) (share state.Decimal, onlyRetries bool) {
	switch {
	case best != nil && best.rule.Purpose != event.PurposeMarketing:
		return 0, false
	case tx.actions.Exploration != nil:
		return tx.actions.Exploration.Share, false
	case best == nil:
		return policy.BuiltInExplorationShare, true
	}
	return 0, false
}

// mayExplore reports whether a candidate other than the best may be chosen at random. A rule whose context or lever is
// 0 can never win, however much it learns.
func (tx *txn) mayExplore(x *candidate) bool {
	if !x.isPossible || x.rule.Purpose != event.PurposeMarketing || x.rule.Context == 0 || x.rule.Lever == 0 {
		return false
	}
	reason, _ := tx.checkEligibility(x)
	return reason == ""
}

// isPriorWorthIt reports whether a candidate would beat doing nothing if its rule had learned nothing.
func (tx *txn) isPriorWorthIt(x *candidate) bool {
	score := x.score
	score.Propensity = x.rule.Propensity
	return computePriority(&score) >= tx.actions.Nothing
}

// drawLot returns an evenly distributed number from 0 to below 1. It comes from the trigger's id, so replicas,
// replays and backtests draw the same.
//
// All lines of an order share the number, or else a long order would get many tries. But once an offer has taken a
// candidate away, the number must change. Otherwise the next line's choice would follow from that offer.
func (tx *txn) drawLot() state.Decimal {
	t, id := tx.trigger, tx.trigger.ID
	if t.Kind == event.FactShipped && t.Source == event.SourceAllocation { // its last part is the line's number
		id = id[:strings.LastIndexByte(strings.TrimSuffix(id, "\x00"), 0)+1]
	}
	h := lotHash(fnvOffset).addText(t.Kind).addText(t.Source).addText(id).addText(tx.onlyRule)
	if t.HasSharedID() {
		h = h.addText(tx.r.Key()).addNumber(uint64(t.Time))
	}
	var repeated uint64
	for i := range tx.candidates {
		if tx.candidates[i].fate == fateRepeated {
			repeated++
		}
	}
	h = h.addNumber(repeated).addNumber(tx.reachedCaps)
	return state.Decimal(h.mixBits() % uint64(state.One))
}

// lotHash is FNV-1a with the finaliser of SplitMix64, which spreads ids that differ only in their last digits.
type lotHash uint64

const (
	fnvOffset = 14695981039346656037
	fnvPrime  = 1099511628211
)

func (h lotHash) addNumber(n uint64) lotHash { return (h ^ lotHash(n)) * fnvPrime }

func (h lotHash) addText(text string) lotHash {
	for i := range len(text) {
		h = h.addNumber(uint64(text[i]))
	}
	return h.addNumber(uint64(len(text)))
}

func (h lotHash) mixBits() uint64 {
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return uint64(h ^ h>>31)
}
