package main

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
)

// restoreBackticks lets a raw string, which cannot hold a backtick, have a tilde instead.
func restoreBackticks(text string) string { return strings.ReplaceAll(text, "~", "`") }

// formatTableHead returns the two lines that begin a table.
func formatTableHead(titles ...string) string {
	return formatTableRow(titles...) + strings.Repeat("|---", len(titles)) + "|\n"
}

// formatTableRow returns a line of a table. It drops the last full stop of each cell, and escapes its bars.
func formatTableRow(cells ...string) string {
	row := "|"
	for _, cell := range cells {
		if cell != "" {
			row += " " + strings.ReplaceAll(strings.TrimSuffix(cell, "."), "|", `\|`)
		}
		row += " |"
	}
	return row + "\n"
}

// formatCodeWords puts each word that is not empty in code font, and commas between them.
func formatCodeWords(words ...string) string {
	var quoted []string
	for _, word := range words {
		if word != "" {
			quoted = append(quoted, "`"+word+"`")
		}
	}
	return strings.Join(quoted, ", ")
}

func capitaliseSentence(text string) string {
	if text == "" || text[0] > unicode.MaxASCII {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// pageSection is a heading of any level, and what follows it up to the next.
type pageSection struct{ heading, body string }

func splitSections(page string) (sections []pageSection) {
	fenced := false
	for line := range strings.Lines(page) {
		if strings.HasPrefix(strings.TrimSpace(line), "```") {
			fenced = !fenced
		}
		if !fenced && strings.HasPrefix(line, "#") {
			sections = append(sections, pageSection{heading: strings.TrimSpace(strings.TrimLeft(line, "#"))})
		} else if len(sections) > 0 {
			sections[len(sections)-1].body += line
		}
	}
	return sections
}

// notInAnchor matches what GitHub leaves out when it makes an anchor of a heading.
var notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)

func formatAnchor(heading string) string {
	return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}

// formatSectionLink returns a link to a heading of the same page.
func formatSectionLink(text, heading string) string {
	return fmt.Sprintf("[%s](#%s)", text, formatAnchor(heading))
}
