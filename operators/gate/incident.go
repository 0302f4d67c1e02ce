package gate

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Incident is unsold tags that passed one exit together.
type Incident struct {
	Zone    string     `v:"zone"`
	From    state.Time `v:"from"`
	Until   state.Time `v:"until"`
	Alert   string     `v:"alert"`   // decision id, while it stands
	Pending bool       `v:"pending"` // its timer is set

	// A report of an indexed incident reads only the suspects that have changed, not all.
	IsIndexed bool  `v:"indexed" since:"feature.SteppedScans"`
	Reported  int64 `v:"reported" since:"feature.SteppedScans"` // the tags that its alert names as unsold

	Arrived    state.Time `v:"arrived" since:"feature.ExitEvidence" rare:"true"` // log time of its first passage
	Unsold     int64      `v:"unsold" since:"feature.ExitEvidence" rare:"true"`  // its suspects, if Arrived is set
	WasHeld    bool       `v:"held" since:"feature.ExitEvidence" rare:"true"`    // its alert has waited for sales
	WasOffline bool       `v:"offline" since:"feature.ExitEvidence" rare:"true"` // of tills that were offline
}

// Suspect is a tag of an incident.
type Suspect struct {
	Tag      event.Tag `v:"tag"`
	Unsold   bool      `v:"unsold"`
	Reported bool      `v:"reported"` // as unsold

	Signal  event.Signal `v:"signal" since:"feature.ExitEvidence"`              // of its passage, until it is reported
	Earlier int64        `v:"earlier" since:"feature.ExitEvidence" rare:"true"` // likewise
	IsFound bool         `v:"found" since:"feature.ExitEvidence" rare:"true"`   // why it is no longer unsold
}

const (
	// gatherDelay lets the tags of one bag arrive from their groups, and leaves most of a second
	// for the alert's way out.
	gatherDelay = 300 * state.Second / 1000
	// backlogAge is the age from which a read is taken to be part of a backlog.
	backlogAge = state.Minute
	// maxIncident is how long after its start an incident takes further tags.
	maxIncident = state.Hour
	// maxListed bounds the tags or differences in a record.
	//
	// Limit (stores): Tags, or SKUs with discrepancies, per RFID gate alert.
	// Beyond (forgets alert_lines): Further tags are published in `alert.extended` records, whose `remaining` counts
	// all tags so far. Further SKUs are not listed, but the alert's totals include them.
	maxListed = 500
)

// joinIncident returns the row of the incident that a passage extends or begins.
func (o *Operator) joinIncident(c operators.Context, v *Verdict) string {
	p, isNew := &v.Passage, true
	prefix, gap := operators.RowKey(p.Zone), o.readPolicy(c).IncidentGap
	row, in := prefix+timeKey(p.Time), Incident{Zone: p.Zone, From: p.Time, Until: p.Time, IsIndexed: c.Level() >= feature.SteppedScans}
	o.incidents.ScanFrom(c, prefix, prefix+timeKey(p.Time-maxIncident), func(key string, x *Incident) bool {
		if x.From-gap <= p.Time && p.Time <= x.Until+gap {
			row, in, isNew = key, *x, false
		}
		return p.Time > x.Until+gap
	})
	in.From, in.Until = min(in.From, p.Time), max(in.Until, p.Time)
	if isNew && v.Arrived != 0 {
		in.Arrived = v.Arrived
		o.noteUnpaid(c, v.Arrived)
	}
	o.incidents.Set(c, row, in)
	return row
}

// strengthenSuspect notes the signal of a suspect that was read again.
func (o *Operator) strengthenSuspect(c operators.Context, v *Verdict) {
	row := v.Incident + v.Passage.Tag.EPC
	if s, known := o.suspects.Get(c, row); known && !s.Reported {
		s.Signal = v.Passage.Signal
		o.suspects.Set(c, row, s)
	}
}

func (o *Operator) setSuspect(c operators.Context, v *Verdict, unsold bool) {
	incident, row := v.Incident, v.Incident+v.Passage.Tag.EPC
	s, _ := o.suspects.Get(c, row)
	wasUnsold := s.Unsold
	s.Tag, s.Unsold, s.IsFound = v.Passage.Tag, unsold, v.Passage.IsFound
	s.Signal, s.Earlier = v.Passage.Signal, v.Passage.Earlier
	o.suspects.Set(c, row, s)
	in, known := o.incidents.Get(c, incident)
	if in.IsIndexed {
		o.changes.Set(c, row, Ref{Row: row})
	}
	before := in
	if in.Arrived != 0 && unsold && !wasUnsold {
		in.Unsold++
	} else if in.Arrived != 0 && !unsold && wasUnsold {
		if in.Unsold--; in.Unsold == 0 {
			o.noteExplained(c, in.Arrived)
		}
	}
	in.Pending = known
	if in != before {
		o.incidents.Set(c, incident, in)
	}
	if known && !before.Pending {
		o.incidentSteps.Set(c, incident, c.LogTime()+in.reportDelay(c.LogTime()))
	}
}

// holdAlert postpones the alert of an incident whose sale may yet arrive, and reports whether it did.
func (o *Operator) holdAlert(c operators.Context, row string, in *Incident) bool {
	if in.Alert != "" || in.Unsold == 0 {
		return false
	}
	due := o.findAlertTime(c, in)
	if due <= c.LogTime() {
		return false
	}
	in.WasHeld = true
	o.incidents.Set(c, row, *in)
	o.incidentSteps.Set(c, row, due)
	return true
}

// reportDelay holds back the alert of an old incident. In a backlog, reads can be far ahead of the
// sales on their own topic, and nobody can be stopped any more.
func (in *Incident) reportDelay(now state.Time) state.Time {
	if age := now - in.Until; in.Alert == "" && age >= backlogAge {
		return min(age/10, state.Minute)
	}
	return gatherDelay
}

// reportIncident sends an incident's alert, or what has changed since.
func (o *Operator) reportIncident(c operators.Context, row string) (operators.Progress, error) {
	in, _ := o.incidents.Get(c, row)
	if o.holdAlert(c, row, &in) {
		return operators.Done(), nil
	}
	var changed changedSuspects
	var unsold int64
	if in.IsIndexed {
		changed = o.takeChanges(c, row)
		in.Reported += int64(len(changed.added) - len(changed.cleared) - len(changed.found))
		unsold = in.Reported
	} else {
		changed.added, changed.cleared, unsold = o.collectChanges(c, row)
	}
	added, cleared, found := changed.added, changed.cleared, changed.found
	revise := func(out operators.Out[event.AlertRevised], tags []event.Tag, remaining int64, reason string) {
		if c.Level() < feature.ExitEvidence {
			reason = ""
		}
		if len(tags) > 0 {
			o.reviseAlert(c, out, &event.AlertRevised{Alert: in.Alert, Kind: event.AlertUnsoldExit, Location: c.Key(),
				Tags: capList(c, tags), Remaining: remaining, Reason: reason})
		}
	}
	if in.Alert != "" {
		revise(o.Extended, added, unsold, "")
		revise(o.Withdrawn, cleared, unsold+int64(len(found)), event.WithdrawnSold)
		revise(o.Withdrawn, found, unsold, event.WithdrawnSeenAgain)
	} else if len(added) > 0 {
		a := &event.StockAlert{Kind: event.AlertUnsoldExit, Found: unsold, Zone: in.Zone, Gate: &event.GateReport{Tags: capList(c, added)}}
		if !slices.ContainsFunc(added, func(t event.Tag) bool { return t.SKU != added[0].SKU }) {
			a.SKU = added[0].SKU
			if p := o.Products.Get(c, a.SKU); p != nil { // below feature.ProductNames it has neither
				a.Name, a.Variant = p.Name, p.Variant
			}
		}
		if in.Arrived != 0 {
			a.Gate.Evidence = in.describeEvidence(&changed.strongest, c.LogTime())
		}
		in.Alert = o.emitAlert(c, a)
	}
	if in.Arrived != 0 {
		o.announceTaken(c, &in, added, false)
		o.announceTaken(c, &in, slices.Concat(cleared, found), true)
	}
	if unsold == 0 {
		in.Alert = ""
	}
	in.Pending = changed.hasMore
	o.incidents.Set(c, row, in)
	return operators.MoreIf(changed.hasMore, row), nil
}

// collectChanges returns an incident's changes, which then count as reported.
func (o *Operator) collectChanges(c operators.Context, incident string) (added, cleared []event.Tag, unsold int64) {
	o.suspects.Each(c, incident, func(_ string, s *Suspect) {
		if s.Unsold {
			unsold++
		}
		if s.Unsold && !s.Reported {
			added = append(added, s.Tag)
		} else if !s.Unsold && s.Reported {
			cleared = append(cleared, s.Tag)
		}
	})
	for _, tag := range added {
		o.suspects.Set(c, incident+tag.EPC, Suspect{Tag: tag, Unsold: true, Reported: true})
	}
	for _, tag := range cleared {
		o.suspects.Delete(c, incident+tag.EPC)
	}
	return added, cleared, unsold
}

// changedSuspects are the tags of an incident that a report must name.
type changedSuspects struct {
	added     []event.Tag
	cleared   []event.Tag // a movement explains them
	found     []event.Tag // they were seen again
	strongest Suspect     // of those added
	hasMore   bool
}

// takeChanges is collectChanges for an indexed incident. It takes only as many changes as a record can list.
func (o *Operator) takeChanges(c operators.Context, incident string) (changed changedSuspects) {
	changes, next := o.changes.Page(c, incident, "", maxListed)
	for _, change := range changes {
		o.changes.Delete(c, change.Row)
		switch s, _ := o.suspects.Get(c, change.Row); {
		case s.Unsold && !s.Reported:
			changed.added = append(changed.added, s.Tag)
			if s.Signal.Level() > changed.strongest.Signal.Level() {
				changed.strongest = s
			}
			o.suspects.Set(c, change.Row, Suspect{Tag: s.Tag, Unsold: true, Reported: true})
		case !s.Unsold && s.Reported && s.IsFound:
			changed.found = append(changed.found, s.Tag)
			o.suspects.Delete(c, change.Row)
		case !s.Unsold && s.Reported:
			changed.cleared = append(changed.cleared, s.Tag)
			o.suspects.Delete(c, change.Row)
		}
	}
	changed.hasMore = next != ""
	return changed
}

func capList[T any](r operators.Reader, list []T) []T {
	operators.CountForgotten(r, "alert_lines", len(list)-maxListed)
	return list[:min(len(list), maxListed)]
}
