package gate

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Checkout knows whether one tag is sold, wherever that happened. Its key is the tag's EPC.
type Checkout struct {
	Passed  operators.In[event.TagPassed] `name:"tag.passed" call:"recordRead"`
	Marked  operators.In[event.TagMarked] `name:"tag.marked" call:"markTag" shared:"true"`
	Covered operators.In[TagCovered]      `name:"tag.covered" call:"coverTag"`

	Judged  operators.Out[Passage]         `name:"passage.judged"` // key location
	Changed operators.Out[event.TagMarked] `name:"tag.marked"`     // key EPC

	Items operators.Broadcast[reference.Item] `name:"items"`

	marks operators.Table[Marks] `name:"marks" rows:"1" lifetime:"marksKept"`
	stays operators.Table[Stays] `name:"stays" rows:"1" lifetime:"passagesKept"`
}

// Passage ("passage.judged", checkout → gates) is an item's stay at a till, exit or dock door. It
// is sent at the first read, and again whenever Cleared changes.
type Passage struct {
	Tag     event.Tag  `v:"tag"` // with its SKU
	Role    string     `v:"role"`
	Zone    string     `v:"zone"`
	Time    state.Time `v:"time"`
	Cleared bool       `v:"cleared"` // it needs no movement to cover it
	Back    bool       `v:"back"`    // it was sold on an earlier visit
}

// TagCovered ("tag.covered", gates → checkout) attributes a sale or shipment without EPCs to the
// tag's passage at Time, or takes that back.
type TagCovered struct {
	Time    state.Time `v:"time"`
	Revoked bool       `v:"revoked"`
}

// Marks are the latest time of each kind of evidence about a tag, or 0.
type Marks struct {
	Sold     state.Time `v:"sold"` // named by a sale
	Till     state.Time `v:"till"`
	Covered  state.Time `v:"covered"`
	Returned state.Time `v:"returned"`
}

// Stays are a tag's latest passages, in order of arrival.
type Stays struct {
	List []Stay `v:"list"`
}

// Stay is a passage and how long it lasted.
type Stay struct {
	Passage  Passage    `v:"passage"`
	Location string     `v:"location"`
	Until    state.Time `v:"until"`
	Ended    bool       `v:"ended"` // by a return
}

const (
	marksKept = 2 * 366 * state.Day
	// Limit (stores): Exit passages per RFID tag that a late sale or return can still reclassify as sold or unsold.
	// Beyond (forgets tag_passages): The oldest passage's classification becomes final.
	maxStays = 8
	// returnGrace is for how long after a return a till's read belongs to that return.
	returnGrace = state.Minute
	// paymentGrace is for how long after an exit a sale of the tag still clears it. A later one
	// is of an item that was recovered.
	paymentGrace = state.Hour
	// visitGap separates a customer's visits.
	visitGap = 30 * state.Minute
)

// stayGap is how long a tag must go unread for the next read to be a new passage.
func stayGap(role string) state.Time {
	switch role {
	case event.RoleExit:
		return visitGap
	case event.RoleDock:
		return 5 * state.Minute
	}
	return returnGrace
}

// recordRead begins or prolongs a passage. Cases, pallets and other retailers' goods have no SKU.
func (o *Checkout) recordRead(c operators.Context, e *event.TagPassed) error {
	p := Passage{Tag: e.Tag, Role: e.Role, Zone: e.Zone, Time: e.Time}
	if p.Tag.SKU == "" && p.Tag.GTIN != "" {
		p.Tag.SKU = reference.FindItem(c, o.Items, p.Tag.GTIN)
	}
	if p.Tag.SKU == "" {
		return nil
	}
	stays := o.copyStays(c)
	if i := slices.IndexFunc(stays, func(s Stay) bool { return s.includesRead(e) }); i >= 0 {
		if e.Time > stays[i].Until {
			stays[i].Until = e.Time
			o.stays.Set(c, "", Stays{List: stays})
		}
		return nil
	}
	m, _ := o.marks.Get(c, "")
	p.Cleared = m.clearsPassage(&p)
	p.Back = p.Cleared && m.lastSale()+visitGap < p.Time
	o.Judged.Emit(c, e.Location, &p)
	stays = append(stays, Stay{Passage: p, Location: e.Location, Until: e.Time})
	operators.CountForgotten(c, "tag_passages", len(stays)-maxStays)
	o.stays.Set(c, "", Stays{List: stays[max(0, len(stays)-maxStays):]})
	if e.Role == event.RoleTill {
		o.updateMarks(c, e.Time, func(m *Marks) { m.Till = max(m.Till, e.Time) })
	}
	return nil
}

func (s *Stay) includesRead(e *event.TagPassed) bool {
	gap := stayGap(e.Role)
	return s.Location == e.Location && s.Passage.Role == e.Role && e.Time >= s.Passage.Time-gap &&
		(e.Time <= s.Until || !s.Ended && e.Time <= s.Until+gap)
}

func (o *Checkout) copyStays(c operators.Context) []Stay {
	s, _ := o.stays.Get(c, "")
	return slices.Clone(s.List)
}

func (o *Checkout) markTag(c operators.Context, e *event.TagMarked) error {
	o.updateMarks(c, e.Time, func(m *Marks) {
		if e.Sold {
			m.Sold = max(m.Sold, e.Time)
		} else {
			m.Returned = max(m.Returned, e.Time)
		}
	})
	return nil
}

func (o *Checkout) coverTag(c operators.Context, e *TagCovered) error {
	o.updateMarks(c, e.Time, func(m *Marks) {
		if !e.Revoked {
			m.Covered = max(m.Covered, e.Time)
		} else if m.Covered == e.Time {
			m.Covered = 0
		}
	})
	return nil
}

// updateMarks applies evidence of a time, and judges again the passages that it bears on.
func (o *Checkout) updateMarks(c operators.Context, at state.Time, change func(m *Marks)) {
	before, _ := o.marks.Get(c, "")
	m := before
	if change(&m); m == before {
		return
	}
	o.marks.Set(c, "", m)
	o.Changed.Emit(c, c.Key(), &event.TagMarked{Sold: m.lastSale() > m.Returned, Time: max(at, m.lastSale(), m.Returned)})
	stays := o.copyStays(c)
	for i := range stays {
		s := &stays[i]
		if m.Returned != before.Returned && s.Passage.Time <= at {
			s.Ended = s.Passage.Role == event.RoleExit
		} else if cleared := m.clearsPassage(&s.Passage); cleared != s.Passage.Cleared && at <= s.Until+paymentGrace {
			s.Passage.Cleared = cleared
			o.Judged.Emit(c, s.Location, new(s.Passage))
		}
	}
	if len(stays) > 0 {
		o.stays.Set(c, "", Stays{List: stays})
	}
}

// lastSale is the time of the latest evidence of a sale, or 0.
func (m Marks) lastSale() state.Time {
	if m.isReturnRead(m.Till) {
		m.Till = 0
	}
	return max(m.Sold, m.Covered, m.Till)
}

func (m Marks) isReturnRead(at state.Time) bool {
	return m.Returned < at && at <= m.Returned+returnGrace
}

// clearsPassage reports whether the tag was sold at a passage. What follows from the passage itself
// is no evidence, or it would give up its cover to a second tag.
func (m Marks) clearsPassage(p *Passage) bool {
	switch p.Role {
	case event.RoleDock:
		return false
	case event.RoleTill:
		if m.isReturnRead(p.Time) {
			return true
		}
		m.Till = 0
	}
	if m.Covered >= p.Time {
		m.Covered = 0
	}
	sold := m.lastSale()
	return sold != 0 && (m.Returned < sold || m.Returned > p.Time)
}
