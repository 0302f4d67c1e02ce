package textfile

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// sharedLetters have the same bytes in Windows-1250, 1252 and 1254, in both cases. So has š, but it is the Mac's ö.
const sharedLetters = "áâäçéëíîóôöúüß"

// letterPairs occur in Latin words. Any other two high bytes are more likely one Chinese character.
var letterPairs = []string{"öß", "üß", "äß", "ää", "öö", "éé", "éç", "çü", "üç", "çö", "öç", "çá", "çú"}

// IsGuess reports whether a cell of the current row, or a column's name before the first row, depends on a guess of the code page.
func (t *Table) IsGuess(cell string) bool {
	if !t.isAssumed {
		return false
	}
	// Cleaning hides a no-break space, which is a letter in DOS.
	for _, raw := range t.row {
		if strings.Contains(raw, "\u00a0") && cleanCell(raw) == cell && !isPlainLatin(raw) {
			return true
		}
	}
	return !isPlainLatin(cell)
}

// isPlainLatin reports whether text that was read as Windows-1252 can hardly have meant anything else.
func isPlainLatin(text string) bool {
	for at, c := range text {
		if c < utf8.RuneSelf {
			continue
		}
		_, size := utf8.DecodeRuneInString(text[at:])
		before, after := text[:at], text[at+size:]
		if !fitsLatinWord(before, c, after) && !fitsAsSign(before, c, after) {
			return false
		}
	}
	return true
}

// findNeighbours returns the characters on both sides. The text's ends count as blanks.
func findNeighbours(before, after string) (left, right rune) {
	left, right = ' ', ' '
	if before != "" && !strings.HasSuffix(before, "\u00a0") {
		left, _ = utf8.DecodeLastRuneInString(before)
	}
	if after != "" && !strings.HasPrefix(after, "\u00a0") {
		right, _ = utf8.DecodeRuneInString(after)
	}
	return left, right
}

func fitsLatinWord(before string, c rune, after string) bool {
	left, right := findNeighbours(before, after)
	switch {
	case !strings.ContainsRune(sharedLetters, unicode.ToLower(c)):
		return false
	case unicode.IsUpper(c) && unicode.IsLower(left), unicode.IsLower(c) && c != 'ß' && unicode.IsUpper(right):
		return false
	case c == 'á' && (left == 'a' || left == 'o' || right == 'e'):
		return false // the ß of DOS, as in Straße
	case right >= utf8.RuneSelf && unicode.IsLetter(right) && !slices.Contains(letterPairs, strings.ToLower(string(c)+string(right))):
		return false
	case c == 'Ö' && right == 'l':
		return true
	}
	// One ASCII letter proves nothing: it may be the second byte of a character of Big5 or Shift-JIS.
	const reach = 16
	before, after = before[max(0, len(before)-reach):], after[:min(len(after), reach)]
	start := before[len(strings.TrimRightFunc(before, unicode.IsLetter)):]
	end, _ := cutWord(after)
	letters := 0
	for _, other := range start + end {
		if other < utf8.RuneSelf {
			letters++
		}
	}
	return letters >= 2 || letters == 1 && unicode.ToLower(c) != 'ß' && right == 'ß' || c == 'ß' && left == 'ü'
}

// fitsAsSign reports whether a sign stands where it is usual. Elsewhere it is probably a letter of another code page.
func fitsAsSign(before string, c rune, after string) bool {
	left, right := findNeighbours(before, after)
	endsWord := right < utf8.RuneSelf && !unicode.IsLetter(right) && !strings.ContainsRune("@[^_`{|~", right)
	beginsWord := left < utf8.RuneSelf && !unicode.IsLetter(left)
	switch c {
	case '\u00a0':
		return !unicode.IsLetter(left) || !unicode.IsLower(right)
	case '€', '£', '¥', '–', '—', '•', '§', '©', '×':
		return beginsWord && endsWord
	case '®':
		return endsWord && unicode.IsLetter(left)
	case '™':
		return endsWord && unicode.IsLower(left)
	case '°':
		return right < utf8.RuneSelf && (unicode.IsDigit(left) || left == 'N' || left == 'n')
	case '’':
		word, _ := cutWord(after)
		return unicode.IsLetter(left) && word == "s" || strings.ContainsRune("LDOld", left) && unicode.IsUpper(right) ||
			unicode.IsDigit(left) && unicode.IsDigit(right)
	case '„', '“', '”', '«', '»':
		opens := beginsWord && strings.ContainsAny(after, "“”«»")
		closes := endsWord && (unicode.IsDigit(left) || strings.ContainsAny(before, "„“«»"))
		return opens || closes
	}
	return false
}

// looksWestern tells Windows-1252 from the encodings of other scripts, whose words are runs
// of high bytes, and from those of DOS and the Mac, whose letters are its rarest signs.
func looksWestern(line []byte) bool {
	const rare = "\x81\x82\x83\x86\x87\x88\x89\x8d\x8f\x90\x98\x9d\x9f"
	run := 0
	for _, c := range line {
		if run++; c < utf8.RuneSelf {
			run = 0
		} else if run > 3 || strings.IndexByte(rare, c) >= 0 {
			return false
		}
	}
	return true
}
