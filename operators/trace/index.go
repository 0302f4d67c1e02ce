package trace

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Index lets the API find periods that have events, events by id, and capture jobs. It gives
// each eventID to one event.
type Index struct {
	Indexed  operators.In[IndexRow]                              `name:"epcis.indexed" call:"addRow"`
	Finished operators.In[event.CaptureJob]                      `name:"epcis.job" call:"storeJob" since:"feature.EPCIS" key:"e.ID"` // key: its id
	Claimed  operators.In[event.EPCISEvent]                      `name:"epcis.claimed" call:"claimID"`                               // key: an [IDKey]
	Admitted operators.Out[Admission]                            `name:"epcis.admitted"`                                             // key: hash
	Owners   operators.Query[operators.NoQuestion, Owners]       `name:"owners" call:"answerOwners"`
	Page     operators.Query[Range, Page]                        `name:"page" call:"answerPage"`
	Job      operators.Query[event.CaptureJob, event.CaptureJob] `name:"job" call:"answerJob"`

	rows  operators.Table[mark]             `name:"rows" lifetime:"Kept+grace"`
	job   operators.Table[event.CaptureJob] `name:"job" lifetime:"jobsKept"`
	owner operators.Table[Owners]           `name:"owner" lifetime:"Kept"` // one row
	early operators.Table[Admission]        `name:"early" lifetime:"Kept"` // declarations that came before their event
}

// IndexRow ("epcis.indexed", archive → index) adds a period or a position.
type IndexRow struct {
	Row string `v:"row"`
}

// KeyPeriods is the key that lists the archives.
const KeyPeriods = "periods"

// IDKey is the key that lists the positions of an event and its declarations.
func IDKey(id string) string { return "id/" + id }

const jobsKept = 2 * state.Day

func (o *Index) addRow(c operators.Context, e *IndexRow) error {
	o.rows.Set(c, e.Row, mark{c.LogTime()})
	return nil
}

func (o *Index) storeJob(c operators.Context, e *event.CaptureJob) error {
	o.job.Set(c, "", *e)
	return nil
}

func (o *Index) answerPage(r operators.Reader, q *Range) (*Page, error) {
	return listPositions(r, o.rows, q), nil
}

func (o *Index) answerJob(r operators.Reader, _ *event.CaptureJob) (*event.CaptureJob, error) {
	return o.job.Stored(r, ""), nil
}

// CodeIDTaken rejects an event whose eventID is that of an event with other content.
//
// Dead letter: A different EPCIS event already has this `eventID`.
// Remedy: Send the event with a new `eventID`.
const CodeIDTaken = "epcis_id_taken"

// Admission ("epcis.admitted", index → event) brings an event or declaration to the hash that has its eventID.
type Admission struct {
	Event    event.EPCISEvent `v:"event"`
	Source   string           `v:"source"`
	Repeated bool             `v:"repeated"` // the eventID was known
	Released bool             `v:"released"` // the declaration has turned out to be of another hash
}

// Owners are the hashes of the events with an eventID. Only an earlier feature level has left several.
type Owners struct {
	Hashes []string `v:"hashes"`
}

func (o *Index) answerOwners(r operators.Reader, _ *operators.NoQuestion) (*Owners, error) {
	return &Owners{Hashes: o.listOwners(r)}, nil
}

func (o *Index) listOwners(r operators.Reader) (hashes []string) {
	if owner := o.owner.Stored(r, ""); owner != nil {
		return owner.Hashes
	}
	undeclared := PositionOf(0)
	for _, position := range o.rows.Keys(r, "") {
		if hash, _, isEvent := strings.Cut(position[len(undeclared):], undeclared); isEvent {
			hashes = append(hashes, hashScheme+hash)
		}
	}
	return hashes
}

func (o *Index) claimID(c operators.Context, e *event.EPCISEvent) error {
	owners, to := o.listOwners(c), e.Hash
	a := &Admission{Event: *e, Source: c.Cause().Source, Repeated: slices.Contains(owners, e.Hash)}
	switch {
	case a.Repeated:
	case owners != nil && e.Declared != 0:
		to = owners[0]
	case owners != nil:
		return operators.Rejectf(CodeIDTaken, "an event with other content has the eventID %s", operators.Public(e.EventID))
	case e.Declared != 0:
		o.early.Set(c, operators.RowKey(e.Hash, a.Source, e.Sender), Admission{Source: a.Source,
			Event: event.EPCISEvent{Hash: e.Hash, EventID: e.EventID, Sender: e.Sender, Declared: e.Declared}})
	default:
		o.owner.Set(c, "", Owners{Hashes: []string{e.Hash}})
		o.redirectDeclarations(c, e.Hash)
	}
	o.Admitted.Emit(c, to, a)
	return nil
}

// redirectDeclarations leads those that came first, and with other content, to their event.
func (o *Index) redirectDeclarations(c operators.Context, hash string) {
	for _, early := range o.early.TakePrefix(c, "") {
		if early.Event.Hash != hash {
			o.Admitted.Emit(c, early.Event.Hash, &Admission{Event: early.Event, Released: true})
			o.Admitted.Emit(c, hash, &early)
		}
	}
}
