package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// generateOperator generates a package with one operator. Its fields have ' for `.
func generateOperator(t *testing.T, fields string) (string, error) {
	t.Helper()
	source := `package p
import ("anabranch.dev/operators"; shared "example/events"; e "errors")
type Row struct{ N int64 'v:"n"' }
type Arrived struct{ _ operators.Input 'type:"arrived"'; N int64 'v:"n"' }
type store struct{ rows operators.Table[Row] 'name:"rows" rows:"1"' }
type Op struct{ old operators.Out[Row] 'name:"old"'; ` + fields + ` }`
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "p.go"), []byte(strings.ReplaceAll(source, "'", "`")), 0o600); err != nil {
		t.Fatal(err)
	}
	text, err := Generate(dir)
	return string(text), err
}

// The shipped operators use all other tags.
func TestDeclare(t *testing.T) {
	for fields, want := range map[string]string{
		`A operators.In[Arrived] 'call:"f"'`:                            `o.A = operators.On(d, operators.InputType[Arrived](), o.f)`,
		`A operators.Timer 'name:"a" call:"f" opts:"event_clock"'`:      `operators.OnTimer(d, "a", operators.EventClock, o.f)`,
		`A operators.Out[shared.E] 'name:"a"'`:                          `shared "example/events"`,
		`A operators.Publication[Row] 'name:"a" since:"feature.Gates"'`: `"anabranch.dev/internal/lib/feature"`,
	} {
		if got, err := generateOperator(t, fields); !strings.Contains(got, want) {
			t.Errorf("%s gives %s, %v; want %s in it", fields, got, err, want)
		}
	}
}

func TestOnlyTaggedPortsAreShared(t *testing.T) {
	got, err := generateOperator(t, `A operators.Out[Row] 'name:"a" shared:"true"'; B store 'opts:"part" shared:"true"'`)
	for _, want := range []string{"type OpShared struct {\n\tA operators.Out[Row]\n\tB storeShared\n}", "storeSharedOf(&o.B),"} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s, %v; want %q in it", got, err, want)
		}
	}
}

func TestStepsTags(t *testing.T) {
	for _, tt := range []struct{ tags, want string }{
		{``, `o.A = operators.OnSteps(d, "a", operators.Steps{}, o.f)`},
		{`bound:"2 * n" pace:"slowly"`, `operators.Steps{Bound: 2 * n, Pace: slowly}`},
		{`stepped_since:"7" opts:"whole_in_replay"`, `operators.Steps{Since: 7, WholeInReplay: true}`},
		{`stepped_since:"feature.Gates"`, `"anabranch.dev/internal/lib/feature"`},
		{`pause:"state.Second"`, `operators.Steps{Pause: state.Second}`},
		{`erasing:"true"`, `IsErasing: func(id string) bool { return true }`},
		{`erasing:"id == erased"`, `IsErasing: func(id string) bool { return id == erased }`},
	} {
		got, err := generateOperator(t, `A operators.Steps 'name:"a" call:"f" `+tt.tags+`'`)
		if !strings.Contains(got, tt.want) {
			t.Errorf("%s gives %s, %v; want %s in it", tt.tags, got, err, tt.want)
		}
	}
}

// A package that was written before there were such tags and variables generates as it did.
func TestOwnNamesAreLeftAlone(t *testing.T) {
	got, err := generateOperator(t, `}; func (o *Op) Declare(*operators.Declaration) {`)
	if err != nil || strings.Contains(got, "*Op) Declare") || strings.Contains(got, `"errors"`) {
		t.Errorf("Generate() = %s, %v; want neither a second Declare nor the import named e", got, err)
	}
}

func TestMistakesInPortsAreNamed(t *testing.T) {
	for fields, want := range map[string]string{
		`A operators.Out[Row]`:                                        "Op: field A: needs the tag name",
		`A operators.Out[Row] 'name:"a" topik:"t"'`:                   "unknown tag topik; Out accepts name, since, topic, erases, opts",
		`A operators.Out[Row] 'name:"a" topic=t'`:                     `can't read "topic=t"`,
		`A operators.Out[Row] 'name:"a" opts:"inline"'`:               `unknown option "inline"`,
		`A operators.Out[Row] 'name:"a" opts:"indexed"'`:              "need the tag topic",
		`A, B operators.Out[Row] 'name:"a"'`:                          "give each field a line",
		`A operators.In[Arrived] 'call:"f" topic:"t"'`:                "needs a key",
		`A operators.In[Arrived] 'call:"f" key:"e.("'`:                "not a Go expression",
		`A operators.In[Row] 'name:"a" call:"f" topic:"t" key:"e.N"'`: "begin the struct with _ operators.Input",
		`A operators.In[Row] 'name:"a" call:"f" answer:"old"'`:        "the tag answer needs the tag refuse",
		`A operators.Table[Row] 'name:"a"'`:                           "a table needs a limit",
		`A operators.Query[Row, Row] 'name:"a" call:"f" route:"/a"'`:  "the tag route needs the tag help",
		`A operators.Steps 'name:"a"'`:                                "needs the tag call",
		`A operators.Steps 'name:"a" call:"f" since:"7"'`:             "unknown tag since",
		`A operators.Steps 'name:"a" call:"f" opts:"event_clock"'`:    `unknown option "event_clock"`,
		`A operators.Steps 'name:"a" call:"f" erasing:"id =="'`:       "not a Go expression",
		`A store`: `opts:"part"`,
	} {
		if _, err := generateOperator(t, fields); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v; want %s", fields, err, want)
		}
	}
}
