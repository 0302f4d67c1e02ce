package event

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// CountStarted ("count.started") starts an RFID count session. Handhelds are expected to read every tagged product in
// its scope.
type CountStarted struct {
	_ operators.Input `type:"count.started"`

	// The session id, unique across all locations for 31 days.
	Session  string   `v:"session" privacy:"kept" rules:"required,exact"`
	Location string   `v:"location" privacy:"shown" rules:"required,key"` // the location
	Zones    []string `v:"zones" privacy:"kept"`                          // the zones to count; default: the whole location
	// Handhelds whose reads belong to this session even if their batches omit `session`. `readers` and `zones` together
	// may have at most 4,096 bytes.
	Readers []string `v:"readers" privacy:"kept"`
}

// CountEnded ("count.ended") ends a count session.
type CountEnded struct {
	_ operators.Input `type:"count.ended"`

	Session   string `v:"session" privacy:"kept" rules:"required,exact"` // the count session
	Cancelled bool   `v:"cancelled"`                                     // true discards the session's results
}

// ZoneTags is the number of tags of one item in a zone.
type ZoneTags struct {
	Zone string `v:"zone"`
	Pool string `v:"pool"` // if the zone names one
	Tags int64  `v:"tags"` // the number of tags
}

// CountScope ("count.closed", session → shelf) is what a session has covered. It follows the
// session's last [Tally].
type CountScope struct {
	Session  string     `v:"session"`
	Location string     `v:"location"`
	Zones    []string   `v:"zones"` // empty: the whole location
	Pools    []string   `v:"pools"` // named by zones, all of which were counted
	Started  state.Time `v:"started"`
	Ended    state.Time `v:"ended"`
}

// CoversZone reports whether the session has counted a zone.
func (s *CountScope) CoversZone(zone string) bool {
	return len(s.Zones) == 0 || slices.Contains(s.Zones, zone)
}

// CoversPool reports whether the session has counted all of a pool.
func (s *CountScope) CoversPool(pool string) bool {
	return len(s.Zones) == 0 || slices.Contains(s.Pools, pool)
}

// Tally ("count.tallied", session → shelf) is what a session saw of one item in one zone.
type Tally struct {
	Session string     `v:"session"`
	GTIN    string     `v:"gtin"`
	SKU     string     `v:"sku"` // instead of a GTIN
	Seen    ZoneTags   `v:"seen"`
	First   state.Time `v:"first"` // sighting
	Last    state.Time `v:"last"`

	Hashes    []byte `v:"hashes" since:"feature.CountEvidence" rare:"true"`    // of its tags; see [MaxHashedTags]
	Strongest int64  `v:"strongest" since:"feature.CountEvidence" rare:"true"` // [Signal.Level]; 0: no RSSI
	// IsFaint is set if the tags were read so weakly that they may be in a neighbouring zone.
	IsFaint bool `v:"faint" since:"feature.CountEvidence" rare:"true"`
}

// PoolHashes are the tags of one item that a session saw in the zones of a pool.
type PoolHashes struct {
	Pool   string `v:"pool"`
	Hashes []byte `v:"hashes"` // see [MaxHashedTags]
}

// ItemCounted ("item.counted", shelf → SKU) is what a session saw of an SKU, which may be nothing.
type ItemCounted struct {
	Scope CountScope `v:"scope"`
	SKU   string     `v:"sku"`
	GTIN  string     `v:"gtin"`
	Zones []ZoneTags `v:"zones"`
	First state.Time `v:"first"` // sighting
	Last  state.Time `v:"last"`

	CategorySeen bool `v:"category_seen"` // the location has tags of the product's category

	Hashes []PoolHashes `v:"hashes" since:"feature.CountEvidence" rare:"true"`
	// MissRate is the share of tags that the session has missed where the SKU lies. It is 0 until the session knows.
	MissRate state.Decimal `v:"miss_rate" since:"feature.CountEvidence" rare:"true"`
}

// ItemCompared ("item.compared", SKU or shelf → session) answers [ItemCounted]. The item is not
// observed if the session says nothing about it.
type ItemCompared struct {
	Item   ShelfItem `v:"item"`
	Booked bool      `v:"booked"` // the book was changed
	Fault  string    `v:"fault"`  // code if the count could not be used

	Reads []ZoneReads `v:"reads" since:"feature.CountEvidence" rare:"true"`
	// Deferred is the question itself if the SKU is short of tags. The session asks again when it knows its miss rate.
	Deferred *ItemCounted `v:"deferred" since:"feature.CountEvidence" rare:"true"`
}

// ZoneReads is how many of an SKU's units a session has missed in a zone. Units that the previous count had missed too
// are not expected.
type ZoneReads struct {
	Zone     string `v:"zone"` // empty: not known
	Expected int64  `v:"expected"`
	Missed   int64  `v:"missed"`
}

// CountRated ("count.rated", session → shelf → gates) is how well a location's handhelds read tags. A session sends its
// own figures, and the shelf passes on the sums of recent sessions.
type CountRated struct {
	Expected int64      `v:"expected"`
	Missed   int64      `v:"missed"`
	Sessions int64      `v:"sessions"`
	Time     state.Time `v:"time"` // the end of the latest session

	Zones  []string    `v:"zones"`  // of a session, whose Doubts replace those of these zones; empty: the whole location
	Doubts []ZoneDoubt `v:"doubts"` // oldest first
}

// ZoneDoubt is a zone in which the latest sessions that included it have missed unusually many tags.
type ZoneDoubt struct {
	Zone     string     `v:"zone"`     // empty: the zones without a doubt of their own, taken together
	Sessions int64      `v:"sessions"` // in a row that have missed the same items
	IsUnread bool       `v:"unread"`   // they have missed most units
	Sample   []ItemHash `v:"sample"`   // the lowest hashes of the wholly unread items, in order
}

// ItemHash stands for an SKU in a sample.
type ItemHash struct {
	Hash uint64 `v:"hash"`
}

// AlertCountIncomplete is the kind of stock alert for a count session that has not covered its scope.
const AlertCountIncomplete = "count_incomplete"

// CountDistributed ("count.distributed", shelf → session) says how many [ItemCompared] to expect.
type CountDistributed struct {
	Items int64 `v:"items"`

	Earlier *CountRated `v:"earlier" since:"feature.CountEvidence" rare:"true"` // the location's recent sessions
}

// ItemSeen ("item.seen", shelf → SKU) is all that fixed readers now see of an SKU at a location.
type ItemSeen struct {
	Location string     `v:"location"`
	Zones    []ZoneTags `v:"zones"`
	Shelved  []string   `v:"shelved"` // the pools of those zones that are no fitting rooms
}

// IndexRequested ("index.requested") has SKUs enter themselves in their locations' indexes.
type IndexRequested struct {
	Location string `v:"location"` // the first that needed its index
}

// ShelfItem ("item.listed", SKU → shelf) is one item of a location, seen beside the book.
type ShelfItem struct {
	SKU         string       `v:"sku"` // empty: no product has the GTIN
	GTIN        string       `v:"gtin"`
	Observed    bool         `v:"observed"`    // by readers or a count; if not, no numbers follow
	Book        int64        `v:"book"`        // on hand in all pools
	Seen        int64        `v:"seen"`        // tags in the zones
	Counted     state.Time   `v:"counted"`     // by a session
	Zones       []ZoneTags   `v:"zones"`       // the number of tags in each zone
	Differences []Difference `v:"differences"` // the differences between tags and system inventory
	// Since is the units that came after the count, less those that left. Seen + Since are there now.
	Since int64 `v:"since" since:"feature.UnitsSinceCount"`

	// Unconfirmed is the units that the last count has missed, but that are presumed to be there.
	Unconfirmed int64 `v:"unconfirmed" since:"feature.CountEvidence" rare:"true"`
}

// Difference is something to look for in a zone.
type Difference struct {
	Zone     string `v:"zone"` // where it is, or was last seen; empty: not known
	Kind     string `v:"kind"` // the type of difference
	SKU      string `v:"sku"`
	GTIN     string `v:"gtin"`
	Pool     string `v:"pool"`     // empty: the location as a whole
	Units    int64  `v:"units"`    // the size of the difference
	Expected int64  `v:"expected"` // the units that were expected
	Found    int64  `v:"found"`    // the units that were found
	Home     string `v:"home"`     // misplaced: the zone where it belongs
	Lasting  bool   `v:"lasting"`  // it was alerted

	// Unconfirmed is the part of Units that the read rate can explain. Those units are still promised.
	Unconfirmed int64 `v:"unconfirmed" since:"feature.CountEvidence" rare:"true"`
	// Unpaid is the part of Units that has left through an exit unpaid. Found excludes those units even without a count.
	Unpaid int64 `v:"unpaid" since:"feature.ExitEvidence" rare:"true"`
}

// Kinds of differences.
const (
	DifferenceMissing   = "missing"
	DifferenceSurplus   = "surplus"
	DifferenceMisplaced = "misplaced"
	DifferenceUnknown   = "unknown_product"
)

// MaxItemZones is in how many zones of a location one item is told apart.
//
// Limit (stores): Zones per location in which one product is tracked separately. The product also keeps up to 128
// per-zone results of count sessions.
// Beyond (forgets zone_counts): Tags in further zones count for the location as a whole. The oldest counts are dropped.
const MaxItemZones = 64

// AddTags adds tags to their zone in the list, or to the unnamed zone if the list is full.
func AddTags(zones []ZoneTags, more ZoneTags) []ZoneTags {
	for i := range zones {
		if z := &zones[i]; z.Zone == more.Zone && z.Pool == more.Pool {
			z.Tags += more.Tags
			return zones
		}
	}
	if len(zones) >= MaxItemZones && more.Zone != "" {
		return AddTags(zones, ZoneTags{Pool: more.Pool, Tags: more.Tags})
	}
	return append(zones, more)
}

// PadGTIN gives a product's GTIN, if it has one, the 14 digits of a tag's.
func PadGTIN(gtin string) string {
	if gtin == "" {
		return ""
	}
	return strings.Repeat("0", max(0, 14-len(gtin))) + gtin
}

// SumTags adds up the tags of zones.
func SumTags(zones []ZoneTags) (tags int64) {
	for _, z := range zones {
		tags += z.Tags
	}
	return tags
}
