package rfid

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// ReadsRelayed (tag or reader → reader) are reads that say nothing new about the reader's clock:
// a single tag.read, a part of a large batch, or parked ones.
type ReadsRelayed struct {
	Batch event.TagsRead `v:"batch"`
	Tried bool           `v:"tried"` // the tag has recorded the try-on already
}

// AntennaMissed (reader → itself) becomes the dead letter of an unknown reader.
type AntennaMissed struct {
	Reader  string `v:"reader"`
	Antenna int64  `v:"antenna"`
}

// RoundsReported (reader → bucket) is a bucket's share of a batch. Without sightings it still
// says that the antennas work.
type RoundsReported struct {
	Sent      state.Time     `v:"sent"`
	Antennas  []antennaRound `v:"antennas"` // of one reader, at least one
	Sightings []sighting     `v:"sightings"`
}

// antennaRound is an antenna and its latest round: the number of epochs in which it reported.
type antennaRound struct {
	Antenna  event.Reader `v:"antenna"`
	ID       uint64       `v:"id"` // see antennaID
	ZoneID   uint64       `v:"zone_id"`
	Interval int64        `v:"interval"` // see [smurf.Clock]
	Round    int64        `v:"round"`
}

type sighting struct {
	EPC      string        `v:"epc"`
	Item     bool          `v:"item"`
	Antenna  int64         `v:"antenna"` // index in the report
	Epoch    int64         `v:"epoch"`   // corrected
	Round    int64         `v:"round"`
	RSSI     state.Decimal `v:"rssi_dbm"`
	Interval int64         `v:"interval"` // of the antenna in that round
}

// TagMoved (bucket → tag) says that a tag has arrived in a zone, or has vanished from it.
type TagMoved struct {
	Place    place `v:"place"`
	Vanished bool  `v:"vanished"`
}

// place is where a tag was at a time.
type place struct {
	Location string     `v:"location"`
	Zone     string     `v:"zone"`
	Time     state.Time `v:"time"`
	Item     bool       `v:"item"` // its code is a sale item's

	Level int64 `v:"level" since:"feature.ExitEvidence" rare:"true"` // of the signal at an exit
}

// TagLabelled (tag → bucket) says what a tag counts as.
type TagLabelled struct {
	EPC       string `v:"epc"`
	SKU       string `v:"sku"`
	SoldUntil int64  `v:"sold_until"` // an epoch; 0: not sold
}
