package rfid

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/rfid/epc"
	"anabranch.dev/state"
)

// Tag knows one tag across locations: its place, its SKU and whether it is sold. It also merges
// its reads in fitting zones into try-ons. Its key comes from [IdentifyTag], or from [TagKey].
type Tag struct {
	Read      operators.In[event.TagRead]
	Moved     operators.In[TagMoved]
	Sighted   operators.In[event.TagSighted]
	Marked    operators.In[event.TagMarked]
	Described operators.In[event.TagDescribed]

	Tried    operators.Out[event.ActivityRecorded] // to [Fitting], without identifiers
	Relay    operators.Out[ReadsRelayed]           // to [Reader]
	Labelled operators.Out[TagLabelled]            // to [Bucket]
	Placed   operators.Out[event.TagSighted]       // to [Bucket]
	Passed   operators.Out[event.TagPassed]        // key: EPC
	Counted  operators.Out[event.TagCounted]       // key: session

	Status operators.Query[TagQuestion, TagStatus]

	Readers  operators.Broadcast[event.Reader]
	Items    operators.Broadcast[reference.Item]
	Policies operators.Broadcast[event.Policy]

	place       operators.Table[place]
	sightings   operators.Table[place] // row: role
	mark        operators.Table[event.TagMarked]
	fact        operators.Table[tagFact]
	deletedFact operators.Table[tagFact]
	firstTryOns operators.Table[TryOns] // of one zone, as most tags are only tried on in one
	tryOns      operators.Table[TryOns] // of the others, by location and zone
	emitTimer   operators.Timer
}

// CodeReaderUnknown rejects a read by an antenna without reference data. It can be retried
// later.
const CodeReaderUnknown = "reader_unknown"

// TryOns are a tag's latest spans in one fitting zone, kept to recognise repeated reads.
type TryOns struct {
	Location string          `v:"location"`
	Zone     string          `v:"zone"`
	SKU      string          `v:"sku"`
	Spans    []activity.Span `v:"spans"`
}

const (
	tryOnGap       = 5 * state.Minute // without a read ends a try-on
	maxTryOns      = 64
	maxZones       = 64
	tryOnRetention = 31 * state.Day
)

// TagKey returns the same key for every encoding of a tag.
func TagKey(e *event.TagRead) string {
	if id, ok := epc.IdentifyLegacy(e.EPC); ok {
		return id.Key
	}
	return "invalid/" + e.Reader
}

// Declare implements operators.Operator.
func (o *Tag) Declare(d *operators.Declaration) {
	o.tryOns = operators.Keeps[TryOns](d, "tries", operators.MaxRows(maxZones), operators.Lifetime(tryOnRetention))
	o.firstTryOns = operators.Keeps[TryOns](d, "first_tries", operators.Main(), operators.Lifetime(tryOnRetention))
	o.Tried = operators.Emits[event.ActivityRecorded](d, "tag.tried")
	o.Readers = operators.Reads[event.Reader](d, "readers")
	o.Items = operators.Reads[reference.Item](d, "items")
	o.Read = operators.On(d, "tag.read", o.recordRead)
	o.emitTimer = operators.OnTimer(d, "begun", operators.LogClock, o.emitTryOns)
	operators.ReadsWatermark(d)
	o.declarePlace(d)
}

// recordRead takes a single read. Its try-on is recorded here, where the watermark waits for it;
// for all else it is a batch of one.
func (o *Tag) recordRead(c operators.Context, e *event.TagRead) error {
	r := o.Readers.Get(c, reference.ReaderRow(e.Reader, e.Antenna))
	if r == nil && c.Level() < presenceLevel {
		return rejectAntenna(e.Reader, e.Antenna)
	}
	sku := ""
	if r != nil && r.Role == event.RoleFitting {
		// Other shops' tags are ignored: their dead letters would push out all others.
		if id, _ := epc.IdentifyLegacy(e.EPC); id.GTIN != "" {
			sku = o.findSKU(c, id.GTIN)
		}
	}
	if c.Level() >= presenceLevel {
		o.Relay.Emit(c, e.Reader, &ReadsRelayed{Tried: sku != "", Batch: event.TagsRead{Reader: e.Reader, Sent: c.EventTime(),
			Reads: []event.EpochRead{{EPC: e.EPC, Antenna: e.Antenna, RSSI: e.RSSI}}}})
	}
	if sku == "" {
		return nil
	}
	return o.recordTryOn(c, r.Location, r.Zone, sku, readSpan(c, e))
}

// locateTryOns returns where the try-ons of a zone are stored, or are to be.
func (o *Tag) locateTryOns(c operators.Context, location, zone string) (table operators.Table[TryOns], row string) {
	first := o.firstTryOns.Stored(c, "")
	if first != nil && first.Location == location && first.Zone == zone ||
		first == nil && c.Level() >= fewRowsLevel && o.tryOns.Count(c) == 0 {
		return o.firstTryOns, ""
	}
	return o.tryOns, hold.Key(location, zone)
}

func (o *Tag) recordTryOn(c operators.Context, location, zone, sku string, s activity.Span) error {
	table, row := o.locateTryOns(c, location, zone)
	t, _ := table.Get(c, row)
	t.Location, t.Zone, t.SKU = location, zone, sku
	for i := range t.Spans {
		if t.Spans[i].From <= s.From && s.Until <= t.Spans[i].Until {
			return operators.ErrDuplicate
		}
	}
	spans, at := activity.AddSpan(t.Spans, s, tryOnGap)
	try := &spans[at]
	try.Heard = firstHeard(t.Spans, try)
	t.Spans = spans[max(0, len(spans)-maxTryOns):]
	table.Set(c, row, t)
	if !try.Announced && try.Count == 1 { // it has just begun
		o.emitTimer.Set(c, "", c.LogTime()+activity.SpanGrace)
	}
	return nil
}

// firstHeard returns the earliest arrival among the spans merged into s. A try-on is emitted
// by its start, because an item left behind can be read for hours.
func firstHeard(before []activity.Span, s *activity.Span) state.Time {
	first := s.Heard
	for i := range before {
		if b := &before[i]; s.From <= b.From && b.Until <= s.Until {
			first = min(first, b.Heard)
		}
	}
	return first
}

// readSpan returns the time that a read covers, or its event time if that is implausible.
func readSpan(c operators.Context, e *event.TagRead) activity.Span {
	s := activity.Span{From: e.FirstSeen, Until: e.LastSeen, Count: 1, Heard: c.LogTime()}
	if s.From == 0 || s.Until < s.From || s.Until-s.From > state.Hour || s.From > c.EventTime() || c.EventTime()-s.From > state.Day {
		s.From, s.Until = c.EventTime(), c.EventTime()
	}
	return s
}

// emitTryOns emits the try-ons whose start is final.
func (o *Tag) emitTryOns(c operators.Context, _ string) error {
	next := state.Time(0)
	for _, t := range o.listTryOns(c) {
		var spans []activity.Span // a copy, once one is announced
		for i := range t.Spans {
			s := &t.Spans[i]
			if s.Announced {
				continue
			}
			if wait := activity.SpanWait(c, s.From, s.Heard, 0); wait > 0 {
				next = activity.ShorterWait(next, wait)
				continue
			}
			if spans == nil {
				spans = slices.Clone(t.Spans)
			}
			spans[i].Announced = true
			o.Tried.Emit(c, t.Location, &event.ActivityRecorded{Fact: event.Fact{Kind: event.FactTriedOn, Time: s.From,
				Location: t.Location, Zone: t.Zone, SKU: t.SKU, Source: "presence", ID: c.Key() + "@" + s.From.String()}})
		}
		if spans != nil {
			table, row := o.locateTryOns(c, t.Location, t.Zone)
			table.Set(c, row, TryOns{Location: t.Location, Zone: t.Zone, SKU: t.SKU, Spans: spans})
		}
	}
	if next != 0 {
		o.emitTimer.Set(c, "", c.LogTime()+next)
	}
	return nil
}

func (o *Tag) listTryOns(c operators.Context) (list []*TryOns) {
	if first := o.firstTryOns.Stored(c, ""); first != nil {
		list = append(list, first)
	}
	if o.tryOns.Count(c) > 0 {
		o.tryOns.Scan(c, "", func(_ string, t *TryOns) bool {
			list = append(list, t)
			return true
		})
	}
	return list
}
