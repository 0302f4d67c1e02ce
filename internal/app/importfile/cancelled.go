package importfile

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"anabranch.dev/connectors/wire"
)

// cancelMarks are the unused columns that may say that a row was not bought after all.
type cancelMarks []cancelMark

type cancelMark struct {
	column             int
	isStatus, isReason bool // any other has a time, a flag or a number
	isOfLine           bool // or else an empty cell means what the order's other rows say
}

var (
	statusHeader = regexp.MustCompile(`status|state$|statut|estado|(event|transaction|document|line)type`)
	// otherStatus is that of something else than the purchase.
	otherStatus  = regexp.MustCompile(`mail|sms|loyal|member|customer|account|newsletter|marketing|subscri|sync|export|product|coupon|warranty|review`)
	cancelHeader = regexp.MustCompile(`^(is|order|date)?(cancell?(ed|ation)?|void(ed)?|refunded|deleted|storn(o|iert))(at|on|date|time|am|datum|flag|reason)?(\(?(utc|gmt)\)?)?$`)
	orderHeader  = regexp.MustCompile(`^order|ed(at|on)|date|time|am$|datum|reason`)
	cancelWords  = strings.Fields("cancel cancelled canceled void voided refund refunded returned rejected failed declined expired draft quotation trash deleted " +
		"storniert storno annulé annulée cancelado annullato geannuleerd 已取消")
	// neverTime is how databases write that something has not happened.
	neverTime = regexp.MustCompile(`\b(0001|1753|1899|1900|1970|2999|9999)\b`)
)

// maxCancelMarks is the bits that a row has for them.
const maxCancelMarks = 31

func findCancelMarks(names []string, unused []int) (marks cancelMarks) {
	for _, column := range unused {
		switch name := foldName(names[column]); {
		case cancelHeader.MatchString(name):
			marks = append(marks, cancelMark{column: column, isReason: strings.Contains(name, "reason"), isOfLine: !orderHeader.MatchString(name)})
		case statusHeader.MatchString(name) && !otherStatus.MatchString(name):
			marks = append(marks, cancelMark{column: column, isStatus: true, isOfLine: strings.Contains(name, "item") || strings.Contains(name, "line")})
		}
	}
	return marks[:min(len(marks), maxCancelMarks)]
}

// readMarks returns a bit for each mark that cancels a row, and for each of which the row speaks for itself.
func (marks cancelMarks) readMarks(cells []string) (cancelled, stated int) {
	for i, m := range marks {
		text := strings.ToLower(cells[m.column])
		if text != "" && m.cancels(text) {
			cancelled |= 1 << i
		}
		if text != "" || m.isOfLine {
			stated |= 1 << i
		}
	}
	return cancelled, stated
}

func (m cancelMark) cancels(text string) bool {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return !unicode.IsLetter(r) }) {
		if word == "not" || word == "no" || strings.HasPrefix(word, "part") {
			return false
		}
		if slices.Contains(cancelWords, word) {
			return true
		}
	}
	switch {
	case m.isStatus:
		return false
	case m.isReason:
		return !wire.IsPlaceholder(text)
	}
	return truths[text] || text == "x" || strings.ContainsAny(text, "123456789") && !neverTime.MatchString(text)
}

// skipCancelled returns the rows of a record that count. Without an answer that is all, and [subjectReview] asks
// unless the files have the cancellation too.
func (t *tableReader) skipCancelled(rows []tableRow) []tableRow {
	if t.file.assume.answer(askCancelled) != "skip" {
		return rows
	}
	ofAnyRow := 0
	for _, row := range rows {
		ofAnyRow |= row.cancelled
	}
	if ofAnyRow == 0 || !t.isPurchase(rows) {
		return rows
	}
	return slices.DeleteFunc(rows, func(row tableRow) bool {
		isCancelled := row.cancelled != 0 || ofAnyRow&^row.stated != 0
		if isCancelled {
			t.notes.add(Position{t.file.Path, row.line}, 1, "skipped as cancelled")
		}
		return isCancelled
	})
}

// isPurchase reports whether rows would count as bought. Those of a return may well have the status "refunded".
func (t *tableReader) isPurchase(rows []tableRow) bool {
	t.record.begin(rows)
	mapped, err := t.mapper.MapRecord(nil)
	if err == nil && len(mapped.Events) > 0 && hasNegativeLine(t.parseEvent(mapped.Events[0])) {
		return false
	}
	return mapped.Type == typeOrder || mapped.Type == typeSale
}

func hasNegativeLine(e wire.Value) bool {
	for _, l := range e.Member("lines").All {
		if strings.HasPrefix(readMember(l, "quantity"), "-") {
			return true
		}
	}
	return false
}
