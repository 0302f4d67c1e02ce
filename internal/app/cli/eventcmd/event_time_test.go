package eventcmd

import (
	"cmp"
	"testing"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// schedule is an event with an instant and a duration, which may both be sent as numbers.
type schedule struct{ arrives, orderTimeout state.Time }

func (e *schedule) Visit(v state.Visitor) {
	v.Time("arrives", &e.arrives)
	v.Time("order_timeout_us", &e.orderTimeout)
}

// scheduler takes schedules and does nothing with them.
type scheduler struct{ in operators.In[schedule] }

func (o *scheduler) Declare(d *operators.Declaration) {
	o.in = operators.On(d, "scheduled", func(operators.Context, *schedule) error { return nil })
}

func buildSchedule() (*topology.Plan, error) {
	b := topology.New("schedules")
	topology.InputTopic(b, "schedules", false)
	op := topology.Add(b, "scheduler", &scheduler{})
	topology.Source(b, "schedules", op.in, func(*schedule) string { return "all" })
	return b.Build()
}

func TestShiftTimes(t *testing.T) {
	cases := [][2]string{
		{`{"time" : "2020-01-01T12:00:00+02:00", "promised_by":"2020-01-05T00:00:00Z"}`, `{"time" : "2020-01-02T10:00:00Z", "promised_by":"2020-01-06T00:00:00Z"}`},
		{`{"data":{"time":"2020-03-01 00:00Z","arrives":1577836800},"time":1577836800000}`, `{"data":{"time":"2020-03-02T00:00:00Z","arrives":1577923200000000},"time":1577923200000000}`},
		{`{"batch":[{"timestamp":"2020-01-01T09:00:00.5Z"}]}`, `{"batch":[{"timestamp":"2020-01-02T09:00:00.5Z"}]}`},
		{`{"dtm":"1577836800000","stm":"1577836805000"}`, `{"dtm":"2020-01-02T00:00:00Z","stm":"2020-01-02T00:00:05Z"}`},
		{`{"id":"2020-01-01T00:00:00Z","gtin":"3034257000012","order_timeout_us":1800000000,"price":1.10,"until":"9999-12-31T00:00:00Z","time":"soon"}`},
	}
	var events []fileEvent
	for _, c := range cases {
		events = append(events, fileEvent{text: []byte(c[0])})
	}
	plan, err := buildSchedule()
	if err == nil {
		err = shiftTimes(events, plan, state.TimeOf(time.Date(2020, 1, 2, 10, 0, 0, 0, time.UTC)))
	}
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range cases {
		if want := cmp.Or(c[1], c[0]); string(events[i].text) != want {
			t.Errorf("got %s\nwant %s", events[i].text, want)
		}
	}
}
