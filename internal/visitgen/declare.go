package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// portKind is what the fields of one type of package operators may say.
type portKind struct {
	needs, takes []string          // tags
	options      map[string]string // for each word of the tag opts, its code
	write        func(p *port) []string
}

var portKinds = map[string]portKind{
	"In": {needs: []string{"call"}, takes: []string{"name", "since", "topic", "key", "answer", "refuse", "erases"}, write: (*port).writeIn,
		options: map[string]string{"idempotent": "Idempotent: true", "any_age": "AnyAge: true", "after_backlog": "AfterBacklog: true"}},
	"Out": {needs: []string{"name"}, takes: []string{"since", "topic", "erases"}, write: (*port).writeOut,
		options: map[string]string{"conflated": "Conflated: true", "indexed": "Indexed: true"}},
	"Table": {needs: []string{"name"}, takes: []string{"rows", "lifetime", "erase"}, write: (*port).writeTable,
		options: map[string]string{"inline": "operators.Inline()", "main": "operators.Main()", "piecemeal": "operators.Piecemeal()"}},
	"Timer": {needs: []string{"name", "call"}, write: (*port).writeTimer,
		options: map[string]string{"event_clock": "operators.EventClock"}},
	"Steps": {needs: []string{"name", "call"}, takes: []string{"bound", "stepped_since", "pause", "pace", "erasing"},
		write: (*port).writeSteps, options: map[string]string{"whole_in_replay": "WholeInReplay: true"}},
	"Query":       {needs: []string{"name", "call"}, takes: []string{"route", "help", "prefix", "key"}, write: (*port).writeQuery},
	"Publication": {needs: []string{"name"}, takes: []string{"since"}, write: writeCall("Publishes")},
	"Broadcast":   {needs: []string{"name"}, write: writeCall("Reads")},
	"Watermark": {options: map[string]string{"of_input": "OfInput"}, write: func(p *port) []string {
		return []string{"operators.ReadsWatermark" + strings.Join(p.options, "") + "(d)"}
	}},
}

// companions are tags that mean nothing without another.
var companions = [][2]string{{"answer", "refuse"}, {"refuse", "answer"}, {"route", "help"}, {"help", "route"}, {"prefix", "route"}}

// port is a field of an operator that Declare sets.
type port struct {
	field   string // such as "o.Arrived"
	kind    string // its type in package operators, such as "In"
	value   string // the type argument, such as "event.Line"
	tags    map[string]string
	options []string // code
}

// isDeclared reports whether a struct is written in the short form, so that its Declare is generated.
func isDeclared(st *ast.StructType) bool {
	return slices.ContainsFunc(st.Fields.List, func(f *ast.Field) bool {
		kind, _ := splitPortType(f.Type)
		return isPart(f) || kind != "" && fieldTag(f, "name")+fieldTag(f, "call") != ""
	})
}

// isPart reports whether a field is a struct with ports or tables of its own, which belong to the same stage.
func isPart(f *ast.Field) bool { return fieldTag(f, "opts") == "part" }

// splitPortType returns "In" and "T" for operators.In[T], and nothing for a type that is not in portKinds.
func splitPortType(t ast.Expr) (kind, value string) {
	name, value, _ := strings.Cut(types.ExprString(t), "[")
	if kind, ok := strings.CutPrefix(name, "operators."); ok && portKinds[kind].write != nil {
		return kind, strings.TrimSuffix(value, "]")
	}
	return "", ""
}

// writeDeclare writes the Declare method of a struct in the short form.
func (g *generator) writeDeclare(name string) error {
	var outs, others []string // a request names the port of its answer, so outputs come first
	var faults []error
	for _, f := range g.types[name].(*ast.StructType).Fields.List {
		statements, isOut, err := g.declareField(f)
		switch {
		case err != nil:
			faults = append(faults, fmt.Errorf("%s: field %s: %w", name, nameField(f), err))
		case isOut:
			outs = append(outs, statements...)
		default:
			others = append(others, statements...)
		}
	}
	if g.methods[name+".declareMore"] {
		others = append(others, "o.declareMore(d)")
	}
	fmt.Fprintf(&g.out, "// Declare implements [operators.Operator].\nfunc (o *%s) Declare(d *operators.Declaration) {\n%s\n}\n\n",
		name, strings.Join(append(outs, others...), "\n"))
	g.writeShare(name)
	return errors.Join(faults...)
}

// writeShare writes a type with only the fields that are tagged shared, and a function that returns them.
func (g *generator) writeShare(name string) {
	var fields, values []string
	for _, f := range g.types[name].(*ast.StructType).Fields.List {
		if fieldTag(f, "shared") != "true" {
			continue
		}
		field, value := nameField(f)+" "+types.ExprString(f.Type), "o."+nameField(f)
		if isPart(f) {
			field, value = field+"Shared", types.ExprString(f.Type)+"SharedOf(&"+value+")"
		}
		fields, values = append(fields, field), append(values, value)
	}
	if len(fields) > 0 {
		fmt.Fprintf(&g.out, "// %sShared has the ports that other features connect to.\ntype %[1]sShared struct {\n%s\n}\n\n"+
			"// %[1]sSharedOf returns those ports, after Declare.\n"+
			"func %[1]sSharedOf(o *%[1]s) %[1]sShared {\nreturn %[1]sShared{\n%[3]s,\n}\n}\n\n",
			name, strings.Join(fields, "\n"), strings.Join(values, ",\n"))
	}
}

// nameField returns a field's name, which for an embedded one is that of its type.
func nameField(f *ast.Field) string {
	if len(f.Names) > 0 {
		return f.Names[0].Name
	}
	name := types.ExprString(f.Type)
	return name[strings.LastIndex(name, ".")+1:]
}

func (g *generator) declareField(f *ast.Field) (statements []string, isOut bool, err error) {
	p := &port{field: "o." + nameField(f)}
	p.kind, p.value = splitPortType(f.Type)
	switch local, _ := g.types[types.ExprString(f.Type)].(*ast.StructType); {
	case len(f.Names) > 1 && (p.kind != "" || isPart(f)):
		return nil, false, errors.New("shares its tags with another field; give each field a line")
	case isPart(f):
		return []string{p.field + ".Declare(d)"}, false, nil
	case local != nil && isDeclared(local):
		return nil, false, errors.New("has ports or tables of its own; tag it `opts:\"part\"`")
	case p.kind == "":
		return nil, false, nil
	}
	if err := p.parseTags(f); err != nil {
		return nil, false, err
	}
	if err := g.checkPort(p); err != nil {
		return nil, false, err
	}
	statements = portKinds[p.kind].write(p)
	if since := p.tags["since"]; since != "" {
		statements = append(statements, p.field+".Since = "+since)
	}
	if subject := p.tags["erases"]; subject != "" {
		statements = append(statements, p.field+".Erases = "+strconv.Quote(subject))
	}
	return statements, p.kind == "Out", nil
}

var tagPattern = regexp.MustCompile(`(\w+):"(?:[^"\\]|\\.)*"`)

// parseTags refuses tags and options that the port's kind does not have: a misspelt one must not go unnoticed.
func (p *port) parseTags(f *ast.Field) error {
	kind := portKinds[p.kind]
	known := slices.Concat(kind.needs, kind.takes)
	p.tags = map[string]string{}
	if rest := strings.TrimSpace(tagPattern.ReplaceAllString(rawTag(f), "")); rest != "" {
		return fmt.Errorf(`can't read %q; write tags as key:"value"`, rest)
	}
	for _, match := range tagPattern.FindAllStringSubmatch(rawTag(f), -1) {
		key := match[1]
		if key != "opts" && match[0] != `shared:"true"` && !slices.Contains(known, key) {
			return fmt.Errorf("unknown tag %s; %s accepts %s", key, p.kind, strings.Join(append(known, "opts"), ", "))
		}
		p.tags[key] = fieldTag(f, key)
	}
	for word := range strings.FieldsFuncSeq(p.tags["opts"], func(r rune) bool { return r == ',' }) {
		if kind.options[word] == "" {
			return fmt.Errorf("unknown option %q; %s accepts %q", word, p.kind, slices.Sorted(maps.Keys(kind.options)))
		}
		p.options = append(p.options, kind.options[word])
	}
	return nil
}

// checkPort refuses tags that are missing, or that would have no effect.
func (g *generator) checkPort(p *port) error {
	has := func(tag string) bool { return p.tags[tag] != "" }
	for _, tag := range portKinds[p.kind].needs {
		if !has(tag) {
			return fmt.Errorf("needs the tag %s", tag)
		}
	}
	for _, pair := range companions {
		if has(pair[0]) && !has(pair[1]) {
			return fmt.Errorf("the tag %s needs the tag %s", pair[0], pair[1])
		}
	}
	local, _ := g.types[p.value].(*ast.StructType)
	switch {
	case p.kind == "Query" && has("key") && (has("prefix") || !has("route")):
		return errors.New("the tag key needs the tag route, and cannot be combined with the tag prefix")
	case p.kind == "In" && (has("topic") || has("opts")) && !has("key"):
		return errors.New(`an external input needs a key, such as key:"e.SKU"`)
	case p.kind == "In" && (has("key") || !has("name")) && local != nil && !isMarkedInput(local):
		return fmt.Errorf("%s is an external input, or its port has no name tag: begin the struct with _ operators.Input `type:\"…\"`", p.value)
	case p.kind == "Out" && has("opts") && !has("topic"):
		return errors.New("an output's options need the tag topic")
	case p.kind == "Table" && !has("rows") && !has("lifetime") && !strings.Contains(p.tags["opts"], "main"):
		return errors.New("a table needs a limit: add the tag rows or lifetime")
	}
	return nil
}

func isMarkedInput(st *ast.StructType) bool {
	return len(st.Fields.List) > 0 && isInputMarker(st.Fields.List[0])
}

// assign returns the statement that sets the field to what a function of package operators returns.
func (p *port) assign(function string, args ...string) string {
	name := strconv.Quote(p.tags["name"])
	if p.tags["name"] == "" {
		name = "operators.InputType[" + p.value + "]()"
	}
	return fmt.Sprintf("%s = operators.%s(%s)", p.field, function, strings.Join(append([]string{"d", name}, args...), ", "))
}

// attach returns the statement that gives the port a Source, Sink or Lookup.
func (p *port) attach(what string, fields ...string) string {
	return fmt.Sprintf("%s.%s = &operators.%[2]s{%s}", p.field, what, strings.Join(append(fields, p.options...), ", "))
}

func writeCall(function string) func(p *port) []string {
	return func(p *port) []string { return []string{p.assign(function + "[" + p.value + "]")} }
}

func (p *port) writeIn() []string {
	statements := []string{p.assign("On", "o."+p.tags["call"])}
	if answer := p.tags["answer"]; answer != "" {
		statements[0] = p.assign("OnRequest", "o."+p.tags["call"], "o."+answer, p.tags["refuse"])
	}
	if key := p.tags["key"]; key != "" {
		statements = append(statements, p.attach("Source", fmt.Sprintf("Topic: %q", p.tags["topic"]),
			fmt.Sprintf("Key: func(v state.Visitable) string { e := v.(*%s); return %s }", p.value, key)))
	}
	return statements
}

func (p *port) writeOut() []string {
	statements := writeCall("Emits")(p)
	if topic := p.tags["topic"]; topic != "" {
		statements = append(statements, p.attach("Sink", fmt.Sprintf("Topic: %q", topic)))
	}
	return statements
}

func (p *port) writeTable() []string {
	bounds := p.options
	if rows := p.tags["rows"]; rows != "" {
		bounds = append(bounds, "operators.MaxRows("+rows+")")
	}
	if lifetime := p.tags["lifetime"]; lifetime != "" {
		bounds = append(bounds, "operators.Lifetime("+lifetime+")")
	}
	if subject := p.tags["erase"]; subject != "" {
		bounds = append(bounds, "operators.Erase("+strconv.Quote(subject)+")")
	}
	return []string{p.assign("Keeps["+p.value+"]", bounds...)}
}

func (p *port) writeTimer() []string {
	return []string{p.assign("OnTimer", append(p.options, "operators.LogClock")[0], "o."+p.tags["call"])}
}

func (p *port) writeSteps() []string {
	var fields []string
	for _, setting := range []struct{ tag, format string }{
		{"bound", "Bound: %s"},
		{"stepped_since", "Since: %s"},
		{"pause", "Pause: %s"},
		{"pace", "Pace: %s"},
		{"erasing", "IsErasing: func(id string) bool { return %s }"},
	} {
		if value := p.tags[setting.tag]; value != "" {
			fields = append(fields, fmt.Sprintf(setting.format, value))
		}
	}
	settings := "operators.Steps{" + strings.Join(append(fields, p.options...), ", ") + "}"
	return []string{p.assign("OnSteps", settings, "o."+p.tags["call"])}
}

func (p *port) writeQuery() []string {
	statements := []string{p.assign("Answers", "o."+p.tags["call"])}
	if route := p.tags["route"]; route != "" {
		fields := []string{fmt.Sprintf("Route: %q, Help: %q", route, p.tags["help"])}
		if prefix := p.tags["prefix"]; prefix != "" {
			fields = append(fields, "Prefix: "+prefix)
		}
		if key := p.tags["key"]; key != "" {
			fields = append(fields, "Key: "+key)
		}
		statements = append(statements, p.attach("Lookup", fields...))
	}
	return statements
}
