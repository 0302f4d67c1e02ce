package brandrecord

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Directory leads from the id of a record to its identifier, and has what a brand's list of customers shows.
// Its key is that id. So not even the cursor of a page, which has a hash of its last key, is the same for two brands.
type Directory struct {
	Listed operators.In[Entry] `name:"brand.listed" call:"storeEntry" since:"feature.BrandCustomers"`

	entries operators.Table[Entry] `name:"entries" rows:"1" opts:"inline" erase:"remains"`

	entryQuery operators.Query[operators.NoQuestion, Entry] `name:"entry" call:"queryEntry"`
}

// Entry ("brand.listed") is the row of one record. Once that is deleted only the version remains, to refuse late messages.
type Entry struct {
	Identifier string  `v:"identifier"` // its key
	Brand      string  `v:"brand"`
	Listing    Listing `v:"listing"` // empty unless the record is its customer's oldest
	Version    int64   `v:"version"` // the higher one wins, whichever home it came from

	IsExpired bool `v:"expired" since:"feature.Retention" rare:"true"` // not even the version remains
}

// Listing is a customer in a brand's list.
type Listing struct {
	Customer    string     `v:"customer"` // the retailer's id, which the brand must not see. It may be an alias by now
	Tier        string     `v:"tier"`
	Stage       string     `v:"stage"`
	Strategy    string     `v:"strategy"`
	FirstSeen   state.Time `v:"first_seen"`
	Identifiers int64      `v:"identifiers"` // that have a record of the brand
}

// Erases implements [operators.Erasing].
func (e *Entry) Erases(string) (name string, erases bool) {
	return "", e.Identifier == "" && !e.IsExpired
}

// sendEntry tells the directory of a record, or without a key that it is deleted. It changes x, but does not store it.
// Versions follow log time, because the record of a shared identifier may be deleted and begun again.
func (k *Keeper) sendEntry(x *Record, key string) {
	if x.Brand == "" { // the shop knows its customers by their own ids
		return
	}
	c := k.Home.Context()
	x.Version = max(x.Version+1, int64(c.LogTime()))
	e := &Entry{Version: x.Version}
	if key != "" {
		e.Identifier, e.Brand, e.Listing = key, x.Brand, x.Listing
	}
	k.Listed.Emit(c, x.ID, e)
}

// sendExpiry has the directory delete the entry of an expired record.
func (k *Keeper) sendExpiry(x *Record) {
	if x.Brand != "" {
		k.Listed.Emit(k.Home.Context(), x.ID, &Entry{Version: x.Version + 1, IsExpired: true})
	}
}

func (o *Directory) storeEntry(c operators.Context, e *Entry) error {
	switch before := o.entries.Stored(c, ""); {
	case before != nil && before.Version >= e.Version:
	case e.IsExpired:
		o.entries.Delete(c, "")
	default:
		o.entries.Set(c, "", *e)
	}
	return nil
}

// FindEntry returns the entry of the reader's key, or nil if there is no such record. It must not be changed.
func (o *Directory) FindEntry(r operators.Reader) *Entry {
	if e := o.entries.Stored(r, ""); e != nil && e.Identifier != "" {
		return e
	}
	return nil
}

func (o *Directory) queryEntry(r operators.Reader, _ *operators.NoQuestion) (*Entry, error) {
	return o.FindEntry(r), nil
}
