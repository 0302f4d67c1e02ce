package brandrecord

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Store is the tables and ports that a home needs for its records.
type Store struct {
	Valued operators.Out[customerstats.BrandValued] `name:"brand.valued" since:"feature.BrandCustomers"` // to the brand
	Listed operators.Out[Entry]                     `name:"brand.listed" since:"feature.BrandCustomers"` // to the record's id

	records operators.Table[Record] `name:"brand_records" rows:"maxRecords" erase:"by_handler"` // row: brand, identifier's key

	// Rows: identifier's key, brand. Every record has a timeline, so these also list an identifier's brands.
	timelines operators.Table[Timeline]            `name:"brand_timelines" rows:"maxRecords" erase:"by_handler"`
	goods     operators.Table[profile.PackedGoods] `name:"brand_goods" rows:"maxRecords" erase:"by_handler"`

	// Row: identifier's key, the purchase's name. An identifier that has one also has a record.
	// It has no lifetime, since the expiry would keep the home's key past an erasure.
	purchases operators.Table[Purchase] `name:"brand_purchases" rows:"maxRecords" erase:"by_handler"`
}

// No limit: it is the room of the tables, for the largest home with thousands of brands for each identifier.
const maxRecords = 100_000_000

// CountRecords returns how many records a home has. Unlike a read, this is not work in a large home.
func (s *Store) CountRecords(r operators.Reader) int { return s.records.Count(r) }

// CountPurchases is [Store.CountRecords] for purchases.
func (s *Store) CountPurchases(r operators.Reader) int { return s.purchases.Count(r) }

// Record is what one identifier has done with one brand. The empty brand is the shop itself.
type Record struct {
	Identifier string          `v:"identifier"` // its key
	Brand      string          `v:"brand"`
	ID         string          `v:"id"`         // by which the brand knows the customer, if this is their oldest record
	FirstSeen  state.Time      `v:"first_seen"` // event time of its earliest fact or consent
	Changes    int64           `v:"changes"`    // how often it was added to
	History    profile.History `v:"history"`    // empty while it has only consents

	Conversions *profile.Conversions `v:"conversions"`
	Consents    []event.Consent      `v:"consents"` // oldest first; the shop's record has those that are for all brands
	Widened     []event.Consent      `v:"widened"`  // see [Keeper.NoteWidened]

	Standing *Standing `v:"standing"`
	Listing  Listing   `v:"listing"` // as last sent to the [Directory]
	Version  int64     `v:"version"` // of that message
}

func recordRow(brand, key string) string { return operators.RowKey(brand, key) }

func detailRow(key, brand string) string { return operators.RowKey(key, brand) }

func purchaseRow(key, name string) string { return operators.RowKey(key) + name }

// compareRecords puts the oldest first.
func compareRecords(a, b *Record) int {
	return cmp.Or(cmp.Compare(a.FirstSeen, b.FirstSeen), strings.Compare(a.ID, b.ID))
}

// IDPrefix begins the ids by which brands know their customers.
const IDPrefix = "b-"

// deriveID hashes an identifier's key, which is secret, so that knowing one id of a person tells no other.
// ownID changes with each erasure of the identifier.
func deriveID(key, ownID, brand string) string {
	sum := sha256.Sum256([]byte(operators.RowKey("brand customer", key, ownID, brand)))
	return IDPrefix + hex.EncodeToString(sum[:12])
}

// listRecords returns up to limit of a brand's records in a home.
func (s *Store) listRecords(r operators.Reader, brand string, limit int) (records []*Record) {
	s.records.Scan(r, operators.RowKey(brand), func(_ string, x *Record) bool {
		if x.Brand != brand {
			return false
		}
		records = append(records, x)
		return len(records) < limit
	})
	return records
}

// ListIDs returns the ids of a home's records of some brands.
func (s *Store) ListIDs(r operators.Reader, brands []string) (ids []string) {
	for _, brand := range brands {
		for _, x := range s.listRecords(r, brand, maxRecords) {
			ids = append(ids, x.ID)
		}
	}
	return ids
}
