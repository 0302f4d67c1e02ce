package textfile

import (
	"regexp"
	"strings"
)

// maxRemarkLines is how far a title or footer of unknown wording may be from a header or the file's end.
const maxRemarkLines = 12

const (
	rowWords  = `(rows?|row\(s\)|records?|record\(s\)|lines|results|entries|zeilen?|datensätze|lignes?|filas?|registros|righe|rijen)`
	madeWords = `((report|file|data) )?(generated|exported|printed|created|downloaded|prepared|erstellt|exportiert|gedruckt|généré|exporté|generado)`
)

var (
	footerWording = regexp.MustCompile(`(?i)^[-*=# ]*(` + strings.Join([]string{
		`\(?\d[\d,.]* ` + rowWords + `( (affected|selected|exported|returned|found|total|in set|betroffen)\b.*)?\)?\.?$`,
		`\(\d+ \pL+\)$`,
		`(total |number of )?` + rowWords + `( count)?: *\d+$`,
		madeWords + `(:| (on|at|am|le|el)\b.*\d| (by|von|par|por)\b| \d+[-./]\d| \pL+\.? \d\d?, \d{4})`,
		`(completion time|elapsed|time|stand|(export|report|print) date): `,
		`(page|seite) \d+ ?(of|von|/) ?\d+$`,
		`end of (report|file|data|export|list)[-*=. ]*$`,
		`©`,
	}, "|") + `)`)
	footerLabel = regexp.MustCompile(`(?i)^` + madeWords + `( (on|at|am|le|el))?:?$`)
)

// isRuler reports whether a line is one that database shells draw, a fence of Markdown, or the mark with which DOS ends a file.
func isRuler(text string) bool {
	for i := range len(text) {
		if strings.IndexByte("-+=|:,;\t ", text[i]) < 0 {
			return text == "\x1a" || text == "```"
		}
	}
	return strings.Contains(text, "--") || strings.Contains(text, "===")
}

// readProse returns the text of a line that has one cell, or whose separators are a sentence's commas, or else "".
func readProse(text string, cells []string) string {
	cells = trimRow(cells)
	if len(cells) == 1 {
		return strings.TrimSpace(cells[0])
	}
	if len(cells) > 1 && len(cells) <= 4 && strings.Contains(cells[0], " ") && strings.HasPrefix(text, cells[0]+", ") &&
		strings.Count(text, ", ") >= len(cells)-1 {
		return strings.TrimRight(text, ", ")
	}
	return ""
}

// isFooter reports whether a line has the wording of a footer.
func isFooter(text string, cells []string) bool {
	if prose := readProse(text, cells); strings.Contains(prose, " ") {
		return footerWording.MatchString(prose)
	}
	if len(trimRow(cells)) != 2 || len(cells[1]) < len("1/2/2006") {
		return false
	}
	_, _, isDate := cutDate(strings.TrimSpace(cells[1]))
	return isDate && footerLabel.MatchString(cells[0])
}

// findTitleKey returns how a line begins, which the titles of joined exports have in common.
func findTitleKey(text string) string {
	text = strings.TrimLeft(text, `" `)
	if end := strings.IndexAny(text, separators+`" `); end >= 0 {
		return text[:end]
	}
	return text
}

func (t *Table) rememberTitles(lines int) {
	t.titles = map[string]bool{}
	hasTitle := false
	for at := range lines {
		text := t.lines.peekLine(at).text
		if strings.Trim(text, separators+`" `) == "" || isRuler(text) || readSeparatorHint(text) != "" {
			continue
		}
		hasTitle = true
		if key := findTitleKey(text); key != "" {
			t.titles[key] = true
		}
	}
	if hasTitle {
		t.text.addNote(lines+1, "the table begins here; the lines above are skipped")
	}
}

// isLikeTitle reports whether a line that is no full row begins as one above the first header did.
func (t *Table) isLikeTitle(text string, cells []string) bool {
	return len(t.titles) > 0 && len(trimRow(cells)) < max(t.shape.named, 3) && t.titles[findTitleKey(text)]
}

// isRemark reports whether the current row is a title or a footer. In doubt it is a row, since a product may have only an SKU.
func (t *Table) isRemark(text string, followsGap bool) bool {
	if isFooter(text, t.row) || readSeparatorHint(text) != "" {
		return true
	}
	// If the first export has a title, so has the next, and it stands apart from the rows above.
	standsApart := followsGap && len(t.titles) > 0 && t.shape.named > 1 && len(trimRow(t.row)) == 1
	if standsApart || t.isLikeTitle(text, t.row) {
		if atHeader, _ := t.findSectionEnd(); atHeader {
			return true
		}
	}
	prose := readProse(text, t.row)
	blanks := strings.Count(prose, " ")
	if blanks == 0 || len(trimRow(t.row)) >= t.shape.named || t.shape.example == nil || ReadTotalLabel(prose) != NoTotal {
		return false
	}
	// Where the first column holds several words in other rows too, a phrase is no sign of a remark.
	usual := strings.TrimSpace(t.shape.example[0])
	if strings.Contains(usual, " ") && !isValue(usual) || prose == strings.ToUpper(prose) {
		return false
	}
	isSentence := blanks >= 4 || strings.Contains(prose, ": ") || blanks >= 2 && strings.HasSuffix(prose, ".") || strings.ContainsAny(prose[:1], "#*")
	atHeader, atEnd := t.findSectionEnd()
	return isSentence && (atHeader || atEnd) || atHeader && titleWording.MatchString(prose)
}

var titleWording = regexp.MustCompile(`(?i)\b(report|export|orders|sales|stock|inventory|products|bericht|bestand|20\d\d-\d\d)\b`)

// findSectionEnd reports whether a header or the file's end comes before the next row.
func (t *Table) findSectionEnd() (atHeader, atEnd bool) {
	for at := range maxRemarkLines {
		next := t.lines.peekLine(at)
		if next == nil {
			return false, true
		}
		text := next.text
		r, err := t.lines.splitRecord(at, t.separator, 0, nil)
		switch {
		case err != nil:
			return false, false
		case countFilled(r.cells) == 0, isRuler(text):
		case t.isHeader(r.cells):
			return true, false
		case readProse(text, r.cells) == "" && !isFooter(text, r.cells) && !t.isLikeTitle(text, r.cells):
			return false, false
		}
	}
	return false, false
}
