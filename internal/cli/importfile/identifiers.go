package importfile

import (
	"bytes"
	"cmp"
	"hash/maphash"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/extsort"
)

// identifier names a person.
type identifier struct{ typ, value string }

func (id identifier) key() string { return id.typ + "\x00" + id.value }

func readIdentifier(v wire.Value) identifier {
	id := identifier{strings.ToLower(readMember(v, "type")), readMember(v, "value")}
	if id.typ == "email" {
		id.value = strings.ToLower(id.value)
	}
	return id
}

const paymentToken = "payment_token"

// listIdentifiers returns those of an event that a node does not drop.
func listIdentifiers(e wire.Value) (ids []identifier) {
	add := func(id identifier) {
		if id.value != "" && !wire.IsPlaceholder(id.value) && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	for _, list := range [...]string{"customer", "identifiers"} {
		for _, v := range e.Member(list).All {
			add(readIdentifier(v))
		}
	}
	add(identifier{paymentToken, readMember(e, paymentToken)})
	return ids
}

// mask keeps enough of a value to tell a person from a filler, since the output may go to a log.
func (id identifier) mask() string {
	name, domain, isAddress := strings.Cut(id.value, "@")
	switch letters := []rune(name); {
	case isAddress:
		return string(letters[:min(len(letters)/2, 2)]) + "…@" + domain
	case len(letters) <= 4:
		return name
	default:
		return string(letters[:2]) + "…" + string(letters[len(letters)-2:])
	}
}

// isLasting reports whether a person usually has one identifier of the type.
func (id identifier) isLasting() bool {
	return !slices.Contains([]string{"card", paymentToken, "device", "cookie", "session"}, id.typ)
}

// looksLikeFiller recognises a word or 99999 where a number or an address belongs.
func (id identifier) looksLikeFiller() bool {
	switch id.typ {
	case "email":
		return !strings.Contains(id.value, "@")
	case "loyalty", "phone", "card", paymentToken:
		if !strings.ContainsAny(id.value, "123456789") {
			return true
		}
	}
	return id.value == "-1" || len(id.value) > 2 && strings.Trim(id.value, id.value[:1]) == ""
}

// identifierCounts finds the identifiers that are too frequent to be one person's.
type identifierCounts struct {
	sorter  *extsort.Sorter
	events  [2]int // purchases, and links
	dropped map[identifier]bool
	key     []byte
	value   encoder
}

func (c *identifierCounts) addEvent(row *Row, e wire.Value) {
	var class byte
	if row.Type == typeLink {
		class = 1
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
	// An identifier is asked about from a share of one in largeShare, so no more than that many can be.
	largeShare = 20
)

func (t *typeFrequencies) add(f frequency) {
	t.distinct, t.events = t.distinct+1, t.events+f.events
	at, _ := slices.BinarySearchFunc(t.top, f.events, func(other frequency, events int) int { return cmp.Or(events-other.events, -1) })
	t.top = slices.Insert(t.top, at, f)
	t.top = t.top[:min(len(t.top), largeShare)]
}

// isShared judges an identifier among so many events.
func (t *typeFrequencies) isShared(f *frequency, events int) bool {
	const manyEvents, manyPartners, timesTheUsual = 20, 4, 10
	switch {
	case f.events*largeShare < events:
		return false
	case len(f.partners) >= 2 && f.looksLikeFiller(), len(f.partners) >= maxPartners:
		return true
	case t.class == 0 && len(f.partners) >= manyPartners && 2*len(f.partners) > f.events:
		return true
	}
	standsOut := 2*f.events > events || f.events*(t.distinct-1) >= timesTheUsual*(t.events-f.events)
	return f.events >= manyEvents && standsOut
}

// visitTypes calls visit with the frequencies of each type.
func (c *identifierCounts) visitTypes(files []*file, visit func(*typeFrequencies)) error {
	var lastKey []byte
	var t typeFrequencies
	var f frequency
	err := c.sorter.Visit(func(key, value []byte) error {
		d := decoder{data: value}
		from, partner := origin{file: files[d.readInt()], line: d.readInt()}, d.readInt64()
		if !bytes.Equal(key, lastKey) {
			typ, value, _ := strings.Cut(string(key[1:]), "\x00")
			if lastKey != nil {
				t.add(f)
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
		t.add(f)
		visit(&t)
	}
	return err
}

func (r *reader) reviewIdentifiers() error {
	c := &r.identifiers
	c.dropped = map[identifier]bool{}
	err := c.visitTypes(r.files, func(t *typeFrequencies) {
		events, among := c.events[t.class], [...]string{"orders and sales", "links"}[t.class]
		r.Preview.addIdentifiers(t, among)
		for i := range t.top {
			f := &t.top[i]
			switch answer := f.first.file.assume.answer(askSharedIdentifiers); {
			case !t.isShared(f, events):
			case answer == "":
				r.addDoubt(f.first.locate(), askSharedIdentifiers, "the %s %q is shared by %d of %d %s, and may be a placeholder", f.typ, f.mask(), f.events, events, among)
			case answer == "drop":
				c.dropped[f.identifier] = true
				r.addNote("%s: the %s %q is left out of %d %s", f.first.locate(), f.typ, f.mask(), f.events, among)
			}
		}
	})
	return cmp.Or(err, c.sorter.Close())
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
