package importfile

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Position is a line of a file.
type Position struct {
	File string `json:"file"`
	Line int    `json:"line"`
}

func (p Position) String() string { return fmt.Sprintf("%s:%d", p.File, p.Line) }

// Refusal is an event that is not imported.
type Refusal struct {
	Position
	Type   string `json:"type"`
	Code   string `json:"code"`
	Detail string `json:"detail"`
}

// Doubt is an assumption that a file disproves or leaves open. It describes the first of its cases.
type Doubt struct {
	Position
	Flag    string `json:"flag"` // that settles it
	Detail  string `json:"detail"`
	Advice  string `json:"advice"`
	Cases   int    `json:"cases"`
	Further []int  `json:"further_lines,omitempty"` // of the next few cases

	lastLine int
}

func (d *Doubt) String() string {
	text := fmt.Sprintf("%s: %s", d.Position, d.Detail)
	if d.Cases > 1 {
		lines := strings.ReplaceAll(strings.Trim(fmt.Sprint(d.Further), "[]"), " ", ", ")
		text += fmt.Sprintf(" (and %d more, including line %s)", d.Cases-1, lines)
	}
	return text + "; " + d.Advice
}

// Findings is what the user has to know of an import.
type Findings struct {
	Refused       []Refusal
	RefusedByType map[string]int // also those beyond the list
	Doubts        []*Doubt
	Notes         []string // what was assumed or left out
}

// maxListedRefusals bounds memory, since one wrong column refuses every row.
//
// Limit (api): Rejected events that one `anabranch import` run lists.
// Beyond (steps): The rest are only counted. Fix the listed events and rerun to see more.
const maxListedRefusals = 50_000

const maxFurtherLines = 5

// AddRefusal counts a refused event.
func (f *Findings) AddRefusal(refusal Refusal) {
	if f.RefusedByType == nil {
		f.RefusedByType = map[string]int{}
	}
	f.RefusedByType[refusal.Type]++
	if len(f.Refused) < maxListedRefusals {
		f.Refused = append(f.Refused, refusal)
	}
}

func (f *Findings) refuseRow(at Position, eventType string, cause error) {
	f.AddRefusal(Refusal{at, eventType, "row_invalid", cause.Error()})
}

func (f *Findings) addNote(format string, args ...any) {
	f.Notes = append(f.Notes, fmt.Sprintf(format, args...))
}

// addDoubt counts a case. A file has one doubt for each question.
func (f *Findings) addDoubt(at Position, q *Question, format string, args ...any) {
	i := slices.IndexFunc(f.Doubts, func(d *Doubt) bool { return d.File == at.File && d.Advice == q.advice })
	if i < 0 {
		f.Doubts = append(f.Doubts, &Doubt{Position: at, Flag: "--" + q.Flag, Detail: fmt.Sprintf(format, args...), Advice: q.advice, Cases: 1, lastLine: at.Line})
		return
	}
	d := f.Doubts[i]
	if at.Line == d.lastLine || at.Line == d.Line || slices.Contains(d.Further, at.Line) { // a cell may be read several times
		return
	}
	d.Cases, d.lastLine = d.Cases+1, at.Line
	if len(d.Further) < maxFurtherLines {
		d.Further = append(d.Further, at.Line)
	}
}

// rowNotes counts rows by what there is to say of them, so that each thing is said once.
type rowNotes map[string]*rowCount

type rowCount struct {
	first Position
	rows  int
}

func (n rowNotes) add(at Position, rows int, what string) {
	if n[what] == nil {
		n[what] = &rowCount{first: at}
	}
	count := n[what]
	count.rows += rows
	if at.File == count.first.File {
		count.first.Line = min(count.first.Line, at.Line)
	}
}

func (f *Findings) addRowNotes(notes rowNotes) {
	for _, what := range slices.Sorted(maps.Keys(notes)) {
		if count := notes[what]; count.rows == 1 {
			f.addNote("%s: %s", count.first, what)
		} else {
			f.addNote("%s and %d more: %s", count.first, count.rows-1, what)
		}
	}
}
