package retailapi

import (
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

var customerEntries = []accessEntry{
	entryFor(func(e *event.Click) eventAccess {
		return eventAccess{
			brand:    func(s sending) error { return s.sender.AdoptClick(s.ctx, e) },
			location: e.Location,
			links:    customerLinks(&e.Customer),
		}
	}),
	entryFor(func(e *event.AdShown) eventAccess {
		return eventAccess{
			brand:    func(s sending) error { return s.sender.AdoptTouch(s.ctx, &e.SKU, &e.Brand, &e.Campaign) },
			location: e.Location,
			links:    customerLinks(&e.Customer),
		}
	}),
	entryFor(func(e *event.StockAsked) eventAccess {
		return eventAccess{
			brand:    func(s sending) error { return s.sender.AdoptEnquiry(s.ctx, e) },
			location: e.Location,
			links:    customerLinks(&e.Customer),
		}
	}),
	entryFor(func(e *event.FeedbackGiven) eventAccess {
		return eventAccess{
			brand:    func(s sending) error { return s.sender.AdoptFeedback(s.ctx, e) },
			location: e.Location,
			links:    customerLinks(&e.Customer),
			trim:     func(s sending) ([]string, error) { return s.trimComplaint(s.ctx, e.Kind, &e.Order) },
		}
	}),
	entryFor(func(e *event.SocialPosted) eventAccess {
		return eventAccess{
			location: e.Location,
			links:    customerLinks(&e.Customer),
			trim:     func(s sending) ([]string, error) { return s.trimComplaint(s.ctx, e.Kind, &e.Order) },
		}
	}),
	entryFor(func(e *event.CodeScanned) eventAccess { return customerEventAt(e.Location, &e.Customer) }),
	entryFor(func(e *event.StaffAssisted) eventAccess { return customerEventAt(e.Location, &e.Customer) }),
	fixedEntry(eventAccess{}, &event.SocialFollowed{}, &event.SocialShared{}, &event.BeaconPing{}, &event.Beacon{},
		&event.Survey{}),

	entryFor(func(e *event.IdentityLinked) eventAccess {
		return eventAccess{
			brand: func(s sending) error {
				s.sender.AdoptLink(e)
				return nil
			},
			links: linkFields{name: "identifiers", identifiers: &e.Identifiers},
		}
	}),
	entryFor(func(e *event.ConsentChanged) eventAccess {
		return eventAccess{brand: func(s sending) error { return s.sender.AdoptConsent(e) }}
	}),
	fixedEntry(eventAccess{}, &event.IdentityDescribed{}, &event.IdentitySplit{}, &event.TraitsChanged{}),
	fixedEntry(eventAccess{rule: access.OperatorsOnly}, &event.SubjectErased{}),

	fixedEntry(recordAccess{namesCustomer: true}, &event.CustomerMerged{}, &event.CustomerSplit{},
		&event.CustomerValue{}, &event.SegmentChanged{}, &event.IdentityAlert{}, &event.CustomerState{},
		&event.CustomerErased{}),
	entryFor(func(a *customer.Item) answerAccess {
		return answerAccess{forBrands: func(r reading) (state.Visitable, error) {
			part := *a
			part.Customer = part.BrandCustomer // the id by which the brand knows the customer
			return &part, nil
		}}
	}),
}

func customerEventAt(location string, customer *[]event.Identifier) eventAccess {
	return eventAccess{location: location, links: customerLinks(customer)}
}
