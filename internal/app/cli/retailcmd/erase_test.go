package retailcmd

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

// eraser answers as a node that knows nobody, or the person, and is never done sweeping;
// swept is called whenever it is asked to go on.
func eraser(t *testing.T, known bool, swept func()) string {
	t.Helper()
	mux := http.NewServeMux()
	answer := func(status int, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			_, _ = w.Write([]byte(body))
		}
	}
	person := answer(http.StatusNotFound, `{"status":404,"detail":"loyalty:0839ab: nothing is known of who that is","code":"not_found"}`)
	if known {
		person = answer(http.StatusOK, `{"customer":"c-1"}`)
	}
	mux.HandleFunc("GET /v1/customers/loyalty/7", person)
	mux.HandleFunc("GET /v1/erasures", answer(http.StatusOK, `{"done":true}`))
	mux.HandleFunc("POST /v1/events", answer(http.StatusOK, `{"outcome":"applied"}`))
	mux.HandleFunc("POST /v1/erasures", func(w http.ResponseWriter, r *http.Request) {
		answer(http.StatusOK, `{"done":false}`)(w, r)
		swept()
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// An identifier of which nothing is known may be a slip: it is erased, and that is said.
func TestEraseUnknown(t *testing.T) {
	for _, known := range []bool{true, false} {
		code, out, errs := run(t, "erase", "loyalty:7", "--no-wait", "--addr", eraser(t, known, nil))
		if code != ui.ExitOK || !strings.Contains(out, "being erased") || strings.Contains(errs, "no customer has the identifier loyalty:…") == known {
			t.Errorf("erase of somebody known (%v) = %d: %s%s", known, code, out, errs)
		}
	}
}

// What erases nobody is not said to have erased somebody, and not sent.
func TestEraseNobody(t *testing.T) {
	server := clitest.ServeAnswer(t, http.StatusNotFound, `{"status":404,"detail":"phone:0839ab: many persons use it","code":"identifier_shared"}`, func(r *http.Request) {
		if r.Method != http.MethodGet {
			t.Errorf("%s %s was sent", r.Method, r.URL.Path)
		}
	})
	for who, want := range map[string]struct {
		code int
		says string
	}{
		"phone:7":      {ui.ExitFailed, "phone:… is shared by too many people"},
		"customer:c-1": {ui.ExitUsage, "cannot erase by customer id"},
		"Customer:c-1": {ui.ExitUsage, "cannot erase by customer id"},
	} {
		if code, out, errs := run(t, "erase", who, "--no-wait", "--addr", server); code != want.code || out != "" || !strings.Contains(errs, want.says) {
			t.Errorf("erase %s = %d: %s%s; want %d and to hear %q", who, code, out, errs, want.code, want.says)
		}
	}
}

// Who stops waiting hears that the work goes on.
func TestEraseStopped(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	var out, errs bytes.Buffer
	code := NewProgram("dev").Execute(ctx, []string{"erase", "loyalty:7", "--addr", eraser(t, true, stop)}, &out, &errs)
	if code != ui.ExitFailed || !strings.Contains(errs.String(), "from disk; GET /v1/erasures") {
		t.Errorf("stopped erase = %d: %s%s; want to hear what goes on", code, out.String(), errs.String())
	}
}

func TestEraseReportsWhatIsLeft(t *testing.T) {
	const (
		left    = `"left":[{"identifier":"phone:0839ab","detail":"shared by too many people"}]}`
		bob     = `{"customers":[{"customer":"c-1","identifiers":["loyalty:12ab34"],"purchases":3}],`
		detail  = `"detail":"not erased: phone:0839ab"}`
		preview = "POST /v1/erasure-previews"
		events  = "POST /v1/events"
	)
	for _, c := range []struct {
		flag, route, response string
		code                  int
		says                  string
	}{
		{"--dry-run", preview, bob + left, ui.ExitOK, "c-1 3 days loyalty:12ab34 WOULD LEAVE WHY phone:0839ab shared"},
		{"--dry-run", preview, `{"refused":true,` + left, ui.ExitFailed, "nobody would be erased"},
		{"--dry-run", events, `{"outcome":"applied"}`, ui.ExitFailed, "does not support --dry-run"},
		{"--no-wait", events, `{"outcome":"applied",` + detail, ui.ExitOK, "same person not erased: phone:0839ab"},
		{"--no-wait", events, `{"outcome":"applied"}`, ui.ExitOK, "same person not erased: phone:… is shared"},
		{"--no-wait", events, `{"outcome":"refused","code":"nothing_erased",` + detail, ui.ExitFailed, "phone:0839ab"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.Method + " " + r.URL.Path {
			case c.route:
				_, _ = w.Write([]byte(c.response))
			case "GET /v1/erasures", "GET /v1/customers/loyalty/7":
				_, _ = w.Write([]byte("{}"))
			case "GET /v1/customers/phone/8":
				http.Error(w, `{"detail":"shared","code":"identifier_shared"}`, http.StatusNotFound)
			default:
				http.Error(w, `{"detail":"no such path","code":"unknown_path"}`, http.StatusNotFound)
			}
		}))
		code, out, errs := run(t, "erase", "loyalty:7", "phone:8", c.flag, "--addr", server.URL)
		server.Close()
		if got := strings.Join(strings.Fields(out+errs), " "); code != c.code || !strings.Contains(got, c.says) {
			t.Errorf("erase %s, given %s = %d: %s; want %d and %q", c.flag, c.response, code, got, c.code, c.says)
		}
	}
}
