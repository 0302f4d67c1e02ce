package rfid

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/activity"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/rfid/epc"
	"anabranch.dev/state"
)

// Tag knows one tag across locations: its place, its SKU and whether it is sold. It also merges
// its reads in fitting zones into try-ons. Its key comes from [IdentifyTag], or from [TagKey].
type Tag struct {
	Read      operators.In[event.TagRead]      `call:"recordRead" topic:"rfid" key:"TagKey(e)" opts:"idempotent"`
	Moved     operators.In[TagMoved]           `name:"tag.moved" call:"recordMove"`
	Sighted   operators.In[event.TagSighted]   `name:"tag.sighted" call:"recordSighting" shared:"true"`
	Marked    operators.In[event.TagMarked]    `name:"tag.marked" call:"recordMark"`
	Described operators.In[event.TagDescribed] `name:"tag.described" call:"recordFact"`

	Tried    operators.Out[event.ActivityRecorded] `name:"tag.tried"`     // to [Fitting], without identifiers
	Relay    operators.Out[ReadsRelayed]           `name:"reads.relayed"` // to [Reader]
	Labelled operators.Out[TagLabelled]            `name:"tag.labelled"`  // to [Bucket]
	Placed   operators.Out[event.TagSighted]       `name:"tag.placed"`    // to [Bucket]
	Passed   operators.Out[event.TagPassed]        `name:"tag.passed"`    // key: EPC
	Counted  operators.Out[event.TagCounted]       `name:"tag.counted"`   // key: session

	Found operators.Out[event.TagFound] `name:"tag.found" since:"feature.ExitEvidence"` // key: EPC

	Status operators.Query[operators.NoQuestion, TagStatus] `name:"status" call:"queryStatus"`

	Readers  operators.Broadcast[event.Reader]   `name:"readers"`
	Items    operators.Broadcast[reference.Item] `name:"items"`
	Policies operators.Broadcast[event.Policy]   `name:"policies"`

	place       operators.Table[place]           `name:"place" rows:"1" opts:"inline"`                         // the bucket says when it ends, so it needs no expiry
	sightings   operators.Table[place]           `name:"sightings" lifetime:"sightingRetention" opts:"inline"` // row: role
	mark        operators.Table[event.TagMarked] `name:"mark" lifetime:"markRetention"`
	fact        operators.Table[tagFact]         `name:"fact" rows:"1"`
	deletedFact operators.Table[tagFact]         `name:"deleted_fact" lifetime:"sightingRetention"`
	firstTryOns operators.Table[TryOns]          `name:"first_tries" lifetime:"tryOnRetention" opts:"main"` // of one zone, as most tags are only tried on in one
	tryOns      operators.Table[TryOns]          `name:"tries" rows:"maxZones" lifetime:"tryOnRetention"`   // of the others, by location and zone
	emitTimer   operators.Timer                  `name:"begun" call:"emitTryOns"`
	foundTimer  operators.Timer                  `name:"found" call:"announceFound"`

	_ operators.Watermark
}

// CodeReaderUnknown rejects a read by an antenna without reference data. It can be retried
// later.
//
// Dead letter: Tags were read by an unknown antenna. There is one dead letter per reader.
// Remedy: Send the `reader` record. The reads that wait for it are then applied. See
// docs/reference/features/rfid.md#follow-tags-with-fixed-readers.
const CodeReaderUnknown = "reader_unknown"

// TryOns are a tag's latest spans in one fitting zone, kept to recognise repeated reads.
type TryOns struct {
	Location string          `v:"location"`
	Zone     string          `v:"zone"`
	SKU      string          `v:"sku"`
	Spans    []activity.Span `v:"spans"`
}

const (
	tryOnGap = 5 * state.Minute // without a read ends a try-on
	// Limit (stores): Try-ons kept per tag and zone to detect duplicate reads.
	// Beyond (forgets tag_try_ons): The oldest is dropped.
	maxTryOns = 64
	// Limit (stores): Fitting room zones, after the first, in which one tag is tried on within 31 days.
	// Beyond (refusal): The read fails with `too_many_rows`.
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

// recordRead takes a single read. Its try-on is recorded here, where the watermark waits for it;
// for all else it is a batch of one.
func (o *Tag) recordRead(c operators.Context, e *event.TagRead) error {
	r := o.Readers.Get(c, reference.ReaderRow(e.Reader, e.Antenna))
	if r == nil && c.Level() < feature.TagPresence {
		return rejectAntenna(e.Reader, e.Antenna)
	}
	sku := ""
	if r != nil && r.Role == event.RoleFitting {
		// Other shops' tags are ignored: their dead letters would push out all others.
		if id, _ := epc.IdentifyLegacy(e.EPC); id.GTIN != "" {
			sku = o.findSKU(c, id.GTIN)
		}
	}
	if c.Level() >= feature.TagPresence {
		reads := []event.EpochRead{{EPC: e.EPC, Antenna: e.Antenna, RSSI: e.RSSI}}
		if e.Count > 1 && c.Level() >= feature.ExitEvidence {
			reads[0].Count = e.Count
		}
		o.Relay.Emit(c, e.Reader, &ReadsRelayed{Tried: sku != "", Batch: event.TagsRead{Reader: e.Reader, Sent: c.EventTime(),
			Reads: reads}})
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
		first == nil && c.Level() >= feature.FewTagRows && o.tryOns.Count(c) == 0 {
		return o.firstTryOns, ""
	}
	return o.tryOns, operators.RowKey(location, zone)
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
	operators.CountForgotten(c, "tag_try_ons", len(spans)-maxTryOns)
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

// IdentifyTag names the tag with a code, which may be any text. The result's EPC is the key of
// [Tag]; only a sale item has a GTIN.
func IdentifyTag(code string) event.Tag {
	id := epc.Identify(code)
	return event.Tag{EPC: id.Key, GTIN: id.GTIN}
}

const gtinDigits = 14

// gtinOfKey returns the GTIN in a tag's key, or "".
func gtinOfKey(key string) string {
	if rest, ok := strings.CutPrefix(key, "(01)"); ok && len(rest) > gtinDigits {
		return rest[:gtinDigits]
	}
	return ""
}

// isPackaging reports whether a tag is a case's, a pallet's or a returnable container's.
func isPackaging(tag event.Tag) bool {
	kind, _, _ := strings.Cut(tag.EPC, ")")
	return tag.GTIN == "" && tag.SKU == "" && (kind == "(01" || kind == "(00" || kind == "(8003")
}
