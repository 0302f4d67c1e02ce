package order

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
)

// An attempt searches as soon as one of its SKUs answers with a survey instead of its shelves, or lists more than a few in a chain
// whose places have numbers. So does one whose SKUs together list more than a market holds. It then goes back and
// forth between asking and measuring, as [sourcing.Market.Widen] tells it to, before each round of claims.
//
// If a shadow policy is to be compared, it has a search of its own first. Sharing one would be cheaper, but the
// places that only the shadow wants would then be in the market, and could change a large split.

// maxUnsearched is how many shelves an SKU may list without a search. Each limited place in the market costs a question.
const maxUnsearched = 16

// maxStepOffers makes a search pause before its next question to the SKUs, if it would ask too much at once.
//
// Limit (orders): Locations × SKUs queried per step when sourcing an order in a large chain. The first query may be
// larger.
// Beyond (steps): Sourcing yields to other orders and resumes a millisecond later.
const maxStepOffers = 1024

// beginSearch follows the first answers of the SKUs.
func (sg *saga) beginSearch() {
	sg.planner.pinPolicy()
	sg.rows.Search.InShadow = sg.shared.load().shadow != nil && sg.comparesShadow() && !sg.isQuote
	sg.advanceSearch()
}

// advanceSearch follows the last answer to a step. It takes the next step, or starts a round.
func (sg *saga) advanceSearch() {
	s := sg.rows.Search
	if sg.restartIfOutdated() {
		sg.askPlaces(true)
		return
	}
	sg.head.BecomeMeasuring(0)
	for {
		a := sg.loadSearched()
		if keys := slices.DeleteFunc(a.market.ListOpenCapacities(), sg.rows.HasAskedCapacity); len(keys) > 0 {
			sg.askCapacities(keys)
			return
		}
		choice := a.choosePlan()
		switch step := a.market.Widen(choice); {
		case step.Again:
			continue
		case len(step.Loads) > 0:
			sg.askCapacities(step.Loads)
		case step.Stock:
			sg.askPlaces(step.Surveys)
		case s.InShadow:
			*s = orderrow.Search{Question: s.Question, Offers: s.Offers, Shadow: sg.planner.chooseInShadow()}
			sg.askPlaces(true)
		default:
			sg.claimPlan(a, choice)
		}
		return
	}
}

// restartIfOutdated starts the search again if its answers or its policy are no longer of use, and reports whether it did.
func (sg *saga) restartIfOutdated() (isRestarted bool) {
	s := sg.rows.Search
	if s.HasOverflow {
		s.HasOverflow = false
		isRestarted = s.Frontier.Narrow()
	}
	if sg.planner.isPolicyDropped() {
		sg.planner.pinPolicy()
		s.Frontier, isRestarted = sourcing.Frontier{}, true
	}
	// A shadow must not make the order miss its timeout.
	if s.InShadow && (sg.shared.load().shadow == nil || sg.c.LogTime()-sg.head.Started > sg.shared.load().policy.Allocation.OrderTimeout/4) {
		s.Frontier, s.InShadow, isRestarted = sourcing.Frontier{}, false, true
	}
	return isRestarted
}

func (sg *saga) loadSearched() *attempt {
	if sg.rows.Search.InShadow {
		return sg.planner.bindShadow().loadRows(countFree)
	}
	return sg.planner.loadAttempt(slotInForce, countFree)
}

// searchAgain follows a refused claim. Others have taken stock, so all that the search knows may be out of date.
func (sg *saga) searchAgain() {
	sg.rows.Search.Frontier.Reopen()
	sg.askPlaces(true)
}

// askPlaces asks the SKUs about the named places, at once or after a pause.
func (sg *saga) askPlaces(withSurveys bool) {
	s := sg.rows.Search
	s.Surveys = withSurveys
	sg.head.BecomeAsking()
	if sg.isQuote || s.Offers == 0 || s.Offers+sg.countOffers() <= maxStepOffers {
		sg.sendQuestions()
		return
	}
	s.Offers, s.Cause = 0, new(sg.c.Cause())
	sg.steps.Start(sg.c, timerStep)
}

// countOffers bounds the offers that the named places make.
func (sg *saga) countOffers() int64 {
	return int64(len(sg.rows.Search.Frontier.Named) * sg.rows.CountDemands())
}

// resumeSearch ends a pause.
func (sg *saga) resumeSearch() {
	s := sg.rows.Search
	if s.Cause != nil {
		operators.EngineOf(sg.c).RestoreCause(*s.Cause)
	}
	s.Cause = nil
	sg.sendQuestions()
}

// sendQuestions asks each SKU that has given a survey. The others have listed all their places already.
func (sg *saga) sendQuestions() {
	s := sg.rows.Search
	s.Question++
	s.Offers += sg.countOffers()
	if s.Surveys || s.Frontier.HasDropped {
		sg.forgetCapacities()
	}
	question := &event.PlaceQuestion{Locations: s.Frontier.Named, WithEmpty: sg.needsEmptyShelves(),
		Survey: s.Surveys, Numbered: sg.shared.load().firstQuestion.Numbered, After: s.Frontier.After}
	sg.askSKUs(event.AvailabilityRequested{Round: s.Question, Search: question}, func(row string) bool {
		res := sg.rows.EditResource(row)
		if res.Survey == nil {
			return false
		}
		res.State = orderrow.ResourceAsked
		sg.rows.SetResource(res)
		return true
	})
	if sg.head.Pending == 0 { // they have failed
		sg.advanceSearch()
	}
}

// needsEmptyShelves reports whether a shelf matters even if it has nothing: to say why a pickup fails, because the order
// holds its last units, or because a rule about its line adds to the cost of its place.
func (sg *saga) needsEmptyShelves() bool {
	hasRules := func(p *event.Policy) bool { return p != nil && len(p.Allocation.Rules) > 0 }
	return sg.head.ReadExtras().Store != "" || sg.head.ReadAttempt().Purpose == orderrow.ToReconsider ||
		hasRules(sg.planner.attemptPolicy()) || sg.rows.Search.InShadow && hasRules(sg.shared.load().shadow)
}

// forgetCapacities deletes the answers of the places that have left the market.
func (sg *saga) forgetCapacities() {
	sg.rows.DeleteResources(func(r *orderrow.Resource) bool {
		key := orderrow.ResourceOf(r.Key)
		return !orderrow.IsStock(r.Key) && !hold.IsLoadsKey(key) && !sg.rows.Search.Frontier.IsNamed(key[:strings.LastIndexByte(key, '/')])
	})
}
