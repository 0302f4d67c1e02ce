package wire

import (
	"bytes"
	"slices"
	"strings"

	"golang.org/x/text/currency"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/internal/lib/timezone"
	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

// String reads a string field as its class allows.
func (r *reader) String(name string, p *string) {
	if who := r.frame.person; who != nil {
		switch name {
		case "type":
			r.deferString(p, who.typeFrom, who.typeTo)
			return
		case "value":
			r.deferString(p, who.typeTo, who.valueTo)
			return
		case "brand":
			if r.accountPrefix != "" {
				r.findField(name) // whatever the sender wrote is known, and replaced
				*p = r.findSenderBrand()
				return
			}
		}
	}
	switch f := r.findRules(name); f.Class {
	case eventtag.Kept, eventtag.Shown:
		if b, ok := r.readCode(name, f); ok && len(b) > state.MaxKeyBytes && f.Has(eventtag.Key) {
			r.failField(CodeStringInvalid, name)
		} else if ok && f.Has(eventtag.Words) {
			r.readWord(name, f, b, p)
		} else if ok {
			if f.Has(eventtag.Channel | eventtag.Currency | eventtag.GTIN | eventtag.Lower) {
				b = r.checkFormat(f, name, b)
			}
			r.setString(p, b)
		}
	case eventtag.Pseudonym:
		if isCouponCode(f) {
			r.readCouponCode(name, f, p)
		} else {
			r.readToken(name, f.PseudonymType, p)
		}
	case eventtag.Description:
		r.readDescription(name, p)
	case eventtag.Remark, eventtag.Reason:
		b, ok := r.readString(name)
		if f.Has(eventtag.Lower) {
			b = respellLower(b)
		}
		if ok && (f.Class == eventtag.Remark || looksLikeCode(b, 64)) {
			r.setString(p, b)
		}
	case eventtag.Query: // a bad query or URL is no reason to reject a click
		if b, ok := r.readUnchecked(name); ok && looksLikeQuery(b) && !notation.HasControl(b) {
			r.setString(p, b)
		}
	case eventtag.URL:
		b, _ := r.readUnchecked(name)
		page := withoutQuery(b)
		if looksLikeCode(page, MaxStringBytes) {
			r.setString(p, page)
		}
		if len(page) < len(b) {
			r.taggedURL = b
		}
	case eventtag.Timezone:
		r.readTimezone(name, p)
	case eventtag.Dropped:
		r.readUnchecked(name)
	default: // it may hold personal data, and is told as unknown
		if name == "" {
			r.nextItem()
		}
	}
}

// readTimezone keeps the IANA name of a time zone. A value that names no zone does not reject the event. It stays
// unread, and so is reported as an unknown field.
func (r *reader) readTimezone(name string, p *string) {
	if r.code != "" || r.frame.node == document.None {
		return
	}
	i, twice := r.doc.FindMember(r.frame.node, name)
	if i == document.None || twice || r.doc.Nodes[i].Kind != document.KindString {
		return
	}
	*p = timezone.FindReported(string(r.doc.ValueText(&r.doc.Nodes[i])))
	r.doc.Nodes[i].Read = *p != ""
}

// readString returns a string field, checked for length and control characters.
func (r *reader) readString(name string) ([]byte, bool) {
	b, ok := r.readUnchecked(name)
	return b, ok && r.checkString(name, b)
}

// readUnchecked returns a string field without those checks.
func (r *reader) readUnchecked(name string) ([]byte, bool) {
	i := r.findField(name)
	if i == document.None {
		return nil, false
	}
	n := &r.doc.Nodes[i]
	if n.Kind != document.KindString {
		if n.Kind == document.KindNumber {
			r.failWithHint(CodeWrongType, name, "write the value in quotes: a number loses leading zeros")
		}
		r.failField(CodeWrongType, name)
		return nil, false
	}
	return r.doc.ValueText(n), true
}

// checkString checks length and control characters.
func (r *reader) checkString(name string, b []byte) bool {
	switch {
	case len(b) > MaxStringBytes:
		r.failField(CodeStringTooLong, name)
	case notation.HasControl(b):
		r.failField(CodeStringInvalid, name)
	default:
		return true
	}
	return false
}

// checkFormat validates a string that comes from a closed list or has a check digit, and returns its one spelling.
func (r *reader) checkFormat(f *Field, name string, b []byte) []byte {
	switch {
	case f.Has(eventtag.Channel):
		if slices.Contains(event.ChannelClasses, string(b)) {
			return b
		}
		if i := vocabulary.Index(event.ChannelClasses, string(b)); i >= 0 {
			return []byte(event.ChannelClasses[i])
		}
		r.failField(CodeChannelUnknown, name)
	case f.Has(eventtag.Currency):
		switch {
		case len(b) > 0 && string(b) == r.currency:
		case isCurrency(b):
			r.currency = string(b)
		case isCurrency(respellCurrency(b)):
			return respellCurrency(b)
		default:
			r.failField(CodeCurrencyInvalid, name)
		}
	case f.Has(eventtag.GTIN):
		if !isGTIN(b) {
			r.failWithHint(CodeGTINInvalid, name, gtinHint(b))
		}
	case f.Has(eventtag.Lower):
		return respellLower(b)
	}
	return b
}

func isCurrency(b []byte) bool {
	for _, c := range b {
		if c < 'A' || c > 'Z' {
			return false
		}
	}
	_, err := currency.ParseISO(string(b))
	return err == nil
}

// isGTIN checks length and check digit (GS1 General Specifications §7.9).
func isGTIN(b []byte) bool {
	if len(b) != 8 && (len(b) < 12 || len(b) > 14) {
		return false
	}
	last := len(b) - 1
	return notation.IsDigits(b) && b[last] == '0'+event.CheckDigit(b[:last])
}

func (r *reader) setString(p *string, b []byte) {
	from := len(r.buffer)
	r.buffer = append(r.buffer, b...)
	r.deferString(p, from, len(r.buffer))
}

func (r *reader) deferString(p *string, from, to int) {
	if from < to {
		r.texts = append(r.texts, pendingString{p, from, to})
	}
}

// readToken reads a field that holds one identifier.
func (r *reader) readToken(name, typ string, p *string) {
	b, ok := r.readString(name)
	if !ok {
		return
	}
	if notation.IsScientific(b) {
		r.failField(CodeIdentifierMangled, name)
	}
	from := len(r.buffer)
	ok = r.appendToken(typ, string(b))
	if ok {
		r.deferString(p, from, len(r.buffer))
	}
}

// readDescription hashes a field of a person's description. Unnamed and blocked values are dropped.
func (r *reader) readDescription(name string, p *string) {
	field, named := r.readString("field")
	if text, ok := r.readString(name); ok && named && looksLikeCode(field, 64) {
		r.setString(p, r.privacy.hashDescription(string(field), string(text)))
	}
}

// readIdentifiers reads the list of identifiers at hand into people, leaving out
// those that are blocked, and returns how many there are.
func (r *reader) readIdentifiers(size int, takesMangled bool) int {
	r.people = r.people[:0]
	for ; size > 0 && r.code == ""; size-- {
		i := r.findObject("")
		r.pushFrame(frame{node: i})
		typ, ok := r.readString("type")
		if !ok {
			r.failField(CodeMissingField, "type")
		}
		value, given := r.readString("value")
		if notation.IsScientific(value) && !takesMangled {
			r.failField(CodeIdentifierMangled, "value")
		}
		if r.code == "" {
			r.addIdentifier(i, typ, value, given)
		}
		r.popFrame()
	}
	r.frame.item = 0
	return len(r.people)
}

// addIdentifier adds one identifier to people, unless it is blocked.
func (r *reader) addIdentifier(i uint32, typ, value []byte, given bool) {
	who := identifierSpan{node: i, typeFrom: len(r.buffer)}
	var ok bool
	if r.buffer, ok = appendType(r.buffer, typ); !ok {
		r.failField(CodeIdentifierInvalid, "type")
		return
	}
	who.typeTo = len(r.buffer)
	if own := r.buffer[who.typeFrom:]; isMisspeltType(own) {
		r.noteUnknownWord("type", own)
	}
	respelled := len(r.respelled)
	if given {
		ok = r.appendIdentifier(string(r.buffer[who.typeFrom:who.typeTo]), string(value))
	}
	// Whether it is blocked, such as "null", shows only without the prefix.
	if ok && r.accountPrefix != "" && string(r.buffer[who.typeFrom:who.typeTo]) == typeAccount {
		r.buffer, r.respelled = r.buffer[:who.typeTo], r.respelled[:respelled]
		ok = r.appendIdentifier(typeAccount, r.prefixAccount(typeAccount, string(value)))
	}
	if !given || !ok {
		r.buffer = r.buffer[:who.typeFrom]
		for _, name := range [...]string{"authenticated", "brand"} {
			if member, _ := r.doc.FindMember(i, name); member != document.None {
				r.doc.Nodes[member].Read = true // it is known, though the visitor will not ask
			}
		}
		return
	}
	who.valueTo = len(r.buffer)
	if len(r.decoder.recipientTypes) > 0 {
		r.noteRecipient(&who, string(value))
	}
	r.people = append(r.people, who)
}

const (
	typeAccount = "account"
	typeSession = "session"
)

// findSenderBrand returns the brand of the token that has sent the record, or "".
func (r *reader) findSenderBrand() string {
	return strings.TrimSuffix(r.accountPrefix, tenant.Separator)
}

// prefixAccount returns the value that an identifier has outside its sender.
func (r *reader) prefixAccount(typ, typed string) string {
	if typ != typeAccount || r.accountPrefix == "" {
		return typed
	}
	return r.accountPrefix + strings.TrimPrefix(strings.TrimSpace(typed), r.accountPrefix)
}

// appendIdentifier appends a pseudonym to the buffer, unless the value is blocked, and notes if its
// spelling used to have another.
func (r *reader) appendIdentifier(typ, typed string) (ok bool) {
	if isStandIn(typ, typed) && r.revisesIdentifiers() && !r.admitFiller(typed) {
		return false
	}
	if revised := reviseIdentifier(typ, typed, r.privacy.region); revised != "" && r.revisesIdentifiers() {
		return r.appendRevised(typ, typed, revised)
	}
	value, from := respellContact(typ, typed, r.privacy.region), len(r.buffer)
	if value != typed && !r.decoder.canLink() {
		value = typed
	}
	if r.buffer, ok = r.privacy.appendPseudonym(r.buffer, typ, value); ok && value != typed {
		if former, known := r.privacy.appendPseudonym(nil, typ, typed); known && !bytes.Equal(former, r.buffer[from:]) {
			r.respelled = append(r.respelled,
				respelling{typ: strings.Clone(typ), former: string(former), current: string(r.buffer[from:])})
		}
	}
	if ok {
		r.guessCapitals(typ, value, r.buffer[from:])
	}
	if !ok && isFiller(strings.TrimSpace(value)) && r.admitFiller(value) {
		r.buffer = r.privacy.appendHash(r.buffer, typ, normaliseIdentifier(typ, value, r.privacy.region))
		return true
	}
	return ok
}
