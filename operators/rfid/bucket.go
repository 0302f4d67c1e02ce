package rfid

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid/smurf"
	"anabranch.dev/state"
)

// Bucket smooths the reads of a share of one location's tags, and counts the tags by item and
// zone. The filters are here and not in [Tag], so that a read which changes nothing costs
// no call, and a sweep asks nobody. Its key is the location, a slash and a digit.
type Bucket struct {
	Reported operators.In[RoundsReported]   `name:"rounds.reported" call:"applyReport"`
	Labelled operators.In[TagLabelled]      `name:"tag.labelled" call:"labelTag"`
	Placed   operators.In[event.TagSighted] `name:"tag.placed" call:"placeTag"`
	Left     operators.In[event.TagSighted] `name:"tag.left" call:"releaseTag"`

	Moved   operators.Out[TagMoved]              `name:"tag.moved"`
	Changed operators.Out[event.PresenceChanged] `name:"presence.changed"` // key: location

	Readers operators.Broadcast[event.Reader] `name:"readers"`

	present  operators.Table[page]         `name:"present" rows:"maxTracks"`              // row: see splitKey
	total    operators.Table[tagCount]     `name:"total" rows:"1"`                        // of the tracks in present
	vanished operators.Table[track]        `name:"vanished" lifetime:"vanishedRetention"` // row: EPC
	homes    operators.Table[event.Reader] `name:"homes" rows:"maxHomes"`                 // row: antennaID
	counts   operators.Table[tagCount]     `name:"counts" rows:"maxTracks"`               // row: zone, pool, GTIN, SKU
	rounds   operators.Table[readerRounds] `name:"rounds" rows:"maxHomes"`                // row: reader
	sweep    operators.Table[sweepState]   `name:"sweep" rows:"1"`

	sweepSteps operators.Steps `name:"sweep" call:"sweepTags" bound:"stepVanished" pace:"findNextStep" stepped_since:"feature.SteppedScans" opts:"whole_in_replay"`
}

// track is a tag at one location.
type track struct {
	Filter    smurf.Filter `v:"filter"`
	Home      uint64       `v:"home"` // the antennaID in whose zone it is; 0: it has vanished
	Item      bool         `v:"item"`
	SKU       string       `v:"sku"`
	SoldUntil int64        `v:"sold_until"` // it counts again if it is read after this epoch
	Placed    int64        `v:"placed"`     // reads up to this epoch are overruled
}

type tagCount struct {
	Tags int64 `v:"tags"`
}

const (
	buckets = 4 // per location; each costs a call per batch
	// Limit (stores): Tags tracked by fixed RFID readers per location (guaranteed minimum).
	// Beyond (refusal): The reads fail with `too_many_rows`.
	maxTracks = 1 << 24
	// Limit (stores): Antennas per location, counted once per zone to which they were ever assigned.
	// Beyond (refusal): The reads fail with `too_many_rows`.
	maxHomes          = 1 << 16
	vanishedRetention = state.Day
)

// bucketOf keeps the tags of one GTIN together, so that a batch changes few counts.
func bucketOf(key string) int {
	row, _ := splitKey(key)
	return int(state.ShardOf(cmp.Or(gtinOfKey(key), row), buckets))
}

func bucketKey(location string, bucket int) string { return location + "/0/1/2/3"[2*bucket:][:2] }

func (o *Bucket) applyReport(c operators.Context, e *RoundsReported) error {
	if len(e.Sightings) == 0 && o.countPresent(c) == 0 {
		return nil
	}
	advanced := o.recordRounds(c, e.Antennas)
	t := o.beginTxn(c)
	for i := range e.Sightings {
		s := &e.Sightings[i]
		t.observeTag(s, &e.Antennas[s.Antenna])
	}
	t.commitChanges()
	o.scheduleSweep(c, e, advanced)
	return nil
}

func (t *bucketTxn) observeTag(s *sighting, a *antennaRound) {
	before := t.loadTrack(s.EPC)
	if s.Epoch <= before.Placed {
		return
	}
	k := before
	change := k.Filter.ObserveSighting(smurf.Sighting{Antenna: a.ID, Zone: a.ZoneID, Epoch: s.Epoch, Round: s.Round, Interval: s.Interval, RSSI: s.RSSI})
	switch change {
	case smurf.Repeated:
		return
	case smurf.Moved, smurf.HandedOver:
		k.Home, k.Item = a.ID, s.Item
	}
	if s.Epoch > k.SoldUntil {
		k.SoldUntil = 0
	}
	t.saveTrack(s.EPC, &before, &k)
	if change == smurf.Moved {
		t.emitMove(s.EPC, &k, s.Epoch, false)
	}
}

func (o *Bucket) labelTag(c operators.Context, e *TagLabelled) error {
	t := o.beginTxn(c)
	before := t.loadTrack(e.EPC)
	k := before
	k.SKU, k.SoldUntil = e.SKU, e.SoldUntil
	switch {
	case k.SoldUntil < k.findLastEpoch():
		k.SoldUntil = 0
	case k.SoldUntil != 0 && k.Home != 0 && !k.Filter.IsPresent(): // no antenna will ever miss it
		t.removeTag(e.EPC, &k)
	}
	t.saveTrack(e.EPC, &before, &k)
	t.commitChanges()
	return nil
}

// placeTag overrules the filter, unless that has a later read: the tag is gone, or it stays in a
// zone without being read.
func (o *Bucket) placeTag(c operators.Context, e *event.TagSighted) error {
	t, epc := o.beginTxn(c), e.Tag.EPC
	before := t.loadTrack(epc)
	k := before
	k.Placed = epochOf(e.Time)
	switch last := before.findLastEpoch(); {
	case last > k.Placed:
		if k.Home != 0 { // the tag may believe that it has left
			t.emitMove(epc, &k, last, false)
		}
		return nil
	case e.Gone:
		t.removeTag(epc, &k)
	case k.Filter.IsPresent() && (e.Zone == "" || e.Zone == t.findHome(k.Home).Zone):
		return nil
	default:
		home := event.Reader{Location: e.Location, Zone: e.Zone, Pool: e.Pool, Role: e.Role}
		k.Filter.EndPresence()
		k.Home, k.Item = antennaID(&home), e.Tag.GTIN != ""
		o.homes.Set(c, operators.RowNumber(k.Home), home)
		t.homeID = 0
		t.emitMove(epc, &k, k.Placed, false)
	}
	t.saveTrack(epc, &before, &k)
	t.commitChanges()
	return nil
}

// releaseTag ends a tag's presence because an antenna says that it has left, unless it was read later
// or is in another zone by now.
func (o *Bucket) releaseTag(c operators.Context, e *event.TagSighted) error {
	t, epc := o.beginTxn(c), e.Tag.EPC
	before := t.loadTrack(epc)
	if before.Home == 0 || before.findLastEpoch() > epochOf(e.Time) || t.findHome(before.Home).Zone != e.Zone {
		return nil
	}
	k := before
	k.Placed = k.findLastEpoch() // so that a resent read does not bring it back
	t.removeTag(epc, &k)
	t.saveTrack(epc, &before, &k)
	t.commitChanges()
	return nil
}

func (k *track) findLastEpoch() int64 { return max(k.Filter.LastEpoch(), k.Placed) }

// removeTag makes a track absent, which the caller must save.
func (t *bucketTxn) removeTag(epc string, k *track) {
	if k.Home != 0 {
		t.emitMove(epc, k, k.findLastEpoch(), true)
	}
	k.Filter.EndPresence()
	k.Home = 0
}
