package textfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

const (
	nameUTF8  = "UTF-8"
	nameUTF16 = "UTF-16"
	name1252  = "Windows-1252"
)

var errMixedEncodings = errors.New("UTF-8 is mixed with another encoding; save the file as UTF-8")

// encodingAliases are usual names that neither the WHATWG nor IANA lists, folded.
var encodingAliases = map[string]string{
	"cp932": "shift_jis", "shiftjis": "shift_jis", "cp936": "gbk", "cp949": "euc-kr", "euckr": "euc-kr", "eucjp": "euc-jp",
	"cp858": "ibm00858", "cp950": "big5", "cp874": "windows-874", "macroman": "macintosh", "maccyrillic": "x-mac-cyrillic", "latin9": "iso-8859-15",
	"utf8sig": "utf-8", "utf8bom": "utf-8", "utf8mb4": "utf-8",
}

// CheckEncoding returns an error unless name is empty or an encoding that can be read.
func CheckEncoding(name string) error {
	_, err := findEncoding(name)
	return err
}

func findEncoding(name string) (page encoding.Encoding, err error) {
	if name == "" {
		return page, nil
	}
	folded := foldName(name)
	if folded == "utf16" || folded == "utf16le" || folded == "utf16be" {
		// UTF-16 is always detected, and the other files of a run must not be taken for it.
		return unicode.UTF8, nil
	}
	numbered := "cp" + strings.TrimPrefix(strings.TrimPrefix(folded, "windows"), "win")
	for _, spelling := range []string{name, folded, numbered} {
		spelling = cmp.Or(encodingAliases[spelling], spelling)
		if page, err = htmlindex.Get(spelling); err != nil {
			page, err = ianaindex.IANA.Encoding(spelling)
		}
		// Encodings that shift between states look like ASCII, which is never decoded.
		shifts := page == japanese.ISO2022JP || page == simplifiedchinese.HZGB2312
		if err == nil && page != nil && !shifts && keepsASCII(page) {
			return page, nil
		}
	}
	return nil, fmt.Errorf("%q is not a known encoding; use a name such as windows-1252, windows-1250, cp850, "+
		"macintosh, gbk or shift_jis", name)
}

func keepsASCII(page encoding.Encoding) bool {
	text, err := page.NewDecoder().String("a1,\n")
	return err == nil && text == "a1,\n"
}

func isASCII[T string | []byte](text T) bool {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// chooseEncoding judges by all that is in the buffer, because a short word in a code page may be valid UTF-8 by chance.
func (r *Reader) chooseEncoding() string {
	valid, invalid := 0, 0
	isBroken := false // since the last ASCII byte; pairs of GBK can be valid when read one byte late
	for rest := r.unread; utf8.FullRune(rest) || len(rest) > 0 && r.inErr != nil; {
		c, size := utf8.DecodeRune(rest)
		isBroken = c >= utf8.RuneSelf && (isBroken || size == 1)
		if size > 1 && !isBroken {
			valid++
		} else if isBroken {
			invalid++
		}
		rest = rest[size:]
	}
	switch {
	case bytes.HasPrefix(r.unread, []byte(byteOrderMark)), r.namedPage == unicode.UTF8, valid >= 10*invalid:
		return nameUTF8
	case r.namedPage != nil:
		return r.pageName
	}
	return name1252
}

// decodePiece converts the next bytes to UTF-8. isAssumed says that neither they nor the user tell their encoding.
func (r *Reader) decodePiece(size int) (text []byte, isAssumed bool, err error) {
	if bytes.IndexByte(r.unread[:size], 0) >= 0 {
		return nil, false, errors.New("contains a NUL byte, so it is not text")
	}
	if isASCII(r.unread[:size]) {
		return r.unread[:size], false, nil
	}
	if r.encoding == "" {
		r.fillBuffer()
		r.encoding = r.chooseEncoding()
	}
	text = r.unread[:size]
	isValid := utf8.Valid(text)
	r.sawUTF8 = r.sawUTF8 || isValid
	switch {
	case isValid && (r.encoding == nameUTF8 || r.encoding == nameUTF16):
		return text, false, nil
	case r.namedPage != nil:
		text, err = r.decodeNamed(text, isValid)
		return text, false, err
	case r.refusesGuess && !isValid && !looksWestern(text):
		return nil, false, errors.New("the encoding is not UTF-8, UTF-16 or Windows-1252; save the file as UTF-8")
	case r.refusesGuess && r.sawUTF8 && (r.saw1252 || !isValid):
		return nil, false, errMixedEncodings
	case !isValid:
		text = r.decode1252(text)
	}
	if r.guessedLine == 0 && !isPlainLatin(string(text)) {
		r.guessedLine = r.line
	}
	return text, true, nil
}

func (r *Reader) decodeNamed(raw []byte, isUTF8 bool) ([]byte, error) {
	// This byte begins the accented letters of UTF-8. Between ASCII letters, no code page of single bytes uses it so.
	_, hasSingleBytes := r.namedPage.(*charmap.Charmap)
	isJoined := isUTF8 && (hasSingleBytes && bytes.IndexByte(raw, 0xc3) >= 0 || bytes.HasPrefix(raw, []byte(byteOrderMark)))
	if isJoined || r.encoding == nameUTF8 && r.namedPage != unicode.UTF8 {
		return nil, errMixedEncodings
	}
	text, err := r.namedPage.NewDecoder().Bytes(raw)
	if err != nil || bytes.ContainsRune(text, utf8.RuneError) {
		return nil, fmt.Errorf("is not in the encoding %s", r.pageName)
	}
	return text, nil
}

// decode1252 converts only the stray bytes if the file is otherwise UTF-8.
func (r *Reader) decode1252(raw []byte) []byte {
	if !r.saw1252 {
		r.addNote(r.line, "not UTF-8, read as Windows-1252")
	}
	r.saw1252 = true
	text := make([]byte, 0, 2*len(raw))
	for len(raw) > 0 {
		c, size := utf8.DecodeRune(raw)
		if size == 1 || r.encoding != nameUTF8 {
			c, size = charmap.Windows1252.DecodeByte(raw[0]), 1
		}
		text, raw = utf8.AppendRune(text, c), raw[size:]
	}
	return text
}
