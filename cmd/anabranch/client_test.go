package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

// A node with TLS that is asked without says so, and the file of its tokens is good for asking.
func TestNodeWithTLSAndTokens(t *testing.T) {
	const token = "0123456789abcdef"
	file := clitest.WriteFile(t, t.TempDir(), "tokens", "# ops\n"+token+"\nfedcba9876543210\n")
	node := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("Authorization"); got != "Bearer "+token {
			t.Errorf("Authorization is %q; want the first token", got)
		}
		_, _ = io.WriteString(w, "{}")
	})
	plain, secured := httptest.NewServer(node), httptest.NewUnstartedServer(node)
	secured.Config.ErrorLog = log.New(io.Discard, "", 0)
	secured.StartTLS()
	t.Cleanup(plain.Close)
	t.Cleanup(secured.Close)
	if code, _, errs := run(t, "get", "order", "7", "--addr", plain.URL, "--token-file", file); code != ui.ExitOK {
		t.Errorf("get with the node's own file of tokens = %d: %s", code, errs)
	}
	addr := strings.TrimPrefix(secured.URL, "https://")
	if _, _, errs := run(t, "get", "order", "7", "--addr", addr); !strings.Contains(errs, secured.URL) {
		t.Errorf("get without TLS: %s; want that it names %s", errs, secured.URL)
	}
}

// A token goes to the addresses that were named, and to none that an answer names or
// leads to.
func TestTokenGoesToNamedAddresses(t *testing.T) {
	const token = "0123456789abcdef"
	file := clitest.WriteFile(t, t.TempDir(), "token", token)
	var shown atomic.Int32 // to the other one
	var named, other *httptest.Server
	node := func(name string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			has := r.Header.Get("Authorization") == "Bearer "+token
			switch {
			case name == "n1" && !has:
				t.Errorf("%s is not shown the token that it was named for", r.URL)
			case name == "n2" && has:
				shown.Add(1)
			case name == "n2":
				w.WriteHeader(http.StatusUnauthorized)
				_, _ = io.WriteString(w, `{"status":401,"code":"token_missing","detail":"wants a token"}`)
				return
			}
			if name == "n1" && strings.HasPrefix(r.URL.Path, "/v1/orders/") {
				http.Redirect(w, r, other.URL+r.URL.Path, http.StatusTemporaryRedirect)
				return
			}
			_, _ = fmt.Fprintf(w, `{"node":%q,"cluster":"shop","ready":true,"nodes":[{"node":"n1","ready":true,"http":%q},
				{"node":"n2","ready":true,"http":%q,"groups":[{"role":"leader","leader":"n2"}]}]}`, name,
				strings.TrimPrefix(named.URL, "http://"), strings.TrimPrefix(other.URL, "http://"))
		}
	}
	named, other = httptest.NewServer(node("n1")), httptest.NewServer(node("n2"))
	t.Cleanup(named.Close)
	t.Cleanup(other.Close)
	for _, args := range [][]string{{"get", "order", "7"}, {"cluster", "status"}, {"verify"}} {
		_, out, errs := run(t, append(args, "--addr", named.URL, "--token-file", file)...)
		if shown.Load() > 0 || !strings.Contains(out+errs, "sent only to addresses in --addr") {
			t.Errorf("%v: shown to another address %d times: %s%s", args, shown.Swap(0), out, errs)
		}
		_, out, errs = run(t, append(args, "--addr", named.URL+","+other.URL, "--token-file", file)...)
		if shown.Swap(0) == 0 {
			t.Errorf("%v: not shown to an address that was named: %s%s", args, out, errs)
		}
	}
}

// The next address is tried when one can't be reached, not when one answers
// badly.
func TestSeveralAddresses(t *testing.T) {
	answers := 0
	good := clitest.ServeAnswer(t, 200, stockJSON, func(*http.Request) { answers++ })
	bad := clitest.ServeAnswer(t, 503, `{"status":503,"detail":"no leader","code":"unavailable"}`, nil)
	nobody := clitest.ClosedAddr(t)
	if code, _, errs := run(t, "get", "stock", "glasses-7", "--addr", nobody+", "+good); code != ui.ExitOK || answers != 1 {
		t.Errorf("second address = %d: %s", code, errs)
	}
	if code, _, errs := run(t, "get", "stock", "glasses-7", "--addr", bad+","+good); code != ui.ExitFailed || !strings.Contains(errs, "no leader") || answers != 1 {
		t.Errorf("first address answers 503 = %d, %d answers of the second: %s", code, answers, errs)
	}
	code, _, errs := run(t, "get", "stock", "glasses-7", "--addr", nobody+","+clitest.ClosedAddr(t))
	if code != ui.ExitFailed || strings.Count(errs, "no node listens there") != 2 {
		t.Errorf("nobody = %d: %s; want both named", code, errs)
	}
}

func TestProblemsAreShown(t *testing.T) {
	server := clitest.ServeAnswer(t, 404, `{"title":"Not Found","status":404,"detail":"order 7: not found","code":"not_found"}`, nil)
	if code, _, stderr := run(t, "get", "order", "7", "--addr", server); code != ui.ExitFailed || !strings.Contains(stderr, "order 7: not found (404 not_found)") {
		t.Errorf("get order = %d: %s", code, stderr)
	}
	other := clitest.ServeAnswer(t, 200, `<html>`, nil)
	if code, _, stderr := run(t, "get", "order", "7", "--addr", other); code != ui.ExitFailed || !strings.Contains(stderr, "cannot decode the response") {
		t.Errorf("get order from another server = %d: %s", code, stderr)
	}
}
