package importfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/textfile"
)

// survey is what a first reading of a whole table shows. So the last row can say how the first is meant.
type survey struct {
	rows                int
	firstLine, lastLine int
	columns             []columnSurvey
	types               map[string][]any // the spellings in the column "type", by event type
}

type columnSurvey struct {
	filled int
	first  string
	mark   evidence[byte]
	order  evidence[string]
	// Some cell is a number with another fraction than .0. So a name such as 17850.0 is no whole number in disguise.
	hasFractions bool
}

// evidence is what cells prove.
type evidence[T comparable] struct {
	first   T
	isMixed bool
}

func (e *evidence[T]) add(proven T) {
	var none T
	e.first = cmp.Or(e.first, proven)
	e.isMixed = e.isMixed || proven != none && proven != e.first
}

func (e *evidence[T]) merge(other evidence[T]) {
	e.add(other.first)
	e.isMixed = e.isMixed || other.isMixed
}

func surveyTable(s *source, shapes []wire.Shape) (*survey, error) {
	v := &survey{columns: make([]columnSurvey, len(s.names)), types: map[string][]any{}}
	typeAt := findName(s.names, "type")
	_, err := s.visitRows(func(t *textfile.Table, cells []string) error {
		v.rows, v.firstLine, v.lastLine = v.rows+1, cmp.Or(v.firstLine, t.Line()), t.Line()
		for i, cell := range cells {
			if cell != "" {
				v.columns[i].add(cell)
			}
		}
		if typeAt >= 0 {
			spelling, name := cells[typeAt], strings.ToLower(cells[typeAt])
			if !slices.Contains(v.types[name], any(spelling)) && findShape(shapes, name) != nil {
				v.types[name] = append(v.types[name], spelling)
			}
		}
		return nil
	})
	return v, err
}

func (c *columnSurvey) add(cell string) {
	c.filled, c.first = c.filled+1, cmp.Or(c.first, cell)
	c.mark.add(textfile.ShowMark(cell))
	if order := textfile.ShowDateOrder(cell); order != "dmy" || !mayBeginWithYear(cell) {
		c.order.add(order)
	}
	if _, fraction := splitFraction(cell); fraction != "" && fraction != "0" && strings.Trim(fraction, "0123456789.") == "" {
		c.hasFractions = true
	}
}

// mayBeginWithYear recognises a date such as 26/03/04.
func mayBeginWithYear(cell string) bool {
	date, _, _ := strings.Cut(cell, " ")
	return len(date) == len("26/03/04") && (date[2] == '/' || date[2] == '-') && date[5] == date[2]
}

// splitFraction returns the digits before a point or comma, and whatever follows it. Other texts have no fraction.
func splitFraction(text string) (whole, fraction string) {
	i := strings.IndexFunc(text, func(r rune) bool { return r < '0' || r > '9' })
	if i <= 0 || text[i] != '.' && text[i] != ',' {
		return text, ""
	}
	return text[:i], text[i+1:]
}

// notation is how a column writes numbers and dates. A zero value is unknown.
type notation struct {
	mark  byte
	order string
}

var (
	marks = map[string]byte{"point": '.', "comma": ','}
	// moneyHeader finds the unused columns that count as evidence. In others, 4711.10 may be a name.
	moneyHeader = regexp.MustCompile(`(?i)price|cost|total|amount|value|preis|wert|betrag|prix|montant|precio|importe|prezzo|prijs`)
)

// chooseNotations asks the flags, then the column, then the others of its kind, and last the mapping's defaults.
func (v *survey) chooseNotations(headers []string, uses []*mapping.Use, flags, defaults Assumptions) []notation {
	var ofNumbers, ofMoney evidence[byte]
	var ofTimes evidence[string]
	for _, use := range uses {
		if isNumeric(use) {
			ofNumbers.merge(v.columns[use.Column].mark)
		} else if use.As == mapping.AsTime {
			ofTimes.merge(v.columns[use.Column].order)
		}
	}
	for i, header := range headers {
		if moneyHeader.MatchString(header) {
			ofMoney.merge(v.columns[i].mark)
		}
	}
	notations := make([]notation, len(v.columns))
	for i, c := range v.columns {
		n := &notations[i]
		n.mark = marks[flags.answer(askDecimalMark)]
		if shown := cmp.Or(c.mark, ofNumbers, ofMoney); !shown.isMixed { // or else each number has to speak for itself
			n.mark = cmp.Or(n.mark, shown.first, marks[defaults.answer(askDecimalMark)])
		}
		// Mixed dates get the first order, so that the others are reported.
		n.order = cmp.Or(flags.answer(askDateOrder), c.order.first, ofTimes.first, defaults.answer(askDateOrder))
	}
	return notations
}

func isNumeric(use *mapping.Use) bool {
	return use.As == mapping.AsNumber || use.As == mapping.AsQuantity || use.As == mapping.AsTestedNumber
}
