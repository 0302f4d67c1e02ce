package report

import (
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/service"
	"anabranch.dev/operators/statistics"
)

// This file has the measures of service agents. They are two, since only sales have a currency.

var serviceContacts = &measure{
	name: "service", help: "The contacts of service agents, their handling time and their customers' satisfaction", role: "act", stage: "service_sums",
	dimensions: byPlaceAndDay(byAgent, bySkill, byMedium, byChannel), usual: []dimension{byAgent},
	figures: []figure{
		newCount("contacts", sumEvents, "Contacts that the agent got; without an agent, those that nobody took"),
		newCount("resolved", sumResolved, "Those that the agent resolved"),
		newCount("transferred", sumTransferred, "Those that went on to another agent or a queue"),
		newCount("unresolved", sumUnresolved, "Those that ended without a resolution, and have had none since"),
		newCount("reopened", sumReopened, "The resolved ones whose customer came back with the same case"),
		newMeanScore("waiting_seconds", sumWaiting, sumServed, "The mean time in a queue before the agent got a contact"),
		newMeanScore("handling_seconds", sumHandling, sumTimed, "The mean time from then to its resolution or transfer"),
		newCount("ratings", sumRated, "Scores that customers gave"),
		newMeanScore("satisfaction", sumScores, sumRated, "Their mean, on your own scale"),
	},
	daysKept: service.DaysKept,
	limits:   []string{"Contacts count while the policy service is on. A resolution or rating that comes later counts on the day when the agent got the contact."},
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfOff(r, "service")
		s.warnIfNotUpgraded(r, feature.ServiceReports)
		overflowed := false
		s.finish = func() {
			s.warnIf(overflowed, "An agent has more than %d combinations. The media and skills of the rest read %s, and filters miss them.", service.MaxSums, statistics.Other)
		}
		return readRows(s, "days", func(_ operators.Reader, d *service.DaySum) {
			x := &d.Details
			f := fact{byAgent: x.Agent, byDay: x.Day, byPlace: x.Location, byChannel: x.Channel, byMedium: x.Medium, bySkill: x.Skill}
			overflowed = overflowed || x.Skill == statistics.Other
			served := d.Contacts * countIf(x.Agent != "") // nobody knows how long the others would have waited
			s.add(&f, sumEvents.plus(d.Contacts), sumResolved.plus(d.Resolved), sumTransferred.plus(d.Transferred),
				sumUnresolved.plus(d.Unresolved), sumReopened.plus(d.Reopened),
				sumWaiting.plusWide(d.Waited), sumServed.plus(served),
				sumHandling.plusWide(d.Handling), sumTimed.plus(d.Timed),
				sumScores.plusWide(d.Scores), sumRated.plus(d.Ratings))
		}), nil
	},
}

var guidedSales = &measure{
	name: "guided-sales", help: "What customers bought soon after a service agent had served them", role: "act", stage: "account",
	dimensions: byPlaceAndDay(byAgent, byCurrency), usual: []dimension{byAgent}, always: []dimension{byCurrency},
	figures: []figure{
		newCount("sales", sumOrders, "Orders and receipts, unless nothing is left of them"),
		newAmount("amount", sumAmount, "Their whole amount, less what was cancelled or returned since"),
		newAmount("returned", sumReturns, "What was paid back"),
		newMeanAmount("per_sale", sumAmount, sumOrders, "amount ÷ sales"),
	},
	daysKept: credit.DaysKept,
	limits:   []string{"Only sales to known buyers count, while the policy credit is on. A return changes the day of its sale. The place is that of the sale."},
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfOff(r, "credit")
		s.warnIfOff(r, "service")
		s.warnIfNotUpgraded(r, feature.ServiceReports)
		return readRows(s, "guided_sales", func(r operators.Reader, g *credit.GuidedSum) {
			_, agent, _ := strings.Cut(r.Key(), ":")
			s.add(&fact{byAgent: agent, byDay: g.Day, byPlace: g.Location, byCurrency: g.Currency},
				sumOrders.plus(g.Sales), sumAmount.plusWide(g.Amount), sumReturns.plusWide(g.Returned))
		}), nil
	},
}
