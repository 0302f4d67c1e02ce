package audience

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/report"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// Question says whom to count.
type Question struct {
	Condition *policy.Trial // without unknowns
	// Segment has the consent that its members need. If it is nil, the condition is of a marketing rule.
	Segment     *event.Segment
	Consistency connectors.Consistency
}

// Audience is the answer to a [Question].
type Audience struct {
	Exact          bool      `json:"exact" doc:"true if the sample includes every customer"`
	Customers      Headcount `json:"customers" doc:"all customers, including anonymous customers"`
	Matches        Headcount `json:"matches" doc:"customers who meet the condition and have the required consent"`
	WithoutConsent Headcount `json:"without_consent" doc:"customers who meet the condition but do not have the required consent"`
	LeftOut        int       `json:"left_out" doc:"identifiers in the sample that were being added, merged or split, and are not counted"`
}

// Estimate answers a question from a sample.
func Estimate(ctx context.Context, from report.Source, q Question) (_ *Audience, err error) {
	view, err := from.Viewer.OpenView(ctx, q.Consistency)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, view.Close()) }()
	shards, canSeek := view.(connectors.ShardView)
	if !canSeek {
		return nil, fmt.Errorf("%w: the audience can't be estimated, "+
			"because this cluster does not support sampling", connectors.ErrUnavailable)
	}
	c := &counter{Question: q, customers: tally{}, matches: tally{}, withoutConsent: tally{}}
	err = view.ReadKey(Stage, "", func(r operators.Reader) error {
		c.census = from.Plan.Stage(Stage).Operator.(*customer.Operator).NewCensus(r)
		return nil
	})
	if err != nil {
		return nil, err
	}

	// With a fixed seed a narrower condition gets no larger figure. The pseudonyms' secret key supplies the chance.
	s := &sampler{view: shards, random: rand.New(rand.NewPCG(1, 1))}
	drawn, all, err := s.drawSample(ctx, c.countHome)
	if err != nil {
		return nil, err
	}
	return &Audience{
		Exact:          drawn == all,
		Customers:      c.customers.extrapolate(drawn, all),
		Matches:        c.matches.extrapolate(drawn, all),
		WithoutConsent: c.withoutConsent.extrapolate(drawn, all),
		LeftOut:        c.leftOut,
	}, nil
}

// counter judges the customers of a sample. Like a report it is not replicated, so it judges at the newest level.
type counter struct {
	Question
	census                             *customer.Census
	customers, matches, withoutConsent tally
	leftOut                            int
}

func (c *counter) countHome(plot int, r operators.Reader) {
	c.leftOut += c.census.ReadHome(r, func(x *customer.Record) {
		c.customers[plot]++
		p := x.ReadProfile()
		switch {
		case !c.Condition.Holds(r, &p, feature.Newest):
		case c.hasConsent(p.Consents):
			c.matches[plot]++
		default:
			c.withoutConsent[plot]++
		}
	})
}

func (c *counter) hasConsent(list []event.Consent) bool {
	consents := event.ConsentsAt(feature.Newest, list)
	if c.Segment != nil {
		return consents.AllowsSegment(c.Segment)
	}
	// The medium and the brand of an action are known only with its trigger, so any will do.
	allowsSome := slices.ContainsFunc(list, func(x event.Consent) bool { return consents.AllowsMarketing(x.Medium, x.Brand) })
	return allowsSome && !consents.OptedOut()
}
