package action

import (
	"cmp"
	"crypto/sha256"
	"math/bits"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/rates"
	"anabranch.dev/state"
)

// candidate is a matching rule with its addressee, item and score. Building and ranking
// candidates only reads rows.
type candidate struct {
	rule    *policy.ActionRule
	to      event.Addressee
	item    *item // or nil
	cause   string
	score   event.ActionScore
	learned rates.Counts
	fate    string // empty while it can still be offered
	limit   string // the cap or hold-out that has blocked it

	isPossible bool // it has an addressee, an item and a new cause, and is not known to be blocked
	isBlocked  bool // it would have been offered, but is not allowed
	isDeferred bool // quiet hours have postponed it
}

// Fates of a candidate, besides the reasons for a suppression.
const (
	fateOffered    = "offered"
	fateWeaker     = "weaker"      // than what is offered
	fatePassedOver = "passed_over" // the best, but another was chosen at random
	fateNobody     = "nobody"      // no addressee
	fateUnfit      = "unfit"       // no item suits, or none is known
	fateRepeated   = "told"        // its cause was offered before
)

// rankCandidates sorts service before marketing, then by priority, then in the policy's order.
func (tx *txn) rankCandidates() {
	tx.checkedCaps, tx.reachedCaps, tx.standing = 0, 0, standing{}
	if tx.level >= feature.ResponseModels {
		tx.collectFeatures()
	}
	for _, r := range tx.matched {
		c := candidate{rule: r}
		tx.resolveCandidate(&c)
		tx.scoreCandidate(&c)
		tx.candidates = append(tx.candidates, c)
	}
	slices.SortStableFunc(tx.candidates, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(purposeRank(&a), purposeRank(&b)), cmp.Compare(b.score.Priority, a.score.Priority))
	})
}

func purposeRank(c *candidate) int {
	if c.rule.Purpose == event.PurposeService {
		return 0
	}
	return 1
}

// resolveCandidate finds the addressee, item and cause, or sets the fate.
func (tx *txn) resolveCandidate(c *candidate) {
	r, found := c.rule, true
	if c.to, found = tx.findAddressee(r); !found {
		c.fate = fateNobody
		return
	}
	if r.About != "" {
		c.item = tx.chooseItem(c)
	}
	switch {
	case r.About == "" || c.item != nil:
	case tx.allInCoolDown(r):
		c.fate = ReasonCoolDown
	case r.Suits != "":
		c.fate = fateUnfit
		return
	}
	c.cause = tx.causeOf(c)
	if tx.isRepeated(c) {
		c.fate = fateRepeated
	}
}

// chooseItem returns the first item that suits the rule, or nil. A brand without consent is
// the last resort, so that the action is reported as suppressed.
func (tx *txn) chooseItem(c *candidate) (unwelcome *item) {
	r := c.rule
	for i := range tx.items {
		it := &tx.items[i]
		if !it.Known || it.Exchange != (r.About == event.AboutExchange) || it.New != (r.About == event.AboutNew) ||
			it.inCoolDown && r.Purpose == event.PurposeMarketing || tx.isSpareReplacement(it) {
			continue
		}
		if r.Suits != "" {
			if tx.setItemFacts(it); !r.MatchesItem(tx.facts) {
				continue
			}
		}
		if r.To == event.ToCustomer {
			c.to.Medium = tx.chooseMedium(tx.o.brandOf(tx.r, it.SKU, it.interest))
		}
		if tx.mayMention(c, it.SKU, it.interest) {
			return it
		}
		if unwelcome == nil {
			unwelcome = it
		}
	}
	return unwelcome
}

// allInCoolDown reports whether the customer has recently bought all their interests.
func (tx *txn) allInCoolDown(r *policy.ActionRule) bool {
	if r.Purpose != event.PurposeMarketing {
		return false
	}
	bought := false
	for i := range tx.profile.Interests {
		if x := &tx.profile.Interests[i]; policy.IsInterested(x) {
			if !tx.inCoolDown(x.SKU, x) {
				return false
			}
			bought = true
		}
	}
	return bought
}

const (
	fitElsewhere = state.One * 3 / 4 // context factor if the item is only in stock elsewhere
	fitNowhere   = state.One / 4     // and if it is sold out
)

// scoreCandidate computes the priority. No term is above 2.
func (tx *txn) scoreCandidate(c *candidate) {
	r := c.rule
	s := event.ActionScore{
		Context: r.Context,
		Value:   state.One + saturatingShare(tx.profile.Value.Index, tx.actions.HalfValue),
		Lever:   r.Lever,
	}
	if tx.level >= feature.ResponseModels {
		s.Propensity = tx.predictResponse(c)
	} else {
		s.Propensity = tx.findLegacyPropensity(c)
	}
	if c.item != nil {
		at, _, _ := tx.customerPosition()
		switch f := &c.item.Found; {
		case f.Here > 0 || at == "" && f.Elsewhere > 0:
		case f.Elsewhere > 0:
			s.Context = mulDecimal(s.Context, fitElsewhere)
		default:
			s.Context = mulDecimal(s.Context, fitNowhere)
		}
	}
	s.Priority = computePriority(&s)
	c.score = s
}

func computePriority(s *event.ActionScore) state.Decimal {
	return mulDecimal(mulDecimal(s.Propensity, s.Context), mulDecimal(s.Value, s.Lever))
}

// mulDecimal multiplies numbers of up to a few thousand.
func mulDecimal(a, b state.Decimal) state.Decimal { return a * b / state.One }

// saturatingShare returns x / (x + half), which is 0.5 at half and never reaches 1.
func saturatingShare(x, half state.Decimal) state.Decimal {
	if x <= 0 {
		return 0
	}
	high, low := bits.Mul64(uint64(x), uint64(state.One))
	quotient, _ := bits.Div64(high, low, uint64(x)+uint64(half))
	return state.Decimal(quotient)
}

const maxRowKeyBytes = 200

// causeOf returns the key by which offers are deduplicated, as the rule's Once says.
func (tx *txn) causeOf(c *candidate) string {
	t, r := tx.trigger, c.rule
	parts := append(make([]string, 0, 6), r.Action, r.Once)
	switch r.Once {
	case event.OncePerVisit:
		since := t.Time
		if p := tx.profile.Presence; p != nil && p.Since != 0 {
			since = p.Since
		}
		parts = append(parts, t.Kind, t.Location, t.District, strconv.FormatInt(int64(since), 36))
	case event.OncePerItem:
		sku := t.SKU
		if c.item != nil {
			sku = c.item.SKU
		}
		parts = append(parts, sku, t.Location)
	case event.OncePerCase:
		parts = append(parts, t.Case)
	case event.OncePerOrder:
		parts = append(parts, t.Order)
	case event.OncePerTrigger:
		parts = append(parts, t.Kind, t.Source, t.ID, t.Location, strconv.FormatInt(int64(t.Time), 36))
	}
	return boundedRowKey(parts...)
}

// boundedRowKey joins parts, and hashes the result if it is too long.
func boundedRowKey(parts ...string) string {
	key := operators.RowKey(parts...)
	if len(key) > maxRowKeyBytes {
		sum := sha256.Sum256([]byte(key))
		return "#" + string(sum[:])
	}
	return key
}
