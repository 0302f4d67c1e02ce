package credit

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// FindRoles returns the role in which a fact credits its employee, if any, and whether it credits a medium.
func FindRoles(f *event.Fact) (staff string, media bool) {
	switch f.Kind {
	case "staff.assisted", "stock.asked":
		staff = event.CreditAssister
	case "code.scanned":
		staff, media = event.CreditAssister, true
	case event.FactServiceContacted, "service.resolved":
		staff = event.CreditService
	case "ad.shown", "promotion.clicked":
		media = true
	}
	if f.Staff == "" {
		staff = ""
	}
	return staff, media && (f.Medium != "" || f.Campaign != "")
}

// AddFact records the touches of an identifier's fact.
func (u *Customer) AddFact(key string, f *event.Fact) {
	role, media := FindRoles(f)
	channel := cmp.Or(f.Channel, u.Reference.findChannel(u.Context, f.Location))
	if role != "" {
		t := event.Touchpoint{Time: f.Time, Role: role, Names: []string{f.Staff}, Kind: f.Kind, Channel: channel}
		if f.Kind == event.FactServiceContacted && u.Context.Level() >= feature.ServiceReports {
			t.Assigned = f.Until
		}
		u.addTouch(key, t)
	}
	if media {
		clicked := f.Kind == "ad.shown" && f.Quantity > 0 && u.Context.Level() >= feature.CampaignReports
		u.addTouch(key, event.Touchpoint{Time: f.Time, Role: event.CreditMedia, Names: []string{nameMedium(u.Policy, f.Medium, f.Campaign)},
			Kind: f.Kind, Channel: channel, Clicked: clicked})
	}
	if kind, _, _ := strings.Cut(f.Reason, ": "); f.Kind == "staff.assisted" && event.IsSameWord(u.Context.Level(), kind, effortCaptured) {
		u.recordEffort(key, Effort{Kind: effortCaptured, Staff: f.Staff}, f.Location, f.Time)
	}
}

func compareTouches(a, b event.Touchpoint) int {
	if a.Time != b.Time {
		return cmp.Compare(a.Time, b.Time)
	}
	return cmp.Or(cmp.Compare(a.Role, b.Role), slices.Compare(a.Names, b.Names), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Channel, b.Channel),
		cmp.Compare(countIf(a.Clicked), countIf(b.Clicked)))
}

func countIf(holds bool) int64 {
	if holds {
		return 1
	}
	return 0
}

func (u *Customer) addTouch(key string, t event.Touchpoint) {
	j := u.editJourney(key)
	switch at, known := slices.BinarySearchFunc(j.Touches, t, compareTouches); {
	case !known:
		j.Touches = slices.Insert(j.Touches, at, t)
	case t.Assigned > j.Touches[at].Assigned: // a contact has come back to this agent; never below feature.ServiceReports
		j.Touches[at].Assigned = t.Assigned
	default:
		return
	}
	u.attributeSales(func(s *OpenSale) bool { return s.follows(t) })
}

// AddSale handles a request with an [event.SaleInquiry].
func (u *Customer) AddSale(key string, r *event.CustomerRequest) {
	if q := r.Sale; q.Opens {
		s := u.newOpenSale(q.Sale, r)
		s.Seller = q.Staff
		u.answerLedger(&s)
		u.requestPaths(&s, "")
		j := u.editJourney(key)
		j.Sales = append(j.Sales, s)
	} else if q.HasGrown {
		u.renewGrownSale(q.Sale, r.Time)
	}
	if q := r.Sale; q.Staff != "" {
		u.recordEffort(key, Effort{Kind: q.Effort, Staff: q.Staff, Sale: q.Sale}, q.Location, r.Time)
	}
}

func (u *Customer) newOpenSale(sale string, r *event.CustomerRequest) OpenSale {
	return OpenSale{Sale: sale, Time: r.Time, StaffFrom: r.Time - u.Policy.StaffWindow, MediaFrom: r.Time - u.Policy.MediaWindow}
}

// follows reports whether a touch is in the sale's window.
func (s *OpenSale) follows(t event.Touchpoint) bool {
	from := s.StaffFrom
	if t.Role == event.CreditMedia || t.Role == event.CreditReferrer {
		from = s.MediaFrom
	}
	return from <= t.Time && t.Time <= s.Time
}

func (u *Customer) attributeSales(concerns func(*OpenSale) bool) {
	for _, j := range u.journeys {
		for i, s := range j.Sales {
			if !s.IsFinal && s.Time >= u.Context.LogTime()-openFor && concerns(&s) && u.answerLedger(&s) {
				j.edit().Sales[i] = s
			}
		}
	}
}

// answerLedger sends a sale's touches, and returns false if they are those of the last answer.
func (u *Customer) answerLedger(s *OpenSale) bool {
	touches := u.selectTouches(s)
	var hash uint64
	for _, t := range touches {
		hash = event.HashContent([]int64{int64(hash)}, append([]string{t.Role, t.Channel}, t.Names...)...)
		if u.Policy.ClickWeight > 1 && t.Role == event.CreditMedia && t.IsClick() {
			hash++
		}
	}
	guide := u.findGuide(s)
	if guide != "" {
		hash = event.HashContent([]int64{int64(hash)}, guide)
	}
	if s.Version > 0 && hash == s.Answer {
		return false
	}
	s.Version, s.Answer = s.Version+1, hash
	u.Ports.Attribute.Emit(u.Context, s.Sale, &event.CustomerRequest{Sale: &event.SaleInquiry{Version: s.Version, Touches: touches, Guide: guide}})
	return true
}

// Bounds of the touches that count for one sale.
const (
	// Limit (credit): Employees who share one sale's attribution, per role (`assister`, `service`).
	// Beyond (forgets credit_helpers): Only the most recently involved employees get a share.
	maxStaff = 4 // in each of their two roles
	// Limit (credit): Media touchpoints attributed per sale.
	// Beyond (forgets credit_helpers): Only the first and the most recent touchpoints count.
	maxPath = 16
	// No limit: it is the rule that a referral earns credit for three generations.
	maxChain = 3
)

// selectTouches returns what counts for a sale: the latest employees, the path of media, and the latest referral.
func (u *Customer) selectTouches(s *OpenSale) (selected []event.Touchpoint) {
	var all, path []event.Touchpoint
	for _, j := range u.journeys {
		for _, t := range j.Touches {
			if s.follows(t) {
				all = append(all, t)
			}
		}
	}
	slices.SortFunc(all, compareTouches)
	for _, t := range slices.Backward(all) {
		taken, repeated := 0, false
		for _, later := range selected {
			if later.Role == t.Role {
				taken, repeated = taken+1, repeated || later.Names[0] == t.Names[0]
			}
		}
		switch {
		case t.Role == event.CreditMedia:
			path = u.prependStep(path, t)
		case t.Role == event.CreditReferrer:
			if t.Names = u.cutChain(t.Names); taken == 0 && len(t.Names) > 0 {
				selected = append(selected, t)
			}
		case repeated || t.Names[0] == s.Seller:
		case taken < maxStaff:
			selected = append(selected, t)
		default:
			operators.CountForgotten(u.Context, "credit_helpers", 1)
		}
	}
	selected = append(selected, path...)
	slices.SortFunc(selected, compareTouches)
	return selected
}

// prependStep adds an earlier touch to a path of media, which has the latest first.
func (u *Customer) prependStep(path []event.Touchpoint, t event.Touchpoint) []event.Touchpoint {
	first, weighsClicks := len(path)-1, u.Policy.ClickWeight > 1
	if first >= 0 && path[first].Names[0] == t.Names[0] {
		if weighsClicks && t.IsClick() && !path[first].IsClick() {
			path[first] = t // the click stands for the step
		}
		return path
	}
	if len(path) < maxPath {
		return append(path, t)
	}
	// A long path keeps its first step, and a click rather than an impression.
	operators.CountForgotten(u.Context, "credit_helpers", 1)
	dropped := first
	for weighsClicks && dropped >= 0 && path[dropped].IsClick() {
		dropped--
	}
	if dropped < 0 {
		dropped = first
	}
	return append(slices.Delete(path, dropped, dropped+1), t)
}

// cutChain ends a chain of referrers before the customer themself, so that no chain is a circle.
func (u *Customer) cutChain(names []string) []string {
	for i, name := range names {
		if slices.ContainsFunc(u.journeys, func(j *journey) bool { return j.Referrer == name }) {
			return names[:i]
		}
	}
	return names
}

// AddReferral handles both legs of a request with an [event.Referral]. id is the customer's.
func (u *Customer) AddReferral(key, id string, r *event.CustomerRequest) {
	if r.Referral.Identifier == "" {
		u.addTouch(key, event.Touchpoint{Time: r.Time, Role: event.CreditReferrer, Names: r.Referral.Chain, Kind: "code.scanned"})
		return
	}
	j := u.editJourney(key)
	if j.Referrer == "" { // the name derives from the event, so that it can't be computed from an erased identifier
		j.Referrer = operators.RowNumber(event.HashContent([]int64{int64(r.Time)}, r.Source, r.ID))
		u.Ports.Open.Emit(u.Context, referrerPrefix+j.Referrer, &event.ReferrerNamed{Account: referrerPrefix + j.Referrer, Customer: id})
	}
	chain := []string{j.Referrer}
	for _, t := range u.selectTouches(new(u.newOpenSale("", r))) {
		if t.Role == event.CreditReferrer {
			chain = append(chain, t.Names[:min(len(t.Names), maxChain-1)]...)
		}
	}
	u.Ports.Refer.Emit(u.Context, r.Referral.Identifier, &event.CustomerRequest{Time: r.Time, Referral: &event.Referral{Chain: chain}})
}
