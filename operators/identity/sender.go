package identity

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A link's sender is the retailer, written as the empty brand, or one of its brands. Each sender's links are counted
// apart. If a brand links an identifier with too many people, only that brand's links and events stop using it.

// Sender says when one sender first linked two identifiers.
type Sender struct {
	Brand  string     `v:"brand"`
	Met    state.Time `v:"met"`
	IsVoid bool       `v:"void"` // one of the two identifiers is shared among this brand's customers
}

// SharedByBrand is the row of a brand among whose customers an identifier is shared.
type SharedByBrand struct {
	IsReleased bool `v:"released"` // the home has given the identifier's facts back
}

const (
	// Limit (customers): Direct links per brand to an identifier other than the brand's own `account`.
	// Beyond (forgets partners): The brand's further links are ignored, which leaves room for other senders.
	maxBrandPartners = 100
	// Limit (customers): Brands that link the same two identifiers, and their distinct `rule` values together. One brand
	// may use four rules.
	// Beyond (forgets brand_links): The link is not stored again.
	maxBrandRules    = 32
	maxRulesPerBrand = 4
)

// findBrand returns the brand that has sent an event, or "".
func findBrand(ids []event.Identifier) string {
	for i := range ids {
		if ids[i].Brand != "" {
			return ids[i].Brand
		}
	}
	return ""
}

func (p *Partner) findSender(brand string) int {
	return slices.IndexFunc(p.Senders, func(s Sender) bool { return s.Brand == brand })
}

// metBy returns the time of a sender's first link, or 0.
func (p *Partner) metBy(brand string) state.Time {
	if len(p.Senders) == 0 && brand == "" {
		return p.Met
	}
	if i := p.findSender(brand); i >= 0 {
		return p.Senders[i].Met
	}
	return 0
}

// noteMeeting records a sender's link at a time.
func (p *Partner) noteMeeting(brand string, t state.Time) {
	if !isEarlier(t, p.metBy(brand)) {
		return
	}
	if brand != "" || len(p.Senders) > 0 {
		p.Senders = slices.Clone(p.Senders)
		if len(p.Senders) == 0 && p.Met != 0 {
			p.Senders = []Sender{{Met: p.Met}}
		}
		if i := p.findSender(brand); i >= 0 {
			p.Senders[i].Met = t
		} else if brand == "" || len(p.Senders) <= maxBrandRules {
			p.Senders = append(p.Senders, Sender{Brand: brand, Met: t})
		}
	}
	if isEarlier(t, p.Met) {
		p.Met = t
	}
}

// keepSendersAfter drops the senders without a link after an erasure. The rules must be up to date.
func (p *Partner) keepSendersAfter(erased state.Time) {
	var kept []Sender
	for _, s := range p.Senders {
		if s.Met <= erased {
			s.Met = 0
		}
		for i := range p.Rules {
			if first := &p.Rules[i].First; first.Brand == s.Brand && isEarlier(first.Time, s.Met) {
				s.Met = first.Time
			}
		}
		if s.Met != 0 {
			kept = append(kept, s)
		}
	}
	p.Senders = kept
}

// mainSender returns the retailer if it has linked the two identifiers, or else the first brand.
func (p *Partner) mainSender() string {
	if len(p.Senders) == 0 || p.findSender("") >= 0 {
		return ""
	}
	return p.Senders[0].Brand
}

func (p *Partner) voidSender(brand string) {
	if i := p.findSender(brand); i >= 0 {
		p.Senders = slices.Clone(p.Senders)
		p.Senders[i].IsVoid = true
	}
}

func (p *Partner) isVoid(brand string) bool {
	i := p.findSender(brand)
	return i >= 0 && p.Senders[i].IsVoid
}

func (p *Partner) hasVoidSender() bool {
	return slices.ContainsFunc(p.Senders, func(s Sender) bool { return s.IsVoid })
}

// hasRoomForRule reports whether a sender may link the two identifiers by another rule.
func (p *Partner) hasRoomForRule(brand string) bool {
	own, ofBrands := 0, 0
	for i := range p.Rules {
		if p.Rules[i].First.Brand == brand {
			own++
		}
		if p.Rules[i].First.Brand != "" {
			ofBrands++
		}
	}
	if brand == "" {
		return own < maxRules
	}
	return own < maxRulesPerBrand && ofBrands < maxBrandRules
}

// isSharedFor reports whether the identifier identifies nobody in a sender's events.
func (tx *txn) isSharedFor(brand string) bool {
	return tx.status.Excluded == Shared || brand != "" && tx.o.sharedBy.Stored(tx.c, brand) != nil
}

// hasReleased reports whether the facts of a sender are no longer stored under the identifier.
func (tx *txn) hasReleased(brand string) bool {
	if tx.status.Excluded == Shared || brand == "" {
		return tx.status.Excluded == Shared
	}
	row, _ := tx.o.sharedBy.Get(tx.c, brand)
	return row.IsReleased
}

// noteSender keeps track of whether all that is stored under the identifier came from one brand.
func (tx *txn) noteSender(brand string) {
	switch s := &tx.status; {
	case brand == s.OnlyBrand:
	case brand != "" && *s == Status{} && !tx.o.partners.HasRows(tx.c):
		s.OnlyBrand = brand
	default:
		s.OnlyBrand = ""
	}
}

// isBorrowedBy reports whether a brand uses an identifier that other senders may use too.
func (tx *txn) isBorrowedBy(brand string) bool {
	return brand != "" && TypeOf(tx.c.Key()) != typeAccount
}

func (tx *txn) listPartnersOf(brand string) []string {
	return tx.o.partners.KeysWhere(tx.c, func(p *Partner) bool { return p.metBy(brand) != 0 })
}

// excludeForBrand makes the identifier shared among one brand's customers.
func (tx *txn) excludeForBrand(brand string) {
	isReleased := tx.status.OnlyBrand == brand && tx.status.Home != "" // nobody else loses anything
	tx.o.sharedBy.Put(tx.c, brand, &SharedByBrand{IsReleased: isReleased})
	if isReleased {
		tx.sendToHome(&event.MemberUpdated{Route: &event.SubjectRoute{Kind: event.RouteEmpty}})
	}
	for _, other := range tx.listPartnersOf(brand) {
		tx.voidLink(other, brand)
	}
}

// voidLink cancels a brand's links with a partner, here and at their owner.
func (tx *txn) voidLink(other, brand string) {
	isOwner := OwnsLink(tx.c.Key(), other)
	if p, known := tx.o.partners.Get(tx.c, other); known {
		p.voidSender(brand)
		if isOwner && tx.status.Excluded == "" {
			tx.reportLink(other, &p)
		}
		tx.o.partners.Set(tx.c, other, p)
	}
	if !isOwner {
		tx.o.Pair.Emit(tx.c, other,
			&event.PairUpdated{Other: tx.c.Key(), Void: true, Evidence: event.LinkEvidence{Brand: brand}})
	}
}

// hasRoomForBrand reports whether a brand may add another partner.
func (tx *txn) hasRoomForBrand(brand string) bool {
	if !tx.isBorrowedBy(brand) || tx.o.partners.Count(tx.c) < maxBrandPartners ||
		len(tx.listPartnersOf(brand)) < maxBrandPartners {
		return true
	}
	operators.CountForgotten(tx.c, "partners", 1)
	return false
}

// IsRetailerEvent reports whether a message has brought an event that the retailer sent about its identifier. Both
// arguments may be nil. Follow-ups, summaries and copies don't say who sent the event behind them.
func IsRetailerEvent(f *event.Fact, route *event.SubjectRoute) bool {
	if f != nil && (isFollowUp(f) || isDerived(f)) {
		return false
	}
	return route == nil || route.Brand == "" && (route.Kind == event.RouteDirect || route.Kind == event.RouteOffered)
}

// IsEmailOrPhone reports whether a key is of a type by which the retailer tells its guests apart.
func IsEmailOrPhone(key string) bool { return TypeOf(key) == typeEmail || TypeOf(key) == typePhone }
