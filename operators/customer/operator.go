package customer

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Operator is the stage of homes. Its key is the smallest identifier key in the home.
type Operator struct {
	Message  operators.In[event.MemberUpdated] // from identifiers and from other homes
	Handover operators.In[Handover]

	Forward  operators.Out[event.MemberUpdated] // to another home
	Seek     operators.Out[event.MemberUpdated] // to an identifier whose home is not known
	Placed   operators.Out[event.MemberPlaced]  // to the identifier
	HandOver operators.Out[Handover]            // to another home
	Erase    operators.Out[event.IdentifierErased]

	Merged        operators.Out[event.CustomerMerged]    // to the directory
	Split         operators.Out[event.CustomerSplit]     // to the directory
	Valued        operators.Out[event.CustomerValued]    // to the directory
	Erased        operators.Out[event.CustomerErased]    // to every stage that is keyed by customer id
	Succeeded     operators.Out[event.CustomerSucceeded] // to the action stage, at both ids
	RequestAction operators.Out[event.ActionTriggered]   // to the action stage
	Alert         operators.Out[event.IdentityAlert]
	StageMoved    operators.Out[event.StageMoved]    // to the brand
	Counted       operators.Out[event.OrdersCounted] // to the location

	inviteAllTimer  operators.Timer // invites all linked identifiers that live elsewhere
	inviteTimer     operators.Timer // id: host, a zero byte, guest
	relayTimer      operators.Timer // drains relayQueue
	inactivityTimer operators.Timer // id: customer
	workTimer       operators.Timer // takes the next step of a large home

	Policies  operators.Broadcast[event.Policy]
	Locations operators.Broadcast[event.Location]
	Products  operators.Broadcast[event.Product]

	members          operators.Table[Member]              // row: identifier's key
	links            operators.Table[Link]                // row: both keys, the link's owner first
	histories        operators.Table[History]             // row: key
	packedGoods      operators.Table[PackedGoods]         // row: key
	blocks           operators.Table[FactBlock]           // row: key, number
	consents         operators.Table[event.Consent]       // row: key, purpose, medium, brand
	forwardings      operators.Table[Forwarding]          // row: key of an identifier that has left, number of the move
	inactivityChecks operators.Table[InactivityCheck]     // row: customer
	relayQueue       operators.Table[event.MemberUpdated] // row: that of the forwarding, sequence number

	// An identifier without a history may have these.
	partials operators.Table[PartialProfile] // row: key
	goods    operators.Table[Goods]          // row: key
	timeline operators.Table[event.Fact]     // row: key, time, event

	// Only large homes have these.
	large          operators.Table[Large]
	tasks          operators.Table[Tasks]  // row: number
	inbox          operators.Table[Queued] // row: see [inboxRow]
	arrivals       operators.Table[Arrival]
	summaries      operators.Table[Summary]            // row: label or id
	totals         operators.Table[PartialProfile]     // row: label
	evicted        operators.Table[Evicted]            // row: label, name
	latestConsents operators.Table[event.Consent]      // row: label, purpose, medium, brand
	stays          operators.Table[MemberRef]          // row: label, kind, time, key
	awaited        operators.Table[MemberRef]          // owners of links with an absent end; row: absent key, owner's key
	withdrawn      operators.Table[event.LinkEvidence] // since the last pass; row: key of either end

	limits limits
}

// Limits of a home.
const (
	MaxMembers  = 5_500 // as many as one call can hand over
	maxLinks    = 64 * MaxMembers
	MaxTimeline = 100 // facts of one identifier
	maxConsents = 64  // of one identifier
)

// Member is an identifier in its home. Its facts and consents have their own tables.
type Member struct {
	OwnID        string             `v:"name"`     // the customer's id if this member is the founder
	FirstSeen    state.Time         `v:"first"`    // event time of its earliest fact or consent
	Customer     string             `v:"customer"` // id; in a large home the label, see [Summary]
	Published    bool               `v:"told"`     // whether OwnID is known outside
	AliasOf      string             `v:"into"`     // the id that OwnID was published as merged into
	Version      int64              `v:"version"`  // of the last publication about OwnID
	Tier         string             `v:"tier"`     // Tier, Stage and Strategy: as last published for OwnID
	Stage        string             `v:"stage"`
	Strategy     string             `v:"strategy"`
	Stages       []event.BrandStage `v:"stages"` // as counted by [StageCounts] for OwnID
	Identified   bool               `v:"found"`  // its anonymous orders are counted as identified
	TimelineRows int64              `v:"items"`  // above 0 if it has facts
	Consents     int64              `v:"consents"`
	Whereabouts  Whereabouts        `v:"stay"`
	Moves        int64              `v:"moves"`
	Erased       bool               `v:"erased"` // its data is deleted and it is about to leave
}

// MostBytes implements operators.Sized.
func (m *Member) MostBytes() int {
	w := &m.Whereabouts
	n := 200 + len(m.OwnID) + len(m.Customer) + len(m.AliasOf) + len(m.Tier) + len(m.Stage) + len(m.Strategy) + len(w.Location) + len(w.Zone) + len(w.District) + len(w.Staff)
	for i := range m.Stages {
		n += 8 + len(m.Stages[i].Brand) + len(m.Stages[i].Stage)
	}
	return n
}

// Link is the evidence that two identifiers belong to one person.
type Link struct {
	A        string             `v:"a"`
	B        string             `v:"b"`
	Evidence event.LinkEvidence `v:"evidence"`
	Proposed bool               `v:"proposed"`         // it was refused, and an alert has asked for a review
	Since    state.Time         `v:"since"`            // when the two were first linked
	Strict   bool               `v:"strict" since:"4"` // it was not authenticated before strictLevel
}

// strictLevel is the feature level from which logins on one device do not join accounts.
const strictLevel = 4

// Declare implements operators.Operator.
func (o *Operator) Declare(d *operators.Declaration) {
	o.members = operators.Keeps[Member](d, "members", operators.MaxRows(2*MaxMembers), operators.Inline())
	o.links = operators.Keeps[Link](d, "links", operators.MaxRows(maxLinks))
	o.histories = operators.Keeps[History](d, "histories", operators.MaxRows(2*MaxMembers))
	o.packedGoods = operators.Keeps[PackedGoods](d, "packed_goods", operators.MaxRows(2*MaxMembers))
	o.blocks = operators.Keeps[FactBlock](d, "fact_blocks", operators.MaxRows(2*MaxMembers*maxFactBlocks))
	o.partials = operators.Keeps[PartialProfile](d, "partials", operators.MaxRows(2*MaxMembers))
	o.goods = operators.Keeps[Goods](d, "goods", operators.MaxRows(2*MaxMembers))
	o.timeline = operators.Keeps[event.Fact](d, "timeline", operators.MaxRows(2*MaxMembers*MaxTimeline))
	o.consents = operators.Keeps[event.Consent](d, "consents", operators.MaxRows(2*MaxMembers*maxConsents))
	o.forwardings = operators.Keeps[Forwarding](d, "moved", operators.MaxRows(100*MaxMembers), operators.Inline())
	o.relayQueue = operators.Keeps[event.MemberUpdated](d, "passing", operators.MaxRows(100*MaxMembers))
	o.inactivityChecks = operators.Keeps[InactivityCheck](d, "faded", operators.MaxRows(2*MaxMembers), operators.Inline())
	o.declareLarge(d)
	o.Policies = operators.Reads[event.Policy](d, "policies")
	o.Locations = operators.Reads[event.Location](d, "locations")
	o.Products = operators.Reads[event.Product](d, "products")

	o.Forward = operators.Emits[event.MemberUpdated](d, "member.told")
	o.Seek = operators.Emits[event.MemberUpdated](d, "member.sought")
	o.Placed = operators.Emits[event.MemberPlaced](d, "member.placed")
	o.HandOver = operators.Emits[Handover](d, "member.handed")
	o.Erase = operators.Emits[event.IdentifierErased](d, "identifier.erased")
	o.Merged = operators.Emits[event.CustomerMerged](d, "customer.merged")
	o.Split = operators.Emits[event.CustomerSplit](d, "customer.split")
	o.Valued = operators.Emits[event.CustomerValued](d, "customer.valued")
	o.Erased = operators.Emits[event.CustomerErased](d, "customer.erased")
	o.Succeeded = operators.Emits[event.CustomerSucceeded](d, "customer.succeeded")
	o.RequestAction = operators.Emits[event.ActionTriggered](d, "action.asked")
	o.StageMoved = operators.Emits[event.StageMoved](d, "stage.moved")
	o.Counted = operators.Emits[event.OrdersCounted](d, "orders.counted")
	o.Alert = operators.Emits[event.IdentityAlert](d, "identity.alert")

	o.Message = operators.On(d, "member.told", o.handleMessage)
	o.Handover = operators.On(d, "member.handed", o.receiveHandover)
	o.inviteAllTimer = operators.OnTimer(d, "gather", operators.LogClock, o.inviteAbsent)
	o.inviteTimer = operators.OnTimer(d, "invite", operators.LogClock, o.sendInvitation)
	o.relayTimer = operators.OnTimer(d, "relay", operators.LogClock, o.relayQueued)
	o.inactivityTimer = operators.OnTimer(d, "look", operators.LogClock, o.checkInactivity)
	operators.ReadsWatermarkOfInput(d)
	operators.Answers(d, "customer", o.queryCustomer)
}

func (o *Operator) declareLarge(d *operators.Declaration) {
	o.limits = cmp.Or(o.limits, defaultLimits)
	o.large = operators.Keeps[Large](d, "large", operators.MaxRows(1))
	o.tasks = operators.Keeps[Tasks](d, "tasks", operators.MaxRows(maxLinks))
	o.inbox = operators.Keeps[Queued](d, "inbox", operators.MaxRows(100*MaxMembers))
	o.arrivals = operators.Keeps[Arrival](d, "arrivals", operators.MaxRows(2*MaxMembers))
	o.summaries = operators.Keeps[Summary](d, "summaries", operators.MaxRows(4*MaxMembers))
	o.totals = operators.Keeps[PartialProfile](d, "totals", operators.MaxRows(4*MaxMembers))
	o.evicted = operators.Keeps[Evicted](d, "evicted", operators.MaxRows(maxEvicted))
	o.latestConsents = operators.Keeps[event.Consent](d, "latest_consents", operators.MaxRows(2*MaxMembers*maxConsents))
	o.stays = operators.Keeps[MemberRef](d, "stays", operators.MaxRows(2*MaxMembers*len(stayKinds)))
	o.awaited = operators.Keeps[MemberRef](d, "awaited", operators.MaxRows(maxLinks))
	o.withdrawn = operators.Keeps[event.LinkEvidence](d, "withdrawn", operators.MaxRows(2*MaxMembers))
	o.workTimer = operators.OnTimer(d, "work", operators.LogClock, o.continueWork)
}
