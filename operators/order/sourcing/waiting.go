package sourcing

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// DescribeWait returns what decides where a request may be served, for the SKUs that it waits for. Whatever [assessor]
// reads of a request must be set here and read in [Screen.Admits]. Otherwise a backorder could sleep beside units that it may take.
func (r *Request) DescribeWait(rejectedBy, openAt []string) *event.BackorderTerms {
	return &event.BackorderTerms{
		Channel: r.Channel, Currency: r.Currency, Location: r.Location, Destination: r.Destination, PromisedBy: r.PromisedBy,
		Pickup: r.Pickup, Service: r.Service, LocationGroup: r.LocationGroup,
		KnownBuyer: r.KnownBuyer, Lines: r.LineCount, IsReservation: r.IsReservation, RejectedBy: rejectedBy,
		OpenAt: openAt,
	}
}

// FullDays collects the capacities that an order has found used up, for an SKU that it waits for.
type FullDays struct {
	SKU   string
	Keys  []string
	bytes int
}

// maxFullDaysBytes keeps them within one message. What it leaves out may cost a needless decision, but never a unit.
const maxFullDaysBytes = 24 << 10

// AddFullDays takes the answer of a capacity, or the loads of a day. A search never asks a place that the loads show to be full.
func (m *Market) AddFullDays(to *FullDays, key string, parcels []event.Available, loads placeset.Loads) {
	if len(parcels) > 0 && potentialATP(&parcels[0]) == 0 {
		to.addKey(key)
	}
	for i := 0; len(loads) > 0 && i < len(m.SKUs); i++ {
		if m.SKUs[i].Name != to.SKU {
			continue
		}
		places := m.assessor.network.Atlas.Places
		for place := range places {
			at := &places[place]
			if limit := rowOf(at).DailyCapacity; limit > 0 && loads.ParcelsAt(place) >= limit && m.SKUs[i].mayBeAt(place, at.Location) {
				to.addKey(at.Location + key) // the key of the loads is that of the capacities without a location
			}
		}
	}
}

func (d *FullDays) addKey(key string) {
	d.bytes += len(key) + 2
	if d.bytes <= maxFullDaysBytes {
		d.Keys = append(d.Keys, key)
	}
}

// mayBeAt reports whether the SKU of a search may be stocked at a numbered place.
func (s *SKU) mayBeAt(place int, location string) bool {
	if s.Survey != nil {
		return placeset.IsInPacked(s.Survey.Some, place)
	}
	return slices.ContainsFunc(s.Listed, func(at event.Available) bool { return at.Location == location })
}

// Screen tells an SKU whether a waiting order could take the units of a shelf, by the code that will decide the order.
// Set the tables of its Network once, but not the numbers of its atlas, and call [Screen.Begin] in every call that uses it.
type Screen struct {
	Network  Network
	Policies operators.Broadcast[event.Policy]

	version  operators.BroadcastVersion
	policy   *event.AllocationPolicy
	compiler policy.Compiler
	rules    RuleCache
	market   Market
	order    waitingOrder
	ruleWork uint64 // since Begin
}

// Begin brings the screen up to date with the broadcast tables.
func (s *Screen) Begin(r operators.Reader) {
	s.ruleWork = 0
	if isChanged := s.version.Update(r); isChanged {
		s.policy = policy.Allocation(r, s.Policies).Allocation
		s.Network.Refresh(r, false) // a low score only ranks a place
	}
}

// IsSpent reports whether the rules have had as much work since [Screen.Begin] as one order may give them.
func (s *Screen) IsSpent() bool { return s.ruleWork >= maxRuleWork }

// Admits reports whether an order could now take an SKU from a pool. fullDays are the capacities that are known to
// have no parcel left. All others count as free.
func (s *Screen) Admits(c operators.Context, t *event.BackorderTerms, sku *SKU, at *event.Available, fullDays []string) bool {
	if slices.Contains(t.OpenAt, at.Location) {
		fullDays = nil
	}
	s.order = waitingOrder{rejectedBy: t.RejectedBy, fullDays: fullDays}
	m := &s.market
	m.Request = Request{
		Terms: terms.Terms{Channel: t.Channel, Currency: t.Currency, Location: t.Location, Destination: t.Destination,
			PromisedBy: t.PromisedBy, Pickup: t.Pickup, Service: t.Service, LocationGroup: t.LocationGroup},
		Order: &s.order, Policy: s.policy, Rules: s.rules.Compile(&s.compiler, s.policy), Level: c.Level(),
		KnownBuyer: t.KnownBuyer, LineCount: t.Lines, IsReservation: t.IsReservation,
		Started: c.LogTime(), Now: operators.Present(c), MayBeRejected: len(t.RejectedBy) > 0, CapacitiesAsked: true,
	}
	if t.Pickup != nil {
		m.Store = t.Pickup.Location
	}
	why := m.assessor.exclusionReason(m.AssessAlone(c, &s.Network, at.Location), at, sku)
	if m.Rules != nil {
		s.ruleWork += m.assessor.rules.work
	}
	return why == ""
}

// FindNewParcelDay returns when orders can next use another day of a location's capacity: at its midnight or that of UTC,
// when it closes, or at the cutoff of a service.
func (s *Screen) FindNewParcelDay(l *event.Location, now state.Time) state.Time {
	zones := &s.Network.Zones
	today, _ := zones.LocalTime(l.Timezone, now)
	next := (now/state.Day + 1) * state.Day
	noteMinute := func(minute int64) {
		if at := zones.TimeAt(l.Timezone, today, minute); at > now {
			next = min(next, at)
		}
	}
	noteMinute(24 * 60)
	if closes, hasHours := reference.ParseMinute(l.Closes); hasHours {
		noteMinute(closes)
	}
	for _, service := range s.Network.services {
		cutoff, _ := reference.ParseMinute(cmp.Or(service.Cutoff, "24:00"))
		noteMinute(cutoff)
	}
	return next
}

// waitingOrder implements [Order] for one that holds nothing of what it waits for.
type waitingOrder struct{ rejectedBy, fullDays []string }

var noParcel, oneParcel = event.Available{}, event.Available{ATP: 1}

func (w *waitingOrder) ReadCapacity(key string) (parcels *event.Available, claimed bool) {
	if slices.Contains(w.fullDays, key) {
		return &noParcel, false
	}
	return &oneParcel, false
}

func (w *waitingOrder) IsRejectedBy(location string) bool {
	return slices.Contains(w.rejectedBy, location)
}

func (w *waitingOrder) ReadLoads(string) (loads placeset.Loads, isAsked bool) { return loads, false }
func (w *waitingOrder) IsMissingAt(string, string) bool                       { return false }
func (w *waitingOrder) HasOwnParcel(string) bool                              { return false }
func (w *waitingOrder) HasUnitsAt(int, *event.Available) bool                 { return false }
