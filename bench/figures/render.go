package main

import (
	_ "embed"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template"
	"unicode/utf8"
)

// sectionsText defines one template for each marked section of the pages.
//
//go:embed sections.tmpl
var sectionsText string

// A section lies between two markers. If the first marker ends its line, the section consists of whole paragraphs.
// Otherwise it is a part of a sentence.
const (
	beginMarker = "<!-- figures: "
	endMarker   = "<!-- end -->"
)

var markedSection = regexp.MustCompile(`(?s)(` + beginMarker + `([\w-]+) -->)(.*?)` + endMarker)

const pageWidth = 120

// renderPages is the stage "render". It changes no page unless it can render all. After a smoke run, it only prints.
func renderPages(w io.Writer, root string, results store) error {
	all, err := results.loadAll(plan)
	if err != nil {
		return err
	}
	var compared []pairs
	for _, c := range comparisons {
		p, err := all.readPairs(c)
		if err != nil {
			return err
		}
		compared = append(compared, p)
	}
	sections, err := renderSections(all, compared)
	if err != nil {
		return err
	}
	texts, err := fillPages(root, sections)
	if err != nil {
		return err
	}
	if results.isSmoke {
		for _, match := range markedSection.FindAllString(strings.Join(texts, ""), -1) {
			fmt.Fprintln(w, match)
		}
		fmt.Fprintln(w, "These figures of a smoke run mean nothing. No page has changed.")
		return nil
	}
	for i, page := range pages {
		if err := os.WriteFile(filepath.Join(root, page), []byte(texts[i]), 0o644); err != nil {
			return err
		}
		fmt.Fprintln(w, "wrote", page)
	}
	printVerdicts(w, compared)
	return nil
}

// renderSections returns the text of each section by name.
func renderSections(all resultSet, compared []pairs) (map[string]string, error) {
	templates, err := template.New("").Funcs(listFunctions(all, compared)).Parse(sectionsText)
	if err != nil {
		return nil, err
	}
	sections := map[string]string{}
	for _, t := range templates.Templates() {
		if t.Name() == "" {
			continue // the text around the definitions
		}
		var text strings.Builder
		if err := t.Execute(&text, nil); err != nil {
			return nil, err
		}
		sections[t.Name()] = strings.TrimSpace(text.String())
	}
	return sections, nil
}

// listFunctions returns the functions that sections.tmpl describes.
func listFunctions(all resultSet, compared []pairs) template.FuncMap {
	host := all[plan[0].name].Origin.Machine
	quantiles := func(name, side, p50, p99 string) (string, error) {
		low, err := all.readSeries(name, side, p50)
		if err != nil {
			return "", err
		}
		high, err := all.readSeries(name, side, p99)
		if err != nil {
			return "", err
		}
		return formatMillis(low.median()) + " / " + formatTime(high), nil
	}
	return template.FuncMap{
		"runs":   func(name, path string) (series, error) { return all.readSeries(name, current, path) },
		"runsOf": all.readSeries,
		"latency": func(name, path string) (string, error) {
			return quantiles(name, current, path+".p50", path+".p99")
		},
		"peerLatency": func(name, side string) (string, error) { return quantiles(name, side, "p50_ms", "p99_ms") },
		"command":     func(name string) string { return formatCommand(all[name].Commands[0]) },
		"ratioRows": func() (rows []string) {
			for _, p := range compared {
				rows = append(rows, p.formatRow())
			}
			return rows
		},
		"cpus":     host.describeCPUs,
		"cpuModel": func() string { return host.CPU },

		"median":    series.median,
		"max":       func(s ...series) series { return series{slices.Max(slices.Concat(s...))} },
		"ms":        formatTime,
		"msRange":   func(s series) string { return formatTime(s) + " " + formatRange(s, formatMillis) },
		"seconds":   formatSeconds,
		"rate":      formatRate,
		"rateRange": func(s series) string { return formatRate(s) + " " + formatRange(s, formatCount) },
		"percent":   formatPercent,
	}
}

// formatCommand returns a benchmark's command as a reader would type it.
func formatCommand(c command) string {
	_, args, _ := strings.Cut(strings.TrimSuffix(c.Line, " -o json"), " ")
	return "`anabranch " + args + "`"
}

// fillPages returns the new text of each page. Every section must be marked exactly once.
func fillPages(root string, sections map[string]string) (texts []string, err error) {
	uses := map[string]int{}
	for _, page := range pages {
		text, err := os.ReadFile(filepath.Join(root, page))
		if err != nil {
			return nil, err
		}
		filled, err := fillPage(string(text), sections, uses)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", page, err)
		}
		texts = append(texts, filled)
	}
	for name := range sections {
		if uses[name] != 1 {
			return nil, fmt.Errorf("the pages mark the section %s %d times; want once", name, uses[name])
		}
	}
	return texts, nil
}

// fillPage replaces the marked sections of a page, and counts them in uses.
func fillPage(page string, sections map[string]string, uses map[string]int) (string, error) {
	matches := markedSection.FindAllStringSubmatch(page, -1)
	if len(matches) != strings.Count(page, beginMarker) {
		return "", fmt.Errorf("a section lacks its %s", endMarker)
	}
	for _, match := range matches {
		whole, marker, name, old := match[0], match[1], match[2], match[3]
		text, isKnown := sections[name]
		if !isKnown {
			return "", fmt.Errorf("sections.tmpl has no section %s", name)
		}
		if strings.HasPrefix(old, "\n") {
			text = "\n\n" + wrapParagraphs(text) + "\n\n"
		}
		page = strings.Replace(page, whole, marker+text+endMarker, 1)
		uses[name]++
	}
	return page, nil
}

// wrapParagraphs fills the lines of prose, and leaves tables and lists as they are.
func wrapParagraphs(text string) string {
	paragraphs := strings.Split(text, "\n\n")
	for i, paragraph := range paragraphs {
		if strings.HasPrefix(paragraph, "|") || strings.HasPrefix(paragraph, "- ") {
			continue
		}
		var lines []string
		for word := range strings.FieldsSeq(paragraph) {
			last := len(lines) - 1
			if last < 0 || utf8.RuneCountInString(lines[last]+" "+word) > pageWidth {
				lines = append(lines, word)
			} else {
				lines[last] += " " + word
			}
		}
		paragraphs[i] = strings.Join(lines, "\n")
	}
	return strings.Join(paragraphs, "\n\n")
}
