package ui

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"os"

	"github.com/jedib0t/go-pretty/v6/text"
	"golang.org/x/term"
)

// Printf prints a progress message, with the control characters of args escaped. It ignores
// write errors: a closed terminal must not stop the work.
func Printf(w io.Writer, form string, args ...any) {
	escapeValues(args)
	_, _ = fmt.Fprintf(w, form, args...) // see above
}

// PrintHighlighted prints a line like [Printf], with one word in a colour if w shows colours.
func PrintHighlighted(w io.Writer, colour text.Colors, before, word, after string) {
	word = escapeText(word)
	if len(colour) > 0 && useColours(w) {
		word = colour.Sprint(word)
	}
	_, _ = io.WriteString(unwrapStream(w), escapeText(before)+word+escapeText(after)+"\n") // as in Printf
}

// PrintCSV writes a CSV document. The format has no escapes, so a file or a pipe gets it as it is.
// A terminal gets the cells as a table would show them.
func PrintCSV(w io.Writer, doc []byte) error {
	if isTerminal(w) {
		return writeEscapedCSV(w, doc)
	}
	_, err := ExactUnlessTerminal(w).Write(doc)
	return err
}

func writeEscapedCSV(w io.Writer, doc []byte) error {
	records, err := csv.NewReader(bytes.NewReader(doc)).ReadAll()
	if err != nil {
		return err
	}
	for _, cells := range records {
		for i := range cells {
			cells[i] = escapeText(cells[i])
		}
	}
	// The CSV writer flushes in the middle of characters, which a stream does not take.
	var page Page
	page.err = csv.NewWriter(&page.text).WriteAll(records)
	return page.FlushTo(w)
}

// useColours reports whether w is a terminal and NO_COLOR is unset.
func useColours(w io.Writer) bool {
	_, disabled := os.LookupEnv("NO_COLOR")
	return !disabled && isTerminal(w)
}

func isTerminal(w io.Writer) bool {
	f, ok := unwrapStream(w).(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}
