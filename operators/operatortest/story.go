package operatortest

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Suite is the plan and the vocabulary of a set of stories.
type Suite struct {
	Plan *topology.Plan
	// Verbs are further names for events, besides their types.
	Verbs map[string]Verb
	// Print lists, per event type, the fields that are printed, the parts of
	// a struct or list being named with a dot; see [Print].
	// Without an entry all fields that are set are printed; an empty list
	// leaves the event out. "query NAME" lists the fields of an answer.
	Print map[string][]string
	// Groups is how many groups the keys are spread over, by default one.
	Groups int
	// Reserved keeps the stages that decide together in one group; see [NewReservedRig].
	Reserved bool
	// Sorted prints what came of one directive in alphabetical order: what
	// happens at several keys has no order between groups.
	Sorted bool
	// Start is the clock at the beginning, by default the first of June 2026,
	// 10:00.
	Start state.Time
	// Idles lets silent inputs count as idle; see [Rig.LetIdle].
	Idles bool
	// Budget is the most work that one event or timer may cause. A field that is 0
	// has its default: 2,000 calls, 20,000 rows and 8 MiB.
	Budget Work
}

// Work is what one event or timer causes in its group, with all messages that follow there: Calls of handlers,
// Rows that they read or write, and Bytes that they write. Its figures may differ between releases.
type Work = core.Work

// Verb is an event type under another name.
type Verb struct {
	Type string
	// Rename maps words of the story to field names.
	Rename map[string]string
	// Defaults are fields that a story may leave out.
	Defaults map[string]string
}

// defaultStart is 2026-06-01T10:00:00Z.
const defaultStart = state.Time(1_780_308_000_000_000)

// Run runs one story file; every file starts with empty state. With -rewrite it
// writes what came out into the file.
func Run(t *testing.T, path string, suite *Suite) {
	t.Helper()
	if err := suite.Plan.CheckGenerated(); err != nil {
		t.Logf("warning: %v", err) // a handwritten Visit may leave a field out on purpose
	}
	story, err := NewStory(suite)
	if err != nil {
		t.Fatal(err)
	}
	datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
		text, err := story.Tell(d)
		if err != nil {
			d.Fatalf(t, "%s: %v", d.Cmd, err)
		}
		return text
	})
}

// Story is a [Rig] driven by text directives.
type Story struct {
	*Rig
	suite *Suite
	last  map[string]string // id of the last record of each type
}

// NewStory starts a suite's plan on empty state.
func NewStory(suite *Suite) (*Story, error) {
	newRig := NewRigOf
	if suite.Reserved {
		newRig = NewReservedRig
	}
	rig, err := newRig(max(suite.Groups, 1), suite.Plan, cmp.Or(suite.Start, defaultStart))
	if err != nil {
		return nil, err
	}
	rig.idles = suite.Idles
	return &Story{Rig: rig, suite: suite, last: map[string]string{}}, nil
}

// Tell carries out one directive and returns what came of it. It is an error if a message goes over the suite's budget.
func (s *Story) Tell(d *datadriven.TestData) (string, error) {
	s.Peak = core.Peak{}
	text, err := s.runDirective(d)
	return text, cmp.Or(err, s.checkBudget())
}

func (s *Story) checkBudget() error {
	own, usual := s.suite.Budget, core.Budget
	budget := Work{Calls: cmp.Or(own.Calls, usual.Calls), Rows: cmp.Or(own.Rows, usual.Rows), Bytes: cmp.Or(own.Bytes, usual.Bytes)}
	if err := s.Peak.CheckLimit(budget); err != nil {
		return fmt.Errorf("%w: work in steps, or raise Suite.Budget", err)
	}
	return nil
}

func (s *Story) runDirective(d *datadriven.TestData) (string, error) {
	given := fieldsOf(d.CmdArgs)
	switch d.Cmd {
	case "clock", "clock-behind":
		return s.setClock(d)
	case "new-cluster":
		return "", s.MarkNewCluster()
	case "repeat":
		return s.repeatEvent(d)
	case "show":
		return s.showRows(given)
	case "list":
		return s.showItems(given)
	case "query":
		return s.runQuery(given)
	}
	return s.applyEvent(d.Cmd, given, d.Input)
}

// setClock steps the clock to a time or, for clock-behind, makes that time the present.
func (s *Story) setClock(d *datadriven.TestData) (string, error) {
	if len(d.CmdArgs) != 1 {
		return "", errors.New("want one time")
	}
	to, err := parseTime(d.CmdArgs[0].Key, s.Now())
	if err != nil {
		return "", err
	}
	if d.Cmd == "clock-behind" {
		s.SetPresent(to)
		return "", nil
	}
	if to < s.Now() {
		return "", fmt.Errorf("%s is before %s", to, s.Now())
	}
	effects, err := s.Step(to - s.Now())
	if err != nil {
		return "", err
	}
	return s.Print(effects), nil
}

func (s *Story) applyEvent(word string, given fields, input string) (string, error) {
	verb, ok := s.suite.Verbs[word]
	if !ok {
		verb = Verb{Type: word}
	}
	in := s.suite.Plan.Input(verb.Type)
	if in == nil {
		known := slices.Sorted(maps.Keys(s.suite.Verbs))
		for _, in := range s.suite.Plan.Inputs {
			known = append(known, in.Type)
		}
		return "", fmt.Errorf("neither a verb nor an event type; write one of %s, clock, clock-behind, list, query, show, repeat", strings.Join(known, ", "))
	}
	for _, values := range given {
		for i, value := range values {
			if name, ok := strings.CutPrefix(value, "last:"); ok {
				values[i] = s.last[name]
			}
		}
	}
	env, err := s.takeEnvelope(given)
	if err != nil {
		return "", err
	}
	items, err := itemsOf(input)
	if err != nil {
		return "", err
	}
	for _, f := range append(items, given) {
		verb.renameFields(f)
	}
	for name, value := range verb.Defaults {
		if _, set := given[name]; !set {
			given[name] = []string{value}
		}
	}
	e, err := fillValue(in.Port.New, given, items, s.Now())
	if err != nil {
		return "", err
	}
	effects, err := s.Rig.Tell(verb.Type, e, env)
	if err != nil {
		return "", err
	}
	return s.Print(effects), nil
}

func (v Verb) renameFields(f fields) {
	for word, name := range v.Rename {
		if value, ok := f.takeValues(word); ok {
			f[name] = value
		}
	}
}

func (s *Story) takeEnvelope(given fields) (env Envelope, err error) {
	env.Source, env.ID = takeString(given, "sender"), takeString(given, "id")
	if at, ok := given.takeValues("at"); ok {
		env.Time, err = parseTime(strings.Join(at, ","), s.Now())
	}
	return env, err
}

// Print writes effects as the suite wants them, one a line.
func (s *Story) Print(effects *Effects) string {
	if !s.suite.Sorted {
		return s.formatEffects(effects)
	}
	lines := strings.SplitAfter(s.formatEffects(effects), "\n")
	slices.Sort(lines)
	return strings.Join(lines, "")
}

func (s *Story) formatEffects(effects *Effects) string {
	var out strings.Builder
	if effects.Duplicate {
		out.WriteString("duplicate\n")
	}
	for _, r := range effects.Records {
		if d := DeadLetterOf(r); d != nil {
			fmt.Fprintf(&out, "dead letter %s at %s\n", d.Code, d.Stage)
			continue
		}
		s.last[r.Type] = r.ID
		only, chosen := s.suite.Print[r.Type]
		if chosen && len(only) == 0 {
			continue
		}
		out.WriteString(strings.TrimRight(r.Type+" "+Print(r.Payload.Value, only...), " ") + "\n")
	}
	for _, r := range effects.Replies {
		if r.Outcome == "refused" || r.Outcome == "answer" {
			out.WriteString(strings.TrimRight("reply "+r.Outcome+" "+r.Code, " ") + "\n")
		}
	}
	return out.String()
}

func (s *Story) showRows(given fields) (string, error) {
	stage, key, table := takeString(given, "stage"), takeString(given, "key"), takeString(given, "table")
	if len(given) > 0 {
		return "", fmt.Errorf("unknown field %s", given.joinNames())
	}
	var out strings.Builder
	err := s.Rows(stage, key, func(t *state.Table, row string, value state.Visitable) {
		if table == "" || t.Name == table {
			// Zero bytes end the parts of a row key.
			shown := strings.ReplaceAll(strings.TrimSuffix(row, "\x00"), "\x00", "/")
			out.WriteString(strings.Join(slices.DeleteFunc([]string{t.Name, shown, Print(value)},
				func(part string) bool { return part == "" }), " ") + "\n")
		}
	})
	return out.String(), err
}

func (s *Story) runQuery(given fields) (string, error) {
	stage, name, key := takeString(given, "stage"), takeString(given, "query"), takeString(given, "key")
	port := s.suite.Plan.Query(stage, name)
	if port == nil {
		return "", fmt.Errorf("stage %s answers no query %q", stage, name)
	}
	q, err := fillValue(port.NewQuestion, given, nil, s.Now())
	if err != nil {
		return "", err
	}
	answer, err := s.Query(stage, name, key, q)
	if err != nil {
		return "", err
	}
	if answer == nil {
		return "nothing\n", nil
	}
	// One item of a list a line.
	return strings.ReplaceAll(Print(answer, s.suite.Print["query "+name]...), "; ", "\n  ") + "\n", nil
}

func takeString(given fields, name string) string {
	v, _ := given.takeValues(name)
	return strings.Join(v, ",")
}

// repeatEvent applies one event many times, stepping the clock after each or, with ago, all at
// once. Duplicates are only counted.
func (s *Story) repeatEvent(d *datadriven.TestData) (string, error) {
	given := fieldsOf(d.CmdArgs)
	event, every, ago := takeString(given, "event"), takeString(given, "every"), takeString(given, "ago")
	times, err := strconv.Atoi(takeString(given, "times"))
	if err != nil {
		return "", errors.New("want a number of times")
	}
	step, err := parseSpan(every)
	if err != nil {
		return "", err
	}
	var back state.Time
	if ago != "" {
		if back, err = parseSpan(ago); err != nil {
			return "", err
		}
	}
	begin, duplicates := s.Now()-back, 0
	var out strings.Builder
	for n := range times {
		next := maps.Clone(given)
		if ago != "" {
			next["at"] = []string{(begin + state.Time(n)*step).String()}
		}
		text, err := s.applyEvent(event, next, d.Input)
		if err != nil {
			return "", err
		}
		if rest, ok := strings.CutPrefix(text, "duplicate\n"); ok {
			duplicates++
			text = rest
		}
		out.WriteString(text)
		if ago == "" {
			effects, err := s.Step(step)
			if err != nil {
				return "", err
			}
			out.WriteString(s.Print(effects))
		}
	}
	if duplicates > 0 {
		fmt.Fprintf(&out, "%d duplicates\n", duplicates)
	}
	return out.String(), nil
}
