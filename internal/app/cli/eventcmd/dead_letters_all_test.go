package eventcmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

func TestRedriveAllSumsItsPages(t *testing.T) {
	pages := map[string]string{
		`{"code":"late"}`: `{"total":6,"complete":true,"next":"p2","outcomes":[{"outcome":"applied","count":2}]}`,
		`{"after":"p2","code":"late"}`: `{"total":6,"complete":true,
			"outcomes":[{"outcome":"dead_letter","code":"late","count":1},{"outcome":"applied","count":3}]}`,
	}
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = io.WriteString(w, pages[string(body)])
	}))
	defer node.Close()
	code, out, errs := run(t, "dead-letters", "redrive-all", "late", "--addr", node.URL)
	got := strings.Join(strings.Fields(out), " ")
	if code != ui.ExitFailed || !strings.Contains(got, "applied 5 dead_letter late 1") || !strings.Contains(errs, "1 of 6 dead letters could not be applied") {
		t.Errorf("redrive-all = %d: %s%s", code, out, errs)
	}
}

func TestRedriveAllOnAnEarlierRelease(t *testing.T) {
	node := clitest.ServeAnswer(t, http.StatusMethodNotAllowed, `{"code":"method_not_allowed","detail":"not with POST"}`, nil)
	if code, _, errs := run(t, "dead-letters", "redrive-all", "late", "--addr", node); code != ui.ExitFailed || !strings.Contains(errs, "earlier release") {
		t.Errorf("redrive-all = %d: %s", code, errs)
	}
}
