package importfile

import (
	"bytes"
	"cmp"
	"hash/maphash"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/extsort"
)

// The classes of events, in which identifiers are counted apart.
const (
	classPurchases byte = iota
	classLinks
)

var classNames = [...]string{"orders and sales", "links"}

// identifierCounts finds the identifiers that are too frequent to be one person's.
type identifierCounts struct {
	sorter  *extsort.Sorter
	events  [2]int // by class
	dropped map[identifier]bool
	key     []byte
	value   encoder
}

func (c *identifierCounts) addEvent(row *Row, e wire.Value) {
	class := classPurchases
	if row.Type == typeLink {
		class = classLinks
	}
	c.events[class]++
	ids := listIdentifiers(e)
	for _, id := range ids {
		var partner uint64
		if i := slices.IndexFunc(ids, func(other identifier) bool { return other != id && other.isLasting() }); i >= 0 {
			partner = maphash.String(hashSeed, ids[i].value)
		}
		c.key, c.value = append(append(c.key[:0], class), id.key()...), c.value[:0]
		c.value.addInts(row.from.file.index, row.Line)
		c.value.addInt64(int64(partner))
		c.sorter.Add(c.key, c.value)
	}
}

// frequency is how often one identifier occurs.
type frequency struct {
	identifier
	first    origin
	events   int
	partners []int64 // hashes of the other identifiers beside it, up to maxPartners
}

// typeFrequencies sums up the identifiers of one type, in purchases or in links.
type typeFrequencies struct {
	class            byte
	typ              string
	distinct, events int
	top              []frequency // the most frequent first
}

const (
	maxPartners = 16
	// An identifier can stand out from a share of one in largeShare, so no more than that many do.
	largeShare = 20
)

func (t *typeFrequencies) add(f frequency) {
	t.distinct, t.events = t.distinct+1, t.events+f.events
	at, _ := slices.BinarySearchFunc(t.top, f.events, func(other frequency, events int) int { return cmp.Or(events-other.events, -1) })
	t.top = slices.Insert(t.top, at, f)
	t.top = t.top[:min(len(t.top), largeShare)]
}

// isOfSeveral judges an identifier by itself and those beside it, among so many events.
func (f *frequency) isOfSeveral(events int, isInLinks bool) bool {
	const manyPartners = 4
	switch partners, isFrequent := len(f.partners), f.events*largeShare >= events; {
	case partners >= maxPartners:
		return isFrequent || f.isLasting() // many people may use one terminal
	case partners >= 2 && f.looksLikeFiller():
		return isFrequent || partners >= manyPartners
	case f.events >= 2 && nobodyName.MatchString(f.value):
		return true
	default:
		return isFrequent && !isInLinks && partners >= manyPartners && 2*partners > f.events
	}
}

// standsOut judges an identifier by the others of its type.
func (t *typeFrequencies) standsOut(f *frequency, events int) bool {
	const manyEvents = 20
	if f.events < manyEvents || f.events*largeShare < events {
		return false
	}
	exceedsUsual := func(times int) bool { return f.events*(t.distinct-1) >= times*(t.events-f.events) }
	switch percent := 100 * f.events / events; {
	case percent > 50:
		return true
	case percent >= 20:
		return f.events >= 3*manyEvents || exceedsUsual(10)
	}
	// In a slice of the UCI invoices, two wholesalers each have 6 % of the orders, and ten times the usual.
	return exceedsUsual(30)
}

// visitTypes calls add with each identifier, and visit after the last of a type.
func (c *identifierCounts) visitTypes(files []*file, add func(*typeFrequencies, *frequency), visit func(*typeFrequencies)) error {
	var lastKey []byte
	var t typeFrequencies
	var f frequency
	err := c.sorter.Visit(func(key, value []byte) error {
		d := decoder{data: value}
		from, partner := origin{file: files[d.readInt()], line: d.readInt()}, d.readInt64()
		if !bytes.Equal(key, lastKey) {
			typ, value, _ := strings.Cut(string(key[1:]), "\x00")
			if lastKey != nil {
				add(&t, &f)
			}
			if key[0] != t.class || typ != t.typ {
				visit(&t)
				t = typeFrequencies{class: key[0], typ: typ}
			}
			f, lastKey = frequency{identifier: identifier{typ, value}, first: from}, append(lastKey[:0], key...)
		}
		f.events++
		if from.file == f.first.file {
			f.first.line = min(f.first.line, from.line)
		}
		if partner != 0 && len(f.partners) < maxPartners && !slices.Contains(f.partners, partner) {
			f.partners = append(f.partners, partner)
		}
		return nil
	})
	if lastKey != nil {
		add(&t, &f)
		visit(&t)
	}
	return err
}

func (r *reader) reviewIdentifiers() error {
	c := &r.identifiers
	c.dropped = map[identifier]bool{}
	add := func(t *typeFrequencies, f *frequency) {
		if f.isOfSeveral(c.events[t.class], t.class == classLinks) {
			r.settleShared(f, t.class)
		}
		t.add(*f)
	}
	err := c.visitTypes(r.files, add, func(t *typeFrequencies) {
		r.Preview.addIdentifiers(t, classNames[t.class])
		for i := range t.top {
			if t.standsOut(&t.top[i], c.events[t.class]) {
				r.settleShared(&t.top[i], t.class)
			}
		}
	})
	return cmp.Or(err, c.sorter.Close())
}

func (r *reader) settleShared(f *frequency, class byte) {
	c, at := &r.identifiers, f.first.locate()
	switch answer := f.first.file.assume.answer(askSharedIdentifiers); {
	case answer == "":
		r.addDoubt(at, askSharedIdentifiers, "the %s %q is shared by %d of %d %s, and may be a placeholder", f.typ, f.mask(), f.events, c.events[class], classNames[class])
	case answer == "drop" && !c.dropped[f.identifier]:
		c.dropped[f.identifier] = true
		r.addNote("%s: the %s %q is removed from %d %s", at, f.typ, f.mask(), f.events, classNames[class])
	}
}

// dropShared returns an event without the identifiers that are dropped, or nil if it has none.
func (c *identifierCounts) dropShared(e wire.Value) []byte {
	if len(c.dropped) == 0 || !slices.ContainsFunc(listIdentifiers(e), func(id identifier) bool { return c.dropped[id] }) {
		return nil
	}
	return rewriteObject(e, func(out []byte, name string, v wire.Value) []byte {
		switch {
		case isIdentifierList(name):
			return appendItems(out, name, v, func(item wire.Value) bool { return !c.dropped[readIdentifier(item)] })
		case name == paymentToken && c.dropped[identifier{paymentToken, readMember(e, name)}]:
			return out
		}
		return appendMember(out, name, v)
	})
}
