package textfile

import (
	"errors"
	"strings"
)

// Number is an amount or a quantity.
type Number struct {
	// Plain is the exact value as a JSON number, without an exponent or zeros at the end of its fraction.
	Plain string
	// Places counts the digits written after the decimal mark, less those that an exponent moves before it.
	Places int
	// Unit is the currency or unit as it was written, or empty.
	Unit string
}

var (
	// ErrMarkOpen is the error of a number such as 2.000 while the decimal mark is unknown.
	ErrMarkOpen = errors.New("is ambiguous: it may have a decimal mark or a thousands separator")
	// ErrOtherMark is the error of a number that contradicts the given decimal mark.
	ErrOtherMark = errors.New("has a different decimal mark")

	errNotNumber = errors.New("is not a number")
)

// numeral is a number in the parts in which it is written.
type numeral struct {
	isNegative bool
	whole      string
	group      string // what stands between the groups of whole
	fraction   string
	exponent   int
	unit       string
}

// ParseNumber reads a number with its sign, groups of digits and currency or unit. mark is the decimal
// mark, '.' or ',', or 0 if it is unknown.
func ParseNumber(text string, mark byte) (Number, error) {
	if n, ok := parsePlain(text, mark); ok {
		return n, nil
	}
	if mark != 0 {
		if n, ok := scanNumeral(text, mark); ok {
			return n.makeNumber(), nil
		}
	}
	withPoint, fitsPoint := scanNumeral(text, '.')
	withComma, fitsComma := scanNumeral(text, ',')
	switch {
	case !fitsPoint && !fitsComma:
		return Number{}, errNotNumber
	case mark != 0:
		return Number{}, ErrOtherMark
	case !fitsPoint:
		return withComma.makeNumber(), nil
	case fitsComma && withPoint != withComma:
		return Number{}, ErrMarkOpen
	}
	return withPoint.makeNumber(), nil
}

// parsePlain reads the commonest numbers, such as 12 and 9.90, without allocating.
func parsePlain(text string, mark byte) (Number, bool) {
	whole, rest := cutDigits(text)
	if whole == "" || len(whole) > 1 && whole[0] == '0' {
		return Number{}, false
	}
	if rest == "" {
		return Number{Plain: text}, true
	}
	fraction, tail := cutDigits(rest[1:])
	if rest[0] != '.' || tail != "" || mark == ',' || mark == 0 && len(fraction) == 3 {
		return Number{}, false
	}
	return Number{Plain: strings.TrimSuffix(strings.TrimRight(text, "0"), "."), Places: len(fraction)}, true
}

// ShowMark returns the decimal mark that a cell proves, or 0.
func ShowMark(text string) byte {
	if len(text) > 64 || strings.IndexByte(text, '.') < 0 && strings.IndexByte(text, ',') < 0 {
		return 0
	}
	if _, rest := cutDigits(text); len(rest) == 1 {
		return 0 // "1." numbers an item.
	}
	if _, ok := parsePlain(text, 0); ok {
		return '.'
	}
	_, fitsPoint := scanNumeral(text, '.')
	_, fitsComma := scanNumeral(text, ',')
	switch {
	case fitsPoint == fitsComma:
		return 0
	case fitsPoint:
		return '.'
	}
	return ','
}

func scanNumeral(text string, mark byte) (n numeral, ok bool) {
	text = RemoveGuard(text)
	start := 0
	for start < len(text) && !isDigit(text[start]) {
		start++
	}
	if start == len(text) {
		return n, false
	}
	// The point of Rs.50 belongs to the currency, and that of $.50 to the number.
	if start > 0 && text[start-1] == mark && !endsInDottedSign(text[:start]) {
		start--
	}
	var rest string
	n.whole, n.group, rest = cutGroups(text[start:])
	if n.group != "" && (n.group[0] == mark || hasExponent(rest)) {
		n.group = ""
		n.whole, rest = cutDigits(text[start:])
	}
	if rest != "" && rest[0] == mark {
		n.fraction, rest = cutDigits(rest[1:])
		if n.fraction == "" {
			_, rest = cutAnyPrefix(rest, "--", "-", "–", "—") // 12,- has no cents.
		}
	}
	if hasExponent(rest) {
		sign, unsigned := cutAnyPrefix(rest[1:], "-", "+")
		var power string
		if power, rest = cutDigits(unsigned); len(strings.TrimLeft(power, "0")) > 3 {
			return n, false
		}
		n.exponent = readInt(power)
		if sign == "-" {
			n.exponent = -n.exponent
		}
	}
	ok = n.readAffixes(text[:start], rest)
	return n, ok
}

func hasExponent(text string) bool {
	letter, rest := cutAnyPrefix(text, "e", "E")
	_, rest = cutAnyPrefix(rest, "-", "+")
	return letter != "" && beginsWithDigit(rest)
}

// cutGroups splits after a whole number, which may have groups of three digits, or of two before the last as in India.
func cutGroups(text string) (whole, group, rest string) {
	first, afterFirst := cutDigits(text)
	group, _ = cutAnyPrefix(afterFirst, ",", ".", " ", "'", "’", "\u202f", "\u2009", "\u00a0")
	if group == "" || first == "" || len(first) > 3 || first[0] == '0' {
		return first, "", afterFirst
	}
	pairs, triples := 0, 0
	for rest = afterFirst; strings.HasPrefix(rest, group); {
		number, after := cutDigits(rest[len(group):])
		if len(number) == 3 {
			triples++
		} else if len(number) == 2 && triples == 0 && group == "," && len(first) < 3 {
			pairs++
		} else {
			break
		}
		rest = after
	}
	if triples == 0 || pairs > 0 && triples > 1 {
		return first, "", afterFirst
	}
	return text[:len(text)-len(rest)], group, rest
}

// readAffixes reads what stands around the digits: at most one sign or pair of parentheses, and a unit.
func (n *numeral) readAffixes(before, after string) bool {
	if before == "" && after == "" {
		return true
	}
	signBefore, before := cutSign(before, "-", "+", "(", "−", "–")
	signAfter, after := cutSign(after, "-", ")", "−")
	if (signBefore == "(") != (signAfter == ")") || signBefore != "" && signAfter != "" && signBefore != "(" {
		return false
	}
	n.isNegative = signAfter != "" || signBefore != "" && signBefore != "+"
	switch {
	case before == "":
		n.unit = after
		return after == "" || isMeasure(after) || isCurrency(after)
	case after == "":
		n.unit = before
		return isCurrency(before)
	}
	// In $18.00 USD, the code says more than the sign.
	n.unit = after
	return isCurrency(before) && isCurrencyCode(after) && FitsCurrency(before, after)
}

// cutSign removes a sign from either end of text.
func cutSign(text string, signs ...string) (sign, rest string) {
	text = strings.TrimSpace(text)
	for _, sign := range signs {
		if rest, found := strings.CutPrefix(text, sign); found {
			return sign, strings.TrimSpace(rest)
		}
		if rest, found := strings.CutSuffix(text, sign); found {
			return sign, strings.TrimSpace(rest)
		}
	}
	return "", text
}

func (n numeral) makeNumber() Number {
	whole, fraction := n.whole, n.fraction
	if n.group != "" {
		whole = strings.ReplaceAll(whole, n.group, "")
	}
	if n.exponent != 0 {
		zeros := strings.Repeat("0", max(n.exponent, -n.exponent))
		padded, point := zeros+whole+fraction+zeros, len(zeros)+len(whole)+n.exponent
		whole, fraction = padded[:point], padded[point:]
	}
	plain := strings.TrimLeft(whole, "0")
	if plain == "" {
		plain = "0"
	}
	if fraction = strings.TrimRight(fraction, "0"); fraction != "" {
		plain += "." + fraction
	}
	if n.isNegative && plain != "0" {
		plain = "-" + plain
	}
	return Number{Plain: plain, Places: max(0, len(n.fraction)-n.exponent), Unit: n.unit}
}
