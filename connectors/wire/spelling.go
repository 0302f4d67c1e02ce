package wire

import (
	"bytes"

	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/internal/lib/eventtag"
	"anabranch.dev/operators/rfid/epc"
)

// readCode reads the name of a thing in the one spelling that all its spellings share.
func (r *reader) readCode(name string, f *Field) ([]byte, bool) {
	given, ok := r.readUnchecked(name)
	if !ok || len(given) == 0 || len(given) > MaxStringBytes || f.Has(eventtag.Exact) {
		return given, ok && r.checkString(name, given)
	}
	if !f.Has(eventtag.EPC|eventtag.Beacon) && notation.IsBareName(given) && !notation.IsScientific(given) {
		return given, true // as nearly all are
	}
	b := notation.NormalizeName(given)
	switch {
	case f.Has(eventtag.EPC) && f.Kind != eventtag.Strings:
		if b, _ = notation.RespellTag(b); b == nil {
			r.failField(CodeTagInvalid, name)
		}
		return b, b != nil
	case f.Has(eventtag.EPC): // a product's barcode or an unreadable tag is no reason to lose a sale: its unit counts as unnamed
		b, class := notation.RespellTag(b)
		return b, b != nil && !class
	case f.Has(eventtag.Beacon):
		b = notation.RespellBeacon(b)
	}
	if !bytes.Equal(b, given) && r.decoder.keepsKeys() {
		b = given
	}
	switch {
	case len(b) == 0 && r.isRequired(name):
		r.failField(CodeMissingField, name)
	case notation.IsScientific(b) && f.Has(eventtag.Key|eventtag.GTIN) && !r.doc.HasTrue(r.frame.node, "deleted"):
		r.failField(CodeIdentifierMangled, name)
	}
	return b, len(b) > 0 && r.checkString(name, b)
}

// TagKey returns the key of a tag in any notation that a read may have.
func TagKey(code string) string {
	if respelled, _ := notation.RespellTag([]byte(code)); respelled != nil {
		code = string(respelled)
	}
	return epc.Identify(code).Key
}
