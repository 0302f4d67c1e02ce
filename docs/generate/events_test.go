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

// findEventSection returns the generated region that describes a type.
func findEventSection(t *testing.T, pages map[string]string, page, eventType string) string {
	t.Helper()
	for _, m := range fieldRegion.FindAllStringSubmatch(pages[topicDirectory+page], -1) {
		if slices.Contains(strings.Fields(m[1]), eventType) {
			return m[2]
		}
	}
	t.Fatalf("%s has no region for %s", page, eventType)
	return ""
}

func TestEventSections(t *testing.T) {
	pages, err := renderEvents(newEventSource(t, moduleRoot))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ page, eventType, want string }{
		{"stock.md", "stock.transferred", "| `to` | string | yes | shown | The "},
		{"stock.md", "stock.transferred", "(../../schemas/in/stock.transferred.json)"},
		{"clicks.md", "cart.added", "| `sku` | string | in `cart.added`, `cart.removed`, `product.clicked`"},
		{"allocations.md", "allocation.failed", "| `lines[].parts[].quantity` | integer |"},
		{"allocations.md", "allocation.failed", "| `lines[].bundle` | object or null, optional |"},
		{"segments.md", "segment.left", "The fields are those of [`segment.entered`](#segmententered)."},
		{"service.md", "contact.assigned", "| `waited_us` | duration |"},
		{"rfid.md", "tags.read", "(../../schemas/in/tags.read.json)"},
		{"dead-letters.md", "message.dead_lettered", "(../../schemas/out/message.dead_lettered.json)"},
	} {
		if got := findEventSection(t, pages, c.page, c.eventType); strings.Count(got, c.want) != 1 {
			t.Errorf("%s does not have %q exactly once:\n%s", c.eventType, c.want, got)
		}
	}
	alerts := pages[topicDirectory+"alerts.md"]
	if strings.Count(alerts, "| `outlook.per_day` |") != 1 || !strings.Contains(alerts, "Same fields as `outlook` in [") {
		t.Errorf("alerts.md does not describe the shared object outlook once:\n%s", alerts)
	}
	if got := findEventSection(t, pages, "policy.md", "policy.published"); strings.Contains(got, "| `allocation.") {
		t.Errorf("policy.published lists the fields within a policy:\n%s", got)
	}
}

func TestRegionsOfWrittenPages(t *testing.T) {
	src := newEventSource(t, copyOperators(t))
	render := func(page string) (map[string]string, error) {
		t.Helper()
		if err := writeFiles(src.root, map[string][]byte{"docs/" + topicDirectory + "stock.md": []byte(page)}); err != nil {
			t.Fatal(err)
		}
		return renderEvents(src)
	}
	pages, err := render("# Stock\nBefore.\n" + formatRegion("stock.counted", "Outdated.\n") + "\nAfter.\n")
	if err != nil {
		t.Fatal(err)
	}
	page := pages[topicDirectory+"stock.md"]
	if !strings.Contains(page, "Before.") || !strings.Contains(page, "After.") || strings.Contains(page, "Outdated.") {
		t.Errorf("stock.md = %s; want only its region replaced", page)
	}
	// A type that no region lists gets a section, also if its topic has no page.
	for page, eventType := range map[string]string{"stock.md": "stock.transferred", "rfid.md": "count.started"} {
		if got := findEventSection(t, pages, page, eventType); !strings.Contains(got, "| `location` |") {
			t.Errorf("%s = %s; want its fields", eventType, got)
		}
	}
	const unclosed = "<!-- generated fields: stock.valued -->\nHand-written.\n"
	for _, c := range []struct{ page, want string }{
		{formatRegion("stock.lost", ""), "unknown event type stock.lost"},
		{unclosed + formatRegion("stock.counted", ""), "stock.valued has no <!-- end -->"},
		{unclosed, "stock.valued has no <!-- end -->"},
	} {
		if _, err := render(c.page); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("error for %q = %v; want %q", c.page, err, c.want)
		}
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
	text = bytes.Replace(text, []byte("// the currency of the purchases"), nil, 1)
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
