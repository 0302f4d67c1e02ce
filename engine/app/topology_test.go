package app_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/engine/app"
	"anabranch.dev/engine/app/apptest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

type note struct{ Key string }

func (n *note) Visit(v state.Visitor) { v.String("key", &n.Key) }

// notebook keeps notes in the first of its tables.
type notebook struct {
	tables []string
	noted  operators.In[note]
}

func (o *notebook) Declare(d *operators.Declaration) {
	var tables []operators.Table[note]
	for _, name := range o.tables {
		bounds := []operators.Bound{operators.Lifetime(state.Day)}
		name, inline := strings.CutSuffix(name, ":inline")
		if inline {
			bounds = append(bounds, operators.Inline())
		}
		tables = append(tables, operators.Keeps[note](d, name, bounds...))
	}
	o.noted = operators.On(d, "noted", func(c operators.Context, n *note) error {
		tables[0].Set(c, "", *n)
		return nil
	})
}

func notebookPlan(t *testing.T, stage, tables, retired string) *topology.Plan {
	t.Helper()
	b := topology.New("notes")
	o := topology.Add(b, stage, &notebook{tables: strings.Fields(tables)})
	topology.Source(b, "in", o.noted, func(n *note) string { return n.Key })
	topology.Retired(b, strings.Fields(retired)...)
	plan, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// writeNote runs a node until it has kept a note.
func writeNote(ctx context.Context, cfg app.Config) error {
	n, err := app.Open(cfg)
	if err != nil {
		return err
	}
	ctx, stop := context.WithTimeout(ctx, apptest.Patience)
	done := make(chan error, 1)
	go func() { done <- n.Run(ctx) }()
	if err = n.Ready(ctx); err == nil {
		_, err = n.Submit(ctx, operators.Event{Source: "test", ID: "1", Type: "noted", Time: state.TimeOf(time.Now()), Payload: state.Nested{Value: &note{"k"}}}, false)
	}
	stop()
	return errors.Join(err, <-done)
}

func TestChangedTopology(t *testing.T) {
	cfg := app.Config{Plan: notebookPlan(t, "book", "pages index", ""), Dir: t.TempDir(), Codes: []string{"key"}, Log: slog.New(slog.DiscardHandler)}
	broker, err := embedded.Start(embedded.Config{Topics: app.BrokerTopics(cfg.Plan)})
	if err != nil {
		t.Fatal(err)
	}
	defer broker.Close()
	cfg.Kafka.Brokers = []string{broker.Addr()}
	if err := writeNote(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	const accepted = "<nil>"
	open := func(stage, tables, retired, want string) {
		t.Helper()
		cfg.Plan = notebookPlan(t, stage, tables, retired)
		n, err := app.Open(cfg)
		if err == nil {
			err = n.Close()
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("Open with stage %s, tables %q, %q retired = %v; want %s", stage, tables, retired, err, want)
		}
	}
	open("diary", "pages", "", `is missing stage "book"`)
	open("book", "sheets", "", `is missing table "book/pages"`)
	open("book", "pages", "", accepted) // without a table that is empty
	open("book", "sheets", "book/pages", accepted)
	open("diary", "pages", "book", accepted)
	open("diary", "pages", "", `is missing stage "book"`)

	// The first release wrote no names down.
	if err := os.RemoveAll(filepath.Join(cfg.Dir, "node", "group-0", "topology.json")); err != nil {
		t.Fatal(err)
	}
	open("diary", "pages", "", fmt.Sprintf("is missing stage %#08x", state.IDOf("book")))
	open("book", "sheets", "", `of stage "book"`)
	open("book", "pages", "", accepted)

	open("book", "pages:inline", "", accepted)
	open("book", "pages", "", `table "book/pages" of topology notes was inline`)
	open("book", "sheets", "book/pages", accepted)
}
