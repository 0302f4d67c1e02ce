package simload

import (
	"fmt"
	"math/rand/v2"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
)

// publishPolicy submits a policy through the API, every third as a shadow. One rule
// always applies and costs the document's number in millionths, so a decision's cost
// shows which document was used.
func (l *Load) publishPolicy(r *rand.Rand, at state.Time, emit func(sim.Input)) {
	p := *policy.Default(policy.NameAllocation).Allocation
	p.SplitPerParcel = state.Decimal(r.IntN(5)) * state.One
	p.PartialOrders = r.IntN(2) == 0
	p.SafetyStock = r.Int64N(2)
	p.ConfidenceWeight = state.Decimal(r.IntN(3)) * state.One / 2
	p.AcceptanceFloor = state.Decimal(r.IntN(2)) * state.One * 4 / 5
	p.DepletionAlerts = []string{policy.DepletionOnline, policy.DepletionAll, policy.DepletionNone}[r.IntN(3)]
	l.n++
	if l.n%2 == 0 { // some attempts take longer
		p.OrderTimeout = state.Time(1+l.n%4) * 20 * state.Millisecond
	}
	if l.n%3 == 0 {
		p.BidPrices = &event.BidPricePolicy{Enabled: true, SellThrough: state.One, Margin: state.One / 2}
		l.valueStock(at, emit)
	}
	p.Rules = []event.AllocationRule{
		{Rule: "everywhere", When: "order.lines > 0", Effect: event.EffectCost, Cost: state.Decimal(l.n)},
		{Rule: "far", When: "place.metres > 200000", Effect: event.EffectCost, Cost: 2 * state.One},
	}
	if r.IntN(3) == 0 {
		p.Rules = append(p.Rules, event.AllocationRule{Rule: "shut", Effect: event.EffectForbid,
			When: fmt.Sprintf("place.location == %q && order.channel == %q", locationName(r.IntN(places)), event.ChannelClasses[0])})
	}
	e := l.newEvent("policy.published", at, &event.PolicyPublished{Name: policy.NameAllocation, Author: fmt.Sprint(l.n), Allocation: &p,
		Shadow: r.IntN(3) == 0})
	emit(sim.Input{Command: &e, Key: policy.NameAllocation, After: randomDelay(r)})
}

// valueStock gives an SKU bid prices, because most runs end before the solver's first.
func (l *Load) valueStock(at state.Time, emit func(sim.Input)) {
	valued := &event.StockValued{SKU: skuName(l.n / 3 % skus), Until: at + state.Minute}
	for i := range places {
		valued.Prices = append(valued.Prices, event.BidPrice{Location: locationName(i), Price: state.Decimal((l.n+i)%4) * state.One})
	}
	e := l.newEvent("stock.valued", at, valued)
	e.ID += "-bids" // the policy has the same number
	emit(sim.Input{Command: &e, Key: valued.SKU})
}

// checkPolicies checks that each decision names a version that was in force, and used
// only that one.
func (l *Load) checkPolicies(f *sim.Final) (errs []error) {
	versions, err := l.readPolicyVersions(f)
	if err != nil {
		return []error{err}
	}
	used := map[int64]bool{}
	for _, rec := range f.Records {
		d, ok := rec.Payload.Value.(*event.AllocationDecided)
		if !ok {
			continue
		}
		p := versions[d.Policy.Version]
		switch {
		case p == nil:
			errs = append(errs, fmt.Errorf("policy: order %s is decided by version %d, which nobody published", d.Order, d.Policy.Version))
		case p.Shadow:
			errs = append(errs, fmt.Errorf("policy: order %s is decided by version %d, which is a shadow", d.Order, d.Policy.Version))
		default:
			errs = append(errs, checkCostTerms(d, p)...)
		}
		used[d.Policy.Version] = true
	}
	f.Counts["policy change"] += int64(max(len(used)-1, 0))
	unmixed, err := l.checkPlans(f, versions)
	if err != nil {
		return append(errs, err)
	}
	return append(errs, unmixed...)
}

// checkCostTerms compares a decision's cost terms with the policy it names.
func checkCostTerms(d *event.AllocationDecided, p *event.Policy) (errs []error) {
	from := map[string]bool{}
	for _, part := range allocatedParts(d) {
		from[part.location] = true
	}
	parcels := state.Decimal(len(from) - len(d.Joins))
	splits := max(parcels-1, 0)
	// If the order has another parcel, the first new one is a split too. The record shows that only if units join it.
	if len(d.Joins) > 0 || d.Attempt > 1 && d.Cost.Terms.Split > p.Allocation.SplitPerParcel*splits {
		splits = parcels
	}
	if want := p.Allocation.SplitPerParcel * splits; d.Cost.Terms.Split != want {
		errs = append(errs, fmt.Errorf("policy: order %s in %d parcels costs %s for the split; version %d says %s", d.Order, parcels,
			d.Cost.Terms.Split, p.Version, want))
	}
	var everywhere state.Decimal
	if len(p.Allocation.Rules) > 0 {
		everywhere = p.Allocation.Rules[0].Cost
	}
	if got, want := d.Cost.Terms.Rules%state.One, everywhere*parcels%state.One; got != want {
		errs = append(errs, fmt.Errorf("policy: order %s in %d parcels costs %s for rules; version %d says %s and whole ones", d.Order, parcels,
			d.Cost.Terms.Rules, p.Version, want))
	}
	return errs
}

// readPolicyVersions returns all versions of the policy and counts the shadow comparisons.
func (l *Load) readPolicyVersions(f *sim.Final) (map[int64]*event.Policy, error) {
	versions := map[int64]*event.Policy{0: policy.Default(policy.NameAllocation)}
	shard := f.ShardOf(masterdata.StagePolicy, policy.NameAllocation)
	stage := l.plan.Stage(masterdata.StagePolicy)
	var refused error
	err := f.Groups[f.GroupOf(shard)].View.Rows(shard, func(id state.CellID, _ *state.Table, _ string, v state.Visitable) bool {
		if id.Stage != stage.ID {
			return true
		}
		switch row := v.(type) {
		case *event.Policy:
			versions[row.Version] = row
		case *policy.Shadow:
			f.Counts["shadow compared"] += row.Counts.Compared
			f.Counts["shadow difference"] += row.Counts.Different
		}
		return true
	})
	for _, rec := range f.Records {
		if d, ok := rec.Payload.Value.(*operators.DeadLetter); ok && d.Code == policy.CodeInvalid {
			refused = fmt.Errorf("policy: a good document is refused: %v", d.Fields)
		}
	}
	if err == nil {
		err = refused
	}
	return versions, err
}

// checkPlans checks that each stored decision was planned under the policy it names: an
// attempt must use one version throughout.
func (l *Load) checkPlans(f *sim.Final, versions map[int64]*event.Policy) (errs []error, err error) {
	stage := l.plan.Stage(ordering.StageAllocation)
	for s := range f.Config.Shards {
		shard := state.Shard(s)
		err := f.Groups[f.GroupOf(shard)].View.Rows(shard, func(id state.CellID, _ *state.Table, _ string, v state.Visitable) bool {
			if id.Stage != stage.ID {
				return true
			}
			if row, ok := v.(*explanation.Decision); ok && versions[row.Policy] != nil {
				errs = append(errs, checkCandidateCosts(id.Key, row, versions[row.Policy])...)
			}
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return errs, nil
}

// checkCandidateCosts compares the costs of a decision's candidates with a policy.
func checkCandidateCosts(number string, d *explanation.Decision, p *event.Policy) (errs []error) {
	rules := map[string]state.Decimal{}
	for _, r := range p.Allocation.Rules {
		rules[r.Rule] = r.Cost
	}
	row := d.Render(&explanation.Subject{})
	for i := range row.Places {
		t := &row.Places[i]
		if want := p.Allocation.SplitPerParcel; t.Split != want && !t.Joins {
			errs = append(errs, fmt.Errorf("policy: order %s, attempt %d, is decided by version %d, but planned with %s for a split in place of %s",
				number, d.Attempt, p.Version, t.Split, want))
		}
		for _, added := range t.Added {
			if want, known := rules[added.Rule]; !known || added.Cost != want {
				errs = append(errs, fmt.Errorf("policy: order %s, attempt %d, is decided by version %d, but planned with %s for rule %s in place of %s",
					number, d.Attempt, p.Version, added.Cost, added.Rule, want))
			}
		}
	}
	return errs
}
