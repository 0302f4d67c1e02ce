package event

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// TagsRead ("tags.read") is one reader's batch, folded to a set of (tag, antenna, epoch).
type TagsRead struct {
	Reader  string      `v:"reader"`
	Session string      `v:"session"` // the count session, if the reader names one
	Zone    string      `v:"zone"`    // where a handheld is, if it says so
	Sent    state.Time  `v:"sent"`    // the record's time, which corrects the reader's clock
	Reads   []EpochRead `v:"reads"`
	Folded  int64       `v:"folded"` // the reads as they were sent
}

// CountFolded makes the core count outcomes by read, not by batch.
func (e *TagsRead) CountFolded() int64 { return max(e.Folded, 1) }

// TrimToLevel makes departures reads, and drops peaks, for a cluster that is not upgraded yet, which would
// otherwise refuse their whole batch.
func (e *TagsRead) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	trimmed.Reads = slices.Clone(e.Reads)
	for i := range trimmed.Reads {
		if level < feature.TagDepartures {
			trimmed.Reads[i].Gone = false
		}
		if level < feature.ExitEvidence {
			trimmed.Reads[i].Peak = 0
		}
	}
	return &trimmed
}

// Epoch is the span of a reader's clock within which reads of a tag are one sighting.
const Epoch = state.Second

// EpochRead is all reads of one tag by one antenna in one epoch.
type EpochRead struct {
	EPC     string        `v:"epc"`
	Antenna int64         `v:"antenna"`
	Epoch   int64         `v:"epoch"`                              // since 1970, on the reader's clock
	Count   int64         `v:"count"`                              // reads folded into it
	RSSI    state.Decimal `v:"rssi_dbm"`                           // of the first; 0: not reported
	Gone    bool          `v:"gone" since:"feature.TagDepartures"` // the last of them says that the tag has left the antenna

	// Peak is the strongest signal, if that was not the first. Shelves must not use it: they skip an epoch's repeats,
	// so their state would depend on which reads share a record.
	Peak state.Decimal `v:"peak_dbm" since:"feature.ExitEvidence" rare:"true"`
}

// StrongestRSSI returns the strongest signal of the reads, or 0 if none was reported.
func (r *EpochRead) StrongestRSSI() state.Decimal { return cmp.Or(r.Peak, r.RSSI) }

// Tag names a tag and what it is attached to, as far as that is known.
type Tag struct {
	// The tag's EPC in canonical form, which is independent of the encoding and is also accepted as input.
	EPC  string `v:"epc"`
	GTIN string `v:"gtin"` // the GTIN encoded in the EPC, if any
	SKU  string `v:"sku"`  // the product, if known
}

// TagPassed ("tag.passed", tag → gate) is a sighting by a till, exit or dock antenna.
type TagPassed struct {
	Tag      Tag        `v:"tag"`
	Location string     `v:"location"`
	Zone     string     `v:"zone"`
	Role     string     `v:"role"`
	Reader   string     `v:"reader"`
	Time     state.Time `v:"time"`
	Pool     string     `v:"pool"` // if the antenna names one
	Sold     bool       `v:"sold"` // by its latest [TagMarked]

	Signal Signal `v:"signal" since:"feature.ExitEvidence"` // at an exit
}

// TagFound ("tag.found", tag or count session → checkout → gates) says that a tag which was sold, or was read at an exit,
// has been read inside a location.
type TagFound struct {
	Tag      Tag        `v:"tag"`
	Location string     `v:"location"`
	Time     state.Time `v:"time"`
	Sold     state.Time `v:"sold"` // set by the checkout
}

// TagMarked ("tag.marked", gate → tag) marks a tag as sold or returned. The latest mark holds.
type TagMarked struct {
	Sold bool       `v:"sold"`
	Time state.Time `v:"time"`
}

// TagSighted ("tag.sighted", reader or EPCIS → tag) is a sighting that needs no smoothing.
type TagSighted struct {
	Tag      Tag        `v:"tag"`
	Location string     `v:"location"`
	Zone     string     `v:"zone"`
	Pool     string     `v:"pool"`
	Role     string     `v:"role"` // of an antenna; empty: it only says where the tag was last seen
	Reader   string     `v:"reader"`
	Session  string     `v:"session"` // of a handheld
	Time     state.Time `v:"time"`
	Gone     bool       `v:"gone"` // it has left the location

	Signal Signal `v:"signal" since:"feature.ExitEvidence"` // at an exit or in a session
}

// ReaderAssigned ("reader.assigned", count session → reader) gives a handheld's reads to a
// session. It is sent at the start, and again at the end.
type ReaderAssigned struct {
	Session  string     `v:"session"`
	Location string     `v:"location"`
	From     state.Time `v:"from"`
	Until    state.Time `v:"until"`    // 0: still open
	Grace    state.Time `v:"grace_us"` // on both sides, for batches that only have the time of their upload
}

// TagDescribed ("tag") maps an RFID tag to an SKU. It is required if the EPC contains no GTIN, and otherwise overrides
// the GTIN.
type TagDescribed struct {
	_ operators.Input `type:"tag"`

	EPC     string `v:"epc" privacy:"shown" rules:"id,epc"` // the code, as in `tag.read`, or a label of up to 64 bytes such as `TAG-17`: letters, then a digit, `-` or `_`
	SKU     string `v:"sku" privacy:"shown" rules:"key"`    // the tagged product; required unless `deleted` is true
	Deleted bool   `v:"deleted"`                            // true deletes the record
}

// TagCounted ("tag.counted", tag → count session) is a sighting by a handheld.
type TagCounted struct {
	Tag     Tag        `v:"tag"`
	Session string     `v:"session"`
	Zone    string     `v:"zone"`
	Time    state.Time `v:"time"`
	LeftOut string     `v:"left_out" since:"feature.CountLeftOut"` // why it is no unit of stock; empty: it is one

	Signal Signal `v:"signal" since:"feature.CountEvidence"`
	// WasGone is set if the tag is marked as sold, or if an exit has read it lately.
	WasGone bool `v:"was_gone" since:"feature.ExitEvidence" rare:"true"`
}

// Reasons for which a count leaves a tag out.
const (
	LeftOutPackaging = "packaging"
	LeftOutSold      = "sold"
)

// PresenceChanged ("presence.changed", bucket → shelf) changes the number of tags of one item
// that fixed readers see in a zone.
type PresenceChanged struct {
	Location string `v:"location"`
	Zone     string `v:"zone"`
	Pool     string `v:"pool"` // if the zone names one
	Role     string `v:"role"` // of the zone's antennas
	GTIN     string `v:"gtin"`
	SKU      string `v:"sku"` // instead of a GTIN
	Bucket   int64  `v:"bucket"`
	Tags     int64  `v:"tags"` // now in this bucket, so that a repeated message does no harm
}
