package action

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// standing caches the checks that are the same for all candidates of a trigger.
type standing struct {
	isKnown    bool
	isOptedOut bool
	isAwake    bool // the customer is known to be outside quiet hours
}

// checkEligibility returns why a candidate must be suppressed, and by which cap or hold-out, or "". Open
// cases, consent and hold-outs restrict marketing, quiet hours restrict messages to the customer, and
// caps whatever they count. It only reads.
func (tx *txn) checkEligibility(c *candidate) (reason, limit string) {
	if !tx.standing.isKnown {
		tx.standing = standing{isKnown: true, isOptedOut: tx.currentConsents().OptedOut()}
	}
	if c.rule.Purpose == event.PurposeMarketing {
		switch {
		case len(tx.profile.Cases) > 0:
			return ReasonOpenCase, ""
		case tx.standing.isOptedOut:
			return ReasonOptedOut, ""
		case !tx.hasConsent(c):
			return ReasonConsent, ""
		}
	}
	if c.rule.To == event.ToCustomer && !tx.standing.isAwake {
		if tx.quietTimeLeft() > 0 {
			return ReasonQuiet, ""
		}
		tx.standing.isAwake = true
	}
	if limit := tx.reachedCap(c.rule); limit != "" {
		return ReasonCap, limit
	}
	// A hold-out comes last, so that its reason marks only what would otherwise have been allowed.
	if c.rule.Purpose == event.PurposeMarketing && tx.level >= feature.HoldOuts {
		if holdOut := policy.FindHoldOut(tx.actions, tx.r.Key(), c.rule.Action); holdOut != "" {
			return ReasonHeldOut, holdOut
		}
	}
	return "", ""
}

// Reasons of a suppressed action.
const (
	ReasonOpenCase = "open_case"     // service first
	ReasonOptedOut = "opted_out"     // of automated decisions or profiling
	ReasonConsent  = "no_consent"    // for marketing by this medium
	ReasonQuiet    = "quiet_hours"   // in the customer's time zone
	ReasonCap      = "frequency_cap" // contacted too often
	ReasonCoolDown = "cool_down"     // the item was bought recently
	ReasonHeldOut  = "held_out"      // the customer is in a control group

	ReasonNotWorthIt = "not_worth_it" // its priority is below that of doing nothing
)

// quietTimeLeft returns how long to wait for the end of quiet hours, or 0. It adds up to an
// hour of jitter, so that a night's messages are not sent all at once.
func (tx *txn) quietTimeLeft() state.Time {
	wait, jitter := tx.findQuietEnd()
	return wait + jitter
}

// findQuietEnd returns the two parts of quietTimeLeft.
func (tx *txn) findQuietEnd() (wait, jitter state.Time) {
	from, begins := reference.ParseMinute(tx.actions.QuietFrom)
	until, ends := reference.ParseMinute(tx.actions.QuietUntil)
	if !begins || !ends || from == until {
		return 0, 0
	}
	_, minute := tx.localClock()
	if !reference.MinuteBetween(minute, from, until) {
		return 0, 0
	}
	const day = 24 * 60
	awake := state.Time((from-until+day)%day) * state.Minute
	if awake == 0 { // always quiet
		return state.Day, 0
	}
	wait = state.Time((until-minute+day)%day) * state.Minute
	if tx.level >= feature.DeferredOffers {
		wait = allowForClockChange(&tx.zones, tx.timeZone(), tx.now, wait, until)
	}
	return wait, tx.now % min(state.Hour, awake)
}

// allowForClockChange corrects the wait for a local minute of the day, if daylight saving time begins or ends meanwhile.
// It keeps the wait if the clocks skip that minute.
func allowForClockChange(zones *reference.TimeZones, zone string, now, wait state.Time, until int64) state.Time {
	const day = 24 * 60
	_, reached := zones.LocalTime(zone, now+wait)
	shift := (reached-until+day+day/2)%day - day/2
	corrected := wait - state.Time(shift)*state.Minute
	_, reached = zones.LocalTime(zone, now+corrected)
	if reached != until || corrected <= 0 {
		return wait
	}
	return corrected
}

// reachedCap returns the first cap that blocks a rule, or "".
func (tx *txn) reachedCap(r *policy.ActionRule) string {
	for i := range tx.actions.Caps {
		limit := &tx.actions.Caps[i]
		if !capApplies(limit, r.Action, r.Purpose == event.PurposeMarketing) {
			continue
		}
		bit := uint64(1) << i // a policy has at most 16 caps
		if tx.checkedCaps&bit == 0 && tx.isCapReached(limit) {
			tx.reachedCaps |= bit
		}
		tx.checkedCaps |= bit
		if tx.reachedCaps&bit != 0 {
			return limit.Cap
		}
	}
	return ""
}

func (tx *txn) isCapReached(limit *event.ContactCap) bool {
	contacts := recentContacts(tx.head.Contacts, tx.now)
	if len(contacts) >= MaxContacts {
		return true
	}
	today, _ := tx.localClock()
	zone, n := tx.timeZone(), int64(0)
	for j := range contacts {
		x := &contacts[j]
		if !capApplies(limit, x.Action, x.Marketing) {
			continue
		}
		if day, _ := tx.zones.LocalTime(zone, x.Time); day > today-limit.Days {
			n++
		}
	}
	return n >= limit.Most
}

// recentContacts drops the contacts that no cap can count any more.
func recentContacts(contacts []event.Contact, now state.Time) []event.Contact {
	for len(contacts) > 0 && contacts[0].Time <= now-ContactsKept {
		contacts = contacts[1:]
	}
	return contacts
}

func capApplies(limit *event.ContactCap, action string, marketing bool) bool {
	if len(limit.Actions) == 0 {
		return marketing
	}
	return slices.Contains(limit.Actions, action)
}

// recordContact adds an offer to the head. A full list drops its oldest contact that no cap
// counts.
func (tx *txn) recordContact(id string, r *policy.ActionRule) {
	contacts := slices.Clone(recentContacts(tx.head.Contacts, tx.now))
	if len(contacts) >= MaxContacts {
		i := slices.IndexFunc(contacts, func(x event.Contact) bool {
			return !slices.ContainsFunc(tx.actions.Caps, func(limit event.ContactCap) bool { return capApplies(&limit, x.Action, x.Marketing) })
		})
		if i < 0 {
			return // a full list stops capped actions, so this one is uncapped
		}
		contacts = slices.Delete(contacts, i, i+1)
	}
	tx.head.Contacts = append(contacts, event.Contact{Alert: id, Action: r.Action, Marketing: r.Purpose == event.PurposeMarketing, Time: tx.now})
}

// currentConsents returns none for a profile of a former id: it is incomplete, and a refusal
// may be missing.
func (tx *txn) currentConsents() event.Consents {
	if !isProfileOf(tx.profile, tx.r.Key()) {
		return event.Consents{}
	}
	return event.ConsentsAt(operators.LevelOf(tx.r), tx.profile.Consents)
}

func isProfileOf(p *event.CustomerProfile, customer string) bool {
	return p.Customer == "" || p.Customer == customer
}

func (tx *txn) hasConsent(c *candidate) bool {
	brand := ""
	if c.item != nil {
		brand = tx.o.brandOf(tx.r, c.item.SKU, c.item.interest)
	}
	return tx.currentConsents().AllowsContact(&c.to, brand)
}

// mayMention reports whether consent allows an offer to name an SKU.
func (tx *txn) mayMention(c *candidate, sku string, x *event.Interest) bool {
	return c.rule.Purpose != event.PurposeMarketing || tx.currentConsents().AllowsContact(&c.to, tx.o.brandOf(tx.r, sku, x))
}

// chooseMedium returns the first medium with consent for a brand, or else the first.
func (tx *txn) chooseMedium(brand string) string {
	for _, medium := range tx.profile.Media {
		if tx.currentConsents().AllowsMarketing(medium, brand) {
			return medium
		}
	}
	return tx.profile.Media[0]
}

// brandOf returns an SKU's brand from the interest, or else from reference data.
func (o *Operator) brandOf(r operators.Reader, sku string, x *event.Interest) string {
	if x != nil && x.Brand != "" {
		return x.Brand
	}
	if p := o.Products.Get(r, sku); p != nil {
		return p.Brand
	}
	return ""
}
