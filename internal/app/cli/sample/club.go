package sample

import (
	"context"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// The shop's club shows the features that policies switch on. This file sets it up, and member.go has what its members do.

const clubLevel = max(feature.Credits, feature.ServiceRouting, feature.Coupons, feature.PlaceScores, feature.Segments, feature.Worklists)

// Names to look up.
const (
	FirstGuide      = "lin"
	WelcomeCampaign = "welcome"
	CarelessStore   = "taikoo" // it rejects orders until its scores have fallen
)

const (
	district       = "old-town"
	neighbourBrand = "Halda" // of another shop in the district
	agentSkill     = "club"  // keeps the sample's contacts away from agents whom a user signs in
	robotKind      = "tracking"
)

var (
	agents = []string{"an", "bo"}
	traits = []event.DeclaredTrait{
		{Trait: "age_band", Values: []string{"18-24", "25-34", "35-49", "50-plus"}},
		{Trait: "life_stage", Values: []string{"student", "single", "parent", "retired"}},
	}
	segments = []event.Segment{
		{Segment: "prospects", When: "customer.stage == 'interested' && customer.purchases == 0", Purpose: "marketing", Live: true},
		{Segment: "young-buyers", When: "customer.purchases > 0 && ['age_band:18-24', 'age_band:25-34'].exists(t, t in customer.traits)", Purpose: "marketing", Live: true},
		{Segment: "lapsed", When: "customer.purchases > 0 && customer.days_since_purchase >= 90", Purpose: "marketing", Live: true},
		{Segment: "online-and-store", When: "'own_online' in customer.channels && 'own_store' in customer.channels"},
	}
)

// EnableFeatures publishes the policies that are off by default, unless a user has published them. forShop adapts them to the sample shop.
func EnableFeatures(ctx context.Context, cluster Cluster, forShop bool) error {
	credit, service, coupons, scores := event.DefaultCreditPolicy(), event.DefaultServicePolicy(), event.DefaultCouponsPolicy(), event.DefaultScoresPolicy()
	credit.Enabled, service.Enabled, coupons.Enabled, scores.Enabled = true, true, true, true
	policies := []*event.PolicyPublished{{Name: "credit", Credit: credit}, {Name: "service", Service: service}, {Name: "coupons", Coupons: coupons},
		{Name: "scores", Scores: scores}, {Name: "reports", Reports: &event.ReportsPolicy{CountSales: true}},
		{Name: "traits", Traits: &event.TraitsPolicy{Enabled: true, Declared: traits}}}
	level, err := cluster.ReadLevel(ctx)
	if err != nil {
		return err
	}
	if level >= feature.StateTopics {
		outputs := event.DefaultOutputsPolicy()
		outputs.FulfilmentOrders, outputs.CustomerStates = true, true
		policies = slices.Insert(policies, 0, &event.PolicyPublished{Name: "outputs", Outputs: outputs})
	}
	if forShop {
		worklists := event.DefaultWorklistsPolicy()
		worklists.WriteAt, worklists.Gather, worklists.CostShare = "00:00", 10*state.Second, state.One*4/10
		policies = append(policies, &event.PolicyPublished{Name: "worklists", Worklists: worklists})
		policies = append(policies, &event.PolicyPublished{Name: "segments", Segments: &event.SegmentsPolicy{Declared: segments, ReviewEvery: state.Day}})
		service.RobotKinds = []string{robotKind}
		// The bars are so high that a few rejections show. Most of the sample's receipts are anonymous.
		const percent = state.One / 100
		scores.Service.Bar, scores.Execution.Bar, scores.Execution.Recovered, scores.Execution.KnownCustomers = 90*percent, 90*percent, 95*percent, 5*percent
	}
	for _, p := range policies {
		p.Author, p.Comment = "sample", "switched on by anabranch dev"
		if _, err := cluster.ReplaceDefault(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

// openClub publishes the policies, describes the campaigns and signs the agents in, if the feature level in force has all that.
func (s *Shop) openClub(ctx context.Context) error {
	level, err := s.cluster.ReadLevel(ctx)
	if err != nil || level < clubLevel {
		return err
	}
	if err := EnableFeatures(ctx, s.cluster, true); err != nil {
		return err
	}
	beacon := beaconSpace + "/" + district
	batch := []plannedEvent{
		describeFact("district", district, &event.District{District: district, Lat: locations[0].Lat, Lon: locations[0].Lon, Radius: 800}),
		describeFact("beacon", beacon, &event.Beacon{Beacon: beacon, District: district}),
	}
	for _, k := range []event.Campaign{
		{Campaign: WelcomeCampaign, Brands: []string{products[0].Brand}},
		{Campaign: "stroll", Brands: []string{products[0].Brand, neighbourBrand}, Districts: []string{district}, PerPerson: 2},
	} {
		k.Coupons, k.Budget = true, 10_000
		batch = append(batch, describeFact("campaign", k.Campaign, &k))
	}
	for _, agent := range agents {
		batch = append(batch, describeFact("staff", agent, new(describeAgent(agent))),
			plannedEvent{topic: "interactions", key: agent, id: "sign-in-" + agent, typ: "agent.status",
				payload: &event.AgentStatus{Staff: agent, Available: true, Capacity: 1, Skills: []string{agentSkill}}})
	}
	s.mu.Lock()
	s.progress.Club = true
	s.mu.Unlock()
	return s.sendEvents(ctx, batch)
}

// rejectCarelessly has [CarelessStore] reject its part of one of the sample's plain orders, and reports whether it has a part.
func (s *Shop) rejectCarelessly(order, number string, lines []event.DecidedLine) bool {
	rejects := s.HasClub() && strings.HasPrefix(order, "A-0") && slices.ContainsFunc(lines, func(l event.DecidedLine) bool {
		return slices.ContainsFunc(l.Parts, func(p event.Part) bool { return p.Location == CarelessStore })
	})
	if rejects {
		e := &event.OrderRejected{Order: order, Document: "N-" + number, Location: CarelessStore, Reason: "too_busy"}
		s.scheduleEvent(readyAfter, plannedEvent{topic: "sales", key: order, id: e.Document, typ: "order.rejected", payload: e})
	}
	return rejects
}
