package eventcmd

import (
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

func TestDismissAndShow(t *testing.T) {
	for _, test := range []struct {
		command, answer, want string
		exit                  int
	}{
		{"dismiss", `{"outcome":"dismissed"}`, "x dismissed", 0},
		{"dismiss", `{"outcome":"refused","code":"paused","detail":"resume it"}`,
			"x refused paused resume it", ui.ExitFailed},
		{"dismiss-all", `{"complete":true,"outcomes":[{"outcome":"dismissed","count":3}]}`, "dismissed 3", 0},
		{"dismiss-all", `{"complete":true,"outcomes":[{"outcome":"unknown","count":1}]}`,
			"1 of 1 dead letter could not be dismissed", ui.ExitFailed},
		{"show", `{"id":"x","payload":{"sku":"coat"}}`, `payload: {"sku":"coat"}`, 0},
	} {
		node := clitest.ServeAnswer(t, http.StatusOK, test.answer, nil)
		exit, out, errs := run(t, "dead-letters", test.command, "x", "--addr", node)
		if got := strings.Join(strings.Fields(out+errs), " "); exit != test.exit || !strings.Contains(got, test.want) {
			t.Errorf("%s = %d: %s; want %d: %s", test.command, exit, got, test.exit, test.want)
		}
	}
}
