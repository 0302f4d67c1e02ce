package tracecontext

import (
	"fmt"
	"strings"
	"testing"
)

const (
	ids    = "-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-"
	parent = "00" + ids + "01"
)

func TestTraceparent(t *testing.T) {
	for sent, want := range map[string]string{
		parent:                  parent,
		" \t" + parent + " ":    parent,
		"00" + ids + "03":       "00" + ids + "03",
		"cc" + ids + "09":       parent,
		"cc" + ids + "0a-later": "00" + ids + "00",
		"cc" + ids + "01.later": "",
		"ff" + ids + "01":       "",
		"0g" + ids + "01":       "",
		"00" + ids + "0x":       "",
		parent + "-later":       "",
		parent + "," + parent:   "",
		parent[:54]:             "",
		strings.ToUpper(parent): "",
		"":                      "",

		"00-00000000000000000000000000000000-00f067aa0ba902b7-01": "",
		"00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01": "",
		"00_4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01": "",
	} {
		got := Parse(sent, "shop=7")
		if Parent(got) != want || (State(got) == "shop=7") != (want != "") {
			t.Errorf("Parse(%q) = %q; want the traceparent %q, and a state only with one", sent, got, want)
		}
	}
}

// makeEntries returns entries of the given lengths, with the keys a, b and so on.
func makeEntries(lengths ...int) (entries []string) {
	for i, n := range lengths {
		entries = append(entries, fmt.Sprintf("%c=%s", 'a'+i, strings.Repeat("x", n-2)))
	}
	return entries
}

func TestTracestate(t *testing.T) {
	join := func(entries ...string) string { return strings.Join(entries, ",") }
	var many []string
	for i := range 33 {
		many = append(many, fmt.Sprintf("k%d=1", i))
	}
	fits, short := makeEntries(255, 256), makeEntries(128, 128, 128, 125, 3)
	long := makeEntries(200, 100, 200, 100)
	for name, c := range map[string]struct{ sent, want string }{
		"blanks and empty entries": {" a=1 ,,\tb= 2 x, ", "a=1,b= 2 x"},
		"tenant":                   {"1t@sys_-*/=v:1;w", "1t@sys_-*/=v:1;w"},
		"key begins another":       {"ab=1,a=2", "ab=1,a=2"},
		"only commas":              {",,", ""},
		"uppercase key":            {"a=1,B=2", ""},
		"key begins with a sign":   {"@a=1", ""},
		"no value":                 {"a=1,b=", ""},
		"no equals sign":           {"a=1,b", ""},
		"two equals signs":         {"a=1=2", ""},
		"line break":               {"a=1\n2", ""},
		"not ASCII":                {"a=é", ""},
		"repeated key":             {"a=1,a=2", ""},
		"long key":                 {strings.Repeat("k", 257) + "=1", ""},
		"long value":               {"k=" + strings.Repeat("v", 257), ""},
		"32 entries":               {join(many[:32]...), join(many[:32]...)},
		"33 entries":               {join(many...), ""},
		"512 bytes":                {join(fits...), join(fits...)},
		"long entries go first":    {join(long...), join(long[0], long[1], long[3])},
		"then the last entries":    {join(short...), join(short[:4]...)},
	} {
		got := Parse(parent, c.sent)
		if Parent(got) != parent || State(got) != c.want || c.want == "" && got != parent {
			t.Errorf("%s: Parse = %q; want the state %q", name, got, c.want)
		}
	}
}

func TestIsSampled(t *testing.T) {
	for flags, want := range map[string]bool{"00": false, "01": true, "02": false, "0a": false, "0b": true, "10": false} {
		if got := IsSampled(Parse("00"+ids+flags, "a=1")); got != want {
			t.Errorf("flags %s: IsSampled = %v; want %v", flags, got, want)
		}
	}
	if IsSampled("") {
		t.Error("an event without a trace is sampled")
	}
}

func TestPrefer(t *testing.T) {
	const other = "00" + ids + "00"
	for _, c := range [][3]string{
		{"", parent, parent},
		{parent, "", parent},
		{parent, other + ",a=1", parent},
		{parent, parent + ",a=1", parent + ",a=1"},
		{parent + ",b=2", parent + ",a=1", parent + ",b=2"},
	} {
		if got := Prefer(c[0], c[1]); got != c[2] {
			t.Errorf("Prefer(%q, %q) = %q; want %q", c[0], c[1], got, c[2])
		}
	}
}
