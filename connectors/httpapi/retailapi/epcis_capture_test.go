package retailapi

import (
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors/httpapi/problem"
)

func TestCaptureJobSaysThatThereAreMoreErrors(t *testing.T) {
	for count, want := range map[int]string{maxJobErrors: "eventList[100]: bad", maxJobErrors + 7: "eventList[100]: bad; 7 later events have errors too"} {
		faults := []*problem.Problem{nil}
		for range count {
			faults = append(faults, problem.New(http.StatusBadRequest, "bad", "bad"))
		}
		listed := listJobErrors(faults)
		if got := listed[len(listed)-1].Detail; len(listed) != maxJobErrors || !strings.HasSuffix(got, want) {
			t.Errorf("of %d errors, %d are listed and the last is %q; want %d and %q", count, len(listed), got, maxJobErrors, want)
		}
	}
}
