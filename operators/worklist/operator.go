package worklist

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Operator keeps the proposals of one location, its key.
//
// Invariant: a proposal is in ranks exactly if its subject has no answer. [Head] counts the others.
type Operator struct {
	Changed       operators.In[Change]                 `name:"proposal.changed" call:"applyChange" since:"feature.Worklists"`
	Answered      operators.In[event.ProposalAnswered] `call:"answerProposals" topic:"interactions" key:"e.Location" since:"feature.Worklists"`
	AlertAnswered operators.In[event.ProposalAnswered] `name:"replenishment.answered" call:"followAlertAnswer" since:"feature.Worklists"`

	Suggested  operators.Out[Worklist] `name:"worklist.suggested" topic:"alerts" since:"feature.Worklists"`
	MarkSKU    operators.Out[Entry]    `name:"proposal.marked" since:"feature.Worklists"` // key SKU
	MarkSearch operators.Out[Entry]    `name:"search.marked" since:"feature.Worklists"`   // to the store's catchment
	Off        policy.OffReporter      `opts:"part"`

	Locations     operators.Broadcast[event.Location]     `name:"locations"`
	ExchangeRates operators.Broadcast[event.ExchangeRate] `name:"exchange_rates"`
	Policies      operators.Broadcast[event.Policy]       `name:"policies"`

	heads     operators.Table[Head]     `name:"heads" rows:"1"`
	proposals operators.Table[Proposal] `name:"proposals" rows:"maxProposals"`  // by id
	ranks     operators.Table[Rank]     `name:"ranks" rows:"maxProposals"`      // by rank key
	answers   operators.Table[Answer]   `name:"answers" rows:"maxProposals"`    // by subject
	charges   operators.Table[Charge]   `name:"charges" lifetime:"2*state.Day"` // by subject; that of a bundle has no SKU
	dayTimer  operators.Timer           `name:"day" call:"writeWorklist"`
	restTimer operators.Timer           `name:"rest" call:"endRest"` // id: subject

	worklistQuery operators.Query[operators.NoQuestion, Worklist] `name:"worklist" call:"queryWorklist" route:"/v1/worklists/{location}" help:"A location's proposals for today, by money at stake; head-office has price proposals"`
}

// Limit (reports): Open proposals per location.
// Beyond (refusal): A further proposal fails with `too_many_rows`.
const maxProposals = 1 << 24

// Head holds a location's schedule and counts.
type Head struct {
	Scheduled bool  `v:"scheduled"`
	Written   int64 `v:"written"` // the local day of the last record
	Accepted  int64 `v:"accepted"`
	Declined  int64 `v:"declined"`
	Used      Usage `v:"used"`
}

// Rank points to an unanswered proposal.
type Rank struct {
	ID string `v:"id"`
}

// txn is the working state of one call or query.
type txn struct {
	Estimator

	o        *Operator
	r        operators.Reader
	policy   *event.WorklistsPolicy
	location *event.Location
	zones    *reference.TimeZones
	today    int64 // local
	head     Head
}

var undescribed = &event.Location{}

func (o *Operator) beginRead(r operators.Reader, zones *reference.TimeZones) txn {
	tx := txn{Estimator: NewEstimator(operators.LevelOf(r)), o: o, r: r, policy: policy.Worklists(r, o.Policies).Worklists, location: cmp.Or(o.Locations.Get(r, r.Key()), undescribed), zones: zones}
	zones.UseLevel(operators.LevelOf(r))
	tx.today, _ = zones.LocalTime(tx.location.Timezone, r.LogTime())
	if tx.head, _ = o.heads.Get(r, ""); tx.head.Used.Day != tx.today {
		tx.head.Used = Usage{Day: tx.today}
	}
	return tx
}

func (o *Operator) beginTxn(c operators.Context) txn {
	return o.beginRead(c, operators.Scratch[reference.TimeZones](c))
}

// commitHead stores the head. A location has a timer only while it has something to do.
func (tx *txn) commitHead(c operators.Context) {
	if !tx.head.Scheduled && tx.o.ranks.Count(c) > 0 {
		tx.head.Scheduled = true
		tx.o.dayTimer.Set(c, "", max(tx.findNextWrite(), c.LogTime()+tx.policy.Gather))
	}
	tx.o.heads.Set(c, "", tx.head)
}

// findNextWrite returns the time from which the next record may be written.
func (tx *txn) findNextWrite() state.Time {
	day := tx.today
	if tx.head.Written == day {
		day++
	}
	minute, _ := reference.ParseMinute(tx.policy.WriteAt) // the policy was checked
	return tx.zones.TimeAt(tx.location.Timezone, day, minute)
}

func (o *Operator) applyChange(c operators.Context, e *Change) error {
	tx, p := o.beginTxn(c), &e.Proposal
	id, subject := p.id(), p.subject()
	old, answer := o.proposals.Stored(c, id), o.answers.Stored(c, subject)
	if old != nil {
		tx.countProposal(c, old, answer, -1)
	}
	if e.Ended {
		o.proposals.Delete(c, id)
	} else {
		o.proposals.Set(c, id, *p)
		tx.countProposal(c, p, answer, +1)
	}
	switch {
	case answer == nil:
	case e.Ended:
		o.markProposal(c, p, nil)                                                   // the answer may have reached a successor of this proposal
		if answer.Outcome == event.ProposalAccepted && !o.hasProposal(c, subject) { // it was followed, so the next one is new work
			tx.setAnswer(c, subject, nil)
			o.charges.Delete(c, subject)
		}
	case old == nil:
		o.markProposal(c, p, answer)
	}
	if answer != nil || !tx.head.Scheduled {
		tx.commitHead(c)
	}
	return nil
}

func (o *Operator) hasProposal(r operators.Reader, subject string) bool {
	return len(o.proposals.FirstKeys(r, subject, 1)) > 0
}

// countProposal adds a proposal to the ranks or to the count of its answer. With a step of -1 it removes it.
func (tx *txn) countProposal(c operators.Context, p *Proposal, answer *Answer, step int64) {
	switch {
	case answer == nil && step > 0:
		tx.o.ranks.Set(c, p.rankKey(), Rank{ID: p.id()})
	case answer == nil:
		tx.o.ranks.Delete(c, p.rankKey())
	case answer.Outcome == event.ProposalAccepted:
		tx.head.Accepted += step
	default:
		tx.head.Declined += step
	}
}

func (o *Operator) writeWorklist(c operators.Context, _ string) error {
	tx := o.beginTxn(c)
	if tx.head.Scheduled = o.ranks.Count(c) > 0; tx.head.Scheduled {
		if c.LogTime() >= tx.findNextWrite() {
			tx.head.Written = tx.today
			if tx.policy.Enabled && policy.Stock(c, o.Policies).Stock.Proposals.Enabled && !reference.IsClosedOn(tx.location.Closed, tx.today) {
				o.Suggested.Emit(c, "worklist/"+c.Key(), tx.composeWorklist())
			}
		}
		// Where clocks are put back over midnight, the next day may have begun once already.
		o.dayTimer.Set(c, "", max(tx.findNextWrite(), c.LogTime()+state.Second))
	}
	tx.commitHead(c)
	return nil
}

func (o *Operator) queryWorklist(r operators.Reader, _ *operators.NoQuestion) (*Worklist, error) {
	tx := o.beginRead(r, new(reference.TimeZones))
	if tx.location == undescribed && o.heads.Count(r) == 0 && r.Key() != event.HeadOffice {
		return nil, nil
	}
	return tx.composeWorklist(), nil
}
