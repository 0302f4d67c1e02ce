// Package textfile reads text and CSV files as editors and spreadsheets save them.
//
// [Reader] turns a file into UTF-8, and [Table] finds its rows and parses their cells. A
// number or date with two readings is an error, never a guess. Errors name the file, the
// line and the cause.
//
// [ConvertYAML] reads the values of a YAML file. [SuggestName] and [JoinErrorLines] format error messages.
package textfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

const (
	maxPieceBytes = 64 << 10  // of a line that are decoded at once
	windowBytes   = 256 << 10 // from which the encoding is judged
	maxNotes      = 20
	byteOrderMark = "\ufeff"
)

// Reader yields UTF-8 with "\n" line ends and no byte order marks. Its input is UTF-8,
// UTF-16 or in a code page, and may be compressed with gzip. It holds no long line whole.
type Reader struct {
	// Notes say what was assumed or skipped so far, for the user.
	Notes []string

	name    string
	in      io.Reader
	inErr   error // what follows unread
	buffer  []byte
	unread  []byte // the part of buffer that is not yet decoded
	pending bytes.Buffer
	line    int
	inLine  bool // the last piece did not end its line
	err     error

	refusesGuess     bool              // the user has no way to name an encoding
	namedPage        encoding.Encoding // nil detects
	pageName         string
	encoding         string // empty while all was ASCII
	sawUTF8, saw1252 bool   // beyond ASCII
	guessedLine      int
}

// NewReader detects the form of in, and refuses what is unlike UTF-8, UTF-16 and Windows-1252. name is used in messages.
func NewReader(name string, in io.Reader) *Reader {
	r := NewReaderIn(name, in, "")
	r.refusesGuess = true
	return r
}

// NewReaderIn reads in the named encoding, unless the text shows itself to be UTF-8 or UTF-16. Without an
// encoding it reads other bytes as Windows-1252, and the caller must ask [Reader.GuessedLine].
func NewReaderIn(name string, in io.Reader, encoding string) *Reader {
	r := &Reader{name: name, pageName: encoding, buffer: make([]byte, windowBytes)}
	var err error
	if r.namedPage, err = findEncoding(encoding); err == nil {
		r.in, err = r.unpackText(in)
	}
	if err != nil {
		r.err = fmt.Errorf("%s: %w", name, err)
	}
	return r
}

// GuessedLine returns the first line read so far whose meaning depends on a guess of the code page, or 0.
func (r *Reader) GuessedLine() int { return r.guessedLine }

// unpackText undoes gzip and UTF-16.
func (r *Reader) unpackText(in io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(in)
	head, err := buffered.Peek(4)
	if errors.Is(err, io.EOF) {
		return bytes.NewReader(head), nil
	} else if err != nil {
		return nil, err
	}
	switch magic := string(head); {
	case magic[:2] == "\x1f\x8b":
		unpacked, err := gzip.NewReader(buffered)
		if err != nil {
			return nil, err
		}
		return r.unpackText(unpacked)
	case magic == "PK\x03\x04", magic == "\xd0\xcf\x11\xe0":
		return nil, errors.New("is a workbook or a ZIP archive; save it as CSV, or unpack it")
	case magic == "\xff\xfe\x00\x00", magic == "\x00\x00\xfe\xff":
		return nil, errors.New("is UTF-32; save it as UTF-8")
	case magic[:2] == "\xff\xfe", head[1] == 0 && head[3] == 0:
		r.encoding = nameUTF16
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder().Reader(buffered), nil
	case magic[:2] == "\xfe\xff", head[0] == 0 && head[2] == 0:
		r.encoding = nameUTF16
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewDecoder().Reader(buffered), nil
	}
	return buffered, nil
}

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (int, error) {
	for r.pending.Len() == 0 {
		text, _ := r.readPiece()
		if r.err != nil {
			return 0, r.err
		}
		r.pending.Write(text)
		if !r.inLine {
			r.pending.WriteByte('\n')
		}
	}
	return r.pending.Read(p)
}

// readPiece returns a line without its end, or a part of a long one, or sets r.err. The text is valid until the next call.
func (r *Reader) readPiece() (text []byte, isAssumed bool) {
	if r.err != nil {
		return nil, false
	}
	beginsLine := !r.inLine
	if beginsLine {
		r.line++
	}
	size, lineEnd, err := r.measurePiece()
	if err == nil {
		text, isAssumed, err = r.decodePiece(size)
	}
	if err != nil {
		r.err = err
		if err != io.EOF {
			r.err = fmt.Errorf("%s:%d: %w", r.name, r.line, err)
		}
		return nil, false
	}
	r.unread, r.inLine = r.unread[size+lineEnd:], lineEnd == 0
	if beginsLine {
		text = bytes.TrimPrefix(text, []byte(byteOrderMark)) // joined files have one each
	}
	return text, isAssumed
}

// measurePiece returns the lengths of the next piece and of the LF, CRLF or CR after it.
func (r *Reader) measurePiece() (size, lineEnd int, err error) {
	if len(r.unread) <= maxPieceBytes {
		r.fillBuffer()
	}
	piece := r.unread[:min(len(r.unread), maxPieceBytes)]
	end := findLineEnd(piece)
	switch {
	case end >= 0 && bytes.HasPrefix(r.unread[end:], []byte("\r\n")):
		return end, 2, nil
	case end >= 0:
		return end, 1, nil
	case len(piece) < len(r.unread):
		return r.findCut(piece), 0, nil
	case len(piece) > 0 && r.inErr == io.EOF:
		return len(piece), 0, nil
	}
	return 0, 0, r.inErr
}

// findLineEnd searches in steps, because a file may have only one of the two characters.
func findLineEnd(text []byte) int {
	const step = 512
	for start := 0; start < len(text); start += step {
		part, _, hasLF := bytes.Cut(text[start:min(start+step, len(text))], []byte{'\n'})
		if at := bytes.IndexByte(part, '\r'); at >= 0 {
			return start + at
		}
		if hasLF {
			return start + len(part)
		}
	}
	return -1
}

// findCut returns where a long line can be cut between two characters, and if possible between words.
func (r *Reader) findCut(piece []byte) int {
	// No code page has these bytes within a character.
	for _, marks := range []string{`"`, " ,.\t"} {
		if at := bytes.LastIndexAny(piece, marks); at >= 0 {
			return at + 1
		}
	}
	end := len(piece)
	for end > len(piece)-utf8.UTFMax && !utf8.RuneStart(r.unread[end]) {
		end--
	}
	if r.namedPage != nil && !utf8.Valid(piece[:end]) {
		// The decoder stops with an error before a character that is not whole.
		if _, whole, err := r.namedPage.NewDecoder().Transform(make([]byte, utf8.UTFMax*len(piece)), piece, false); err != nil && whole > 0 {
			return whole
		}
		return len(piece)
	}
	return end
}

func (r *Reader) fillBuffer() {
	if r.inErr != nil {
		return
	}
	filled := copy(r.buffer, r.unread)
	for filled < len(r.buffer) && r.inErr == nil {
		var n int
		n, r.inErr = r.in.Read(r.buffer[filled:])
		filled += n
	}
	r.unread = r.buffer[:filled]
}

func (r *Reader) addNote(line int, note string) {
	if len(r.Notes) > maxNotes {
		return
	}
	if len(r.Notes) == maxNotes {
		note = "further skipped lines are not reported"
	}
	r.Notes = append(r.Notes, fmt.Sprintf("%s:%d: %s", r.name, line, note))
}
