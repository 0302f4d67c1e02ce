package retailapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
)

// guideCardRequest is a body so that the identifier stays out of URLs, which proxies log.
type guideCardRequest struct {
	Type     string `json:"type" doc:"identifier type, such as phone or loyalty; use customer to look up a customer id"`
	Value    string `json:"value" doc:"the identifier in plain text; the node stores only its pseudonym"`
	Location string `json:"location,omitempty" doc:"the store whose stock is checked; defaults to the token's location if the token has only one"`
}

// GuideCard is what a guide may know of a customer.
type GuideCard struct {
	Customer string    `json:"customer" doc:"the customer's id"`
	InStore  string    `json:"in_store,omitempty" doc:"the store that the customer is in now, if it is one of the token's stores"`
	Zone     string    `json:"zone,omitempty" doc:"the zone that the customer is in now, if they are in the requested store and allows_advice is true"`
	Since    time.Time `json:"since,omitzero" doc:"when the customer entered the store"`
	IsOwn    bool      `json:"own" doc:"whether the token's employee is the customer's dedicated associate, or was the last to serve the customer"`

	Tier       string           `json:"tier,omitempty" doc:"the customer's tier, such as silver; absent after an opt-out of profiling or automated decisions"`
	Recipients []GuideRecipient `json:"recipients,omitempty" doc:"the identifiers by which your other systems know the customer; see privacy.recipient_types"`

	AllowsAdvice bool           `json:"allows_advice" doc:"whether the customer consents to some marketing and has not opted out of profiling or automated decisions; if false, no items are returned"`
	Consents     []GuideConsent `json:"consents" nullable:"false"` // the customer's consents

	Interests   []GuideInterest   `json:"interests" nullable:"false" doc:"items that the customer has viewed but not bought, the strongest interest first"`
	Suggestions []GuideSuggestion `json:"suggestions" nullable:"false" doc:"other recommended items that are in stock at the location, the best first"`
}

// GuideRecipient is an identifier by which other systems know a customer.
type GuideRecipient struct {
	Type  string `json:"type" doc:"the identifier type, such as account"`
	Value string `json:"value" doc:"the normalised identifier, in plain text"`
}

// GuideConsent is a consent or a refusal.
type GuideConsent struct {
	Purpose string    `json:"purpose"` // what the consent is for
	Medium  string    `json:"medium,omitempty" doc:"absent if the consent covers all media"`
	Brand   string    `json:"brand,omitempty" doc:"absent if the consent covers all brands"`
	Granted bool      `json:"granted"` // whether the consent is granted
	Time    time.Time `json:"time"`    // when the consent was given or withdrawn
}

// GuideInterest is an item that a customer has looked at, in their size and colour.
type GuideInterest struct {
	SKU       string       `json:"sku"`
	Reason    string       `json:"reason" enum:"in_cart,tried,favourite,viewed"` // how the customer showed interest
	IsHere    bool         `json:"in_stock" doc:"whether the item is available to promise at the location"`
	Elsewhere []GuidePlace `json:"elsewhere" nullable:"false" doc:"if in_stock is false: some locations where the item is available, the nearest first"`
	Price     *GuidePrice  `json:"price,omitempty" doc:"the price at the location, if master data has one"`
}

// GuidePlace is another place that has an item.
type GuidePlace struct {
	Location string `json:"location"`
	Metres   int64  `json:"distance_m,omitempty" doc:"absent if the coordinates of either location are unknown"`
}

// GuideSuggestion is an item to offer.
type GuideSuggestion struct {
	SKU    string      `json:"sku"`
	Reason string      `json:"reason" doc:"why the item is suggested; the values are the same as for recommendations"`
	Price  *GuidePrice `json:"price,omitempty" doc:"the price at the location, if master data has one"`
}

// What fits a phone, and a talk on the shop floor.
const (
	shownInterests   = 8
	shownSuggestions = 4
	shownPlaces      = 3
)

func (a *guideAPI) openCard(ctx context.Context, in *backend.EventBody) (*route.Response[GuideCard], error) {
	var q guideCardRequest
	if json.Unmarshal(in.RawBody, &q) != nil { // its error may quote the identifier
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, `the body can't be read: want {"type":…,"value":…,"location":…}`)
	}
	store, err := chooseStore(access.CallerOf(ctx), q.Location)
	if err != nil {
		return nil, err
	}
	withRecipients := detail{recipients: a.OpenRecipient != nil && a.Stages.HasLevel(feature.StoreQueries)}
	served, err := a.requireServedCustomer(ctx, q.Type, q.Value, withRecipients)
	if err != nil {
		return nil, err
	}
	if err := a.Audit.RecordCustomers(ctx, served.Profile.Customer); err != nil {
		return nil, err
	}
	card := describeCard(served, store)
	card.Recipients = a.openRecipients(served.Profile.Recipients)
	if card.AllowsAdvice {
		question := &action.ShortlistQuestion{Profile: served.Profile, Location: store}
		list, err := findShortlist(ctx, a.Stages, question, connectors.Stale)
		if err != nil {
			return nil, problem.Of("stock", err)
		}
		card.Interests, err = a.listInterests(ctx, served, list)
		if err != nil {
			return nil, problem.Of("stock", err)
		}
		card.Suggestions, err = a.listSuggestions(ctx, list, card.Interests)
		if err != nil {
			return nil, problem.Of("stock", err)
		}
		if err := a.addPrices(ctx, &card, list); err != nil {
			return nil, problem.Of("prices", err)
		}
	}
	return &route.Response[GuideCard]{Index: served.index, Body: card}, nil
}

// openRecipients names a value once, even if two versions of the key have sealed it.
func (a *guideAPI) openRecipients(sealed []event.Recipient) (opened []GuideRecipient) {
	for _, r := range sealed {
		value, ok := a.OpenRecipient(r.Type, r.Sealed)
		if plain := (GuideRecipient{Type: r.Type, Value: value}); ok && !slices.Contains(opened, plain) {
			opened = append(opened, plain)
		}
	}
	return opened
}

func describeCard(served *servedCustomer, store string) GuideCard {
	card := GuideCard{Customer: served.Profile.Customer, IsOwn: served.isOwn, Interests: []GuideInterest{}, Suggestions: []GuideSuggestion{}}
	card.AllowsAdvice = served.allowsSomeAdvice()
	if at := served.presence; at != nil {
		card.InStore, card.Since = at.Location, route.WallTime(at.Since)
		if card.AllowsAdvice && at.Location == store {
			card.Zone = at.Zone
		}
	}
	if !event.ConsentsAt(feature.Newest, served.Profile.Consents).OptedOut() { // a tier is a result of profiling
		card.Tier = served.Profile.Value.Tier
	}
	card.Consents = route.MapBodies(served.Profile.Consents, func(x event.Consent) GuideConsent {
		return GuideConsent{Purpose: x.Purpose, Medium: x.Medium, Brand: x.Brand, Granted: x.Granted, Time: route.WallTime(x.Time)}
	})
	return card
}

// allowsAdvice asks for the consent that an alert to a guide needs. The newest level honours a refusal in any spelling.
func (served *servedCustomer) allowsAdvice(brand string) bool {
	consents := event.ConsentsAt(feature.Newest, served.Profile.Consents)
	return !consents.OptedOut() && consents.AllowsContact(&event.Addressee{Role: event.ToGuide}, brand)
}

func (served *servedCustomer) allowsSomeAdvice() bool {
	return slices.ContainsFunc(served.Profile.Consents, func(x event.Consent) bool { return served.allowsAdvice(x.Brand) })
}

// allowsAdviceOn knows an item's brand only from the customer's interests. For other items, no brand may be refused.
func (served *servedCustomer) allowsAdviceOn(sku string) bool {
	interests := served.Profile.Interests
	if at := slices.IndexFunc(interests, func(x event.Interest) bool { return x.SKU == sku }); at >= 0 {
		return served.allowsAdvice(interests[at].Brand)
	}
	isRefusedBrand := func(x event.Consent) bool { return x.Brand != "" && !served.allowsAdvice(x.Brand) }
	return served.allowsSomeAdvice() && !slices.ContainsFunc(served.Profile.Consents, isRefusedBrand)
}

// nameInterest returns the strongest sign of an interest, or "" if there is none or the item is bought.
func nameInterest(x *event.Interest) string {
	switch {
	case x.InCart > 0:
		return "in_cart"
	case x.Bought > 0:
		return ""
	case x.Tried > 0:
		return "tried"
	case x.Favourite:
		return "favourite"
	case x.Viewed > 0:
		return "viewed"
	}
	return ""
}

func (a *guideAPI) listInterests(ctx context.Context, served *servedCustomer,
	list *action.Shortlist) ([]GuideInterest, error) {
	shown := slices.DeleteFunc(slices.Clone(served.Profile.Interests), func(x event.Interest) bool {
		return x.SKU == "" || nameInterest(&x) == "" || !served.allowsAdvice(x.Brand) ||
			list.FindVariants(x.SKU).IsBought
	})
	return backend.ReadFound(ctx, keepFirst(shown, shownInterests), func(ctx context.Context, x event.Interest) (*GuideInterest, error) {
		isHere, pools, err := a.locateAny(ctx, list.FindVariants(x.SKU).SKUs, list.Location)
		if err != nil {
			return nil, err
		}
		return &GuideInterest{SKU: x.SKU, Reason: nameInterest(&x), IsHere: isHere, Elsewhere: listPlaces(pools)}, nil
	})
}

// locateAny reports whether a store has any of some SKUs. If it has none, it returns the pools that do, nearest first.
func (a *guideAPI) locateAny(ctx context.Context, skus []string, store string) (bool, []event.StockNear, error) {
	var pools []event.StockNear
	for _, sku := range skus {
		found, err := a.findStock(ctx, &event.StockRequested{SKU: sku, Location: store})
		if err != nil {
			return false, nil, err
		}
		if found.Here > 0 {
			return true, nil, nil
		}
		pools = append(pools, found.Places...)
	}
	slices.SortStableFunc(pools, func(a, b event.StockNear) int {
		return cmp.Compare(uint64(a.Metres-1), uint64(b.Metres-1)) // an unknown distance is 0, and so sorts last
	})
	return false, pools, nil
}

// listPlaces names a location once, however many of its pools have the item.
func listPlaces(pools []event.StockNear) []GuidePlace {
	places := []GuidePlace{}
	for _, pool := range pools {
		if !slices.ContainsFunc(places, func(p GuidePlace) bool { return p.Location == pool.Location }) {
			places = append(places, GuidePlace{Location: pool.Location, Metres: pool.Metres})
		}
	}
	return keepFirst(places, shownPlaces)
}

func (a *guideAPI) listSuggestions(ctx context.Context, list *action.Shortlist,
	shown []GuideInterest) ([]GuideSuggestion, error) {
	rest := action.Shortlist{Location: list.Location, Styles: list.Styles}
	rest.Items = slices.DeleteFunc(slices.Clone(list.Items), func(x action.Recommendation) bool {
		return !x.Consent || slices.ContainsFunc(shown, func(i GuideInterest) bool { return i.SKU == x.SKU })
	})
	picked, _, err := rest.PickInStock(shownSuggestions, func(want *event.StockRequested) (*event.StockFound, error) {
		return a.findStock(ctx, want)
	})
	return route.MapBodies(picked, func(x action.Recommendation) GuideSuggestion { return GuideSuggestion{SKU: x.SKU, Reason: x.Reason} }), err
}

// findStock reads stale, since a card promises nothing and may ask for dozens of items.
func (a *guideAPI) findStock(ctx context.Context, want *event.StockRequested) (*event.StockFound, error) {
	found, _, err := backend.Query[event.StockFound](ctx, a.Stages, "inventory", "near", want.SKU, want, connectors.Stale)
	return found, err
}
