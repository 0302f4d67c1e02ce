package main

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/topology/retail"
)

// newEventSource returns the retail plan in the module at root.
func newEventSource(t *testing.T, root string) source {
	t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	return source{root: root, plan: plan}
}

// copyOperators returns a module that has the events' structs, and no page.
func copyOperators(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	if err := os.CopyFS(filepath.Join(root, "operators"), os.DirFS(filepath.Join(moduleRoot, "operators"))); err != nil {
		t.Fatal(err)
	}
	return root
}

// findEventSection returns what a page of events says about a type.
func findEventSection(t *testing.T, pages map[string]string, page, eventType string) string {
	t.Helper()
	for _, s := range splitSections(pages[filepath.Join("events", page)]) {
		if s.heading == eventType {
			return s.body
		}
	}
	t.Fatalf("%s has no heading %s", page, eventType)
	return ""
}

func TestEventSections(t *testing.T) {
	pages, err := renderEvents(newEventSource(t, moduleRoot))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ page, eventType, want string }{
		{"stock.md", "stock.transferred", "| `to` | string | yes | shown | The location"},
		{"stock.md", "stock.transferred", "(../topics/stock.md#stocktransferred), and its [JSON Schema](../../schemas/in/stock.transferred.json)"},
		{"clicks.md", "cart.added", "| `sku` | string | yes |"},
		{"clicks.md", "cart.viewed", "| `sku` | string | |"},
		{"interactions.md", "staff.assisted", "\nAn employee has served a person.\n"},
		{"allocations.md", "allocation.failed", "| `lines[].parts[].quantity` | integer |"},
		{"allocations.md", "allocation.failed", "| `lines[].bundle` | object or null, optional |"},
		{"allocations.md", "allocation.failed", "(../topics/allocations.md#allocationdecided-allocationfailed)"},
		{"alerts.md", "price.suggested", "(../topics/alerts.md#suggestions)"},
		{"service.md", "contact.assigned", "| `waited_us` | duration |"},
		{"rfid.md", "tags.read", "(../topics/rfid.md#tagsread)"},
		{"dead-letters.md", "message.dead_lettered", "(../../schemas/out/message.dead_lettered.json)"},
		{"policy.md", "policy.published", "(../policies.md)"},
	} {
		if got := findEventSection(t, pages, c.page, c.eventType); !strings.Contains(got, c.want) {
			t.Errorf("%s lacks %q:\n%s", c.eventType, c.want, got)
		}
	}
	if got := findEventSection(t, pages, "policy.md", "policy.published"); strings.Contains(got, "| `allocation.") {
		t.Errorf("policy.published lists the fields within a policy:\n%s", got)
	}
}

func TestEventNeedsNoWrittenPage(t *testing.T) {
	pages, err := renderEvents(newEventSource(t, copyOperators(t)))
	if err != nil {
		t.Fatal(err)
	}
	got := findEventSection(t, pages, "stock.md", "stock.transferred")
	if !strings.Contains(got, "This event sends goods") || !strings.Contains(got, "| `to` |") || strings.Contains(got, "topics/stock.md") {
		t.Errorf("stock.transferred = %s; want its description and fields, and no link to its rules", got)
	}
}

func TestEventsNeedDescriptions(t *testing.T) {
	root := copyOperators(t)
	path := filepath.Join(root, "operators", "event", "exchange.go")
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	// The empty line parts a comment from its struct.
	text = bytes.Replace(text, []byte("type ExchangeRate struct"), []byte("\ntype ExchangeRate struct"), 1)
	text = bytes.Replace(text, []byte("// of the purchases"), nil, 1)
	if err := os.WriteFile(path, text, 0o644); err != nil {
		t.Fatal(err)
	}
	_, err = renderEvents(newEventSource(t, root))
	for _, want := range []string{"exchange_rate has no description", "add a comment to event.ExchangeRateMissing.Currency"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error = %v; want %q", err, want)
		}
	}
}

// The tables of outputs come from the structs' tags, and the schemas from their Visit methods.
func TestOutputTablesAgreeWithSchemas(t *testing.T) {
	plan := newEventSource(t, moduleRoot).plan
	events, err := listEventTypes(plan)
	if err != nil {
		t.Fatal(err)
	}
	for _, sink := range plan.Sinks {
		i := slices.IndexFunc(events, func(e *eventType) bool { return !e.input && e.name == sink.Port.Name })
		if i < 0 {
			t.Fatalf("%s is not listed", sink.Port.Name)
		}
		var got []string
		walkFields([]*wire.Field{events[i].root}, "", func(_ *wire.Field, name string) bool {
			got = append(got, name)
			return true
		})
		want := listSchemaFields(contract.OutputSchema(sink.Port.New()), "")
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("%s has the fields\n%v, and its schema\n%v", sink.Port.Name, got, want)
		}
	}
}

func listSchemaFields(object *huma.Schema, prefix string) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(object.Properties)) {
		names = append(names, prefix+name)
		if field := object.Properties[name]; field.Items != nil {
			names = append(names, listSchemaFields(field.Items, prefix+name+"[].")...)
		} else {
			names = append(names, listSchemaFields(field, prefix+name+".")...)
		}
	}
	return names
}
