package apitest

import (
	"bufio"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi/problem"
)

// Call sends one request. headers come in pairs.
func Call(t *testing.T, h http.Handler, method, path, body string, headers ...string) *httptest.ResponseRecorder {
	t.Helper()
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	if body != "" {
		r.Header.Set("Content-Type", "application/json")
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

// CallAs sends a request, such as "GET /v1/token", with a token of [AddTokens].
func CallAs(t *testing.T, h http.Handler, token, route, body string) *httptest.ResponseRecorder {
	t.Helper()
	method, path, _ := strings.Cut(route, " ")
	return Call(t, h, method, path, body, "Authorization", "Bearer secret-"+token)
}

// WantProblem fails the test unless an answer is a problem document with this status and code.
func WantProblem(t *testing.T, status int, h http.Header, body []byte, wantStatus int, wantCode string) {
	t.Helper()
	var p problem.Problem
	if err := json.Unmarshal(body, &p); err != nil {
		t.Fatalf("not a problem: %v: %s", err, body)
	}
	if status != wantStatus || p.Status != wantStatus || p.Code != wantCode || p.Detail == "" || p.Title == "" {
		t.Errorf("answer = %d %+v; want %d %s", status, p, wantStatus, wantCode)
	}
	if ct := h.Get("Content-Type"); ct != "application/problem+json" {
		t.Errorf("content type = %q", ct)
	}
}

// OpenFeedAs returns once the node has registered the reader.
func OpenFeedAs(t *testing.T, address, token, types string) *bufio.Reader {
	t.Helper()
	request, err := http.NewRequest("GET", address+"/v1/live?types="+types, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer secret-"+token)
	resp, err := (&http.Client{Timeout: time.Minute}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { resp.Body.Close() })
	r := bufio.NewReader(resp.Body)
	ReadUntil(t, r, ": live")
	return r
}

// ReadUntil reads server-sent events up to a blank line after want.
func ReadUntil(t *testing.T, r *bufio.Reader, want string) string {
	t.Helper()
	var all strings.Builder
	for {
		line, err := r.ReadString('\n')
		all.WriteString(line)
		if err != nil {
			t.Fatalf("feed ended (%v) before %q:\n%s", err, want, all.String())
		}
		if line == "\n" && strings.Contains(all.String(), want) {
			return all.String()
		}
	}
}
