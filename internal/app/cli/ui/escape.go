package ui

import (
	"bytes"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Anybody can type a search term or a name, and a terminal obeys the control characters in it.
// They are escaped in two places, so that no command has to think of them:
//
//   - Values: the cells of a table, and the arguments of Printf and Println. They are escaped before
//     they are measured or padded, and can't begin a line or a column of their own.
//   - Streams: all that a command writes to standard output or error, also a value of bytes. A stream
//     can't tell text from layout, so it lets line feeds and tabs pass.
//
// Only [ExactUnlessTerminal], [PrintHighlighted] and the progress bar go around a stream.

// isControl reports whether a character could command a terminal, break a line or reorder it: C0, DEL, C1,
// the bidirectional controls, and the separators of lines and paragraphs. Other invisible characters
// are none, because Persian, the Indic scripts and emoji are spelt with joiners and variation selectors.
func isControl(r rune) bool {
	return unicode.IsControl(r) || r >= utf8.RuneSelf && unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// replaceControls passes each control character that is not in keep, and each byte that is not UTF-8, through spell.
func replaceControls(text, keep string, spell func(char string) string) string {
	var replaced strings.Builder
	copied := 0
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRuneInString(text[i:])
		if invalid := r == utf8.RuneError && size == 1; invalid || isControl(r) && !strings.ContainsRune(keep, r) {
			replaced.WriteString(text[copied:i])
			replaced.WriteString(spell(text[i : i+size]))
			copied = i + size
		}
		i += size
	}
	if copied == 0 {
		return text
	}
	return replaced.String() + text[copied:]
}

// spellForPeople writes a character as Go does, as in \n, \x1b or \u202e.
func spellForPeople(char string) string { return strings.Trim(strconv.QuoteToASCII(char), `"`) }

// spellAsJSON writes a character so that it means the same in a string of JSON, or between YAML's double
// quotes. A byte that is not UTF-8 becomes U+FFFD, as which our decoder reads it too.
func spellAsJSON(char string) string {
	r, _ := utf8.DecodeRuneInString(char)
	return fmt.Sprintf(`\u%04x`, r)
}

func escapeText(text string) string { return replaceControls(text, "", spellForPeople) }

// QuoteText puts a text between double quotes. Unlike %q, it leaves joiners alone.
func QuoteText(text string) string { return `"` + escapeText(quoteEscaper.Replace(text)) + `"` }

var quoteEscaper = strings.NewReplacer(`"`, `\"`, `\`, `\\`)

// Lines is a value that keeps its line feeds and tabs, such as an error with a stack trace.
type Lines string

// escapeValues replaces the values that would print a control character with their escaped text. It works
// in place, because vet checks the formats only of those functions that pass their arguments on as they are.
func escapeValues(values []any) {
	for i, v := range values {
		if lines, ok := v.(Lines); ok {
			values[i] = Lines(replaceControls(string(lines), "\n\t", spellForPeople))
			continue
		}
		text := fmt.Sprint(v)
		if escaped := escapeText(text); escaped != text {
			values[i] = escaped
		}
	}
}

// escapeStream escapes all control characters but line feed and tab. JSON keeps its meaning, and so does a log of it.
func escapeStream(text []byte) []byte {
	return []byte(replaceControls(string(text), "\n\t", spellAsJSON))
}

// escapeJSON is escapeStream for a document from elsewhere. It deletes the carriage returns between its values.
func escapeJSON(doc []byte) []byte { return escapeStream(bytes.ReplaceAll(doc, []byte("\r"), nil)) }

// stream is the standard output or error of a command. It keeps no state, so it is as safe for concurrent
// use as raw is. A character that is split between two writes counts as not being UTF-8.
type stream struct{ raw io.Writer }

// Write implements io.Writer.
func (s stream) Write(text []byte) (int, error) {
	if _, err := s.raw.Write(escapeStream(text)); err != nil {
		return 0, err
	}
	return len(text), nil
}

// unwrapStream returns the writer that takes the program's own control characters.
func unwrapStream(w io.Writer) io.Writer {
	if s, ok := w.(stream); ok {
		return s.raw
	}
	return w
}

// ExactUnlessTerminal returns the writer for a format that programs read, and whose meaning JSON's escapes would
// change. A file or a pipe gets the bytes as they are. A terminal still gets them escaped.
func ExactUnlessTerminal(w io.Writer) io.Writer {
	if isTerminal(w) {
		return w
	}
	return unwrapStream(w)
}
