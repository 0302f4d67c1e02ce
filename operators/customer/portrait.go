package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
)

// tell says what a customer is worth if he is to be treated otherwise than before, or is
// another than before, and asks for an action if what has happened may call for one.
func (h *home) tell(id string, another bool, trigger *event.Fact, causes ...string) *Silence {
	list := h.representatives(id)
	parts, newest := h.brought(id, list)
	now := h.silence(id, list, parts, newest)
	changed, reason := h.weigh(list, another, now, newest != 0)
	calls := trigger != nil && !glances[trigger.Kind]
	if !changed && !calls {
		if !another || newest == 0 { // mostly nobody needs his portrait
			return now
		}
		trigger, calls = &event.Fact{Kind: regrouped, Time: h.c.EventTime()}, true
	}
	at := h.c.EventTime()
	if trigger != nil {
		at = trigger.Time
	}
	portrait, lists := portraitOf(now.p, &now.Value, now.Stages), h.newRanker(list, now)
	h.complete(&portrait, list, at)
	if calls {
		h.o.Asked.Emit(h.c, id, &event.ActionAsked{Trigger: *trigger, Causes: causes, Portrait: portrait, Ranker: lists})
	}
	if changed {
		revalued := event.Fact{Kind: "customer.value", Time: now.At, Reason: reason}
		h.o.Asked.Emit(h.c, id, &event.ActionAsked{Trigger: revalued, Causes: causes, Portrait: portrait, Ranker: lists})
	}
	return now
}

// newRanker gathers the rows that a customer's ranked lists are made of.
func (h *home) newRanker(list []resident, now *Silence) *ranker {
	r := &ranker{brands: now.p.Brands, now: now.At}
	if h.large != nil {
		r.sources = []journaledGoods{{base: now.p.goods()}}
		return r
	}
	for i := range list {
		if part := h.o.partials.Stored(h.c, list[i].key); part != nil {
			r.sources = append(r.sources, h.readGoods(list[i].key, part))
		}
	}
	return r
}

// regrouped is a trigger that calls for nothing. What he was to be reminded of under another id
// is known to his actions now, and needs to know him as he is.
const regrouped = "customer.regrouped"

// weigh tells who counts customers and who speaks of them what is new of one. It says whether he
// is to be treated otherwise than before, and whether that is for another tier.
func (h *home) weigh(list []resident, another bool, now *Silence, known bool) (changed bool, reason string) {
	i := named(list, now.Value.Customer)
	if i < 0 { // he is just moving in
		return false, ""
	}
	m := &list[i]
	counted, told := h.countStages(m, now.Stages), false
	if known {
		told, changed, reason = h.value(m, another, &now.Value)
	}
	if counted || told {
		h.o.members.Set(h.c, m.key, m.Member)
	}
	return changed, reason
}

// value tells what a customer is worth if that is new. It says whether it told anything,
// whether he is to be treated otherwise than before, and whether that is for another tier.
func (h *home) value(m *resident, another bool, v *event.CustomerValue) (told, changed bool, reason string) {
	before := event.CustomerValue{Tier: m.Tier, Stage: m.Stage, Strategy: m.Strategy}
	active := v.Stage != "" || before.Stage != "" || before.Tier != "" // he has done something
	if changed = active && ValueChanged(&before, v); changed {
		reason = h.rules.Moved(before.Tier, v.Tier)
	}
	if !another && !changed && m.Told {
		return false, false, ""
	}
	m.Told, m.Version = true, m.Version+1
	news := &event.CustomerValued{Identifier: m.key, Version: m.Version}
	if active {
		m.Tier, m.Stage, m.Strategy = v.Tier, v.Stage, v.Strategy
		value := *v // which is kept, so not as a part of more
		news.Value = &value
	}
	h.o.Valued.Emit(h.c, v.Customer, news)
	return true, changed, reason
}

// glances are facts that call for nothing: whoever looks around does so until he stops.
var glances = map[string]bool{
	"product.searched": true, "product.listed": true, "product.clicked": true, "product.viewed": true, "cart.viewed": true,
	"promotion.viewed": true, "promotion.clicked": true, "ad.shown": true,
	event.FactDescribed: true, event.FactZoneEntered: true, event.FactZoneLeft: true,
	event.FactVisitWithdrawn: true, event.FactDistrictWithdrawn: true,
}

// greet tells of a customer who has changed. If he is in a store just when it becomes
// known who he is, that may call for what his arrival did not.
func (h *home) greet(id string, joined *event.LinkEvidence) {
	in := presence(h.representatives(id), h.c.EventTime())
	if joined == nil || in == nil || in.Location == "" {
		h.tell(id, true, nil)
		return
	}
	h.tell(id, true, &event.Fact{Kind: "identity.linked", Time: max(joined.Time, in.Since), Source: joined.Source, ID: joined.ID,
		Location: in.Location, Zone: in.Zone, District: in.District, Staff: in.Staff}, joined.ID)
}

// portrait is what is known of a customer at the time of the newest fact, or when he was
// last treated otherwise because there was none.
func (v *view) portrait(id string, list []resident) event.Portrait {
	var parts []*Partial
	if v.large != nil {
		parts = append(parts, v.total(v.summary(id).Label))
	} else {
		for i := range list {
			parts = append(parts, v.wholePartial(list[i].key))
		}
	}
	faded, _ := v.o.faded.Get(v.r, id)
	p := BuildPortrait(id, parts, faded.Since, v.rules)
	v.complete(&p, list, v.r.LogTime())
	return p
}

// complete adds to a portrait what his profile does not know, and where he is at a time.
func (v *view) complete(p *event.Portrait, list []resident, at state.Time) {
	p.Presence = presence(list, at)
	if v.large == nil {
		p.Consents, p.Media = v.consents(list), media(list)
	} else {
		s := v.summary(p.Customer)
		p.Consents, p.Media = v.indexedConsents(s.Label), s.Media
	}
	if p.Presence != nil {
		if l := v.o.Locations.Get(v.r, p.Presence.Location); l != nil {
			p.Timezone = l.Timezone
		}
	}
}

// brought lists what a customer's identifiers have brought, and the newest time in it.
func (h *home) brought(id string, list []resident) (parts []*Partial, newest state.Time) {
	if h.large != nil {
		total := h.total(h.summary(id).Label)
		return []*Partial{total}, total.Newest
	}
	h.parts = h.parts[:0]
	for i := range list {
		if part := h.o.partials.Stored(h.c, list[i].key); part != nil {
			h.parts, newest = append(h.parts, part), max(newest, part.Newest)
		}
	}
	return h.parts, newest
}

// consents folds what was said with each identifier.
func (v *view) consents(list []resident) (all []event.Consent) {
	for i := range list {
		if list[i].Consents == 0 {
			continue
		}
		v.o.consents.Scan(v.r, hold.Key(list[i].key), func(_ string, said *event.Consent) bool {
			n, known := slices.BinarySearchFunc(all, said, func(a event.Consent, b *event.Consent) int {
				return cmp.Or(cmp.Compare(a.Purpose, b.Purpose), cmp.Compare(a.Medium, b.Medium), cmp.Compare(a.Brand, b.Brand))
			})
			if !known {
				all = slices.Insert(all, n, *said)
			} else if holds(said, &all[n]) {
				all[n] = *said
			}
			return true
		})
	}
	return all
}

// media lists by what a customer can be reached.
func media(list []resident) (all []string) {
	for i := range list {
		if m := mediumOf[identity.TypeOf(list[i].key)]; m != "" && !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	slices.Sort(all)
	return all
}

var mediumOf = map[string]string{"device": "push", "email": "email", "phone": "phone", "wechat_openid": "wechat", "weibo": "weibo"}
