package report

import (
	"strings"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/service"
	"anabranch.dev/state"
)

// This file has the measures of service agents. They are two, since only sales have a currency.

var serviceContacts = &measure{
	name: "service", help: "The contacts of service agents, their handling time and their customers' satisfaction", role: "act", stage: "service_sums",
	dimensions: byPlaceAndDay(byAgent, bySkill, byMedium, byChannel), usual: []dimension{byAgent},
	figures: []figure{
		newCount("contacts", 0, "Contacts that the agent got; without an agent, those that nobody took"),
		newCount("resolved", 1, "Those that the agent resolved"),
		newCount("transferred", 2, "Those that went on to another agent or a queue"),
		newCount("unresolved", 3, "Those that ended without a resolution, and have had none since"),
		newCount("reopened", 4, "The resolved ones whose customer came back with the same case"),
		newScore("waiting_seconds", 6, 9, "The mean time in a queue before the agent got a contact"),
		newScore("handling_seconds", 7, 10, "The mean time from then to its resolution or transfer"),
		newCount("ratings", 5, "Scores that customers gave"),
		newScore("satisfaction", 8, 11, "Their mean, on your own scale"),
	},
	daysKept: service.DaysKept,
	limits:   []string{"Contacts count while the policy service is on. A resolution or rating that comes later counts on the day when the agent got the contact."},
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfOff(r, "service")
		s.warnIfNotUpgraded(r, feature.ServiceReports)
		overflowed := false
		s.finish = func() {
			s.warnIf(overflowed, "An agent has more than %d combinations. The media and skills of the rest read %s, and filters miss them.", service.MaxSums, service.Other)
		}
		return readRows(s, "days", func(_ operators.Reader, d *service.DaySum) {
			x := &d.Details
			f := fact{byAgent: x.Agent, byDay: x.Day, byPlace: x.Location, byChannel: x.Channel, byMedium: x.Medium, bySkill: x.Skill}
			overflowed = overflowed || x.Skill == service.Other
			served := d.Contacts * countIf(x.Agent != "") // nobody knows how long the others would have waited
			s.addAmounts(&f, []int64{d.Contacts, d.Resolved, d.Transferred, d.Unresolved, d.Reopened, d.Ratings},
				d.Waited, d.Handling, d.Scores, state.One.Times(served), state.One.Times(d.Timed), state.One.Times(d.Ratings))
		}), nil
	},
}

var guidedSales = &measure{
	name: "guided-sales", help: "What customers bought soon after a service agent had served them", role: "act", stage: "account",
	dimensions: byPlaceAndDay(byAgent, byCurrency), usual: []dimension{byAgent}, always: []dimension{byCurrency},
	figures: []figure{
		newCount("sales", 0, "Orders and receipts, unless nothing is left of them"),
		newAmount("amount", 1, "Their whole amount, less what was cancelled or returned since"),
		newAmount("returned", 2, "What was paid back"),
		newMeanAmount("per_sale", 1, 0, "amount ÷ sales"),
	},
	daysKept: credit.DaysKept,
	limits:   []string{"Only sales to known buyers count, while the policy credit is on. A return changes the day of its sale. The place is that of the sale."},
	begin: func(s *scan, r operators.Reader) (readKey, error) {
		s.warnIfOff(r, "credit")
		s.warnIfOff(r, "service")
		s.warnIfNotUpgraded(r, feature.ServiceReports)
		return readRows(s, "guided_sales", func(r operators.Reader, g *credit.GuidedSum) {
			_, agent, _ := strings.Cut(r.Key(), ":")
			s.addAmounts(&fact{byAgent: agent, byDay: g.Day, byPlace: g.Location, byCurrency: g.Currency}, []int64{g.Sales}, g.Amount, g.Returned)
		}), nil
	},
}
