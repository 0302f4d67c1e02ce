package gate

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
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
	Found   operators.In[event.TagFound]  `name:"tag.found" call:"recordFound" since:"feature.ExitEvidence"`

	Judged  operators.Out[Passage]         `name:"passage.judged"` // key location
	Changed operators.Out[event.TagMarked] `name:"tag.marked"`     // key EPC

	Nearby    operators.Out[NearbyTag]      `name:"tag.nearby" since:"feature.ExitEvidence"` // key location
	SoldFound operators.Out[event.TagFound] `name:"tag.found" since:"feature.ExitEvidence"`  // key location

	Items operators.Broadcast[reference.Item] `name:"items"`

	marks operators.Table[Marks] `name:"marks" rows:"1" lifetime:"marksKept"`
	stays operators.Table[Stays] `name:"stays" rows:"1" lifetime:"passagesKept"`
}

// Passage ("passage.judged", checkout → gates) is an item's stay at a till, exit or dock door. It
// is sent at the first read, and again whenever it changes.
type Passage struct {
	Tag     event.Tag  `v:"tag"` // with its SKU
	Role    string     `v:"role"`
	Zone    string     `v:"zone"`
	Time    state.Time `v:"time"`
	Cleared bool       `v:"cleared"` // it needs no movement to cover it
	Back    bool       `v:"back"`    // it was sold on an earlier visit

	// The rest is set only at exits.
	Signal  event.Signal `v:"signal" since:"feature.ExitEvidence"`              // of its strongest burst
	Earlier int64        `v:"earlier" since:"feature.ExitEvidence" rare:"true"` // the tag's other bursts, when last sent
	Sold    state.Time   `v:"sold" since:"feature.ExitEvidence" rare:"true"`    // time of the sale that names the tag
	IsFound bool         `v:"found" since:"feature.ExitEvidence" rare:"true"`   // the tag was seen in the store again
	IsStray bool         `v:"stray" since:"feature.ExitEvidence" rare:"true"`   // it was found sitting near the exit
	IsFaint bool         `v:"faint" since:"feature.ExitEvidence" rare:"true"`   // set by the gates; see [Door]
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
	List   []Stay `v:"list"`
	Bursts Bursts `v:"bursts" since:"feature.ExitEvidence"` // at the exit that has read the tag last

	Neighbours []Bursts `v:"neighbours" since:"feature.ExitEvidence" rare:"true"` // at the location's other exits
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
	p := Passage{Tag: o.identifyTag(c, e.Tag), Role: e.Role, Zone: e.Zone, Time: e.Time}
	if p.Tag.SKU == "" {
		return nil
	}
	if e.Role == event.RoleExit && c.Level() >= feature.ExitEvidence {
		o.recordExitRead(c, e, p)
		return nil
	}
	row := o.copyStays(c)
	if i := slices.IndexFunc(row.List, func(s Stay) bool { return s.includesRead(e) }); i >= 0 {
		if e.Time > row.List[i].Until {
			row.List[i].Until = e.Time
			o.stays.Set(c, "", row)
		}
		return nil
	}
	m, _ := o.marks.Get(c, "")
	row.List = o.beginStay(c, row.List, e, p, m)
	o.stays.Set(c, "", row)
	if e.Role == event.RoleTill {
		o.updateMarks(c, e.Time, func(m *Marks) { m.Till = max(m.Till, e.Time) })
	}
	return nil
}

// identifyTag adds the SKU of a tag's GTIN, if there is one.
func (o *Checkout) identifyTag(c operators.Context, tag event.Tag) event.Tag {
	if tag.SKU == "" && tag.GTIN != "" {
		tag.SKU = reference.FindItem(c, o.Items, tag.GTIN)
	}
	return tag
}

// beginStay sends a new passage, and returns the stays with it.
func (o *Checkout) beginStay(c operators.Context, stays []Stay, e *event.TagPassed, p Passage, m Marks) []Stay {
	p.setCleared(m, m.clearsPassage(&p))
	p.Back = p.Cleared && m.lastSale()+visitGap < p.Time
	o.Judged.Emit(c, e.Location, &p)
	stays = append(stays, Stay{Passage: p, Location: e.Location, Until: e.Time})
	operators.CountForgotten(c, "tag_passages", len(stays)-maxStays)
	return stays[max(0, len(stays)-maxStays):]
}

// setCleared also notes the sale that names the tag, from which the gates learn about the tills.
func (p *Passage) setCleared(m Marks, isCleared bool) {
	p.Cleared, p.Sold = isCleared, 0
	if isCleared && p.Signal.Reads > 0 && m.Sold == m.lastSale() {
		p.Sold = m.Sold
	}
}

func (s *Stay) includesRead(e *event.TagPassed) bool {
	gap := stayGap(e.Role)
	return s.Location == e.Location && s.Passage.Role == e.Role && e.Time >= s.Passage.Time-gap &&
		(e.Time <= s.Until || !s.Ended && e.Time <= s.Until+gap)
}

func (o *Checkout) copyStays(c operators.Context) Stays {
	s, _ := o.stays.Get(c, "")
	s.List = slices.Clone(s.List)
	return s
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
	row := o.copyStays(c)
	for i := range row.List {
		s := &row.List[i]
		if m.Returned != before.Returned && s.Passage.Time <= at {
			s.Ended = s.Passage.Role == event.RoleExit
			if at-s.Until <= returnWalk && s.Passage.Signal.Reads > 0 { // it was carried in
				o.retractPassage(c, s)
			}
		} else if cleared := m.clearsPassage(&s.Passage); cleared != s.Passage.Cleared && at <= s.Until+paymentGrace {
			if s.Ended && !cleared && s.Passage.Signal.Reads > 0 { // a new sale has replaced the one that cleared it
				continue
			}
			s.Passage.setCleared(m, cleared)
			o.Judged.Emit(c, s.Location, new(s.Passage))
		} else if s.isRecoveredBy(m, before) {
			o.retractPassage(c, s)
		}
	}
	if len(row.List) > 0 {
		o.stays.Set(c, "", row)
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
