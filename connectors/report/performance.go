package report

import (
	"fmt"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rates"
	"anabranch.dev/state"
)

// This file has the measures of how people and places perform: credit, points and scores.

var performanceMeasures = []*measure{credits, points, scores, campaigns, serviceContacts, guidedSales}

var limitsOfCredit = []string{"Events count only while the credit policy is on. " +
	"Employees are listed under their current location."}

var credits = &measure{
	name: "credits", help: "Sales attributed to staff, locations, media and referrers", role: "act", stage: "account",
	dimensions: byPlaceAndDay(byAccount, byKind, byRole, byCurrency), usual: []dimension{byKind, byRole}, always: []dimension{byCurrency},
	figures: []figure{newAmount("amount", sumAmount, "The attributed amount, including corrections recorded on these days")},
	limits:  limitsOfCredit, daysKept: credit.DaysKept,
	begin: readPostings(func(s *scan, f *fact, p *credit.DaySum) {
		for i, amount := range p.Balance.Roles.ByRole() {
			if f[byRole] = event.CreditRoles[i]; *amount != (state.WideDecimal{}) {
				s.add(f, sumAmount.plusWide(*amount))
			}
		}
	}),
}

var points = &measure{
	name: "points", help: "The points of staff for captured contacts and saved sales", role: "act", stage: "account",
	dimensions: byPlaceAndDay(byAccount), usual: []dimension{byAccount},
	figures: []figure{newCount("points", sumPoints, "Points, excluding revoked points")},
	limits:  limitsOfCredit, daysKept: credit.DaysKept,
	begin: readPostings(func(s *scan, f *fact, p *credit.DaySum) {
		if p.Points != 0 {
			s.add(f, sumPoints.plus(p.Points))
		}
	}),
}

func readPostings(add func(*scan, *fact, *credit.DaySum)) func(*scan, operators.Reader) (readKey, error) {
	return func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfOff(r, "credit")
		staff := findBroadcast[event.Staff](s, "staff")
		return readRows(s, "days", func(r operators.Reader, p *credit.DaySum) {
			kind, name, _ := strings.Cut(r.Key(), ":")
			f := fact{byAccount: r.Key(), byKind: kind, byDay: p.Day, byCurrency: p.Currency}
			switch kind {
			case credit.AccountSales, "department": // they only sum the others
				return
			case "location":
				f[byPlace] = name
			case "staff":
				if employee := staff.Get(r, name); employee != nil {
					f[byPlace] = employee.Location
				}
			}
			add(s, &f, p)
		}), nil
	}
}

var scores = &measure{
	name: "scores", help: "The service and execution scores of locations", role: "act", stage: "acceptance",
	dimensions: []dimension{byPlace, byCityTier, byStoreFormat}, usual: []dimension{byPlace},
	figures: []figure{
		newCount("places", sumPlaces, "Locations with data for a score"),
		newMeanScore("service", sumScores, sumPlaces, "The locations' mean service score, from 0 to 1"),
		newMeanScore("execution", sumExecution, sumStores, "The stores' mean execution score"),
		newCount("ranking_last", sumRankingLast, "Locations whose service score is below the threshold"),
		newCount("alerted", sumAlerted, "Stores that have not recovered from an execution alert"),
	},
	limits: []string{fmt.Sprintf("Observations lose half their weight in %d days, and are kept for %d days.",
		rates.HalfLife, rates.DaysKept)},
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfOff(r, "scores")
		query := s.plan.Query(s.measure.stage, "scores")
		return func(r operators.Reader) error {
			answer, err := query.Ask(r, &operators.NoQuestion{})
			if p, _ := answer.(*rates.PlaceScores); p != nil {
				stores := countIf(len(p.ExecutionTerms) > 0)
				s.add(&fact{byPlace: r.Key()}, sumPlaces.plus(1), sumScores.plus(int64(p.Service)),
					sumStores.plus(stores), sumExecution.plus(stores*int64(p.Execution)),
					sumRankingLast.plusOneIf(p.RanksLast), sumAlerted.plusOneIf(p.Alert != ""))
			}
			return err
		}, nil
	},
}
