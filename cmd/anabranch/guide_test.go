package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/process"
)

// guideBlocks are the blocks of the guide's steps to a cluster, with the addresses and
// folders of this test. It changes into an empty folder.
func guideBlocks(t *testing.T) (blocks []string, local *strings.Replacer) {
	t.Helper()
	text, err := os.ReadFile("../../docs/operate/cluster.md")
	if err != nil {
		t.Fatal(err)
	}
	_, steps, _ := strings.Cut(string(text), "# Run a cluster\n")
	for _, m := range regexp.MustCompile("(?s)```[\\w =]+\n(.*?) *```").FindAllStringSubmatch(steps, 3) {
		blocks = append(blocks, m[1])
	}
	dir := t.TempDir()
	t.Chdir(dir)
	pairs := []string{"/etc/anabranch", dir, `"kafka-1:9092", "kafka-2:9092"`, startKafka(t)}
	for i, port := range process.FreePorts(t, 6) {
		pairs = append(pairs, fmt.Sprintf("10.0.0.%d:847%d", i/2+1, i%2), fmt.Sprintf("127.0.0.1:%d", port))
	}
	local = strings.NewReplacer(append(pairs, "10.0.0.1", "127.0.0.1", "10.0.0.2", "127.0.0.1", "10.0.0.3", "127.0.0.1")...)
	for _, m := range regexp.MustCompile(`([\w.-]*):\d+`).FindAllStringSubmatch(local.Replace(strings.Join(blocks, "")), -1) {
		if m[1] != "127.0.0.1" {
			t.Fatalf("the guide names %s, for which this test has no address of its own", m[0])
		}
	}
	return blocks, local
}

// The cluster of the guide works as it is printed.
func TestGuideCluster(t *testing.T) {
	blocks, local := guideBlocks(t)
	secrets, file, form := blocks[0], blocks[1], blocks[2]
	runLines := func(block string) {
		for line := range strings.Lines(local.Replace(block)) {
			mustRun(t, strings.Fields(line)[1:]...)
		}
	}
	runLines(secrets)
	var n *process.Node
	for _, i := range []string{"1", "2", "3"} {
		node, rest, _ := strings.Cut(strings.ReplaceAll(file, "n1", "n"+i), "\n")
		node = strings.NewReplacer("10.0.0.1", "10.0.0."+i, "/var/lib/anabranch", t.TempDir()).Replace(node)
		n = process.StartServe(t, clitest.WriteFile(t, t.TempDir(), "anabranch.yaml", local.Replace(node+"\n"+rest)))
	}
	runLines(form)
	n.UseTLS("ca.pem", "tokens")
	stock(n, "glasses-7", 1)
	place(t, n, order(t, "W-1", "glasses-7"))
	if code, _, errs := run(t, "get", "stock", "glasses-7", "--addr", n.HTTP, "--ca-file", "ca.pem"); code != ui.ExitFailed || !strings.Contains(errs, "token_missing") {
		t.Errorf("get stock without a token = %d: %s", code, errs)
	}
}
