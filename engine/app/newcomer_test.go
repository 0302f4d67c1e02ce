package app_test

import (
	"errors"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"anabranch.dev/engine/app"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// reading holds itself, and has a field that the retail rules would make a pseudonym.
type reading struct {
	Device  string
	Degrees int64
	Earlier []reading
}

func (r *reading) Visit(v state.Visitor) {
	v.String("device", &r.Device)
	v.Int("degrees", &r.Degrees)
	state.VisitStructs(v, "earlier", &r.Earlier)
}

// staleRow has gained a field since its method was generated.
type staleRow struct {
	Count int64 `v:"count"`
}

func (*staleRow) Visit(state.Visitor) {}

type freezer struct {
	in    operators.In[reading]
	stale bool
}

func (o *freezer) Declare(d *operators.Declaration) {
	last := operators.Keeps[reading](d, "last", operators.MaxRows(1))
	o.in = operators.On(d, "measured", func(c operators.Context, e *reading) error {
		last.Set(c, "", *e)
		return nil
	})
	operators.Answers(d, "totals", func(r operators.Reader, q *reading) (*reading, error) {
		row, ok := last.Get(r, "")
		if !ok {
			return nil, nil
		}
		row.Degrees += q.Degrees
		return &row, nil
	})
	if o.stale {
		operators.Keeps[staleRow](d, "stale", operators.MaxRows(1))
	}
}

// newFreezers has a stage and a query with the names of retail ones.
func newFreezers(stale bool, key func(*reading) string) app.Program {
	return app.Program{Name: "freezers", Plan: func() (*topology.Plan, error) {
		b := topology.New("freezers")
		topology.Source(b, "readings", topology.Add(b, "totals", &freezer{stale: stale}).in, key)
		return b.Build()
	}}
}

func deviceOf(e *reading) string { return e.Device }

func expectOutput(t *testing.T, p app.Program, wantCode int, want string, args ...string) {
	t.Helper()
	if code, out, errs := clitest.Run(t, p, args...); code != wantCode || !strings.Contains(out+errs, want) {
		t.Errorf("%v = %d: %s%s\nwant %d and %q", args, code, out, errs, wantCode, want)
	}
}

func TestPlanFaultsSayWhatToDo(t *testing.T) {
	expectOutput(t, newFreezers(true, deviceOf), 3, `is missing the field "count"; run go generate`, "topology", "check")
	expectOutput(t, newFreezers(false, nil), 3, "has no key; pass a function", "topology", "check")
}

func TestOwnEventsAndQueries(t *testing.T) {
	p := newFreezers(false, deviceOf)
	dev, addr := clitest.StartDev(t, p)
	sendEvent := func(code int, want, event string) {
		t.Helper()
		expectOutput(t, p, code, want, "event", "send", "--addr", addr, "-f", clitest.WriteFile(t, t.TempDir(), "e.json", event))
	}
	sendEvent(0, "applied", `{"id":"1","type":"measured","device":"a/1","degrees":-18}`)
	sendEvent(1, "this topology accepts measured", `{"id":"2","type":"mesured","device":"a/1"}`)
	sendEvent(1, "a key is empty", `{"id":"3","type":"measured"}`)
	for _, c := range []struct {
		code       int
		want, args string
	}{
		{0, "degrees: -18", "totals totals a/1 --consistency stale"},
		{0, "degrees: -20", `totals totals a/1 {"degrees":-2}`},
		{1, "not found", "totals totals b"},
		{2, "fields: degrees, device", `totals totals a/1 {"degres":1}`},
		{2, "not a JSON object", "totals totals a/1 degrees=1"},
		{2, "freezers query totals totals KEY", "totals last a/1"},
	} {
		expectOutput(t, p, c.code, c.want, strings.Fields("query --addr "+addr+" "+c.args)...)
	}

	resp, err := http.Get("http://" + addr + "/openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	body, err := io.ReadAll(resp.Body)
	if err := errors.Join(err, resp.Body.Close()); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"/v1/queries/totals/totals/{key}", `"measured"`} {
		if !strings.Contains(string(body), want) {
			t.Errorf("openapi.json lacks %s", want)
		}
	}
	if found := retailWords.FindAllString(string(body)+dev.ReadOutput(), -1); found != nil {
		t.Errorf("openapi.json and the banner have %q", found)
	}
}

var retailWords = regexp.MustCompile(`(?i).{0,30}\b(retail|stock|orders|order\.placed|customer|allocation|sample|v1/totals|v1/policies).{0,30}`)

func TestHelpIsNotAboutRetail(t *testing.T) {
	subcommand, seen := regexp.MustCompile(`(?m)^  ([a-z-]+) `), 0
	for queue := []string{""}; len(queue) > 0; queue, seen = queue[1:], seen+1 {
		_, help, _ := clitest.Run(t, depots, strings.Fields(queue[0]+" --help")...)
		if found := retailWords.FindAllString(help, -1); found != nil || strings.Contains(help, "anabranch ") {
			t.Errorf("help of %q names anabranch or %q:\n%s", queue[0], found, help)
		}
		_, list, _ := strings.Cut(help, "Available Commands:")
		list, _, _ = strings.Cut(list, "\n\n")
		for _, m := range subcommand.FindAllStringSubmatch(list, -1) {
			queue = append(queue, queue[0]+" "+m[1])
		}
	}
	if seen < 30 {
		t.Errorf("found only %d commands", seen)
	}
}
