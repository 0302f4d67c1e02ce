package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/topology/retail"
)

// The blocks marked run work as they are printed, page after page on one dev node.
func TestSnippetsRun(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	d := process.StartDev(t, "--kafka-port", "0")
	// The sample shop has made what the pages ask for.
	d.AwaitOutput(`A-000003 +allocated`)
	d.AwaitOutput(`c-\w+ +offered`)
	for _, page := range listPages(t) {
		sh, snippets := newShell(t, d), readSnippets(t, page)
		for i, s := range snippets {
			if name, ok := strings.CutPrefix(s.marker, "file="); ok {
				clitest.WriteFile(t, sh.dir, name, sh.replacePorts(t, s.text))
			}
			if !s.isRun() {
				continue
			}
			t.Run(strings.TrimPrefix(s.String(), "docs/"), func(t *testing.T) {
				commands, shown := s.splitCommands()
				out := sh.runScript(t, commands)
				if s.marker == "run output" {
					checkShownLines(t, out, shown)
				}
				if i+1 < len(snippets) && snippets[i+1].isOutput() {
					checkShownLines(t, out, snippets[i+1].text)
				}
			})
		}
	}
	t.Run("output topics", func(t *testing.T) { readOutputTopics(t, d) })
}

// checkShownLines wants the shown lines in the output, in order. An ellipsis stands for any
// text, and the width of columns does not count.
func checkShownLines(t *testing.T, output, shown string) {
	t.Helper()
	rest := output
	for line := range strings.Lines(shown) {
		words := strings.Join(strings.Fields(regexp.QuoteMeta(line)), " +")
		at := regexp.MustCompile(`(?m)^ *` + strings.ReplaceAll(words, "…", ".*") + `[ \r]*$`).FindStringIndex(rest)
		if at == nil {
			t.Fatalf("the page shows\n%sbut the output is\n%s", line, output)
		}
		rest = rest[at[1]:]
	}
}

// readOutputTopics has KafkaJS and kafka-python, without added codecs, read every record
// that kcat finds on the output topics.
func readOutputTopics(t *testing.T, d *process.Dev) {
	sh := newShell(t, d)
	linkPath(t, "testdata", filepath.Join(sh.dir, "testdata"))
	sh.runScript(t, "echo 'a dead letter' | kcat -b localhost:9092 -P -t retail.sales")
	var records string
	for _, alias := range []string{retail.TopicAllocations, retail.TopicStockLevels, retail.TopicAlerts, retail.TopicCustomers, retail.TopicDeadLetters} {
		process.WaitUntil(t, process.Timeout, "a record on "+alias, func() bool {
			found := sh.runScript(t, `kcat -b localhost:9092 -C -e -q -X fetch.wait.max.ms=10 -f '%t %p %o %S\n' -t `+retail.DefaultTopics()[alias])
			records += found
			return found != ""
		})
	}
	clitest.WriteFile(t, sh.dir, "records", records)
	t.Run("kafkajs", func(t *testing.T) { sh.runScript(t, "node testdata/read-records.cjs localhost:9092 <records") })
	t.Run("kafka-python", func(t *testing.T) { sh.runScript(t, "python3 testdata/read_records.py localhost:9092 <records") })
}

// The events of docs/reference/topics are applied when they are sent as topics.md says. What their
// timers do later is checked by TestExamplesLeaveNoDeadLetters.
func TestExampleEvents(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	d := process.StartDev(t, "--kafka-port", "0", "--no-sample")
	sh := newShell(t, d)
	snippets := readSnippets(t, "docs/reference/topics.md")
	for _, page := range listTopicPages(t) {
		snippets = append(snippets, readSnippets(t, page)...)
	}
	for _, s := range snippets {
		file := clitest.WriteFile(t, sh.dir, "event.json", s.text)
		switch {
		case s.marker == "test=TestExampleEvents":
			sh.runScript(t, s.text)
		case s.marker == "input", s.marker == "structured":
			outcome := "applied"
			if strings.Contains(s.text, `"transaction.ended"`) { // It has no rows, since only a mapping could send them.
				outcome = "duplicate"
			}
			if code, out, errs := run(t, "event", "send", "--now", "-f", file, "--addr", d.HTTP); code != 0 || !strings.Contains(out, outcome) {
				t.Errorf("%s: event send = %d: %s%s", s, code, out, errs)
			}
		case strings.HasPrefix(s.marker, "binary "):
			t.Run("binary", func(t *testing.T) {
				out := sh.runScript(t, fmt.Sprintf("curl -sS localhost:8470/v1/events -d @event.json -H content-type:application/json "+
					"-H ce-specversion:1.0 -H ce-id:1 -H ce-source:wms -H ce-type:%s", strings.TrimPrefix(s.marker, "binary ")))
				checkShownLines(t, out, `…"outcome":"applied"…`)
			})
		}
	}
	// The void and the rejection have each caused a decision. The order's number stands for the last.
	checkShownLines(t, sh.runScript(t, "anabranch get decision W-31337"), "order W-31337, attempt 3, …")
	if d.Status().Groups[0].DeadLettered > 0 {
		_, letters := d.RunCommand("dead-letters", "list")
		t.Errorf("the examples left dead letters:\n%s", letters)
	}
}
