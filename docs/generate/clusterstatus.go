package main

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
	"time"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/httpapi/clusterapi"
)

const clusterStatusIntro = `# Cluster status

This page lists the fields of ~GET /v1/cluster~, and their values in a healthy cluster. The queried node
collects them from all nodes, and ~anabranch cluster status~ shows them as tables.
[Monitoring](../operate/monitoring.md) explains how to monitor a cluster.
`

// statusField is read from a field's comment: its meaning, then "Healthy: …", then a list whose items
// are "`value`: meaning". Each part is optional, and the tag doc stands in for a missing meaning.
type statusField struct {
	meaning, healthy string
	values           []string
}

// statusPage has a section for each struct in the status.
type statusPage struct {
	comments comments
	sections map[reflect.Type]string // the name of the first field of that type
	queue    []reflect.Type          // whose sections are still to be written
}

func renderClusterStatus(src source) (map[string]string, error) {
	root := reflect.TypeFor[clusterapi.ClusterBody]()
	c := comments{}
	if err := c.addPackage(src.root, root.PkgPath()); err != nil {
		return nil, err
	}
	page, err := formatClusterStatus(root, c)
	return map[string]string{"cluster-status.md": page}, err
}

func formatClusterStatus(root reflect.Type, c comments) (string, error) {
	p := &statusPage{comments: c, sections: map[reflect.Type]string{root: "The cluster"}, queue: []reflect.Type{root}}
	text := restoreBackticks(clusterStatusIntro)
	for i := 0; i < len(p.queue); i++ { // the queue grows meanwhile
		section, err := p.formatSection(p.queue[i])
		if err != nil {
			return "", err
		}
		text += section
	}
	return text, nil
}

func (p *statusPage) formatSection(t reflect.Type) (string, error) {
	table := "\n## " + p.sections[t] + "\n\n" + formatTableHead("Field", "Healthy", "Meaning")
	lists := ""
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		field := parseStatusField(p.comments[contract.CommentKey(t, f.Name)])
		meaning := strings.TrimSuffix(cmp.Or(field.meaning, capitaliseSentence(f.Tag.Get("doc"))), ".")
		if meaning == "" {
			return "", fmt.Errorf("field %s of %s has neither a comment nor a tag doc", f.Name, t)
		}
		if choices := f.Tag.Get("enum"); choices != "" {
			meaning += ". One of " + formatCodeWords(strings.Split(choices, ",")...)
		}
		label := formatCodeWords(name)
		section := p.addSection(f.Type, name)
		if section != "" {
			label = formatSectionLink(label, section)
		} else if len(field.values) > 0 {
			heading := "Values of " + name
			label = formatSectionLink(label, heading)
			lists += formatStatusValues(heading, field.values)
		}
		table += formatTableRow(label, field.healthy, meaning)
	}
	return table + lists, nil
}

// addSection returns the section of a struct, or of a list of them, and "" for any other type.
func (p *statusPage) addSection(t reflect.Type, name string) string {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || t == reflect.TypeFor[time.Time]() {
		return ""
	}
	if p.sections[t] == "" {
		p.sections[t] = name
		p.queue = append(p.queue, t)
	}
	return p.sections[t]
}

func parseStatusField(comment string) statusField {
	parts := strings.Split(comment, " - `")
	meaning, healthy, _ := strings.Cut(parts[0], "Healthy: ")
	return statusField{strings.TrimSpace(meaning), healthy, parts[1:]}
}

func formatStatusValues(heading string, items []string) string {
	text := "\n### " + heading + "\n\n" + formatTableHead("Value", "Meaning")
	for _, item := range items {
		value, meaning, _ := strings.Cut(item, "`: ")
		text += formatTableRow(formatCodeWords(value), meaning)
	}
	return text
}
