package app_test

import (
	"strings"
	"testing"

	"anabranch.dev/engine/app"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

type offsetQuestion struct {
	Offset int64 `v:"add_degrees" default:"1" maximum:"9" doc:"added to the reading"`
}

func (q *offsetQuestion) Visit(v state.Visitor) { v.Int("add_degrees", &q.Offset) }

type thermometer struct {
	in    operators.In[reading]
	route string
}

func (o *thermometer) Declare(d *operators.Declaration) {
	last := operators.Keeps[reading](d, "last", operators.MaxRows(1))
	o.in = operators.On(d, "measured", func(c operators.Context, e *reading) error {
		last.Set(c, "", *e)
		return nil
	})
	operators.Answers(d, "freezer", func(r operators.Reader, q *offsetQuestion) (*reading, error) {
		row, ok := last.Get(r, "")
		if !ok {
			return nil, nil
		}
		row.Degrees += q.Offset
		return &row, nil
	}).Lookup = &operators.Lookup{Route: o.route, Help: "A freezer's last reading"}
}

func newThermometers(route string) app.Program {
	return app.Program{Name: "freezers", Plan: func() (*topology.Plan, error) {
		b := topology.New("freezers")
		topology.Source(b, "readings", topology.Add(b, "thermometer", &thermometer{route: route}).in, deviceOf)
		return b.Build()
	}}
}

func TestLookupHasGetCommand(t *testing.T) {
	p := newThermometers("/v1/freezers/{device}")
	_, addr := clitest.StartDev(t, p)
	event := `{"id":"1","type":"measured","device":"a/1","degrees":-18,"earlier":[{"device":"\u001b[2J","degrees":-7}]}`
	expectOutput(t, p, 0, "applied", "event", "send", "--addr", addr, "-f", clitest.WriteFile(t, t.TempDir(), "e.json", event))
	for _, c := range []struct {
		code       int
		want, args string
	}{
		{0, "device   a/1\ndegrees  -17\n\nearlier:\nDEVICE   DEGREES  EARLIER\n\\x1b[2J       -7        -\n", "get freezer a/1"},
		{0, `"degrees": -20`, "get freezer a/1 --add-degrees -2 --consistency stale -o json"},
		{0, "degrees: -18", "query thermometer freezer a/1"},
		{1, "freezer b: not found", "get freezer b"},
		{2, "expected number <= 9", "get freezer a/1 --add-degrees 10"},
		{2, "DEVICE is missing", "get freezer"},
		{0, "added to the reading; at most 9 (default 1)", "get freezer --help"},
	} {
		expectOutput(t, p, c.code, c.want, strings.Fields(c.args+" --addr "+addr)...)
	}
	expectOutput(t, p, 0, "\n  get ", "--help")
	expectOutput(t, p, 0, "Show a freezer's last reading", "help", "get")
	expectOutput(t, p, 0, "freezer\t", "__complete", "get", "")
	expectOutput(t, p, 2, "did you mean freezer", "get", "frezer")
	expectOutput(t, newFreezers(false, deviceOf), 2, `unknown command "get"`, "get")
}

func TestFaultyLookupStopsTheStart(t *testing.T) {
	const collides = "stage thermometer: lookup freezer: route /v1/dead-letters/{device} collides with the built-in endpoint"
	p := newThermometers("/v1/dead-letters/{device}")
	expectOutput(t, p, 3, collides, "topology", "check")
	expectOutput(t, p, 1, collides, "dev", "--kafka-port", "0", "--http", "127.0.0.1:0")
	expectOutput(t, newThermometers("/freezers"), 1, `route "/freezers" is malformed`, "get", "freezer", "a", "-o", "json")
}

func TestOnlyGetNeedsThePlan(t *testing.T) {
	p := app.Program{Name: "freezers", Plan: func() (*topology.Plan, error) {
		t.Error("the plan was built")
		return newThermometers("/v1/freezers/{device}").Plan()
	}}
	expectOutput(t, p, 1, "no node listens there", "cluster", "status", "--addr", clitest.ClosedAddr(t))
}
