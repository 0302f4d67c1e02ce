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
	name: "service", help: "Contacts, handling time and customer satisfaction of service agents",
	role: "act", stage: "service_sums",
	dimensions: byPlaceAndDay(byAgent, bySkill, byMedium, byChannel), usual: []dimension{byAgent},
	figures: []figure{
		newCount("contacts", sumEvents, "Contacts assigned to the agent; a row without an agent counts unassigned contacts"),
		newCount("resolved", sumResolved, "Contacts that the agent resolved"),
		newCount("transferred", sumTransferred, "Contacts transferred to another agent or a queue"),
		newCount("unresolved", sumUnresolved, "Contacts that ended unresolved and are still unresolved"),
		newCount("reopened", sumReopened, "Resolved contacts whose customer came back with the same case"),
		newMeanScore("waiting_seconds", sumWaiting, sumServed, "The mean time in a queue before assignment to the agent"),
		newMeanScore("handling_seconds", sumHandling, sumTimed, "The mean time from assignment to resolution or transfer"),
		newCount("ratings", sumRated, "The number of customer ratings"),
		newMeanScore("satisfaction", sumScores, sumRated, "The mean customer rating, on your own scale"),
	},
	daysKept: service.DaysKept,
	limits: []string{"Contacts count only while the service policy is on. " +
		"A later resolution or rating counts on the day when the contact was assigned to the agent."},
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfOff(r, "service")
		s.warnIfNotUpgraded(r, feature.ServiceReports)
		overflowed := false
		s.finish = func() {
			s.warnIf(overflowed, "An agent has more than %d combinations of dimensions. "+
				"Further media and skills appear as %s, and do not match filters.", service.MaxSums, statistics.Other)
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
	name: "guided-sales", help: "Purchases made soon after a contact with a service agent", role: "act", stage: "account",
	dimensions: byPlaceAndDay(byAgent, byCurrency), usual: []dimension{byAgent}, always: []dimension{byCurrency},
	figures: []figure{
		newCount("sales", sumOrders, "Orders and receipts, unless fully cancelled or returned"),
		newAmount("amount", sumAmount, "The full amount of the sales, minus later cancellations and returns"),
		newAmount("returned", sumReturns, "The amount refunded"),
		newMeanAmount("per_sale", sumAmount, sumOrders, "amount ÷ sales"),
	},
	daysKept: credit.DaysKept,
	limits: []string{"Only sales to known buyers count, and only while the credit policy is on. " +
		"Sales and their returns both count under the day and location of the sale."},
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
