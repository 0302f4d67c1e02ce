package customers

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

// Feature is activity, identities, customers and actions.
// Other features connect to these ports; see [topology.Feature].
type Feature struct {
	Visit        visitPorts
	Interactions interactionsPorts
	Identifier   identifierPorts
	Alert        alertPorts
	Customer     customerPorts
	Cases        casesPorts

	// Requests are the ports that pass on what a person asks for. The feature that answers a kind of
	// request must connect that kind's port in each of them.
	Requests []identity.Requests
}

type visitPorts struct {
	Present operators.Out[event.ActivityRecorded]
}

type interactionsPorts struct {
	Assistance     operators.Out[event.ActivityRecorded]
	CampaignsCount operators.Out[event.CampaignCounted]
	CampaignsTouch operators.Out[event.CampaignTouch]
	Demand         operators.Out[event.DemandObserved]
	EraseContact   operators.Out[event.ContactErased]
	OpenContact    operators.Out[event.ContactOpened]
	Rated          operators.Out[event.FeedbackGiven]
	Redeem         operators.Out[event.RedemptionRequested]
}

type identifierPorts struct {
	Activity    operators.In[event.ActivityRecorded]
	PassEarlier operators.Out[event.EarlierSalesChanged]
	Requested   operators.In[event.CustomerRequest]
}

type alertPorts struct {
	AnswerProposal operators.Out[event.ProposalAnswered]
	Registered     operators.In[event.AlertRegistered]
}

type customerPorts struct {
	CreditAttribute   operators.Out[event.CustomerRequest]
	CreditAward       operators.Out[event.PointsBooked]
	CreditOpen        operators.Out[event.ReferrerNamed]
	SaleLed           operators.Out[event.SaleLed]
	SuccessionsWallet operators.Out[event.CustomerSucceeded]
}

type casesPorts struct {
	ResolveContact operators.Out[event.ServiceResolved]
}

func (s *stages) exportPorts() Feature {
	return Feature{
		Visit: visitPorts{Present: s.visit.Present},
		Interactions: interactionsPorts{Assistance: s.interactions.Assistance,
			CampaignsCount: s.interactions.Campaigns.Count, CampaignsTouch: s.interactions.Campaigns.Touch,
			Demand: s.interactions.Demand, EraseContact: s.interactions.EraseContact,
			OpenContact: s.interactions.OpenContact, Rated: s.interactions.Rated, Redeem: s.interactions.Redeem},
		Identifier: identifierPorts{Activity: s.identifier.Activity, PassEarlier: s.identifier.PassEarlier,
			Requested: s.identifier.Requested},
		Alert: alertPorts{AnswerProposal: s.alert.AnswerProposal, Registered: s.alert.Registered},
		Customer: customerPorts{CreditAttribute: s.customer.Credit.Attribute, CreditAward: s.customer.Credit.Award,
			CreditOpen: s.customer.Credit.Open, SaleLed: s.customer.SaleLed,
			SuccessionsWallet: s.customer.Successions.Wallet},
		Cases:    casesPorts{ResolveContact: s.cases.ResolveContact},
		Requests: []identity.Requests{s.interactions.Requests, s.identifier.Requests, s.customer.Requests},
	}
}
