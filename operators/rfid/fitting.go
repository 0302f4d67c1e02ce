package rfid

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Fitting attributes try-ons to customers and counts them by SKU. Its key is a location. A
// try-on waits until the visits around it are final.
type Fitting struct {
	Present  operators.In[event.ActivityRecorded] `name:"person.present" call:"recordPresence"` // who is there, and in which zone
	Assisted operators.In[event.ActivityRecorded] `name:"person.named" call:"recordAssistance"` // a guide has helped somebody
	Tried    operators.In[event.ActivityRecorded] `name:"tag.tried" call:"queueTryOn"`          // something was tried on
	Erased   operators.In[event.VisitorErased]    `name:"visitor.erased" call:"eraseVisitor" erases:"visitor"`

	Activity operators.Out[event.ActivityRecorded] `name:"person.told"` // to the person's identifier

	Tally operators.Query[TallyQuestion, Tally] `name:"tried" call:"queryTally"`

	persons     operators.Table[Person]     `name:"persons" lifetime:"maxVisit" erase:"by_handler"`
	assistances operators.Table[Assistance] `name:"helped" lifetime:"2*state.Hour" erase:"by_handler"`
	waiting     operators.Table[Waiting]    `name:"waiting" rows:"maxWaiting"` // row: see waitingKey
	tallies     operators.Table[Tally]      `name:"tallies" lifetime:"tryOnRetention"`

	decideSteps operators.Steps `name:"decide" call:"attributeTryOns" bound:"stepTryOns" pace:"findNextStep" stepped_since:"feature.SteppedScans" opts:"whole_in_replay"`

	_ operators.Watermark
}

// Person is a current or recent visitor. A replay of several days gives them several stays.
type Person struct {
	Who   event.Identifier `v:"who"`
	Stays []ZoneStay       `v:"stays"` // at the location, the newest last
	Zones []ZoneStay       `v:"zones"` // those that are known, the newest last
	Heard state.Time       `v:"heard"` // log time of the last update

	Doubted state.Time `v:"doubted" since:"feature.ScanPauses" rare:"true"` // see [activity.KindVisitDoubted]
}

// ZoneStay is a person's time in a zone, or in all of the location.
type ZoneStay struct {
	Zone  string     `v:"zone"`
	From  state.Time `v:"from"`
	Until state.Time `v:"until"` // 0 while it lasts
}

// Assistance records that a guide helped a person.
type Assistance struct {
	Who  []event.Identifier `v:"who"`
	Time state.Time         `v:"time"`
	SKU  string             `v:"sku"` // empty for help with trying on in general
}

// Waiting is a try-on that is not attributed yet.
type Waiting struct {
	Fact  event.Fact `v:"fact"`
	Heard state.Time `v:"heard"`

	Postponed state.Time `v:"postponed" since:"feature.ScanPauses" rare:"true"` // in addition to presenceDelay
}

// postponedTime is the event time from which presenceDelay counts.
func (w *Waiting) postponedTime() state.Time { return w.Fact.Time + w.Postponed }

// Tally counts the try-ons of an SKU.
type Tally struct {
	Known     int64 `v:"known"` // attributed to a customer
	Anonymous int64 `v:"anonymous"`
}

// TallyQuestion asks for the tally of an SKU.
type TallyQuestion struct {
	SKU string `v:"sku"`
}

const (
	maxVisit         = 12 * state.Hour   // retention of a visitor who never leaves
	leftRetention    = 15 * state.Minute // retention of one who has left
	assistanceWindow = 15 * state.Minute // between a guide's help and a try-on
	presenceDelay    = state.Minute      // event time until all visitors are known
	// maxPostponement is the further time until a visit that stopped just before a try-on has ended.
	maxPostponement = 210 * state.Second

	// Limit (stores): Fitting room try-ons per location waiting to be attributed to a customer.
	// Beyond (refusal): A further try-on fails with `too_many_rows`.
	maxWaiting = 10_000
	// Limit (stores): Store visits kept per person and location, to attribute fitting room try-ons to customers. Visits
	// to zones have a separate limit of the same size.
	// Beyond (forgets fitting_stays): The oldest is dropped.
	maxStays = 16
	// Limit (stores): Visitors tracked per location for attributing fitting room try-ons.
	// Beyond (forgets fitting_visitors): Visitors who have left are dropped first, then the least recently seen.
	maxPersons = 2_048
	// Limit (stores): Store associate interactions kept per location for attributing fitting room try-ons.
	// Beyond (forgets fitting_assistances): The oldest are dropped.
	maxAssistances = 512

	// decideBatch is how many try-ons one call decides, unless it takes small steps.
	decideBatch = 1_000
	// stepTryOns is smaller, since each may call a customer. They are fewer still if they would read more than stepVisitorRows together.
	//
	// Limit (stores): Fitting room try-ons attributed per location and step; fewer with many visitors, and 1,000 under
	// the replay clock.
	// Beyond (steps): The rest follow a millisecond later.
	stepTryOns      = 128
	stepVisitorRows = 4_096
)

func (o *Fitting) queryTally(r operators.Reader, q *TallyQuestion) (*Tally, error) {
	if t, ok := o.tallies.Get(r, q.SKU); ok {
		return &t, nil
	}
	return nil, nil
}

// recordPresence stores a stay. The fact that ends one also carries its start.
func (o *Fitting) recordPresence(c operators.Context, e *event.ActivityRecorded) error {
	row, f := event.IdentifierKey(e.Identifiers[0]), &e.Fact
	p, _ := o.persons.Get(c, row)
	p.Who, p.Heard = e.Identifiers[0], c.LogTime()
	switch f.Kind {
	case event.FactVisitStarted, event.FactVisitEnded:
		p.addStay(c, ZoneStay{From: f.Time, Until: f.Until})
	case activity.KindVisitDoubted:
		p.Doubted = f.Time
	case event.FactZoneEntered, event.FactZoneLeft:
		zones := slices.DeleteFunc(append(make([]ZoneStay, 0, len(p.Zones)+1), p.Zones...), func(z ZoneStay) bool { return z.From == f.Time })
		zones = append(zones, ZoneStay{Zone: f.Zone, From: f.Time, Until: f.Until})
		operators.CountForgotten(c, "fitting_stays", len(zones)-maxStays)
		p.Zones = zones[max(0, len(zones)-maxStays):]
	}
	lost := makeRoom(c, o.persons, row, maxPersons, (*Person).usefulUntil)
	operators.CountForgotten(c, "fitting_visitors", lost)
	o.persons.Set(c, row, p)
	return nil
}

func (o *Fitting) recordAssistance(c operators.Context, e *event.ActivityRecorded) error {
	h := Assistance{Who: e.Identifiers, Time: e.Fact.Time, SKU: e.Fact.SKU}
	if h.SKU != "" {
		o.storeAssistance(c, operators.RowKey(e.Fact.Source, e.Fact.ID), h)
	}
	kind := e.Fact.Reason
	if c.Level() >= feature.Spellings {
		kind = vocabulary.Fold(kind)
	}
	if strings.HasPrefix(kind, "fitting") {
		h.SKU = "" // a customer may take other items along
		o.storeAssistance(c, operators.RowKey(e.Fact.Source, e.Fact.ID, "fitting"), h)
	}
	return nil
}

func (o *Fitting) storeAssistance(c operators.Context, row string, h Assistance) {
	lost := makeRoom(c, o.assistances, row, maxAssistances, func(h *Assistance) state.Time { return h.Time + assistanceWindow })
	operators.CountForgotten(c, "fitting_assistances", lost)
	o.assistances.Set(c, row, h)
}

// eraseVisitor deletes an identifier's stays and the help that it was given.
func (o *Fitting) eraseVisitor(c operators.Context, e *event.VisitorErased) error {
	o.persons.Delete(c, e.Identifier)
	o.assistances.DeleteKeys(c, o.assistances.KeysWhere(c, func(h *Assistance) bool {
		return slices.ContainsFunc(h.Who, func(id event.Identifier) bool { return event.IdentifierKey(id) == e.Identifier })
	}))
	return nil
}

// waitingKey sorts by time, and behind the rows of earlier levels, whose key is the id.
func waitingKey(at state.Time, id string) string {
	return "\xff" + operators.RowNumber(uint64(at)) + id
}

func (o *Fitting) queueTryOn(c operators.Context, e *event.ActivityRecorded) error {
	if o.waiting.Count(c) == 0 { // resetting a running timer could postpone it for ever
		o.decideSteps.Set(c, "", c.LogTime()+activity.SpanGrace)
	}
	row := e.Fact.ID
	if c.Level() >= feature.FewTagRows && o.waiting.Stored(c, row) == nil {
		row = waitingKey(e.Fact.Time, e.Fact.ID)
	}
	o.waiting.Set(c, row, Waiting{Fact: e.Fact, Heard: c.LogTime()})
	return nil
}

// attributeTryOns decides the try-ons whose wait is over.
func (o *Fitting) attributeTryOns(c operators.Context, _ string) (operators.Progress, error) {
	rows, hasMore, wait := o.listReady(c)
	for _, row := range rows {
		w := o.waiting.Stored(c, row)
		f := &w.Fact
		o.waiting.Delete(c, row)
		who, isCertain := o.findCustomer(c, f)
		if !isCertain && w.Postponed < maxPostponement {
			delay := min(presenceDelay, maxPostponement-w.Postponed) // short, because new try-ons share the timer
			o.postponeTryOn(c, *w, delay)
			wait = activity.ShorterWait(wait, delay)
			continue
		}
		t, _ := o.tallies.Get(c, f.SKU)
		if who != nil {
			t.Known++
			o.Activity.Emit(c, event.IdentifierKey(who[0]), &event.ActivityRecorded{Identifiers: who, Fact: *f})
		} else {
			t.Anonymous++
		}
		o.tallies.Set(c, f.SKU, t)
	}
	if !hasMore && wait != 0 {
		o.decideSteps.Set(c, "", c.LogTime()+wait)
	}
	return operators.MoreIf(hasMore, ""), nil
}

// postponeTryOn queues a try-on again, later in both event time and log time.
func (o *Fitting) postponeTryOn(c operators.Context, w Waiting, delay state.Time) {
	w.Postponed += delay
	w.Heard += delay
	o.waiting.Set(c, waitingKey(w.postponedTime(), w.Fact.ID), w)
}

// listReady returns one step of the try-ons whose wait is over. next is the shortest wait of the others, or 0.
func (o *Fitting) listReady(c operators.Context) (rows []string, hasMore bool, next state.Time) {
	batch := decideBatch
	if o.decideSteps.IsStepped(c) {
		rowsEach := 1 + o.persons.Count(c) + 2*o.assistances.Count(c)
		batch = min(o.decideSteps.Limit(c), max(1, stepVisitorRows/rowsEach))
	}
	o.waiting.Scan(c, "", func(row string, w *Waiting) bool {
		if len(rows) == batch {
			hasMore = true
			return false
		}
		// A replayed visit needs its own grace period after the try-on's.
		if wait := activity.SpanWait(c, w.postponedTime(), w.Heard+activity.SpanGrace, presenceDelay); wait == 0 {
			rows = append(rows, row)
		} else {
			next = activity.ShorterWait(next, wait)
		}
		// A try-on has also waited at its tag, so later ones can't be ready before this time.
		earliest := w.postponedTime() + 3*activity.SpanGrace
		return next == 0 || row == w.Fact.ID || earliest < c.LogTime()+next
	})
	return rows, hasMore, next
}

// findCustomer returns who tried an item on, or nil. It prefers, in order: who was helped with
// that SKU, was alone in the zone, was helped with trying on, or was alone at the location.
// isCertain is false if further news of a visitor could change the result.
func (o *Fitting) findCustomer(c operators.Context, f *event.Fact) (who []event.Identifier, isCertain bool) {
	inside, maybe, isCertain := o.findVisitors(c, f)
	if who := o.findAssisted(c, f, f.SKU); who != nil {
		return who, true
	}
	if len(inside) == 1 {
		return inside, isCertain
	}
	if who := o.findAssisted(c, f, ""); who != nil {
		return who, isCertain
	}
	if len(inside) == 0 && len(maybe) == 1 {
		return maybe, isCertain
	}
	return nil, isCertain
}

// findVisitors returns who was in the try-on's zone, and who was in an unknown zone. It also
// deletes visitors who left long ago.
//
// A visit stays open for minutes after the visitor has left. A doubted visit therefore proves nothing until it ends,
// or a later change of zone is known. Doubts about other zones matter only if this zone is empty.
func (o *Fitting) findVisitors(c operators.Context, f *event.Fact) (inside, maybe []event.Identifier, isCertain bool) {
	var left []string
	var doubtsInside, doubtsAnywhere bool
	o.persons.Scan(c, "", func(row string, p *Person) bool {
		if p.hasLeft() && p.usefulUntil() < c.LogTime() {
			left = append(left, row)
		}
		stay := p.stayAt(f.Time)
		if stay == nil {
			return true
		}
		inDoubt := stay.Until == 0 && stay.From == p.Doubted && !p.hasMovedAfter(f.Time)
		doubtsAnywhere = doubtsAnywhere || inDoubt
		switch p.zoneAt(f.Time, stay) {
		case f.Zone:
			inside = append(inside, p.Who)
			doubtsInside = doubtsInside || inDoubt
		case "":
			maybe = append(maybe, p.Who)
		}
		return true
	})
	o.persons.DeleteKeys(c, left)
	return inside, maybe, !doubtsAnywhere || len(inside) > 0 && !doubtsInside
}

// hasMovedAfter reports whether the person is known to have entered or left a zone after a time.
func (p *Person) hasMovedAfter(t state.Time) bool {
	return slices.ContainsFunc(p.Zones, func(z ZoneStay) bool { return max(z.From, z.Until) > t })
}

// usefulUntil is the log time up to which a try-on may still be the person's.
func (p *Person) usefulUntil() state.Time {
	if p.hasLeft() {
		return p.Heard + leftRetention
	}
	return p.Heard + maxVisit
}

func (p *Person) hasLeft() bool { return len(p.Stays) > 0 && p.Stays[len(p.Stays)-1].Until != 0 }

// addStay replaces the stays that overlap s.
func (p *Person) addStay(r operators.Reader, s ZoneStay) {
	stays := slices.DeleteFunc(slices.Clone(p.Stays), func(o ZoneStay) bool { return o.From <= s.latestEnd() && s.From <= o.latestEnd() })
	at, _ := slices.BinarySearchFunc(stays, s.From, func(o ZoneStay, t state.Time) int { return cmp.Compare(o.From, t) })
	stays = slices.Insert(stays, at, s)
	operators.CountForgotten(r, "fitting_stays", len(stays)-maxStays)
	p.Stays = stays[max(0, len(stays)-maxStays):]
}

func (s *ZoneStay) latestEnd() state.Time {
	if s.Until == 0 {
		return s.From + maxVisit
	}
	return s.Until
}

// stayAt is the stay at the location that a time lies in, or nil.
func (p *Person) stayAt(t state.Time) *ZoneStay {
	for i := range p.Stays {
		if s := &p.Stays[i]; s.From <= t && t <= s.latestEnd() {
			return s
		}
	}
	return nil
}

// zoneAt is the zone that a person was in during a stay, empty where that is not known.
func (p *Person) zoneAt(t state.Time, stay *ZoneStay) string {
	for i := len(p.Zones) - 1; i >= 0; i-- {
		if z := &p.Zones[i]; z.From >= stay.From && z.From <= t && (z.Until == 0 || t < z.Until) {
			return z.Zone
		}
	}
	return ""
}

// findAssisted returns who was helped with sku closest in time to a try-on, or nil.
func (o *Fitting) findAssisted(c operators.Context, f *event.Fact, sku string) []event.Identifier {
	if o.assistances.Count(c) == 0 {
		return nil
	}
	var who []event.Identifier
	best := assistanceWindow + 1
	o.assistances.Scan(c, "", func(_ string, h *Assistance) bool {
		if away := max(h.Time-f.Time, f.Time-h.Time); away < best && h.SKU == sku {
			best, who = away, h.Who
		}
		return true
	})
	return who
}
