package main

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

const policiesIntro = `# Policies

This page lists every field of every policy, with its type, its default and its meaning. A policy holds the business rules for one kind of decision.
[Change a policy](../guides/policies.md) shows how to publish one.

The defaults are those of the built-in version 0. A duration is a whole number of microseconds. Policy files and the
console also take [units](../guides/policies.md#durations-and-other-values), as in 14d.
A document replaces the whole policy, so an omitted field never keeps its previous value.

A document has the section of one policy, and these fields:

`

// What becomes of the fields that a document leaves out.
const (
	omittedIsDefault = "An omitted field gets its default."
	omittedIsZero    = "An omitted field becomes 0, false or empty, and does **not** get its default."
)

// renderPolicies writes the page of all policies, from the sections of policy.published.
func renderPolicies(src source) (map[string]string, error) {
	shapes, err := wire.Shapes(src.plan)
	if err != nil {
		return nil, err
	}
	shapes = slices.DeleteFunc(shapes, func(s wire.Shape) bool { return s.Root.Type != reflect.TypeFor[event.PolicyPublished]() })
	if len(shapes) != 1 {
		return nil, fmt.Errorf("policies.md: %d input types publish a policy, want 1", len(shapes))
	}
	c, err := readComments(src.root, shapes)
	if err != nil {
		return nil, err
	}
	text, err := formatPolicies(shapes[0].Root, c)
	if err != nil {
		return nil, fmt.Errorf("policies.md: %w", err)
	}
	return map[string]string{"policies.md": text}, nil
}

// policiesPage collects the text of the page, and all faults, so that one run names every missing comment.
type policiesPage struct {
	text     strings.Builder
	comments comments
	faults   []error
}

func formatPolicies(document *wire.Field, c comments) (string, error) {
	p := &policiesPage{comments: c}
	p.text.WriteString(policiesIntro)
	p.writeTable(dropObjects(document), reflect.Value{})
	var links []string
	for _, section := range listObjects(document) {
		links = append(links, formatSectionLink(formatCodeWords(section.Name), section.Name))
	}
	fmt.Fprintf(&p.text, "\nThe policies are %s.\n", strings.Join(links, ", "))
	for _, section := range listObjects(document) {
		p.writePolicy(section)
	}
	return p.text.String(), errors.Join(p.faults...)
}

// listObjects returns the members of a field that have members of their own.
func listObjects(f *wire.Field) []*wire.Field {
	return slices.DeleteFunc(slices.Clone(f.Members), func(m *wire.Field) bool { return !isObject(m) })
}

// isObject is false for the verified author, which no document sets.
func isObject(f *wire.Field) bool { return len(f.Members) > 0 && f.Name != event.FieldVerifiedAuthor }

// dropObjects returns a field that has only those members of f that have no members of their own.
func dropObjects(f *wire.Field) *wire.Field {
	return &wire.Field{Members: slices.DeleteFunc(slices.Clone(f.Members), func(m *wire.Field) bool { return len(m.Members) > 0 })}
}

// writePolicy writes a table of a policy's simple fields, and a heading for each of its objects.
func (p *policiesPage) writePolicy(section *wire.Field) {
	builtIn := policy.Default(section.Name)
	if section.Name == policy.NameActions { // an upgrade changes this one too
		builtIn = policy.NewClusterDefault(section.Name)
	}
	if builtIn == nil {
		p.faults = append(p.faults, fmt.Errorf("the policy %s has no built-in version", section.Name))
		return
	}
	defaults := reflect.ValueOf(builtIn).Elem().FieldByName(section.GoName).Elem()
	intro := strings.Replace(p.findComment(defaults.Type(), ""), defaults.Type().Name(), "This policy", 1)
	fmt.Fprintf(&p.text, "\n## %s\n\n%s.\n\n%s\n", section.Name, intro, describeOmission(section))
	simple := dropObjects(section)
	if len(simple.Members) > 0 {
		p.text.WriteString("\n")
		p.writeTable(simple, defaults)
	}
	for _, object := range listObjects(section) {
		fmt.Fprintf(&p.text, "\n### %s.%s\n\n%s.\n\n", section.Name, object.Name, p.findComment(object.Owner, object.GoName))
		p.writeObject(object, defaults.FieldByName(object.GoName))
	}
}

// describeOmission asks the decoder's own hook whether a section is read over its defaults.
func describeOmission(section *wire.Field) string {
	var document event.PolicyPublished
	document.PresetSections(func(name string) bool { return name == section.Name })
	if reflect.ValueOf(document).FieldByName(section.GoName).IsNil() {
		return omittedIsZero
	}
	return omittedIsDefault
}

// writeObject writes the fields of an object or of a list's entries, and what the built-in policy has there.
func (p *policiesPage) writeObject(object *wire.Field, value reflect.Value) {
	if value.Kind() != reflect.Slice {
		if value.Kind() == reflect.Pointer && value.IsNil() {
			p.text.WriteString("By default this object is absent.\n\n")
		}
		p.writeTable(object, reflect.Indirect(value))
		return
	}
	p.text.WriteString("This is a list, and each entry has these fields:\n\n")
	p.writeTable(object, reflect.Value{})
	if value.Len() == 0 {
		p.text.WriteString("\nBy default the list is empty.\n")
		return
	}
	p.text.WriteString("\nBy default it has these entries:\n\n")
	for i := range value.Len() {
		fmt.Fprintf(&p.text, "- `%s`\n", formatValue(object, value.Index(i)))
	}
}

// writeTable writes a row for each field within an object. Without a value, it has no column of defaults.
func (p *policiesPage) writeTable(object *wire.Field, defaults reflect.Value) {
	if defaults.IsValid() {
		p.text.WriteString(formatTableHead("Field", "Type", "Default", "Meaning"))
	} else {
		p.text.WriteString(formatTableHead("Field", "Type", "Meaning"))
	}
	walkFields([]*wire.Field{object}, "", func(f *wire.Field, name string) bool {
		cells := []string{formatCodeWords(name), describeType(f)}
		if defaults.IsValid() {
			cells = append(cells, describeDefault(f, findValue(object, defaults, name)))
		}
		cells = append(cells, p.findComment(f.Owner, f.GoName))
		p.text.WriteString(formatTableRow(cells...))
		return true
	})
}

// findComment returns the comment of a field, or of the struct itself, without its last full stop.
func (p *policiesPage) findComment(owner reflect.Type, field string) string {
	text := strings.TrimSuffix(p.comments[contract.CommentKey(owner, field)], ".")
	if text == "" {
		p.faults = append(p.faults, fmt.Errorf("%s has no comment", strings.TrimSuffix(owner.String()+"."+field, ".")))
	}
	return text
}
