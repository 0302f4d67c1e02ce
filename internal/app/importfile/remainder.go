package importfile

import (
	"math/big"
	"strconv"
	"strings"

	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/wire"
)

// Many exports have only a line's total, which a mapping divides by its units. Prices have six places, so 10.00 for
// three would count as 9.999999. One unit therefore becomes a line of its own, and takes the remainder.

const (
	pricePlaces = 6
	// quotientPlaces are more than a file's own numbers have, and fewer than a mapping's division leaves.
	quotientPlaces = 16
)

// findRemainder returns the units of a line, and the price of the last one if that must differ from the others.
func findRemainder(line wire.Value) (units int64, lastPrice string) {
	text := readMember(line, "unit_price")
	if _, fraction, _ := strings.Cut(text, "."); len(fraction) <= quotientPlaces || isWeighed(line) {
		return 0, ""
	}
	units, err := strconv.ParseInt(readMember(line, "quantity"), 10, 32)
	exact, ok := new(big.Rat).SetString(text)
	if err != nil || !ok || max(units, -units) < 2 {
		return 0, ""
	}
	count := max(units, -units)
	rounded, _ := new(big.Rat).SetString(exact.FloatString(pricePlaces))
	last := new(big.Rat).Mul(exact, big.NewRat(count, 1))
	last.Sub(last, new(big.Rat).Mul(rounded, big.NewRat(count-1, 1)))
	if last.FloatString(pricePlaces) == rounded.FloatString(pricePlaces) || last.Sign() != exact.Sign() {
		return 0, ""
	}
	return units, last.FloatString(pricePlaces)
}

// splitRemainders rewrites a purchase that a mapping has made. The new lines come last, so that the others keep their numbers.
func (r *reader) splitRemainders(row *Row) {
	e := r.parseEvent(row.Event)
	var number int64
	hasRemainder := false
	for _, line := range e.Member("lines").All {
		_, price := findRemainder(line)
		number, hasRemainder = max(number, int64(readDecimal(line, "line"))/1e6), hasRemainder || price != ""
	}
	if !hasRemainder {
		return
	}
	lines, added, position := []byte("["), []byte(nil), -1
	for _, line := range e.Member("lines").All {
		position++
		units, price := findRemainder(line)
		if price == "" {
			lines = appendValue(appendComma(lines), line)
			continue
		}
		number++
		one := units / max(units, -units)
		lines = append(appendComma(lines), replaceMembers(line, map[string]any{"quantity": units - one})...)
		added = append(append(added, ','), replaceMembers(line, map[string]any{"line": number, "quantity": one, "unit_price": price})...)
		if row.Open != nil {
			unit := takeOpenUnit(&row.Open[position])
			row.Open = append(row.Open, unit)
		}
	}
	row.Event = replaceMembers(e, map[string]any{"lines": string(lines) + string(added) + "]"})
}

// takeOpenUnit moves one unit of an open line, with what has become of it, to a new line.
func takeOpenUnit(l *importbody.ImportLine) (unit importbody.ImportLine) {
	switch {
	case len(l.Reserved) > 0:
		l.Reserved, unit.Reserved = takeUnit(l.Reserved)
	case len(l.Shipped) > 0:
		l.Shipped, unit.Shipped = takeUnit(l.Shipped)
	case l.Cancelled > 0:
		l.Cancelled, unit.Cancelled = l.Cancelled-1, 1
	}
	return unit
}

func takeUnit(parts []importbody.ImportPart) (rest, taken []importbody.ImportPart) {
	taken = []importbody.ImportPart{{Location: parts[0].Location, Pool: parts[0].Pool, Quantity: 1}}
	parts[0].Quantity--
	if parts[0].Quantity == 0 {
		return parts[1:], taken
	}
	return parts, taken
}
