package importfile

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/internal/lib/textfile"
)

// shortForm writes the mapping that the flags stand for: each column that has the name of a field fills it.
type shortForm struct {
	config *Config
	kind   string
	names  []string // of the columns, as renamed
	survey *survey

	groups, rules []any
}

func (s *shortForm) writeMapping() (object, error) {
	conditions := s.listConditions()
	if len(conditions) == 0 && s.survey.rows > 0 {
		if findName(s.names, "type") >= 0 {
			return nil, errNoEventType
		}
		return nil, errors.New(`has no column "type"; specify the file's contents with a flag such as --stock`)
	}
	for _, eventType := range slices.Sorted(maps.Keys(conditions)) {
		if err := s.addType(eventType, conditions[eventType]); err != nil {
			return nil, err
		}
	}
	spec := object{"rules": s.rules}
	if s.groups != nil {
		spec["group"] = s.groups
	}
	return spec, nil
}

var errNoEventType = errors.New("type is not an event type such as order.placed; if the column means something else, " +
	"rename it with --column")

func exists(want bool) object { return object{"exists": want} }

// listConditions returns the event types that the file has, each with the conditions of which its rows meet one.
func (s *shortForm) listConditions() map[string][]object {
	conditions := map[string][]object{}
	untyped, rows := object{}, s.survey.rows
	if at := findName(s.names, "type"); at >= 0 {
		for eventType, spellings := range s.survey.types {
			conditions[eventType] = []object{{s.path("$", at): spellings}}
		}
		untyped[s.path("$", at)] = exists(false)
		rows -= s.survey.columns[at].filled
	}
	usual, receipt := cmp.Or(s.config.Defaults["type"], typeOfKind[s.kind]), findName(s.names, "receipt")
	switch {
	case rows == 0 || usual == "":
	case s.kind != History || s.config.Defaults["type"] != "" || receipt < 0:
		conditions[usual] = append(conditions[usual], untyped)
	case findName(s.names, "order") < 0 || s.survey.columns[receipt].filled == s.survey.rows:
		conditions[typeSale] = append(conditions[typeSale], untyped)
	default:
		conditions[typeSale] = append(conditions[typeSale], joinObjects(untyped, object{s.path("$", receipt): exists(true)}))
		conditions[typeOrder] = append(conditions[typeOrder], joinObjects(untyped, object{s.path("$", receipt): exists(false)}))
	}
	return conditions
}

// cloneSpec copies a part of a mapping, so that two rules don't share what --set changes.
func cloneSpec(spec any) any {
	switch spec := spec.(type) {
	case object:
		clone := object{}
		for key, value := range spec {
			clone[key] = cloneSpec(value)
		}
		return clone
	case []any:
		var clone []any
		for _, item := range spec {
			clone = append(clone, cloneSpec(item))
		}
		return clone
	}
	return spec
}

func joinObjects(a, b object) object {
	both := maps.Clone(a)
	maps.Copy(both, b)
	return both
}

// addCondition lets a rule or group take the rows that meet one of the conditions, and the further tests.
func addCondition(to object, conditions []object, further object) object {
	var choices []any
	for _, one := range conditions {
		if len(one)+len(further) > 0 {
			choices = append(choices, joinObjects(one, further))
		}
	}
	if choices != nil {
		to["when"] = choices
	}
	return to
}

var plainName = regexp.MustCompile(`^[\pL\pN_-]+$`)

func (s *shortForm) path(root string, column int) string {
	name := numberRepeats(s.names)[column]
	if plainName.MatchString(name) {
		return root + "." + name
	}
	return fmt.Sprintf(`%s["%s"]`, root, name)
}

// typeColumns has the columns of one event type.
type typeColumns struct {
	fields, line object // as a rule writes them
	times        []int
	ofLine       []int // those of which a row needs one to be a line
}

func (s *shortForm) addType(eventType string, conditions []object) error {
	c, err := s.findColumns(eventType)
	if err != nil {
		return err
	}
	when, err := s.joinTime(eventType, c.times)
	if err != nil {
		return err
	}
	if when != nil {
		c.fields["time"] = when
	}
	if steps[eventType].phase == phaseTrade {
		s.addGroup(eventType, conditions, c.fields)
	}
	lines := object{"each": "$rows", "fields": c.line}
	isAlwaysFilled := func(column int) bool { return s.survey.columns[column].filled == s.survey.rows }
	if len(c.ofLine) > 0 && !slices.ContainsFunc(c.ofLine, isAlwaysFilled) {
		// A row may hold only the event's own fields. A shipment or cancellation of only such rows means the whole order.
		none, some := object{}, []any{}
		for _, column := range c.ofLine {
			none[s.path("$", column)] = exists(false)
			some = append(some, object{s.path("$item", column): exists(true)})
		}
		s.rules = append(s.rules, addCondition(object{"type": eventType, "fields": cloneSpec(c.fields)}, conditions, none))
		lines["where"] = some
	}
	if len(c.ofLine) > 0 {
		c.fields["lines"] = lines
	}
	s.rules = append(s.rules, addCondition(object{"type": eventType, "fields": c.fields}, conditions, nil))
	return nil
}

func (s *shortForm) findColumns(eventType string) (*typeColumns, error) {
	shape := findShape(s.config.Shapes, eventType)
	if shape == nil {
		return nil, errNoEventType
	}
	c, seen := &typeColumns{fields: object{}, line: object{}}, map[field]bool{}
	for i, name := range s.names {
		f, found := findField(shape, name)
		switch {
		case !found, f.isOpen && s.kind == History, seen[f] && f.name == mapping.FieldUnit:
			continue
		case f == timeField:
			c.times = append(c.times, i)
		case f.isIdentifier:
			list, _ := c.fields[f.within].([]any)
			c.fields[f.within] = append(list, mapIdentifier(f.name, s.path("$", i)))
		case seen[f] && (f.isOption || isNaming(f.name)): // the first counts
			continue
		case seen[f]:
			return nil, fmt.Errorf("has two columns for %q", f.name)
		case f.isOption:
			list, _ := c.fields[f.within].([]any)
			c.fields[f.within] = append(list, object{"name": escapeConstant(f.name), "value": s.path("$", i)})
		case f.within == "lines":
			s.addLineColumn(c, f, i)
		case f.within == "":
			c.fields[f.name] = s.path("$", i)
		default:
			inner, _ := c.fields[f.within].(object)
			c.fields[f.within] = joinObjects(object{f.name: s.path("$", i)}, inner)
		}
		seen[f] = true
	}
	if len(c.fields)+len(c.ofLine) == 0 {
		return nil, fmt.Errorf("no column is a field of %s; put field names in the first row, "+
			"or map the headers with --column", eventType)
	}
	return c, nil
}

func (s *shortForm) addLineColumn(c *typeColumns, f field, column int) {
	c.line[f.name] = s.path("$item", column)
	switch isSet := findName(slices.Collect(maps.Keys(s.config.Defaults)), f.name) >= 0; {
	case f.isOpen && mapping.IsQuantity(f.name) && !isSet:
		c.line[f.name] = []any{c.line[f.name], json.Number("0")} // an order is open even if nothing is reserved
	case !f.isOpen && f.name != mapping.FieldUnit:
		c.ofLine = append(c.ofLine, column)
	}
}

func mapIdentifier(typ, path string) object {
	if typ != "" {
		return object{"type": typ, "value": path}
	}
	return object{"type": object{"from": path, "extract": "^([^:]*):"}, "value": object{"from": path, "extract": "^(?:[^:]*:)?(.*)"}}
}

// joinTime returns the value of an event's time: one column, or a date with its time of day and perhaps its zone.
func (s *shortForm) joinTime(eventType string, columns []int) (any, error) {
	defaults := slices.Collect(maps.Keys(s.config.Defaults))
	switch {
	case len(columns) == 1:
		return s.path("$", columns[0]), nil
	case len(columns) > 1:
	case s.config.chooseTime(eventType) != 0, findName(defaults, "time") >= 0, findName(defaults, "date") >= 0:
		return nil, nil
	case eventType == TypeCount:
		return nil, errCountTime
	default:
		return nil, errors.New(`has no column "time"; map a column with --column HEADER=time`)
	}
	clock := slices.IndexFunc(columns, func(i int) bool {
		_, _, err := textfile.ParseTime(strings.TrimSpace("20000101 "+s.survey.columns[i].first), "", time.UTC)
		return err == nil
	})
	if clock < 0 || len(columns) > 2 {
		return nil, errors.New(`has two columns for "time" that are not a date and a time of day; ` +
			`ignore one with --column HEADER=-`)
	}
	parts := []string{s.path("$", columns[1-clock]), s.path("$", columns[clock])}
	if zone := findName(s.names, "time zone"); zone >= 0 {
		parts = append(parts, s.path("$", zone))
	}
	var choices []any
	for ; len(parts) > 1; parts = parts[:len(parts)-1] {
		choices = append(choices, "{"+strings.Join(parts, "} {")+"}")
	}
	return append(choices, parts[0]), nil
}

// addGroup says which rows are one event.
func (s *shortForm) addGroup(eventType string, conditions []object, fields object) {
	list := func(names ...string) (values []any) {
		for _, name := range names {
			if fields[name] != nil {
				values = append(values, fields[name])
			} else if value := s.config.Defaults[name]; value != "" {
				values = append(values, escapeConstant(value))
			}
		}
		return values
	}
	group, by, within := object{}, list("order"), []any(nil)
	switch eventType {
	case typeOrder:
	case typeSale: // tills may begin their numbers anew each day
		by, within, group["day"] = list("receipt"), list("location"), fields["time"]
	default:
		by, within = list("order", "receipt", "document"), append(list("location"), list("document", "time"))
	}
	if within != nil {
		group["within"] = within
	}
	if by != nil {
		group["by"] = by
		s.groups = append(s.groups, addCondition(group, conditions, nil))
	}
}
