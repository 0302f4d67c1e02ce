package importfile

import (
	"cmp"
	"fmt"
	"strings"

	"anabranch.dev/internal/textfile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// scale turns the quantities of a table into those of events, which count weighed goods in thousandths.
type scale struct {
	findings    *Findings
	listWeighed func() (map[string]int64, error) // nil once it was called
	isWeighed   map[string]bool                  // by SKU
	err         error

	// The first quantity with decimal places that was taken for pieces.
	pieces Position
	// The first weights of the file at hand whose form had to tell what they count.
	whole, round, fractional Position
}

var (
	wholeUnits      = makeSet("kg,kgs,kgm,kilo,kilogram,kilograms,kilogramm,l,ltr,litre,litres,liter,liters,m,mtr,metre,metres,meter,meters,lb,lbs")
	thousandthUnits = makeSet("g,gr,grm,gram,grams,gramm,ml,mm")
)

func (s *scale) addWeighed(sku string, at Position) {
	if s.pieces.Line > 0 && !s.weighs(sku) {
		s.findings.addDoubt(at, askProducts, "the product is weighed, but quantities such as that of %s were read before it", s.pieces)
	}
	s.isWeighed[sku] = true
}

func (s *scale) weighs(sku string) bool {
	if s.listWeighed != nil {
		var known map[string]int64
		known, s.err = s.listWeighed()
		s.listWeighed = nil
		for sku := range known {
			s.isWeighed[sku] = true
		}
	}
	return s.isWeighed[sku]
}

// goods is what a quantity counts.
type goods struct {
	isWeighed bool
	unit      string
}

// convertQuantity takes a number with its places and unit, as [record.parseNumber] writes it. isSure reports that it is
// a weight of which the file or a flag says how it counts.
func (s *scale) convertQuantity(text string, of goods, r *record) (quantity string, isSure bool, err error) {
	if !of.isWeighed && !strings.ContainsAny(text, ". ") {
		return text, false, nil
	}
	n, err := textfile.ParseNumber(text, '.')
	if err != nil {
		return "", false, fmt.Errorf("%.80q %w", text, err)
	}
	unit, answer := strings.ToLower(cmp.Or(n.Unit, of.unit)), r.file.assume.answer(askWeights)
	if !of.isWeighed || thousandthUnits[unit] || answer == "thousandths" {
		return n.Plain, of.isWeighed, s.checkWhole(n, text, of, r)
	}
	millionths, ok := textfile.ParseMillionths(n.Plain)
	if !ok || millionths%1000 != 0 {
		return "", false, fmt.Errorf("%s is no weight in whole thousandths", n.Plain)
	}
	const maxUnits = event.MaxQuantity / 1000 * int64(state.One)
	at, isLarge, hasFraction := r.locate(0), max(millionths, -millionths) > maxUnits, millionths%int64(state.One) != 0
	switch {
	case answer == "units", wholeUnits[unit] && !isLarge:
	case millionths == 0:
		return "0", false, nil
	case wholeUnits[unit]:
		s.findings.addDoubt(at, askWeights, "%s %s are more than a weighed quantity can be", n.Plain, unit)
	case isLarge && !hasFraction:
		return n.Plain, false, nil
	case n.Places == 0 && !hasFraction:
		s.whole = cmp.Or(s.whole, at)
		return n.Plain, false, nil
	case n.Places < 3 && !hasFraction:
		s.round = cmp.Or(s.round, at)
	default:
		s.fractional = cmp.Or(s.fractional, at)
	}
	return fmt.Sprint(millionths / 1000), true, nil
}

// checkWhole is for a quantity that counts as it is written.
func (s *scale) checkWhole(n textfile.Number, text string, of goods, r *record) error {
	for _, c := range r.openQuantities {
		if c.text == text {
			r.doubtCell(cell{c.row, c.column, r.rows[c.row].cells[c.column]}, askDecimalMark, markIsOpen)
			return errDoubted
		}
	}
	switch hasFraction := strings.Contains(n.Plain, "."); {
	case hasFraction && of.isWeighed:
		return fmt.Errorf("%s is not a whole number of thousandths", n.Plain)
	case hasFraction:
		return fmt.Errorf("%s is not a whole number; if the goods are weighed, import their product with decimals 3", n.Plain)
	case !of.isWeighed:
		s.pieces = cmp.Or(s.pieces, r.locate(0))
	}
	return nil
}

// endFile asks about the weights of a file that do not speak for themselves.
func (s *scale) endFile() error {
	if s.fractional.Line > 0 && s.whole.Line > 0 {
		s.findings.addDoubt(s.whole, askWeights, "a weighed quantity has no decimal places, but that of line %d has", s.fractional.Line)
	} else if s.fractional.Line == 0 && s.round.Line > 0 {
		s.findings.addDoubt(s.round, askWeights, "a weighed quantity may count whole units or thousandths")
	} else if s.whole.Line > 0 {
		s.findings.addNote("%s: weighed quantities without decimal places count thousandths, unless you say --weights units", s.whole)
	}
	s.whole, s.round, s.fractional = Position{}, Position{}, Position{}
	return s.err
}
