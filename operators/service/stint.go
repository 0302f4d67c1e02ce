package service

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Stint is a contact's time with one agent or with the robot, or a contact that nobody has taken. A case keeps its
// latest, so that what is learnt later, such as a rating, is counted with it. Each change takes the stint out of
// the sums and puts it back.
//
// Its times are event times, so that a backlog shortens no conversation.
type Stint struct {
	Details  Details    `v:"details"`
	Outcome  string     `v:"outcome"` // empty while it lasts, and for a rating by itself
	Since    state.Time `v:"since"`
	Heard    state.Time `v:"heard"` // the customer's last event, once it has ended
	Waited   state.Time `v:"waited"`
	Handling state.Time `v:"handling"`
	IsTimed  bool       `v:"is_timed"` // Handling is known
	Reopened bool       `v:"reopened"`
	Score    int64      `v:"score"` // 0: it is not rated
	Rated    state.Time `v:"rated"`
}

// Details are what stints are summed by.
type Details struct {
	Agent    string `v:"agent"` // or [Robot], or empty for nobody
	Day      string `v:"day"`   // on which the stint began; see [policy.Calendar.DateAtLocationOrDefault]
	Location string `v:"location"`
	Channel  string `v:"channel"`
	Medium   string `v:"medium"`
	Skill    string `v:"skill"`
}

// Robot is the name under which the robot's stints are counted.
const Robot = "(robot)"

// Outcomes of a stint.
const (
	outcomeResolved    = "resolved"
	outcomeTransferred = "transferred"
	outcomeUnresolved  = "unresolved"
)

// beginCounting makes a new round count. If the one before was resolved, the customer has had to come back.
func (tx *contactTxn) beginCounting(at state.Time) {
	if tx.c.Level() < feature.ServiceReports {
		return
	}
	tx.Live.Began = at
	if s := tx.Stint; s != nil && s.Outcome == outcomeResolved && !s.Reopened {
		tx.changeStint(func(s *Stint) { s.Reopened = true })
	}
}

// followRoute ends the stint of whoever has had the contact, and begins that of whoever gets it.
func (tx *contactTxn) followRoute(r *Routed) {
	l := tx.Live
	if l.Began == 0 {
		return
	}
	// A contact that has waited is routed because of another event, which has freed an agent.
	at := max(l.Began, tx.c.EventTime())
	if s := tx.Stint; s != nil && s.Outcome == "" {
		at = max(at, s.Since)
		tx.changeStint(func(s *Stint) { s.close(outcomeTransferred, at) })
	}
	agent := r.Agent
	if r.Reason == ReasonRobot {
		agent = Robot
	}
	if agent != "" {
		tx.beginStint(Stint{Details: tx.describeContact(agent, cmp.Or(r.Skill, l.Skill), at), Since: at, Waited: r.Waited})
	}
}

func (s *Stint) close(outcome string, at state.Time) {
	s.Outcome, s.Handling, s.IsTimed = outcome, max(0, at-s.Since), s.Details.Agent != ""
}

// endStint counts the end of a round as unresolved, until [contactTxn.resolveStint] says otherwise.
func (tx *contactTxn) endStint() {
	l, s := tx.Live, tx.Stint
	if l.Began == 0 {
		return
	}
	// The messages of a conversation that arrives late each begin a round.
	isSameConversation := s != nil && s.Outcome == outcomeUnresolved && s.Details.Agent == "" &&
		l.Began < s.Heard+policy.Service(tx.c, tx.o.Policies).Service.Timeout
	if s != nil && s.Outcome == "" || isSameConversation {
		tx.changeStint(func(s *Stint) { s.Outcome, s.Heard = outcomeUnresolved, max(s.Heard, l.Heard) })
		return
	}
	since := l.Began
	if s != nil && s.Outcome == outcomeTransferred { // to a queue
		since = max(since, s.Since+s.Handling)
	}
	tx.beginStint(Stint{Details: tx.describeContact("", l.Skill, since), Outcome: outcomeUnresolved, Since: since, Heard: l.Heard})
}

// resolveStint counts a resolution, also after the contact has expired. staff is whom it names, if anybody.
func (tx *contactTxn) resolveStint(staff string, at state.Time) {
	s := tx.Stint
	if s == nil || s.Outcome != outcomeUnresolved || at < s.Heard {
		return
	}
	// A call may outlast the timeout. A case that is closed days later was not handled all that time.
	isTimed := at-s.Heard <= event.MaxContactTimeout
	isPassedOn := staff != "" && s.Details.Agent != "" && s.Details.Agent != staff
	if isPassedOn { // by the contact centre itself, at a time that nobody has told
		next := Stint{Details: s.Details, Outcome: outcomeResolved, Since: at}
		next.Details.Agent, next.Details.Day = staff, tx.findDay(s.Details.Location, at)
		tx.changeStint(func(s *Stint) { s.Outcome = outcomeTransferred })
		tx.beginStint(next)
		return
	}
	tx.changeStint(func(s *Stint) {
		s.Details.Agent, s.Outcome = cmp.Or(staff, s.Details.Agent), outcomeResolved
		if isTimed {
			s.close(outcomeResolved, at)
		}
	})
}

// rateContact counts a score with the case's latest stint, in place of an earlier one. Any other score counts by itself.
func (o *Contacts) rateContact(c operators.Context, e *event.FeedbackGiven) error {
	tx := o.beginTxn(c, "")
	switch s := tx.Stint; {
	case s == nil || !s.isRatedBy(e):
		details := Details{Agent: e.Staff, Day: tx.findDay(e.Location, c.EventTime()), Location: e.Location, Channel: e.Channel}
		o.Count.Emit(c, sumsKey(e.Staff), &Counted{Stint: Stint{Details: details, Score: e.Score}, Sign: 1, IsRating: true})
	case c.EventTime() >= s.Rated:
		tx.changeStint(func(s *Stint) { s.Score, s.Rated = e.Score, c.EventTime() })
		o.contacts.Set(c, "", tx.Contact) // its timer stays
	}
	return nil
}

// isRatedBy reports whether a rating of the stint's case agrees with it. So no store rates the contacts of another.
func (s *Stint) isRatedBy(e *event.FeedbackGiven) bool {
	isElsewhere := e.Location != "" && s.Details.Location != "" && e.Location != s.Details.Location
	return e.Case != "" && !isElsewhere && (e.Staff == "" || e.Staff == s.Details.Agent)
}

func (tx *contactTxn) describeContact(agent, skill string, at state.Time) Details {
	f := &tx.Live.Fact
	return Details{Agent: agent, Day: tx.findDay(f.Location, at), Location: f.Location, Channel: f.Channel, Medium: f.Medium, Skill: skill}
}

func (tx *contactTxn) findDay(location string, at state.Time) string {
	return operators.Scratch[policy.Calendar](tx.c).DateAtLocationOrDefault(tx.c, tx.o.Policies, tx.o.Locations, location, at)
}

func (tx *contactTxn) beginStint(s Stint) {
	tx.Stint = &s
	tx.o.Count.Emit(tx.c, sumsKey(s.Details.Agent), &Counted{Stint: s, Sign: 1})
}

func (tx *contactTxn) changeStint(change func(*Stint)) {
	s := *tx.Stint // the stored one must not change
	tx.o.Count.Emit(tx.c, sumsKey(s.Details.Agent), &Counted{Stint: s, Sign: -1})
	change(&s)
	tx.beginStint(s)
}
