package notation

import (
	"bytes"

	"anabranch.dev/state"
)

// minusSigns are what locales and word processors write for a minus: the minus sign, hyphens, dashes, and the small
// and full-width forms.
const minusSigns = "\u2212\u2010\u2011\u2012\u2013\u2014\ufe63\uff0d"

// ParseDisplayedSignal reads a signal strength that was formatted for people, such as "-56,30" or "−56 dBm". Callers
// try [ParseDecimal] first, which is faster.
//
// A comma is safe here, unlike in an amount of money, because no strength in dBm has thousands.
func ParseDisplayedSignal(text []byte) (state.Decimal, bool) {
	if len(text) > maxNumberBytes {
		return 0, false
	}
	text = bytes.ToLower(NormalizeName(text))
	text = bytes.TrimSuffix(bytes.TrimSuffix(text, []byte("dbm")), []byte("db"))
	sign := state.Decimal(1)
	for _, minus := range "-" + minusSigns {
		if rest, found := bytes.CutPrefix(text, []byte(string(minus))); found {
			text, sign = rest, -1
			break
		}
	}
	if sign > 0 {
		text = bytes.TrimPrefix(text, []byte("+"))
	}
	text = bytes.TrimSpace(text)
	whole, fraction, _ := bytes.Cut(text, []byte(","))
	// "-5,630" may be hundredths of a dBm. As -5.63 it would outweigh every real signal.
	mayBeThousands := len(whole) == 1 && len(fraction) == 3
	d, ok := ParsePlainDecimal(bytes.Replace(text, []byte(","), []byte("."), 1), true)
	if !ok || mayBeThousands || text[0] == '-' {
		return 0, false
	}
	return sign * d, true
}
