package campaign

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Paths keeps the campaigns that one identifier has met, and its earlier sales. Its key is an [event.IdentifierKey].
type Paths struct {
	Touched operators.In[event.CampaignTouch]       `name:"campaign.touched" call:"addTouch" since:"feature.CampaignReports"`
	Walked  operators.In[Walk]                      `name:"path.walked" call:"continueWalk" since:"feature.CampaignReports"`
	Changed operators.In[event.EarlierSalesChanged] `name:"earlier_sales.changed" call:"changeEarlierSales" since:"feature.CampaignReports"`
	Erased  operators.In[event.IdentifierErased]    `name:"identifier.erased" call:"eraseIdentifier" erases:"identifier" since:"feature.CampaignReports"`

	Count   operators.Out[event.CampaignCounted] `name:"campaign.counted"`   // to the campaign
	Request operators.Out[event.CustomerRequest] `name:"customer.requested"` // to the identifier
	Walk    operators.Out[Walk]                  `name:"path.walked"`        // to the next identifier
	Answer  operators.Out[Walk]                  `name:"path.collected"`     // to the ledger

	Policies operators.Broadcast[event.Policy] `name:"policies"`

	paths operators.Table[Path] `name:"paths" lifetime:"pathLifetime" opts:"piecemeal" erase:"identifier"` // row: see [pathRow]

	paused    operators.Table[Walk] `name:"paused_walks" lifetime:"state.Day" erase:"identifier"` // for a moment; see [hopsInARow]
	walkSteps operators.Steps       `name:"resume" call:"resumeWalk"`                             // id: the row

	sales      operators.Table[event.EarlierSale] `name:"earlier_sales" lifetime:"lateness" opts:"piecemeal" erase:"by_handler"` // row: see [saleRow]
	renewals   operators.Table[Renewal]           `name:"renewals" lifetime:"lateness" erase:"identifier"`                       // one row
	renewSteps operators.Steps                    `name:"renew" call:"continueRenewal" bound:"renewalStep"`
	eraseSteps operators.Steps                    `name:"erase" call:"continueErasure" bound:"erasureStep" erasing:"true"`
}

const (
	// lateness is for how long after a sale an event or a link can still change its touches.
	lateness     = 31 * state.Day
	pathLifetime = event.MaxCreditWindow + lateness

	// landingGap is the pause after which a landing is a further click, as it would begin a further session.
	landingGap = 30 * state.Minute

	// Limit (credit): Campaign touchpoints (impressions and clicks) kept per customer identifier and advertiser (a
	// brand or the retailer). Long names lower the limit. The attribution of one sale considers up to twice as many
	// touchpoints.
	// Beyond (forgets campaign_touches): The oldest are dropped, impressions before clicks. The campaign report shows a
	// warning.
	maxTouches   = 100
	maxPathBytes = 16 << 10
	// Limit (credit): Brands for which one customer identifier's campaign touchpoints are kept.
	// Beyond (forgets campaign_touches): Further brands' campaigns get no attribution from this identifier. Their
	// landings (events with UTM parameters) are not deduplicated, so each counts as a click. The campaign report shows
	// a warning.
	maxPaths = 2_000 // an erasure deletes them in one call
)

// pathRow is the row of a brand's campaigns. A name may be too long for one.
func pathRow(brand string) string { return operators.RowNumber(event.HashContent(nil, brand)) }

// Path is a list of touches, and the period in which some are missing from it.
type Path struct {
	Touches   []event.CampaignTouch `v:"touches"` // see [compareTouches]
	LostFrom  state.Time            `v:"lost_from"`
	LostUntil state.Time            `v:"lost_until"` // 0 if none is
}

func compareTouches(a, b event.CampaignTouch) int {
	x, y := &a.Placement, &b.Placement
	return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Kind, b.Kind), cmp.Compare(x.Campaign, y.Campaign),
		cmp.Compare(x.Source, y.Source), cmp.Compare(x.Medium, y.Medium), cmp.Compare(x.Channel, y.Channel), cmp.Compare(x.Brand, y.Brand))
}

// trimTouches drops what exceeds the bounds of so many paths.
func (p *Path) trimTouches(c operators.Context, paths int) {
	bytes := 0
	for i := range p.Touches {
		bytes += measureTouch(&p.Touches[i])
	}
	for len(p.Touches) > paths*maxTouches || bytes > paths*maxPathBytes {
		at := max(0, slices.IndexFunc(p.Touches, func(t event.CampaignTouch) bool { return t.Kind == event.TouchShown }))
		lost := p.Touches[at].Time
		p.LostFrom, p.LostUntil = min(cmp.Or(p.LostFrom, lost), lost), max(p.LostUntil, lost)
		bytes -= measureTouch(&p.Touches[at])
		p.Touches = slices.Delete(p.Touches, at, at+1)
		operators.CountForgotten(c, "campaign_touches", 1)
	}
}

func measureTouch(t *event.CampaignTouch) int {
	x := &t.Placement
	return len(x.Campaign) + len(x.Brand) + len(x.Source) + len(x.Medium)
}

// addTouch stores a touch before it tells the home, so that a walk which the home then asks for finds it.
func (o *Paths) addTouch(c operators.Context, t *event.CampaignTouch) error {
	credit := policy.Credit(c, o.Policies).Credit
	if !credit.Enabled && t.Kind == event.TouchShown {
		return nil // only clicks are needed, to count landings
	}
	row := pathRow(t.Placement.Brand)
	p, hasPath := o.paths.Get(c, row)
	if !hasPath && t.Placement.Brand != "" && o.paths.Count(c) >= maxPaths {
		operators.CountForgotten(c, "campaign_touches", 1)
		o.countLandings(c, nil, listLandings([]event.CampaignTouch{*t}, &t.Placement))
		o.Count.Emit(c, event.CampaignKey(t.Placement.Campaign), &event.CampaignCounted{Placement: t.Placement, Day: t.Day, Shortened: 1})
		return nil
	}
	at, isKnown := slices.BinarySearchFunc(p.Touches, *t, compareTouches)
	if isKnown {
		return nil
	}
	before := p.Touches
	p.Touches = slices.Concat(before[:at], []event.CampaignTouch{*t}, before[at:])
	if t.Kind != event.TouchShown {
		o.countLandings(c, listLandings(before, &t.Placement), listLandings(p.Touches, &t.Placement))
	}
	oldest := c.LogTime() - lateness - credit.MediaWindow
	p.Touches = slices.DeleteFunc(p.Touches, func(t event.CampaignTouch) bool { return t.Time < oldest })
	p.trimTouches(c, 1)
	o.paths.Set(c, row, p)
	if credit.Enabled {
		o.Request.Emit(c, c.Key(), &event.CustomerRequest{Time: t.Time, Touch: t})
	}
	return nil
}

// listLandings returns the landings that count as clicks on a campaign. Clicks and landings without a pause of
// [landingGap] form a run. Its first landing counts, unless the run has a click, which is counted already.
func listLandings(touches []event.CampaignTouch, of *event.Placement) (counted []event.CampaignTouch) {
	var previous state.Time
	isRunCounted := false
	for _, t := range touches {
		if t.Kind == event.TouchShown || t.Placement.Campaign != of.Campaign {
			continue
		}
		beginsRun := previous == 0 || t.Time-previous >= landingGap
		previous = t.Time
		switch {
		case beginsRun && t.Kind == event.TouchLanded:
			counted, isRunCounted = append(counted, t), true
		case beginsRun:
			isRunCounted = false
		case t.Kind == event.TouchClicked && isRunCounted:
			counted, isRunCounted = counted[:len(counted)-1], false
		}
	}
	return counted
}

// countLandings sends the difference of two lists, so that the order in which touches arrive does not matter.
func (o *Paths) countLandings(c operators.Context, before, after []event.CampaignTouch) {
	countMissing := func(list, others []event.CampaignTouch, clicks int64) {
		for _, t := range list {
			if !slices.Contains(others, t) {
				o.Count.Emit(c, event.CampaignKey(t.Placement.Campaign), &event.CampaignCounted{Placement: t.Placement, Day: t.Day, Clicks: clicks})
			}
		}
	}
	countMissing(before, after, -1)
	countMissing(after, before, 1)
}
