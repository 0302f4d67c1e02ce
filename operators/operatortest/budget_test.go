package operatortest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// hoard adds a row for each event, and then reads all its rows for each of them. It fails an event without a name.
type hoard struct {
	added operators.In[operators.Field]
}

func (o *hoard) Declare(d *operators.Declaration) {
	rows := operators.Keeps[operators.Field](d, "rows", operators.MaxRows(1000))
	o.added = operators.On(d, "added", func(c operators.Context, e *operators.Field) error {
		operators.CountForgotten(c, "scruples", 2)
		if e.Name == "" {
			return operators.Rejectf("nameless", "no name")
		}
		rows.Set(c, e.Name, *e)
		c.ScanRows(rows.Spec, "", "", func(string, state.Visitable) bool {
			c.ScanRows(rows.Spec, "", "", func(string, state.Visitable) bool { return true })
			return true
		})
		return nil
	})
}

func newHoardStory(t *testing.T) *Story {
	b := topology.New("hoard")
	topology.Source(b, "in", topology.Add(b, "hoard", &hoard{}).added, func(*operators.Field) string { return "all" })
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	story, err := NewStory(&Suite{Plan: plan})
	if err != nil {
		t.Fatal(err)
	}
	return story
}

func addToHoard(story *Story, name string) error {
	_, err := story.Tell(&datadriven.TestData{Cmd: "added", CmdArgs: []datadriven.CmdArg{{Key: "name", Vals: []string{name}}}})
	return err
}

func TestStoryFailsAboveTheBudget(t *testing.T) {
	story := newHoardStory(t)
	for n := 1; ; n++ {
		err := addToHoard(story, fmt.Sprint(n))
		rows := 1 + n + n*n
		if got := story.Peak; got.Calls != 1 || got.Rows != rows || got.Bytes == 0 {
			t.Fatalf("event %d caused %s; want 1 call, %d rows and some bytes", n, got.Work, rows)
		}
		if rows <= core.Budget.Rows && err == nil {
			continue
		}
		if rows <= core.Budget.Rows || err == nil || !strings.HasPrefix(err.Error(), "added at stage hoard caused") {
			t.Errorf("error after %d rows = %v; want one that names the message, above %d", rows, err, core.Budget.Rows)
		}
		return
	}
}

func TestSuiteSetsItsOwnBudget(t *testing.T) {
	story := newHoardStory(t)
	story.suite.Budget = Work{Rows: 2 * core.Budget.Rows}
	for n := 1; story.Peak.Rows <= core.Budget.Rows; n++ {
		if err := addToHoard(story, fmt.Sprint(n)); err != nil {
			t.Fatal(err)
		}
	}
	story.suite.Budget = Work{}
	if err := addToHoard(story, "more"); err == nil || !strings.Contains(err.Error(), "Suite.Budget") {
		t.Errorf("error with the default budget = %v; want one that names Suite.Budget", err)
	}
}

func TestFailedCallForgetsNothing(t *testing.T) {
	story := newHoardStory(t)
	for _, name := range []string{"a", "", "b"} {
		if err := addToHoard(story, name); err != nil {
			t.Fatal(err)
		}
	}
	if got := story.Forgotten["scruples"]; got != 4 {
		t.Errorf("%d were forgotten; want 4", got)
	}
}
