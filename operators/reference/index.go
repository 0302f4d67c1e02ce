package reference

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// This file holds the indexes of reference data: SKUs by GTIN, places by GLN, and gates by location.

// ItemRows is the row prefix of the SKUs with a GTIN, padded to 14 digits.
func ItemRows(gtin string) string {
	return operators.RowKey(strings.Repeat("0", max(0, 14-len(gtin))) + gtin)
}

// itemRows lists where a product is found; the SKU at the end keeps two products
// with one GTIN apart.
func itemRows(e *event.Product) []string {
	if e.Deleted || e.GTIN == "" {
		return nil
	}
	return []string{ItemRows(e.GTIN) + e.SKU}
}

// FindItem looks up the SKU of a GTIN. Of several it takes the one that sorts first, and shared.go reports them.
//
// The newest SKU would often be the better guess. But a compacted topic or a full export does not say which SKU got
// the GTIN last, so a cluster that is loaded again could choose differently.
func FindItem(r operators.Reader, items operators.Broadcast[Item], gtin string) (sku string) {
	if _, item := items.First(r, ItemRows(gtin)); item != nil {
		return item.SKU
	}
	return ""
}

type itemCache struct {
	version operators.BroadcastVersion
	skus    map[string]string // by GTIN, under that version
}

const maxCachedItems = 1 << 15

// FindCachedItem is [FindItem] for a stage that asks at every tag read. It takes the stage's
// [operators.Scratch].
func FindCachedItem(r operators.Reader, items operators.Broadcast[Item], gtin string) string {
	c, isCall := r.(operators.Context)
	if !isCall {
		return FindItem(r, items, gtin)
	}
	k := operators.Scratch[itemCache](c)
	if k.version.Update(r) || len(k.skus) == maxCachedItems {
		k.skus = map[string]string{}
	}
	sku, known := k.skus[gtin]
	if !known {
		sku = FindItem(r, items, gtin)
		k.skus[gtin] = sku
	}
	return sku
}

// Site is an entry of the GLN index. Its row is GLN, location and zone.
type Site struct {
	Location string `v:"location"`
}

// FindSite looks up an [event.PlaceKey], or else one that follows it after a space. An unknown
// extension belongs to the place of its GLN.
func FindSite(r operators.Reader, sites operators.Broadcast[Site], gln string) (location, zone string) {
	if first, second, both := strings.Cut(gln, " "); both && event.IsURI(first) {
		if location, zone = FindSite(r, sites, first); location != "" {
			return location, zone
		}
		gln = second
	}
	sites.Scan(r, operators.RowKey(gln), func(row string, s *Site) bool {
		location, zone = s.Location, strings.TrimPrefix(row, operators.RowKey(gln, s.Location))
		return false
	})
	if base, _, extended := strings.Cut(gln, "/"); extended && location == "" && !strings.Contains(base, ":") {
		return FindSite(r, sites, base)
	}
	return location, zone
}

func listSites(e *event.Location) []event.Sublocation {
	if e.GLN == "" {
		return e.Sublocations
	}
	return append(slices.Clip(e.Sublocations), event.Sublocation{GLN: e.GLN})
}

func listSiteRows(e *event.Location) (rows []string) {
	if e.Deleted {
		return nil
	}
	for _, s := range listSites(e) {
		rows = append(rows, operators.RowKey(event.PlaceKey(s.GLN), e.Location)+s.Zone)
	}
	return rows
}

// checkSites takes other URIs than GLNs from feature.LocationURIs on, but no faulty SGLN.
func checkSites(e *event.Location, level uint8) error {
	sites := listSites(e)
	if len(sites) > maxOwn {
		return rejectInvalid("location %s: %d GLNs, at most %d", e.Location, len(sites), maxOwn)
	}
	for _, s := range sites {
		isOwnID := level >= feature.LocationURIs && event.IsURI(s.GLN) && !strings.HasPrefix(s.GLN, "urn:epc:id:sgln:") && !strings.Contains(s.GLN, "/414/")
		if event.GLNKey(s.GLN) == "" && !isOwnID {
			return rejectInvalid("location %s: %q is neither a GLN with its check digit nor an SGLN", e.Location, s.GLN)
		}
	}
	return nil
}

// Gate is an entry of the index of exit and dock antennas by location and role. The location
// itself has an empty one, which stays.
type Gate struct {
	Role string `v:"role"`
}

func (o *Operator) indexGate(c operators.Context, e *event.Reader) {
	var rows []string
	if !e.Deleted && (e.Role == event.RoleExit || e.Role == event.RoleDock) {
		rows = append(rows, operators.RowKey(e.Location, e.Role)+ReaderRow(e.Reader, e.Antenna))
		o.Gates.Publish(c, e.Location, Gate{})
	}
	updateIndex(o, c, o.Gates, rows, Gate{Role: e.Role})
}

// GateIndex tells which locations have exits and dock doors with antennas.
type GateIndex struct {
	Described operators.Broadcast[Gate] `name:"described_gates"`
	// Heard has the gates that are known only from their reads, such as those described before
	// feature.Gates. Its row is the key of location and role.
	Heard operators.Broadcast[Gate] `name:"heard_gates" shared:"true"`
}

// HadAnyGate reports whether a location has ever had an exit or a dock door. Every sale asks, so
// it allocates nothing.
func (x *GateIndex) HadAnyGate(r operators.Reader, location string) bool {
	return x.Described.Get(r, location) != nil || x.Heard.Get(r, location) != nil
}

// HasGate reports whether a location has a gate of a role.
func (x *GateIndex) HasGate(r operators.Reader, location, role string) bool {
	return x.IsDescribed(r, location, role) || x.Heard.Get(r, operators.RowKey(location, role)) != nil
}

// IsDescribed is HasGate by reference data alone.
func (x *GateIndex) IsDescribed(r operators.Reader, location, role string) (found bool) {
	return x.Described.Seek(r, operators.RowKey(location, role), "") != nil
}
