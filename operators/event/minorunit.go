package event

import "anabranch.dev/state"

const cent = state.One / 100

// MinorUnit returns the smallest amount that can be paid in a currency, according to ISO 4217. It returns a hundredth
// for a code that the standard lacks or gives no minor unit.
//
// Replicas compute stored amounts with this table, so a change to it needs a feature level.
func MinorUnit(currency string) state.Decimal {
	switch currency {
	case "BIF", "CLP", "DJF", "GNF", "ISK", "JPY", "KMF", "KRW", "PYG", "RWF", "UGX", "UYI", "VND", "VUV",
		"XAF", "XOF", "XPF":
		return state.One
	case "BHD", "IQD", "JOD", "KWD", "LYD", "OMR", "TND":
		return state.One / 1000
	case "CLF", "UYW":
		return state.One / 10_000
	}
	return cent
}

// IsShareOf reports whether a line is the discount share of the goods in the previous line. Only the messages to a
// customer's history have such lines. A share repeats its goods' line number, which no input event may do.
func (l *Line) IsShareOf(goods *Line) bool { return l.Line == goods.Line && l.UnitPrice < 0 }
