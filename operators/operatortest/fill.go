package operatortest

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/state"
)

// fillValue sets the fields of a new value from key=value pairs and items. Items
// belong to the list of structs that has all their fields; without items, pairs
// that are no field of the whole are the list's one item.
func fillValue(newValue func() state.Visitable, given fields, items []fields, now state.Time) (state.Visitable, error) {
	v := newValue()
	plain := &filler{now: now, given: maps.Clone(given)}
	v.Visit(plain)
	if plain.err != nil {
		return nil, plain.err
	}
	if len(plain.given) == 0 && len(items) == 0 {
		return v, nil
	}
	if len(items) == 0 {
		items = []fields{plain.given}
	} else if len(plain.given) > 0 {
		return nil, fmt.Errorf("unknown field %s", plain.given.joinNames())
	}
	for _, list := range plain.lists {
		v := newValue()
		f := &filler{now: now, given: maps.Clone(given), list: list}
		for name := range plain.given {
			delete(f.given, name)
		}
		for _, item := range items {
			f.items = append(f.items, maps.Clone(item))
		}
		v.Visit(f)
		if f.err != nil {
			return nil, f.err
		}
		if !slices.ContainsFunc(f.items, func(unused fields) bool { return len(unused) > 0 }) {
			return v, nil
		}
	}
	return nil, fmt.Errorf("unknown field %s", items[0].joinNames())
}

// fields are key=value pairs that were not used yet.
type fields map[string][]string

func (f fields) takeValues(name string) ([]string, bool) {
	v, ok := f[name]
	delete(f, name)
	return v, ok
}

// takePrefixed takes what is named with a prefix, without it.
func (f fields) takePrefixed(prefix string) fields {
	some := fields{}
	for name, value := range f {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			some[rest] = value
			delete(f, name)
		}
	}
	return some
}

func (f fields) joinNames() string { return strings.Join(slices.Sorted(maps.Keys(f)), ", ") }

func fieldsOf(args []datadriven.CmdArg) fields {
	f := fields{}
	for _, a := range args {
		f[a.Key] = a.Vals
	}
	return f
}

// itemsOf reads the lines under a directive, one item a line.
func itemsOf(input string) ([]fields, error) {
	var items []fields
	for line := range strings.FieldsFuncSeq(strings.TrimSpace(input), func(r rune) bool { return r == '\n' }) {
		_, args, err := datadriven.ParseLine("item " + line)
		if err != nil {
			return nil, err
		}
		items = append(items, fieldsOf(args))
	}
	return items, nil
}

// filler is a decoding visitor over key=value pairs.
type filler struct {
	now   state.Time
	given fields
	list  string   // the list that items are for
	items []fields // its items

	lists []string // every list of structs that was met without a value
	path  string   // prefix of the current fields
	outer []string // the prefixes around it
	item  int      // of the current list, -1 outside
	in    []fields // items of the current list
	words []string // values of the current list of strings
	depth int      // of open lists
	err   error
}

func (f *filler) currentFields() fields {
	if f.in != nil && f.item >= 0 { // a list of strings has no items
		return f.in[f.item]
	}
	return f.given
}

func (f *filler) takeText(name string) (string, bool) {
	if name == "" && len(f.words) > 0 {
		w := f.words[0]
		f.words = f.words[1:]
		return w, true
	}
	v, ok := f.currentFields().takeValues(f.path + name)
	return strings.Join(v, ","), ok
}

func (f *filler) parseField(name string, set func(text string) error) {
	text, ok := f.takeText(name)
	if !ok || f.err != nil {
		return
	}
	if err := set(text); err != nil {
		f.err = fmt.Errorf("field %s: %w", f.path+name, err)
	}
}

func (f *filler) Level() uint8 { return 255 }

func (f *filler) Int(name string, p *int64) {
	f.parseField(name, func(s string) (err error) { *p, err = strconv.ParseInt(s, 10, 64); return err })
}

func (f *filler) Uint(name string, p *uint64) {
	f.parseField(name, func(s string) (err error) { *p, err = strconv.ParseUint(s, 10, 64); return err })
}

// Bool implements [state.Visitor]. A name without a value is true.
func (f *filler) Bool(name string, p *bool) {
	f.parseField(name, func(s string) (err error) {
		if *p = s == ""; !*p {
			*p, err = strconv.ParseBool(s)
		}
		return err
	})
}

func (f *filler) String(name string, p *string) {
	f.parseField(name, func(s string) error { *p = s; return nil })
}

func (f *filler) Bytes(name string, p *[]byte) {
	f.parseField(name, func(s string) error { *p = []byte(s); return nil })
}

func (f *filler) Time(name string, p *state.Time) {
	f.parseField(name, func(s string) (err error) { *p, err = parseTime(s, f.now); return err })
}

func (f *filler) Decimal(name string, p *state.Decimal) {
	f.parseField(name, func(s string) (err error) { *p, err = parseDecimal(s); return err })
}

func (f *filler) Nested(name string, _ state.Visitable, _ *[]byte) {
	f.parseField(name, func(string) error { return fmt.Errorf("can't be written in a story") })
}

func (f *filler) BeginStruct(name string) {
	f.outer = append(f.outer, f.path)
	if name == "" {
		f.item++
		return
	}
	f.path += name + "."
}

func (f *filler) EndStruct() {
	last := len(f.outer) - 1
	f.path, f.outer = f.outer[last], f.outer[:last]
}

// BeginOptional implements [state.Visitor]. It is there if a field of it is.
func (f *filler) BeginOptional(name string, _ bool) bool {
	for given := range f.currentFields() {
		if strings.HasPrefix(given, f.path+name+".") {
			f.BeginStruct(name)
			return true
		}
	}
	return false
}

func (f *filler) EndOptional() { f.EndStruct() }

func (f *filler) BeginList(name string, _ int) int {
	f.depth++
	from := f.currentFields()
	if words, ok := from.takeValues(f.path + name); ok {
		f.words = words
		return len(words)
	}
	if one := from.takePrefixed(f.path + name + "."); len(one) > 0 && f.in == nil {
		f.in, f.item = []fields{one}, -1
		return 1
	}
	f.lists = append(f.lists, f.path+name)
	if f.list != f.path+name || f.in != nil {
		return 0
	}
	f.in, f.item = f.items, -1
	return len(f.items)
}

func (f *filler) EndList() {
	f.words = nil
	if f.depth--; f.depth == 0 {
		f.in = nil
	}
}

// parseTime reads an RFC 3339 time, one relative to now, or (without a sign) a
// span of time.
func parseTime(s string, now state.Time) (state.Time, error) {
	if s == "now" {
		return now, nil
	}
	if s != "" && (s[0] == '+' || s[0] == '-') {
		d, err := parseSpan(s[1:])
		if s[0] == '-' {
			d = -d
		}
		return now + d, err
	}
	if span, err := parseSpan(s); err == nil {
		return span, nil
	}
	t, err := time.Parse(time.RFC3339Nano, s)
	return state.TimeOf(t), err
}

// parseSpan reads a Go duration, or whole days such as 2d.
func parseSpan(s string) (state.Time, error) {
	if days, ok := strings.CutSuffix(s, "d"); ok {
		n, err := strconv.ParseInt(days, 10, 32)
		return state.Time(n) * state.Day, err
	}
	d, err := time.ParseDuration(s)
	return state.Time(d.Microseconds()), err
}

// parseDecimal reads a decimal number with up to six places.
func parseDecimal(s string) (state.Decimal, error) {
	whole, places, _ := strings.Cut(strings.TrimPrefix(s, "-"), ".")
	if len(places) > 6 {
		return 0, fmt.Errorf("%q has more than six decimal places", s)
	}
	n, err := strconv.ParseInt(whole+places+strings.Repeat("0", 6-len(places)), 10, 64)
	if strings.HasPrefix(s, "-") {
		n = -n
	}
	return state.Decimal(n), err
}
