package main

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/wire"
)

// fieldRegion matches the generated part of a hand-written topic page. Its first group lists event types.
var fieldRegion = regexp.MustCompile(`(?s)<!-- generated fields: ([^>]*) -->\n(.*?)<!-- end -->`)

func formatRegion(types, text string) string {
	return "<!-- generated fields: " + types + " -->\n" + text + "<!-- end -->"
}

// minSharedFields is the size from which a repeated object is described only once on a page.
const minSharedFields = 3

// topicPage fills the regions of one page.
type topicPage struct {
	comments comments
	events   map[string]*eventType
	// described maps the table rows of an event or object to the link that leads to them.
	described map[string]string
	heading   string // of the current region's section
	faults    []error
}

func (p *topicPage) fillRegions(page string) string {
	var filled strings.Builder
	end := 0
	for _, m := range fieldRegion.FindAllStringSubmatchIndex(page, -1) {
		before, types, old := page[end:m[0]], page[m[2]:m[3]], page[m[4]:m[5]]
		if sections := splitSections(before); len(sections) > 0 {
			p.heading = sections[len(sections)-1].heading
		}
		if strings.Contains(old, "<!-- generated fields:") { // filling this region would delete hand-written text
			p.faults = append(p.faults, fmt.Errorf("the region of %s has no <!-- end -->", types))
		}
		filled.WriteString(before + formatRegion(types, p.formatEvents(strings.Fields(types))))
		end = m[1]
	}
	if strings.Contains(page[end:], "<!-- generated fields:") {
		p.faults = append(p.faults, errors.New("the last region has no <!-- end -->"))
	}
	return filled.String() + page[end:]
}

// formatEvents describes event types. Types that have the same Go struct share one table.
func (p *topicPage) formatEvents(names []string) (text string) {
	var groups [][]*eventType
	for _, name := range names {
		e := p.events[name]
		if e == nil {
			p.faults = append(p.faults, fmt.Errorf("a region lists the unknown event type %s", name))
			continue
		}
		i := slices.IndexFunc(groups, func(group []*eventType) bool {
			return e.root != nil && group[0].root != nil && e.root.Type == group[0].root.Type
		})
		if i < 0 {
			groups = append(groups, []*eventType{e})
		} else {
			groups[i] = append(groups[i], e)
		}
	}
	for _, group := range groups {
		text += "\n" + p.formatGroup(group)
	}
	return text + "\n"
}

func (p *topicPage) formatGroup(group []*eventType) string {
	e := group[0]
	if e.root == nil {
		return formatSchemaLinks(group)
	}
	comment := p.comments[contract.CommentKey(e.root.Type, "")]
	if comment == "" {
		p.faults = append(p.faults, fmt.Errorf("%s has no description: add a comment to %s", e.name, e.root.Type))
	}
	text := describeEvent(comment) + " " + formatSchemaLinks(group) + "\n"
	rows, link := p.listGroupRows(group), formatSectionLink(formatCodeWords(e.name), p.heading)
	if first := p.findEarlier(rows, "", link); first != "" {
		return text + "The fields are those of " + first + ".\n"
	}
	if e.input {
		text += formatTableHead("Field", "Type", "Required", privacyTitle, "Meaning")
	} else {
		text += formatTableHead("Field", "Type", "Meaning")
	}
	for len(rows) > 0 {
		row, members := rows[0], listMembers(rows)
		rows = rows[1:]
		if first := p.findEarlier(members, row.name, formatCodeWords(row.name)+" in "+link); first != "" {
			row.meaning = strings.TrimSuffix(row.meaning, ".") + ". Same fields as " + first
			rows = rows[len(members):]
		}
		if e.input {
			text += formatTableRow(formatCodeWords(row.name), row.kind, row.required, row.privacy, row.meaning)
		} else {
			text += formatTableRow(formatCodeWords(row.name), row.kind, row.meaning)
		}
	}
	return text
}

// findEarlier returns the link to the same rows earlier on the page. If there are none, it remembers link for them.
func (p *topicPage) findEarlier(rows []fieldRow, parent, link string) string {
	if len(rows) < minSharedFields {
		return ""
	}
	var key string
	for _, row := range rows {
		row.name = strings.TrimLeft(strings.TrimPrefix(row.name, parent), "[].")
		key += fmt.Sprintln(row)
	}
	first := p.described[key]
	if first == "" {
		p.described[key] = link
	}
	return first
}

// fieldRow is one row of a field table. The name of a nested field includes those of its parents.
type fieldRow struct{ name, kind, required, privacy, meaning string }

// listMembers returns the rows that are nested in the first row.
func listMembers(rows []fieldRow) []fieldRow {
	isMember := func(row fieldRow) bool {
		return strings.HasPrefix(row.name, rows[0].name+".") || strings.HasPrefix(row.name, rows[0].name+"[].")
	}
	end := 1
	for end < len(rows) && isMember(rows[end]) {
		end++
	}
	return rows[1:end]
}

// listGroupRows returns the rows of types that share a struct. Such types differ only in their required fields.
func (p *topicPage) listGroupRows(group []*eventType) []fieldRow {
	var rows []fieldRow
	requiredBy := map[string][]string{}
	for _, e := range group {
		rows = p.listRows(e)
		for _, row := range rows {
			if row.required != "" {
				requiredBy[row.name] = append(requiredBy[row.name], e.name)
			}
		}
	}
	for i, row := range rows {
		if types := requiredBy[row.name]; len(types) > 0 && len(types) < len(group) {
			rows[i].required = "in " + formatCodeWords(types...)
		}
	}
	return rows
}

func (p *topicPage) listRows(e *eventType) (rows []fieldRow) {
	walkFields([]*wire.Field{e.root}, "", func(f *wire.Field, name string) bool {
		row := fieldRow{name: name, meaning: p.comments[contract.CommentKey(f.Owner, f.GoName)]}
		if row.meaning == "" {
			p.faults = append(p.faults,
				fmt.Errorf("%s: field %s has no description: add a comment to %s.%s", e.name, name, f.Owner, f.GoName))
		}
		if e.input {
			row.kind, row.required, row.privacy = describeType(f), describeRequirement(f), fmt.Sprint(f.Class)
		} else {
			row.kind = describeOutputType(f)
		}
		rows = append(rows, row)
		return !e.publishesPolicy()
	})
	return rows
}

func formatSchemaLinks(group []*eventType) string {
	var links []string
	for _, e := range group {
		direction := "out"
		if e.input {
			direction = "in"
		}
		links = append(links, fmt.Sprintf("[`%s`](../../%s/%s/%s.json)", e.name, schemaFolder, direction, e.name))
	}
	return "Schema: " + strings.Join(links, ", ") + ".\n"
}
