package worklist

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Reporter is the part of a proposing stage that keeps the worklists up to date. It remembers what it has
// reported, so that only changes travel, and how each proposal was answered.
type Reporter struct {
	Report operators.Out[Change] `name:"proposal.changed" since:"feature.Worklists"` // key location
	Marked operators.In[Entry]   `name:"proposal.marked" call:"noteAnswer" since:"feature.Worklists"`

	reported operators.Table[Entry] `name:"reported" rows:"maxProposals"` // by location and id
}

// Change says that a proposal has begun, has other figures, or has ended.
type Change struct {
	Proposal Proposal `v:"proposal"`
	Ended    bool     `v:"ended"`
}

// Entry is a proposal with its answer.
type Entry struct {
	Proposal Proposal `v:"proposal"`
	Answer   *Answer  `v:"answer"` // nil: it is open

	Seen state.Time `v:"seen" since:"feature.PlaceSearch" rare:"true"` // see [Reporter.ReportSeen]
}

// maxChanges bounds the messages of one call.
const maxChanges = 1024

func (p *Proposal) reportedKey() string { return operators.RowKey(p.Location) + p.id() }

// FindEntry returns what was reported of a proposal, whose figures need not be set, or nil.
func (o *Reporter) FindEntry(r operators.Reader, p *Proposal) *Entry {
	return o.reported.Stored(r, p.reportedKey())
}

// ReportAll reports the key's proposals, and ends those that are not among them. If it returns false, there were
// too many changes, and the caller must call again.
func (o *Reporter) ReportAll(c operators.Context, proposals []Proposal) (done bool) {
	changes := 0
	for i := range proposals {
		if o.ReportProposal(c, &proposals[i]) {
			if changes++; changes == maxChanges {
				return false
			}
		}
	}
	if o.reported.Count(c) == len(proposals) {
		return true
	}
	lasting := map[string]bool{}
	for i := range proposals {
		lasting[proposals[i].reportedKey()] = true
	}
	for _, key := range o.reported.Keys(c, "") {
		if !lasting[key] {
			o.EndProposal(c, &o.reported.Stored(c, key).Proposal)
			if changes++; changes == maxChanges {
				return false
			}
		}
	}
	return true
}

// ReportSeen and [Reporter.EndUnseen] are ReportAll in steps. All steps name the same time.
func (o *Reporter) ReportSeen(c operators.Context, at state.Time, proposals []Proposal) {
	for i := range proposals {
		o.ReportProposal(c, &proposals[i])
		if entry := *o.FindEntry(c, &proposals[i]); entry.Seen != at {
			entry.Seen = at
			o.reported.Set(c, proposals[i].reportedKey(), entry)
		}
	}
}

// EndUnseen looks at so many reported proposals from a row key on, and ends those that were not seen at a time. It returns where to go on, or "".
func (o *Reporter) EndUnseen(c operators.Context, at state.Time, from string, limit int) (next string) {
	entries, next := o.reported.Page(c, "", from, limit)
	for i := range entries {
		if entries[i].Seen != at {
			o.EndProposal(c, &entries[i].Proposal)
		}
	}
	return next
}

// ReportProposal reports a proposal if it is new or has changed, and returns whether it did.
func (o *Reporter) ReportProposal(c operators.Context, p *Proposal) bool {
	key := p.reportedKey()
	entry, known := o.reported.Get(c, key)
	if known && p.resembles(entry.Proposal) {
		return false
	}
	entry.Proposal = *p
	o.reported.Set(c, key, entry)
	o.Report.Emit(c, p.Location, &Change{Proposal: *p})
	return true
}

// resembles reports whether only estimates have changed, and by at most a tenth. They drift with every review.
func (p *Proposal) resembles(old Proposal) bool {
	is, was := &p.Line, &old.Line
	if !isNear(is.Stake, was.Stake) {
		return false
	}
	was.Stake = is.Stake
	if p.Kind == event.ProposalPriceUp || p.Kind == event.ProposalPriceDown {
		if isNear(is.Quantity, was.Quantity) { // it is the stock, which every sale changes
			was.Quantity = is.Quantity
		}
	}
	return *p == old
}

func isNear[N ~int64](is, was N) bool { return max(is-was, was-is) <= was/10 }

// EndProposal takes a proposal off its worklist, if it was reported.
func (o *Reporter) EndProposal(c operators.Context, p *Proposal) {
	if o.FindEntry(c, p) != nil {
		o.Report.Emit(c, p.Location, &Change{Proposal: *p, Ended: true})
		o.reported.Delete(c, p.reportedKey())
	}
}

func (o *Reporter) noteAnswer(c operators.Context, e *Entry) error {
	if entry := o.FindEntry(c, &e.Proposal); entry != nil {
		o.reported.Set(c, e.Proposal.reportedKey(), Entry{Proposal: entry.Proposal, Answer: e.Answer, Seen: entry.Seen})
	}
	return nil
}
