package notation

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"

	"anabranch.dev/state"
)

// ParseInteger reads a whole number as JSON Schema defines it: 10, 10.0 or 1e1. over is
// set when it is one, but does not fit.
func ParseInteger(text []byte) (n int64, ok, over bool) {
	if n, ok, over = ParsePlainInteger(text); ok || over {
		return n, ok, over
	}
	whole, fraction, point := bytes.Cut(expandExponent(text), []byte{'.'})
	if point && len(fraction) == 0 || len(bytes.Trim(fraction, "0")) > 0 {
		return 0, false, false
	}
	return ParsePlainInteger(whole)
}

// ParsePlainInteger is [ParseInteger] for [-]digits alone.
func ParsePlainInteger(text []byte) (n int64, ok, over bool) {
	digits := text
	negative := len(text) > 0 && text[0] == '-'
	if negative {
		digits = text[1:]
	}
	if len(digits) == 0 {
		return 0, false, false
	}
	for _, c := range digits {
		if c-'0' > 9 || n > (1<<63-1-9)/10 {
			return 0, false, IsDigits(digits)
		}
		n = n*10 + int64(c-'0')
	}
	if negative {
		n = -n
	}
	return n, true, false
}

// IsDigits reports whether text has nothing but decimal digits.
func IsDigits(text []byte) bool {
	for _, c := range text {
		if c-'0' > 9 {
			return false
		}
	}
	return true
}

// maxNumberBytes bounds a number that has an exponent.
const maxNumberBytes = 64

var withExponent = regexp.MustCompile(`^(-?)(\d+)(?:\.(\d+))?[eE]([+-]?\d{1,3})$`)

// expandExponent writes 1.5e2 as 150.0, exactly. Other text is returned as it is.
func expandExponent(text []byte) []byte {
	if len(text) > maxNumberBytes || !bytes.ContainsAny(text, "eE") {
		return text
	}
	m := withExponent.FindStringSubmatch(string(text))
	if m == nil {
		return text
	}
	shift, _ := strconv.Atoi(m[4]) // the pattern has checked it
	digits := strings.Repeat("0", max(-shift, 0)) + m[2] + m[3] + strings.Repeat("0", max(shift, 0)+1)
	point := len(m[2]) + max(shift, 0)
	return []byte(m[1] + digits[:point] + "." + digits[point:])
}

// ParseDecimal is ParsePlainDecimal with an optional exponent.
func ParseDecimal(text []byte, round bool) (state.Decimal, bool) {
	if d, ok := ParsePlainDecimal(text, round); ok {
		return d, true
	}
	return ParsePlainDecimal(expandExponent(text), round)
}

// ParsePlainDecimal reads [-]digits[.digits] in millionths. Digits beyond the sixth
// place must be zeros, unless round is set: then the sixth is rounded half away
// from zero. There is no exponent, no sign but a minus, no blank, and at least
// one digit before a point and after it. Numbers beyond ±10¹² are refused.
func ParsePlainDecimal(text []byte, round bool) (d state.Decimal, ok bool) {
	const limit = 1_000_000_000_000
	negative := len(text) > 0 && text[0] == '-'
	if negative {
		text = text[1:]
	}
	whole, frac, point := bytes.Cut(text, []byte{'.'})
	if len(whole) == 0 || point && len(frac) == 0 {
		return 0, false
	}
	var n int64
	for _, c := range whole {
		if c < '0' || c > '9' || n >= limit {
			return 0, false
		}
		n = n*10 + int64(c-'0')
	}
	if n > limit {
		return 0, false
	}
	for i := range 6 {
		n *= 10
		if i < len(frac) {
			if frac[i] < '0' || frac[i] > '9' {
				return 0, false
			}
			n += int64(frac[i] - '0')
		}
	}
	for i := 6; i < len(frac); i++ {
		if frac[i] < '0' || frac[i] > '9' || frac[i] != '0' && !round {
			return 0, false
		}
		if i == 6 && frac[i] >= '5' {
			n++
		}
	}
	if negative {
		n = -n
	}
	return state.Decimal(n), true
}

// AppendNumber appends d as a JSON number without trailing zeros.
func AppendNumber(b []byte, d state.Decimal) []byte {
	return bytes.TrimSuffix(bytes.TrimRight(d.Append(b), "0"), []byte{'.'})
}

const commaHint = "a comma in a number: write a decimal point and no thousands separators"

// NumberHint explains text that was not taken as a number.
func NumberHint(text []byte) string {
	if digitsAroundComma.Match(text[:min(len(text), maxNumberBytes)]) {
		return commaHint
	}
	return ""
}

var digitsAroundComma = regexp.MustCompile(`\d,\d`)
