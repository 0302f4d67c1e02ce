package activity

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// CampaignReporter is the part of [Interactions] that tells package campaign of impressions, clicks and their cost.
type CampaignReporter struct {
	Count operators.Out[event.CampaignCounted] `name:"campaign.counted" since:"feature.CampaignReports" shared:"true"` // to the campaign
	Touch operators.Out[event.CampaignTouch]   `name:"campaign.touched" since:"feature.CampaignReports" shared:"true"` // to the identifier's paths

	Owners    operators.Broadcast[event.CampaignOwner] `name:"campaign_owners"`
	Locations operators.Broadcast[event.Location]      `name:"locations"`
}

// meeting is what an event says of a campaign.
type meeting struct {
	kind     int64
	location string
	isNamed  bool // the event has a person, who is not erased
	counted  event.CampaignCounted
}

// nameLanding gives the fact of a click the campaign of its page. A click on that campaign also gets its medium, so
// that credit sees one step in the fact and the landing.
func nameLanding(f *event.Fact, kind string, utm *event.UTM) {
	f.Campaign = cmp.Or(f.Campaign, utm.Campaign)
	if kind == "promotion.clicked" && f.Campaign == utm.Campaign {
		f.Medium = utm.Medium
	}
}

func (p *CampaignReporter) reportClick(c operators.Context, policies operators.Broadcast[event.Policy], kind string, e *event.Click, isNamed bool) {
	promotion := event.Placement{Campaign: e.Campaign, Channel: e.Channel}
	if utm := e.UTM; utm != nil {
		landing := event.Placement{Campaign: utm.Campaign, Source: utm.Source, Medium: utm.Medium, Channel: e.Channel}
		p.reportMeeting(c, policies, meeting{event.TouchLanded, e.Location, isNamed, event.CampaignCounted{Placement: landing}})
	}
	switch {
	case kind == "promotion.viewed":
		p.reportMeeting(c, policies, meeting{event.TouchViewed, e.Location, isNamed, event.CampaignCounted{Placement: promotion, Impressions: 1}})
	case kind == "promotion.clicked" && (e.UTM == nil || e.UTM.Campaign != e.Campaign):
		p.reportMeeting(c, policies, meeting{event.TouchClicked, e.Location, isNamed, event.CampaignCounted{Placement: promotion, Clicks: 1}})
	}
}

func (p *CampaignReporter) reportScan(c operators.Context, policies operators.Broadcast[event.Policy], e *event.CodeScanned, isNamed bool) {
	code := event.Placement{Campaign: e.Campaign, Channel: e.Channel}
	p.reportMeeting(c, policies, meeting{event.TouchClicked, e.Location, isNamed, event.CampaignCounted{Placement: code, Clicks: 1}})
}

// checkCost refuses a cost that no report could show.
func checkCost(e *event.AdShown) error {
	switch {
	case e.Cost == 0:
		return nil
	case e.Campaign == "" || e.Currency == "":
		return operators.Rejectf(event.CodeMissing, "a cost needs a campaign and a currency")
	}
	return event.CheckCurrency(e.Currency)
}

func (p *CampaignReporter) reportAd(c operators.Context, policies operators.Broadcast[event.Policy], e *event.AdShown, isNamed bool) {
	ad := event.Placement{Campaign: e.Campaign, Source: e.Platform, Medium: e.Medium, Channel: e.Channel}
	m := meeting{event.TouchShown, e.Location, isNamed, event.CampaignCounted{Placement: ad, Impressions: 1}}
	if e.Clicked {
		m.kind, m.counted.Clicks = event.TouchClicked, 1
	}
	if e.Cost != 0 {
		m.counted.Cost, m.counted.Currency = e.Cost, e.Currency
	}
	p.reportMeeting(c, policies, m)
}

// reportMeeting counts a meeting and adds it to the person's path. Only the path can tell whether a landing is a
// further click, so it counts those.
func (p *CampaignReporter) reportMeeting(c operators.Context, policies operators.Broadcast[event.Policy], m meeting) {
	n := &m.counted
	if n.Placement.Campaign == "" || c.Level() < feature.CampaignReports {
		return
	}
	n.Day = operators.Scratch[slabs](c).calendar.DateAtLocationOrDefault(c, policies, p.Locations, m.location, c.EventTime())
	n.Placement.Brand = event.FindCampaignOwner(c, p.Owners, n.Placement.Campaign)
	if m.isNamed && m.kind != event.TouchViewed {
		p.Touch.Emit(c, c.Key(), &event.CampaignTouch{Placement: n.Placement, Kind: m.kind, Time: c.EventTime(), Day: n.Day})
	}
	if m.kind == event.TouchLanded && !m.isNamed {
		n.Clicks = 1
	}
	if n.Impressions+n.Clicks > 0 {
		p.Count.Emit(c, event.CampaignKey(n.Placement.Campaign), new(*n))
	}
}
