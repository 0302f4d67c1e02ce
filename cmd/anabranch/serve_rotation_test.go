package main

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/process"
)

func TestServeFollowsTokensAndCertificate(t *testing.T) {
	dir := t.TempDir()
	secure(t, dir)
	settings := fmt.Sprintf("http: {tls: {cert_file: %s/http.pem, key_file: %[1]s/http.key}, auth: {tokens_file: %[1]s/tokens}}", dir)
	n := process.StartServe(t, serveConfig(t, dir, "n1", startKafka(t), settings))
	secure(t, dir)
	tokens := clitest.WriteFile(t, dir, "tokens", "a-token-of-next-year\n")
	n.AwaitOutput(`"files reloaded","setting":"http.tls"`)
	n.AwaitOutput(`"files reloaded","setting":"http.auth.tokens_file"`)
	n.AwaitOutput(`"msg":"ready"`)
	n.UseTLS(dir+"/http.pem", tokens)
	if err := n.Get("/v1/token", new(any)); err != nil {
		t.Errorf("GET /v1/token with the new certificate and token: %v", err)
	}
	old := clitest.WriteFile(t, dir, "old", "a-token-of-the-shop\n")
	if code, out := n.RunCommand("get", "stock", "pot", "--token-file", old); code != ui.ExitFailed || !strings.Contains(out, "401 token_missing") {
		t.Errorf("get stock with the withdrawn token = %d: %s", code, out)
	}
}

func TestRefusedTokensRaiseAnAlarm(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	const token = "a-token-of-the-shop\n"
	own, tokens := clitest.WriteFile(t, dir, "own", token), clitest.WriteFile(t, dir, "tokens", token)
	n := process.StartServe(t, serveConfig(t, dir, "n1", startKafka(t), "http: {auth: {tokens_file: "+tokens+"}}"))
	clitest.WriteFile(t, dir, "tokens", "too-short\n")
	n.AwaitOutput(`"alarm",.*"code":"reload_failed"`)
	_, out := n.RunCommand("cluster", "status", "--token-file", own)
	if !strings.Contains(out, "http.auth.tokens_file: "+tokens+":1") || strings.Contains(out, "too-short") {
		t.Errorf("cluster status = %s; want the number of the faulty line, and not its text", out)
	}
	clitest.WriteFile(t, dir, "tokens", token)
	n.AwaitOutput(`"alarm cleared",.*"code":"reload_failed"`)
}
