package cli

import (
	"regexp"
	"testing"
)

// The topics are shown as they are made, with all that comes on them.
func TestTopologyTopics(t *testing.T) {
	_, out, _ := run(t, "topology", "show")
	for _, want := range []string{
		`(?m)^reference +tally\.reference +in +true$`,
		`(?m)^numbers +tally\.numbers +in +false +added$`,
		`(?m)^dead-letters +tally\.dead-letters +out +false +message\.dead_lettered$`,
	} {
		if !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("topology show =\n%swant %s", out, want)
		}
	}
}
