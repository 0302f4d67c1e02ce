package importfile

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// ErrWeighedUnknown is what [Config.ListWeighed] returns for a cluster that is too old to list them.
var ErrWeighedUnknown = errors.New("the cluster can't report which products are sold by weight " +
	"until 'anabranch cluster upgrade' has run")

// scale turns the quantities of a table into those of events, which count weighed goods in thousandths.
type scale struct {
	findings    *Findings
	listWeighed func() (map[string]int64, error) // nil once it was called
	isWeighed   map[string]bool                  // by SKU
	err         error

	// The first quantity with decimal places that was taken for pieces.
	pieces Position
	// The first weights of the file at hand whose forms are like 25, like 25.0, and like 2.5 or 25 kg.
	whole, round, inUnits Position
}

func (s *scale) addWeighed(sku string, at Position) {
	if s.pieces.Line > 0 && !s.weighs(sku) {
		s.findings.addDoubt(at, askProducts,
			"the product is weighed, but is defined after quantities were already read as pieces, first at %s", s.pieces)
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
	isWeighed   bool
	hasDecimals bool // it says so itself, as an event does
	hasPrice    bool
	unit        string
}

// convertQuantity takes a number with its places and unit, as [record.parseNumber] writes it. isSure reports that it is
// a weight of which the file or a flag says how it counts.
func (s *scale) convertQuantity(text string, of goods, r *record) (quantity string, isSure bool, err error) {
	if !of.isWeighed && of.unit == "" && !strings.ContainsAny(text, ". ") {
		return text, false, nil
	}
	n, err := textfile.ParseNumber(text, '.')
	if err != nil {
		return "", false, fmt.Errorf("%.80q %w", text, err)
	}
	n.Unit = cmp.Or(n.Unit, of.unit)
	if !of.isWeighed {
		if n.Unit != "" && textfile.FindMeasure(n.Unit) != textfile.Pieces {
			r.notes.add(r.locate(0), 1,
				"the quantity is read as pieces and its unit is ignored, because the product is not weighed")
		}
		return n.Plain, false, s.checkWhole(n, text, of, r)
	}
	millionths, ok := textfile.ParseMillionths(n.Plain)
	isInUnits, isSure := s.chooseScale(n, max(millionths, -millionths), of, r)
	switch {
	case !isInUnits && r.pricesByQuantity:
		return "", false, fmt.Errorf("%s is in thousandths (such as grams), "+
			"so dividing a total by it does not give the price of a whole unit; "+
			"write the weight in whole units, such as 1.5 kg", text)
	case !isInUnits:
		return n.Plain, isSure, s.checkWhole(n, text, of, r)
	case !ok || millionths%1000 != 0:
		return "", false, fmt.Errorf("the weight %s cannot be converted to whole thousandths of its unit: "+
			"it has more than 3 decimal places, or is too large", n.Plain)
	}
	return fmt.Sprint(millionths / 1000), true, nil
}

// chooseScale tells whether a weight counts whole units or thousandths, by its unit, a flag, or else its form.
func (s *scale) chooseScale(n textfile.Number, millionths int64, of goods, r *record) (isInUnits, isSure bool) {
	const maxUnits = event.MaxQuantity / 1000 * int64(state.One)
	at, measure, answer := r.locate(0), textfile.FindMeasure(n.Unit), r.file.assume.answer(askWeights)
	isWhole := millionths%int64(state.One) == 0
	switch {
	case answer != "":
		return answer == "units" && measure != textfile.Thousandths, true
	case millionths == 0, of.hasDecimals && isWhole && n.Places < 3:
		return false, false
	case measure == textfile.Thousandths:
		if of.hasPrice {
			r.notes.add(at, 1, "the price is assumed to be per thousand "+strings.ToLower(n.Unit))
		}
		return false, true
	case isWhole && millionths > maxUnits: // no quantity can be so many units
		if measure == textfile.WholeUnits {
			s.whole = cmp.Or(s.whole, at)
		}
		return false, false
	case measure == textfile.WholeUnits:
	case n.Unit != "":
		s.findings.addDoubt(at, askWeights,
			"the product is weighed, but the unit %.20q could mean whole units or thousandths", n.Unit)
	case isWhole && n.Places == 0 && !r.computesQuantity:
		s.whole = cmp.Or(s.whole, at)
		return false, false
	case isWhole && n.Places < 3:
		s.round = cmp.Or(s.round, at)
		return true, true
	}
	s.inUnits = cmp.Or(s.inUnits, at)
	return true, true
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
		return fmt.Errorf("%s is not a whole number of thousandths; "+
			"this weight is read in thousandths of a unit (such as grams), so it can't have a fraction", n.Plain)
	case hasFraction:
		return fmt.Errorf("%s is not a whole number; if the goods are weighed, import their product with decimals 3", n.Plain)
	case !of.isWeighed && (n.Places > 0 || textfile.FindMeasure(n.Unit) == textfile.WholeUnits):
		s.pieces = cmp.Or(s.pieces, r.locate(0))
	}
	return nil
}

// endFile asks about the weights of a file that do not speak for themselves.
func (s *scale) endFile() error {
	if s.inUnits.Line > 0 && s.whole.Line > 0 {
		s.findings.addDoubt(s.whole, askWeights, "a weighed quantity seems to be in thousandths, "+
			"but the quantity in line %d is in whole units", s.inUnits.Line)
	} else if s.inUnits.Line == 0 && s.round.Line > 0 {
		s.findings.addDoubt(s.round, askWeights, "a weighed quantity could be in whole units or thousandths")
	} else if s.whole.Line > 0 {
		s.findings.addNote("%s: weighed quantities without decimal places are read as thousandths; "+
			"use --weights units if they are whole units", s.whole)
	}
	s.whole, s.round, s.inUnits = Position{}, Position{}, Position{}
	if !errors.Is(s.err, ErrWeighedUnknown) {
		return s.err
	}
	if s.pieces.Line > 0 {
		s.findings.addNote("%s: the quantity may be a weight, "+
			"but is read as pieces unless the imported files define the product: %v", s.pieces, s.err)
	}
	return nil
}
