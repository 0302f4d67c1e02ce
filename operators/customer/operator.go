package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Operator keeps persons. Its key is that of an identifier, the smallest one of those
// who live there.
type Operator struct {
	Told   operators.In[event.MemberTold] // from identifiers and from other homes
	Handed operators.In[Handed]

	Forward operators.Out[event.MemberTold]   // to another home
	Seek    operators.Out[event.MemberTold]   // to an identifier whose home is not known
	Placed  operators.Out[event.MemberPlaced] // to the identifier
	Hand    operators.Out[Handed]             // to another home
	Erase   operators.Out[event.IdentifierErased]

	Merged     operators.Out[event.CustomerMerged]    // to the directory
	Split      operators.Out[event.CustomerSplit]     // to the directory
	Valued     operators.Out[event.CustomerValued]    // to the directory
	Erased     operators.Out[event.CustomerErased]    // to all that is kept by customer id
	Succeeded  operators.Out[event.CustomerSucceeded] // to the actions of both
	Asked      operators.Out[event.ActionAsked]       // to his actions
	Alert      operators.Out[event.IdentityAlert]
	StageMoved operators.Out[event.StageMoved]    // to the brand
	Counted    operators.Out[event.OrdersCounted] // to the location

	gathering operators.Timer // invites all who are missing
	inviting  operators.Timer // invites one; id: who is here, a zero byte, who is invited
	relaying  operators.Timer // passes on what has come far
	looking   operators.Timer // looks at who may be silent; id: the customer
	working   operators.Timer // takes the next step of a large home

	Policies  operators.Broadcast[event.Policy]
	Locations operators.Broadcast[event.Location]
	Products  operators.Broadcast[event.Product]

	members  operators.Table[Member] // row: identifier's key
	links    operators.Table[Link]   // row: both keys, the one that keeps it first
	partials operators.Table[Partial]
	goods    operators.Table[Goods]            // row: key; see journal.go
	timeline operators.Table[event.Fact]       // row: key, time, event
	consents operators.Table[event.Consent]    // row: key, purpose, medium, brand
	moved    operators.Table[Moved]            // row: key of an identifier that has left, number of the move
	faded    operators.Table[Faded]            // row: customer
	passing  operators.Table[event.MemberTold] // what waits to be passed on; row: that of the move, number

	// Only large homes have these.
	large          operators.Table[Large]
	tasks          operators.Table[Tasks]  // row: number
	inbox          operators.Table[Queued] // row: see [inboxRow]
	arrivals       operators.Table[Arrival]
	summaries      operators.Table[Summary]            // row: label or id
	totals         operators.Table[Partial]            // row: label
	evicted        operators.Table[Evicted]            // row: label, name
	latestConsents operators.Table[event.Consent]      // row: label, purpose, medium, brand
	stays          operators.Table[MemberRef]          // row: label, kind, time, key
	awaited        operators.Table[MemberRef]          // keepers of links; row: key of who is missing, the keeper's
	withdrawn      operators.Table[event.LinkEvidence] // since the last pass; row: key of either end

	limits limits
}

// Limits of a home.
const (
	MaxMembers  = 5_500 // identifiers: one call can send them all away
	maxLinks    = 64 * MaxMembers
	MaxTimeline = 100 // facts of one identifier
	maxConsents = 64  // of one identifier
)

// Member is what is known of an identifier beside what it has brought.
type Member struct {
	Name     string             `v:"name"`     // id of a customer who is named after it
	First    state.Time         `v:"first"`    // event time of the first that was done or said with it
	Customer string             `v:"customer"` // whose it is; in a large home his label, see [Summary]
	Told     bool               `v:"told"`     // outside they have heard of Name,
	Into     string             `v:"into"`     // and, if this is set, that it is another name of this one
	Version  int64              `v:"version"`  // of what was last said of Name
	Tier     string             `v:"tier"`     // told last of Name,
	Stage    string             `v:"stage"`    // all three
	Strategy string             `v:"strategy"`
	Stages   []event.BrandStage `v:"stages"` // of Name, as they were counted
	Found    bool               `v:"found"`  // of its unnamed orders it is counted that they are somebody's
	Items    int64              `v:"items"`  // rows of its timeline, the first at least; see [Partial.Items]
	Consents int64              `v:"consents"`
	Stay     Stay               `v:"stay"`
	Moves    int64              `v:"moves"`
	Erased   bool               `v:"erased"` // nothing is kept of it, and it is about to leave
}

// Link says why two identifiers are one person's.
type Link struct {
	A        string             `v:"a"`
	B        string             `v:"b"`
	Evidence event.LinkEvidence `v:"evidence"`
	Proposed bool               `v:"proposed"` // it was refused, and somebody was asked to look
	Since    state.Time         `v:"since"`    // when both were linked first
}

// Declare implements operators.Operator.
func (o *Operator) Declare(d *operators.Declaration) {
	o.members = operators.Keeps[Member](d, "members", operators.MaxRows(2*MaxMembers))
	o.links = operators.Keeps[Link](d, "links", operators.MaxRows(maxLinks))
	o.partials = operators.Keeps[Partial](d, "partials", operators.MaxRows(2*MaxMembers))
	o.goods = operators.Keeps[Goods](d, "goods", operators.MaxRows(2*MaxMembers))
	o.timeline = operators.Keeps[event.Fact](d, "timeline", operators.MaxRows(2*MaxMembers*MaxTimeline))
	o.consents = operators.Keeps[event.Consent](d, "consents", operators.MaxRows(2*MaxMembers*maxConsents))
	o.moved = operators.Keeps[Moved](d, "moved", operators.MaxRows(100*MaxMembers))
	o.passing = operators.Keeps[event.MemberTold](d, "passing", operators.MaxRows(100*MaxMembers))
	o.faded = operators.Keeps[Faded](d, "faded", operators.MaxRows(2*MaxMembers))
	o.declareLarge(d)
	o.Policies = operators.Reads[event.Policy](d, "policies")
	o.Locations = operators.Reads[event.Location](d, "locations")
	o.Products = operators.Reads[event.Product](d, "products")

	o.Forward = operators.Emits[event.MemberTold](d, "member.told")
	o.Seek = operators.Emits[event.MemberTold](d, "member.sought")
	o.Placed = operators.Emits[event.MemberPlaced](d, "member.placed")
	o.Hand = operators.Emits[Handed](d, "member.handed")
	o.Erase = operators.Emits[event.IdentifierErased](d, "identifier.erased")
	o.Merged = operators.Emits[event.CustomerMerged](d, "customer.merged")
	o.Split = operators.Emits[event.CustomerSplit](d, "customer.split")
	o.Valued = operators.Emits[event.CustomerValued](d, "customer.valued")
	o.Erased = operators.Emits[event.CustomerErased](d, "customer.erased")
	o.Succeeded = operators.Emits[event.CustomerSucceeded](d, "customer.succeeded")
	o.Asked = operators.Emits[event.ActionAsked](d, "action.asked")
	o.StageMoved = operators.Emits[event.StageMoved](d, "stage.moved")
	o.Counted = operators.Emits[event.OrdersCounted](d, "orders.counted")
	o.Alert = operators.Emits[event.IdentityAlert](d, "identity.alert")

	o.Told = operators.On(d, "member.told", o.told)
	o.Handed = operators.On(d, "member.handed", o.take)
	o.gathering = operators.OnTimer(d, "gather", operators.LogClock, o.gather)
	o.inviting = operators.OnTimer(d, "invite", operators.LogClock, o.invite)
	o.relaying = operators.OnTimer(d, "relay", operators.LogClock, o.relay)
	o.looking = operators.OnTimer(d, "look", operators.LogClock, o.look)
	operators.ReadsWatermarkOfInput(d)
	operators.Answers(d, "customer", o.answer)
}

func (o *Operator) declareLarge(d *operators.Declaration) {
	o.limits = cmp.Or(o.limits, defaultLimits)
	o.large = operators.Keeps[Large](d, "large", operators.MaxRows(1))
	o.tasks = operators.Keeps[Tasks](d, "tasks", operators.MaxRows(maxLinks))
	o.inbox = operators.Keeps[Queued](d, "inbox", operators.MaxRows(100*MaxMembers))
	o.arrivals = operators.Keeps[Arrival](d, "arrivals", operators.MaxRows(2*MaxMembers))
	o.summaries = operators.Keeps[Summary](d, "summaries", operators.MaxRows(4*MaxMembers))
	o.totals = operators.Keeps[Partial](d, "totals", operators.MaxRows(4*MaxMembers))
	o.evicted = operators.Keeps[Evicted](d, "evicted", operators.MaxRows(maxEvicted))
	o.latestConsents = operators.Keeps[event.Consent](d, "latest_consents", operators.MaxRows(2*MaxMembers*maxConsents))
	o.stays = operators.Keeps[MemberRef](d, "stays", operators.MaxRows(2*MaxMembers*len(stayKinds)))
	o.awaited = operators.Keeps[MemberRef](d, "awaited", operators.MaxRows(maxLinks))
	o.withdrawn = operators.Keeps[event.LinkEvidence](d, "withdrawn", operators.MaxRows(2*MaxMembers))
	o.working = operators.OnTimer(d, "work", operators.LogClock, o.work)
}

// Question asks for the customer whom an identifier stands for.
type Question struct {
	Identifier string `v:"identifier"` // its key
}

// View is what is known of a customer.
type View struct {
	Portrait    event.Portrait `v:"portrait"`
	Identifiers []string       `v:"identifiers"` // type and six digits
	Timeline    []event.Fact   `v:"timeline"`    // newest first
	Aliases     []string       `v:"aliases"`     // other ids that have been told of him
	Moved       string         `v:"moved"`       // he is at this home now, and nothing else is known here
}

func (o *Operator) answer(r operators.Reader, q *Question) (*View, error) {
	in := &view{o, r, NewValueRules(policy.Value(r, o.Policies)), o.large.Stored(r, "")}
	m, here := o.members.Get(r, q.Identifier)
	if _, to, moved := in.next(q.Identifier, event.Wherever); !here && moved {
		return &View{Moved: to.Home}, nil
	}
	if !here || m.Erased || in.inTransition() {
		return nil, nil
	}
	list, id := in.appendMembers(nil, m.Customer), in.customerID(m.Customer)
	v := &View{Portrait: in.portrait(id, list)}
	in.agree(&v.Portrait)
	for i := range list {
		if list[i].Name == id {
			SettleTier(&v.Portrait.Value, list[i].Tier, in.rules)
		} else if list[i].Into == id {
			v.Aliases = append(v.Aliases, list[i].Name)
		}
		v.Identifiers = append(v.Identifiers, identity.Short(list[i].key))
	}
	for _, key := range in.latestActive(list) {
		o.timeline.Scan(r, hold.Key(key), func(_ string, f *event.Fact) bool {
			v.Timeline = append(v.Timeline, *f)
			return true
		})
	}
	v.Timeline = arrange(v.Timeline)
	return v, nil
}

// maxTimelines is of how many identifiers timelines are read. Each of those that were active
// last has a fact that is newer than all of the others; twice as many leave room for facts that
// are not shown.
const maxTimelines = 2 * MaxTimeline

// latestActive lists the identifiers whose facts make up a customer's timeline, sorted.
func (v *view) latestActive(list []resident) (keys []string) {
	for i := range list {
		if list[i].Items > 0 {
			keys = append(keys, list[i].key)
		}
	}
	if len(keys) <= maxTimelines {
		return keys
	}
	newest := make(map[string]state.Time, len(keys))
	v.o.partials.Scan(v.r, "", func(key string, p *Partial) bool {
		newest[key] = p.Newest
		return true
	})
	slices.SortFunc(keys, func(a, b string) int { return cmp.Or(cmp.Compare(newest[b], newest[a]), cmp.Compare(a, b)) })
	slices.Sort(keys[:maxTimelines])
	return keys[:maxTimelines]
}

// arrivals are facts that are told as soon as somebody comes, and what is told of the
// same when he has gone.
var arrivals = map[string][]string{
	event.FactVisitStarted:    {event.FactVisitEnded, event.FactVisitWithdrawn},
	event.FactZoneEntered:     {event.FactZoneLeft},
	event.FactDistrictEntered: {event.FactDistrictLeft, event.FactDistrictWithdrawn},
}

// slack is how much earlier or later a visit is known by other evidence than by beacons.
const slack = 5 * state.Minute

// arrange keeps the newest facts, newest first, and tells each stay once: not by its beginning
// when the whole is known, and not by other evidence when he was heard.
func arrange(facts []event.Fact) []event.Fact {
	slices.SortStableFunc(facts, func(a, b event.Fact) int {
		return cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(a.Source, b.Source), cmp.Compare(a.ID, b.ID))
	})
	var stays []event.Fact
	for i := range facts {
		if facts[i].Until != 0 {
			stays = append(stays, facts[i])
		}
	}
	shown := facts[:0]
	for i := 0; i < len(facts) && len(shown) < MaxTimeline; i++ {
		if !slices.ContainsFunc(stays, func(stay event.Fact) bool { return within(&facts[i], &stay) }) {
			shown = append(shown, facts[i])
		}
	}
	return shown
}

// within says whether a fact says nothing that a stay does not say.
func within(f, stay *event.Fact) bool {
	if f.Location != stay.Location || f.Zone != stay.Zone || f.District != stay.District {
		return false
	}
	if whole := arrivals[f.Kind]; whole != nil && f.Reason == "" {
		return slices.Contains(whole, stay.Kind) && f.Time >= stay.Time && f.Time <= stay.Until
	}
	// Evidence of a visit that was heard, be it its beginning or its end.
	visit := f.Kind == event.FactVisitStarted || f.Kind == event.FactVisitEnded
	return visit && f.Reason != "" && stay.Kind == event.FactVisitEnded &&
		(stay.Reason == "" || f.Kind == event.FactVisitStarted) &&
		f.Time >= stay.Time-slack && max(f.Time, f.Until) <= stay.Until+slack
}
