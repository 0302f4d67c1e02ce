package topology_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/topology"
)

func TestReleasedNames(t *testing.T) {
	for _, tt := range []struct{ released, retired, want string }{
		{"a a/bound", "", "<nil>"},
		{"old", "", `"old": was released and is missing`},
		{"a/old", "", `"a/old": was released and is missing`},
		{"old old/bound a/old", "old a/old", "<nil>"},
		{"", "a/bound", `"a/bound": is retired and in use`},
	} {
		b := topology.New("names")
		a := topology.Add(b, "a", &relay{})
		topology.Source(b, "in", a.In, key)
		topology.Sink(b, a.Out, "out")
		topology.Released(b, strings.Fields(tt.released)...)
		topology.Retired(b, strings.Fields(tt.retired)...)
		if _, err := b.Build(); !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("Build with %q released, %q retired = %v; want %s", tt.released, tt.retired, err, tt.want)
		}
	}
}
