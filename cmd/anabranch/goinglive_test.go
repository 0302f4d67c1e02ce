package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// The commands of going-live.md work as they are printed. Those that need a terminal of their own are started here.
func TestGoingLivePage(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	ports := process.FreePorts(t, 3)
	address := func(i int) string { return fmt.Sprint("127.0.0.1:", ports[i]) }
	sh := newShell(t, &process.Dev{Node: &process.Node{HTTP: address(0)}})
	sh.local = strings.NewReplacer("localhost:8470", address(0), "localhost:8471", address(1), "localhost:9092", address(2))
	var node *process.Node
	for _, s := range readSnippets(t, "docs/guides/going-live.md") {
		commands, shown := s.splitCommands()
		switch words := strings.Fields(commands); words[1] {
		case "kafka":
			process.Start(t, append(words[1:], "--data", filepath.Join(sh.dir, "kafka"), "--port", fmt.Sprint(ports[2]))...).AwaitOutput(`Kafka on (\S+)`)
		case "serve":
			if node != nil && node.Interrupt() != 0 {
				t.Fatalf("the first node has failed:\n%s", node.Output())
			}
			node = process.StartServe(t, filepath.Join(sh.dir, words[3]))
			process.WaitUntil(t, process.Timeout, "the node ready", func() bool { return node.Status().Ready })
		default:
			checkShownLines(t, sh.runScript(t, commands), shown)
		}
	}
}
