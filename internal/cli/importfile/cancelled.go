package importfile

import (
	"regexp"
	"slices"
	"strings"
)

// cancelMarks are the unused columns that may say that a row was not bought after all.
type cancelMarks []cancelMark

type cancelMark struct {
	column   int
	isStatus bool // it has a word; any other has a time, a flag or a number
	isOfLine bool // or else an empty cell means what the order's other rows say
}

var (
	statusHeader = regexp.MustCompile(`status|state$|statut|estado|(event|transaction|document|line)type`)
	cancelHeader = regexp.MustCompile(`^(is|order|date)?(cancell?(ed|ation)?|void(ed)?|refunded|storn(o|iert))(at|on|date|time|am|datum|flag)?$`)
	timeHeader   = regexp.MustCompile(`^date|(ed(at|on)|date|time|am|datum)$`)
	cancelWords  = makeSet("cancel,cancelled,canceled,void,voided,refunded,failed,declined,expired,draft,quotation,trash,deleted," +
		"storniert,storno,annulé,annulée,cancelado,annullato,geannuleerd,已取消")
)

func findCancelMarks(names []string, unused []int) (marks cancelMarks) {
	for _, column := range unused {
		switch name := foldName(names[column]); {
		case cancelHeader.MatchString(name):
			marks = append(marks, cancelMark{column: column, isOfLine: !timeHeader.MatchString(name) && !strings.HasPrefix(name, "order")})
		case statusHeader.MatchString(name):
			marks = append(marks, cancelMark{column: column, isStatus: true, isOfLine: strings.Contains(name, "item") || strings.Contains(name, "line")})
		}
	}
	return marks
}

// notCancelled is the mark of a row that has a status, and is not cancelled.
const notCancelled = -1

// findMark returns the position from 1 of the mark that a row has, notCancelled, or 0 if the row says nothing.
func (marks cancelMarks) findMark(cells []string) (found int) {
	for i, m := range marks {
		text := strings.ToLower(cells[m.column])
		switch {
		case m.isStatus && cancelWords[strings.TrimPrefix(text, "wc-")]:
			return i + 1
		case !m.isStatus && (truths[text] || text == "x" || cancelWords[text] || strings.ContainsAny(text, "123456789")):
			return i + 1
		case m.isStatus && !m.isOfLine && text != "":
			found = notCancelled
		}
	}
	return found
}

// skipCancelled returns the rows of a record that count. Without an answer that is all, and [subjectReview] asks
// unless the files have the cancellation too.
func (t *tableReader) skipCancelled(rows []tableRow) []tableRow {
	if t.file.assume.answer(askCancelled) != "skip" || t.file.Kind != "" && typeOfKind[t.file.Kind] != typeOrder {
		return rows
	}
	isWhole := slices.ContainsFunc(rows, func(row tableRow) bool { return row.cancelMark > 0 && !t.cancels[row.cancelMark-1].isOfLine })
	return slices.DeleteFunc(rows, func(row tableRow) bool {
		isCancelled := row.cancelMark > 0 || isWhole && row.cancelMark != notCancelled
		if isCancelled {
			t.notes.add(Position{t.file.Path, row.line}, 1, "left out as cancelled")
		}
		return isCancelled
	})
}
