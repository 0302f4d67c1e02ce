package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/subprocess"
	"anabranch.dev/internal/testing/tier"
)

// startMessagingConsumer runs the guide's program, and returns a function that waits until it has printed a line.
func startMessagingConsumer(t *testing.T, d *process.Dev) (await func(pattern string) []string) {
	sh, snippets := newShell(t, d), readSnippets(t, "docs/guides/messaging-consumer.md")
	sh.requireTools(t, "python3 messaging.py")
	at := slices.IndexFunc(snippets, func(s snippet) bool { return s.language == "python" })
	program := clitest.WriteFile(t, sh.dir, "messaging.py", snippets[at].text)

	ctx, cancel := context.WithTimeout(t.Context(), process.Timeout)
	cmd := exec.CommandContext(ctx, "python3", "-u", program, d.Kafka)
	cmd.Env, cmd.Stderr = sh.env, t.Output()
	subprocess.DieWithParent(cmd)
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cancel()
		t.Log("the consumer has ended:", cmd.Wait())
	})

	lines := bufio.NewScanner(stdout)
	var unmatched []string
	return func(pattern string) []string {
		t.Helper()
		expression := regexp.MustCompile(pattern)
		for !slices.ContainsFunc(unmatched, expression.MatchString) {
			if !lines.Scan() {
				t.Fatalf("the consumer has not printed %q, but %q", pattern, unmatched)
			}
			unmatched = append(unmatched, lines.Text())
		}
		i := slices.IndexFunc(unmatched, expression.MatchString)
		match := expression.FindStringSubmatch(unmatched[i])
		unmatched = slices.Delete(unmatched, i, i+1)
		return match
	}
}

// openLiveFeed returns the feed's lines from now on.
func openLiveFeed(t *testing.T, d *process.Dev) *bufio.Scanner {
	response, err := (&http.Client{Timeout: process.Timeout}).Get("http://" + d.HTTP + "/v1/live")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := response.Body.Close(); err != nil {
			t.Error(err)
		}
	})
	return bufio.NewScanner(response.Body)
}

// requireNoFileWith searches a directory of a stopped node.
func requireNoFileWith(t *testing.T, dir, text string) {
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		if bytes.Contains(content, []byte(text)) {
			t.Errorf("%s contains %q", path, text)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

const welcomePolicy = `"name":"actions","actions":{"half_value":100,"rules":[{"rule":"welcome",
	"action":"welcome","purpose":"marketing","on":["consent.changed"],"to":"customer","once":"trigger","valid_us":3600000000,
	"propensity":1,"context":1,"lever":1,"say":"welcome"}]}`

func TestMessagingConsumer(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	data := t.TempDir()
	d := process.StartDev(t, "--kafka-port", "0", "--no-sample", "--data", data, "--recipient-types", "email")
	events := 0
	submit := func(typ, fields string) {
		events++
		d.Submit(fmt.Sprintf(`{"id":"e%d","source":"test","type":%q,"time":%q,%s}`,
			events, typ, time.Now().UTC().Format(time.RFC3339Nano), fields))
	}
	submit("policy.published", `"name":"outputs","outputs":{"customer_states":true}`)
	submit("policy.published", welcomePolicy)
	await, feed := startMessagingConsumer(t, d), openLiveFeed(t, d)

	const ann, bob = `{"type":"email","value":"Ann@Example.org"}`, `{"type":"email","value":"bob@example.org"}`
	submit("consent.changed", `"purpose":"marketing","granted":true,"identifiers":[`+ann+`]`)
	annID := await(`^save (c-\w+) ann@example.org `)[1]
	await(`^send welcome ann@example.org with the idempotency key d-`)
	submit("consent.changed", `"purpose":"marketing","medium":"email","granted":false,"identifiers":[`+ann+`]`)
	await(`^remove ` + annID)

	submit("consent.changed", `"purpose":"marketing","granted":true,"identifiers":[`+bob+`]`)
	bobID := await(`^save (c-\w+) bob@example.org `)[1]
	submit("subject.erased", `"identifiers":[`+bob+`]`)
	await(`^remove ` + bobID)
	await(`^erase ` + bobID)

	var shown string
	for !strings.Contains(shown, "event: customer.erased") && feed.Scan() {
		shown += feed.Text() + "\n"
	}
	if !strings.Contains(shown, "event: action.offered") || !strings.Contains(shown, "event: customer.state") ||
		strings.Contains(shown, "recipients") || strings.Contains(shown, "example.org") {
		t.Errorf("the live feed has\n%s\nwant an offer and a state, without recipients", shown)
	}
	d.Terminate()
	requireNoFileWith(t, filepath.Join(data, "node"), "example.org")
}
