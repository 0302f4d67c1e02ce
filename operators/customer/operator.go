package customer

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/customer/brandrecord"
	"anabranch.dev/operators/customer/calibration"
	"anabranch.dev/operators/customer/holdout"
	"anabranch.dev/operators/customer/livesegment"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/reference"
)

// Operator is the stage of homes. Its key is the smallest identifier key in the home.
type Operator struct {
	Message  operators.In[event.MemberUpdated] `name:"member.told" call:"handleMessage"` // from identifiers and from other homes
	Handover operators.In[Handover]            `name:"member.handed" call:"receiveHandover"`
	Walked   operators.In[event.SegmentWalk]   `name:"segments.due" call:"reviewForWalk" since:"feature.Segments"`

	Forward  operators.Out[event.MemberUpdated]    `name:"member.told"`   // to another home
	Seek     operators.Out[event.MemberUpdated]    `name:"member.sought"` // to an identifier whose home is not known
	Placed   operators.Out[event.MemberPlaced]     `name:"member.placed"` // to the identifier
	HandOver operators.Out[Handover]               `name:"member.handed"` // to another home
	Erase    operators.Out[event.IdentifierErased] `name:"identifier.erased" erases:"identifier"`

	Merged        operators.Out[event.CustomerMerged]    `name:"customer.merged"`                   // to the directory
	Split         operators.Out[event.CustomerSplit]     `name:"customer.split"`                    // to the directory
	Valued        operators.Out[event.CustomerValued]    `name:"customer.valued"`                   // to the directory
	Erased        operators.Out[event.CustomerErased]    `name:"customer.erased" erases:"customer"` // to every stage that is keyed by customer id
	Succeeded     operators.Out[event.CustomerSucceeded] `name:"customer.succeeded"`                // to the action stage, at both ids
	RequestAction operators.Out[event.ActionTriggered]   `name:"action.asked"`                      // to the action stage
	Alert         operators.Out[event.IdentityAlert]     `name:"identity.alert"`
	StageMoved    operators.Out[event.StageMoved]        `name:"stage.moved"`    // to the brand
	Counted       operators.Out[event.OrdersCounted]     `name:"orders.counted"` // to the location

	RateMissing operators.Out[event.ExchangeRateMissing] `name:"exchange_rate.missing" since:"feature.HomeCurrency"` // to the pair of currencies

	CurrencyUsed operators.Out[reference.CurrencyUsed]                `name:"currency.used" since:"feature.EarnedValue"`
	Unconverted  operators.Broadcast[reference.UnconvertedCurrencies] `name:"unconverted_currencies"`

	SaleLed   operators.Out[event.SaleLed]         `name:"sale.led" since:"feature.ServiceRouting" shared:"true"` // to the service desk
	Segmented operators.Out[livesegment.Segmented] `name:"customer.segmented" since:"feature.Segments"`           // to the memberships

	StateChanged operators.Out[StateChanged] `name:"state.changed" since:"feature.StateTopics"` // to the directory

	Requests    identity.Requests `opts:"part"`
	Successions Successions       `opts:"part" shared:"true"`
	Credit      credit.Ports      `opts:"part" shared:"true"`
	Brands      brandrecord.Store `opts:"part"`
	Purchases   PurchaseLog       `opts:"part"`

	Surveyed      operators.In[calibration.Question]      `name:"survey.asked" call:"answerSurvey" since:"feature.CalibratedChance"`
	AnswerSurvey  operators.Out[calibration.Tally]        `name:"survey.answered" since:"feature.CalibratedChance"`
	RequestSurvey operators.Out[calibration.Request]      `name:"survey.requested" since:"feature.CalibratedChance"`
	Calibration   operators.Broadcast[calibration.Status] `name:"chance_calibration"`

	Checked          operators.In[event.RetentionWalk]        `name:"home.checked" call:"checkForWalk" since:"feature.Retention"`
	PlanRetention    operators.Out[event.RetentionWalk]       `name:"retention.planned" since:"feature.Retention"`
	Expired          operators.Out[event.CustomerExpired]     `name:"customer.expired" since:"feature.Retention" shared:"true"`
	ExpireIdentifier operators.Out[identity.Expiry]           `name:"identifier.expired" since:"feature.Retention"`
	RetentionWalks   operators.Broadcast[event.RetentionWalk] `name:"retention_walks"`

	inviteAllTimer  operators.Timer `name:"gather" call:"inviteAbsent"`   // invites all linked identifiers that live elsewhere
	inviteTimer     operators.Timer `name:"invite" call:"sendInvitation"` // id: host, a zero byte, guest
	inactivityTimer operators.Timer `name:"look" call:"checkInactivity"`  // id: customer
	workTimer       operators.Timer `name:"work" call:"continueWork"`     // takes the next step of a large home
	ratesTimer      operators.Timer `name:"rates" call:"checkRates"`      // id: identifier
	segmentTimer    operators.Timer `name:"review" call:"reviewCustomer"` // id: customer
	brandTimer      operators.Timer `name:"brand" call:"reviewBrand"`     // id: brand

	// relaySteps drains relayQueue.
	relaySteps operators.Steps `name:"relay" call:"relayQueued" bound:"relayBatch" stepped_since:"feature.SteppedScans" pace:"operators.Context.LogTime"`
	// id: the next customer
	expirySteps operators.Steps `name:"expire" call:"checkRetention" bound:"customersPerCheck"`

	ExchangeRates operators.Broadcast[event.ExchangeRate] `name:"exchange_rates"`
	Policies      operators.Broadcast[event.Policy]       `name:"policies"`
	Locations     operators.Broadcast[event.Location]     `name:"locations"`
	Products      operators.Broadcast[event.Product]      `name:"products"`
	Styles        operators.Broadcast[reference.Item]     `name:"styles"`
	Staff         operators.Broadcast[event.Staff]        `name:"staff"`

	members          operators.Table[Member]              `name:"members" rows:"2*MaxMembers" opts:"inline" erase:"by_handler"`     // row: identifier's key
	links            operators.Table[Link]                `name:"links" rows:"maxLinks" erase:"by_handler"`                         // row: both keys, the link's owner first
	histories        operators.Table[profile.History]     `name:"histories" rows:"2*MaxMembers" erase:"by_handler"`                 // row: key
	packedGoods      operators.Table[profile.PackedGoods] `name:"packed_goods" rows:"2*MaxMembers" erase:"by_handler"`              // row: key
	blocks           operators.Table[profile.FactBlock]   `name:"fact_blocks" rows:"2*MaxMembers*maxFactBlocks" erase:"by_handler"` // row: key, number
	conversions      operators.Table[profile.Conversions] `name:"conversions" rows:"2*MaxMembers" erase:"by_handler"`               // row: key
	consents         operators.Table[event.Consent]       `name:"consents" rows:"2*MaxMembers*maxConsents" erase:"by_handler"`      // row: key, purpose, medium, brand
	traits           operators.Table[TraitSet]            `name:"traits" rows:"2*MaxMembers" erase:"by_handler"`                    // row: key
	forwardings      operators.Table[Forwarding]          `name:"moved" rows:"100*MaxMembers" opts:"inline" erase:"by_handler"`     // row: key of an identifier that has left, number of the move
	inactivityChecks operators.Table[InactivityCheck]     `name:"faded" rows:"2*MaxMembers" opts:"inline" erase:"by_handler"`       // row: customer
	relayQueue       operators.Table[event.MemberUpdated] `name:"passing" rows:"100*MaxMembers" erase:"by_handler"`                 // row: that of the forwarding, sequence number

	recipients operators.Table[event.Recipient] `name:"recipients" rows:"2*MaxMembers" erase:"by_handler"` // row: key

	journeys operators.Table[credit.Journey] `name:"journeys" lifetime:"credit.JourneyLifetime" erase:"by_handler"` // row: key
	ledgers  operators.Table[holdout.Ledger] `name:"hold_out_ledgers" rows:"2*MaxMembers" erase:"by_handler"`       // row: key

	// An identifier without a history may have these.
	partials operators.Table[profile.PartialProfile] `name:"partials" rows:"2*MaxMembers" erase:"by_handler"`             // row: key
	goods    operators.Table[profile.Goods]          `name:"goods" rows:"2*MaxMembers" erase:"by_handler"`                // row: key
	timeline operators.Table[event.Fact]             `name:"timeline" rows:"2*MaxMembers*MaxTimeline" erase:"by_handler"` // row: key, time, event

	// Only large homes have these.
	large          operators.Table[Large]                  `name:"large" rows:"1" erase:"by_handler"`
	tasks          operators.Table[Tasks]                  `name:"tasks" rows:"maxLinks" erase:"by_handler"`       // row: number
	inbox          operators.Table[Queued]                 `name:"inbox" rows:"100*MaxMembers" erase:"by_handler"` // row: see [inboxRow]
	arrivals       operators.Table[Arrival]                `name:"arrivals" rows:"2*MaxMembers" erase:"by_handler"`
	summaries      operators.Table[Summary]                `name:"summaries" rows:"4*MaxMembers" erase:"by_handler"`                   // row: label or id
	totals         operators.Table[profile.PartialProfile] `name:"totals" rows:"4*MaxMembers" erase:"by_handler"`                      // row: label
	evicted        operators.Table[profile.Evicted]        `name:"evicted" rows:"maxEvicted" erase:"by_handler"`                       // row: label, name
	latestConsents operators.Table[event.Consent]          `name:"latest_consents" rows:"2*MaxMembers*maxConsents" erase:"by_handler"` // row: label, purpose, medium, brand
	latestTraits   operators.Table[TraitSet]               `name:"latest_traits" rows:"4*MaxMembers" erase:"by_handler"`               // row: label
	stays          operators.Table[MemberRef]              `name:"stays" rows:"2*MaxMembers*len(stayKinds)" erase:"by_handler"`        // row: label, kind, time, key
	awaited        operators.Table[MemberRef]              `name:"awaited" rows:"maxLinks" erase:"by_handler"`                         // owners of links with an absent end; row: absent key, owner's key
	withdrawn      operators.Table[event.LinkEvidence]     `name:"withdrawn" rows:"2*MaxMembers" erase:"by_handler"`                   // since the last pass; row: key of either end

	limits limits

	customerQuery operators.Query[Question, View]           `name:"customer" call:"queryCustomer"`
	membersQuery  operators.Query[Question, Members]        `name:"members" call:"queryMembers"`
	standingQuery operators.Query[Question, event.Standing] `name:"standing" call:"queryStanding"`
	_             operators.Watermark                       `opts:"of_input"`
}

// Limits of a home.
const (
	// Limit (customers): Identifiers connected by identity links, including links that the identity policy blocks.
	// Beyond (forgets connected_identifiers): A link that would connect more is dropped, and raises a `large` identity
	// alert.
	MaxMembers = 5_500 // as many as one call can hand over
	// maxHomeLinks and [MaxMembers] bound a pass and the planning of an erasure, which read a whole home in one call.
	// Together they stay within the work that one message may cause.
	//
	// Limit (customers): Identity links among connected identifiers, including links that the identity policy blocks.
	// Beyond (forgets connected_links): A further link is dropped, and raises a `large` identity alert.
	maxHomeLinks = 8_000
	// No limit: it is the room of the tables, for homes that have grown before maxHomeLinks was in force.
	maxLinks = 64 * MaxMembers
	// Limit (customers): Consents and opt-outs per identifier, by purpose, medium and brand.
	// Beyond (forgets consents): A further consent is dropped. A further opt-out replaces a stored consent. If no
	// consent can be replaced, the opt-out is widened to all media and brands of its purpose. For known purposes, the
	// widened opt-out is always stored.
	maxConsents = 64
	// Limit (customers): Consents and opt-outs per identifier for one brand.
	// Beyond (forgets consents): A further consent for one medium is dropped. A further opt-out is widened to all media,
	// for that brand only.
	maxBrandConsents = 16
)

func (o *Operator) declareMore(d *operators.Declaration) {
	o.limits = cmp.Or(o.limits, defaultLimits)
}
