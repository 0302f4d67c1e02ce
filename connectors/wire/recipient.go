package wire

import (
	"cmp"
	"reflect"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A recipient is an identifier whose value comes back on the records about its customer. The decoder encrypts the
// value beside its pseudonym, and only an encoder that is given the type decrypts it. [recipientKey] has the cipher.

// No limit: no email address is longer (RFC 5321). A longer identifier is accepted, but is no recipient.
const maxRecipientBytes = 256

// SealRecipients makes the decoder encrypt the values of some identifier types, while isReady reports that the
// cluster can store them. Call it before the first Decode.
func (d *Decoder) SealRecipients(types []string, isReady func() bool) {
	d.recipientTypes, d.storesRecipients = types, isReady
}

// noteRecipient keeps the encrypted value of the identifier that was just read, if its type is a recipient's.
func (r *reader) noteRecipient(who *identifierSpan, typed string) {
	typ, region := string(r.buffer[who.typeFrom:who.typeTo]), r.privacy.region
	if !slices.Contains(r.decoder.recipientTypes, typ) || !r.decoder.storesRecipients() {
		return
	}
	value := cmp.Or(reviseIdentifier(typ, typed, region), normaliseIdentifier(typ, respellContact(typ, typed, region), region))
	if len(value) <= maxRecipientBytes {
		r.sealed = append(r.sealed,
			event.Identifier{Value: string(r.buffer[who.typeTo:who.valueTo]), Sealed: r.privacy.recipients.sealValue(typ, value)})
	}
}

// addSealed gives the encrypted values to the identifiers of an event's customer. It leaves out those that a brand has
// supplied, because records about a customer also concern other brands.
func (r *reader) addSealed(payload state.Visitable) {
	ids := findCustomerIdentifiers(payload)
	for i := range ids {
		at := slices.IndexFunc(r.sealed, func(s event.Identifier) bool { return s.Value == ids[i].Value })
		if at >= 0 && ids[i].Brand == "" {
			ids[i].Sealed = r.sealed[at].Sealed
		}
	}
}

// findCustomerIdentifiers returns the list by which a shipped event names its customer. An erasure and a split have
// none, because nothing would use their values. Nor does an event of a user, whose operators may not erase them.
func findCustomerIdentifiers(payload state.Visitable) []event.Identifier {
	switch payload.(type) {
	case *event.SubjectErased, *event.IdentitySplit:
		return nil
	}
	v := reflect.Indirect(reflect.ValueOf(payload))
	if v.Type().PkgPath() != reflect.TypeFor[event.Identifier]().PkgPath() {
		return nil
	}
	for _, name := range [...]string{"Customer", "Identifiers"} {
		if field := v.FieldByName(name); field.IsValid() {
			ids, _ := reflect.TypeAssert[[]event.Identifier](field)
			return ids
		}
	}
	return nil
}

// openRecipients returns a record with the recipients that the encoder may show, and any other payload as it is.
func (e *Encoder) openRecipients(payload state.Visitable) state.Visitable {
	switch p := payload.(type) {
	case *event.ActionOffered:
		return copyOpened(e, p, func(x *event.ActionOffered) *[]event.Recipient { return &x.Recipients })
	case *event.CouponGranted:
		if p.Recipients != nil {
			opened := *p
			opened.Recipients = state.PointToList(e.openList(*p.Recipients))
			return &opened
		}
	case *event.CouponsBundled:
		return copyOpened(e, p, func(x *event.CouponsBundled) *[]event.Recipient { return &x.Recipients })
	case *event.SegmentChanged:
		if p.Recipients != nil {
			opened := *p
			opened.Recipients = state.PointToList(e.openList(*p.Recipients))
			return &opened
		}
	case *event.CustomerState:
		return copyOpened(e, p, func(x *event.CustomerState) *[]event.Recipient { return &x.Recipients })
	}
	return payload
}

// copyOpened leaves the record itself alone, because other encoders read it too.
func copyOpened[R any](e *Encoder, record *R, recipientsOf func(*R) *[]event.Recipient) *R {
	sealed := *recipientsOf(record)
	if len(sealed) == 0 {
		return record
	}
	opened := *record
	*recipientsOf(&opened) = e.openList(sealed)
	return &opened
}

// OpenRecipient decrypts one value. It returns false unless the encoder was given the type, and the key fits.
func (e *Encoder) OpenRecipient(typ, sealed string) (value string, ok bool) {
	if !slices.Contains(e.recipientTypes, typ) {
		return "", false
	}
	return e.privacy.openRecipient(typ, sealed)
}

// openList omits a value that no version of the key opens, because an unwritable record would block the outbox for
// ever. It names a value once, even if two versions of the key have sealed it.
func (e *Encoder) openList(sealed []event.Recipient) (opened []event.Recipient) {
	for _, r := range sealed {
		value, ok := e.OpenRecipient(r.Type, r.Sealed)
		if plain := (event.Recipient{Type: r.Type, Value: value}); ok && !slices.Contains(opened, plain) {
			opened = append(opened, plain)
		}
	}
	return opened
}
