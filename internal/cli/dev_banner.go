package cli

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"runtime/debug"
	"strings"

	"anabranch.dev/internal/cli/ui"
)

func (d *devSystem) printBanner(demo *Demo) {
	address := d.listeners[0].Addr().String()
	note := ""
	if d.busyAddr != "" {
		note = "  (" + d.busyAddr + " is taken)"
	}
	nodes := "one node"
	if d.flags.nodes > 1 {
		nodes = fmt.Sprintf("%d nodes", d.flags.nodes)
	}
	ui.Printf(d.out, "Anabranch %s, %s, durability %s, clock %s\n", d.program.Version, nodes, d.flags.durability, d.flags.clock)
	ui.Printf(d.out, "  console  http://%s/%s\n", address, note)
	ui.Printf(d.out, "  API      http://%s/openapi.json\n", address)
	for i, n := range d.cluster.Nodes {
		if d.flags.nodes > 1 {
			ui.Printf(d.out, "  node %s  http://%s/  peers %s\n", n.ID, d.listeners[i].Addr(), n.PeerAddr())
		}
	}
	switch {
	case d.broker == nil:
		note = ""
	case d.broker.PortTaken():
		note = ", embedded  (port 9092 is taken)"
	default:
		note = ", embedded"
	}
	ui.Printf(d.out, "  Kafka    %s%s\n", d.brokers[0], note)
	kept := "kept"
	if d.flags.data == "" {
		kept = "removed at the end"
	}
	ui.Printf(d.out, "  data     %s, %s\n", d.dir.Path, kept)
	ui.Printf(d.out, "%sIn another terminal, try:\n", demo.Banner)
	for _, args := range append(demo.Commands, "cluster status", "tail") {
		ui.Printf(d.out, "  %s\n", d.formatCommand(args))
	}
	ui.Printf(d.out, "Ctrl-C ends it.\n\n")
}

// formatCommand returns a line that runs a command against this system in another terminal.
func (d *devSystem) formatCommand(args string) string {
	address := advertisedAddr(d.listeners[0].Addr().String(), "127.0.0.1:0")
	return cmp.Or(d.program.invocation, d.program.Name) + " " + args + " --addr " + quoteWord(address)
}

// builtByGoRun matches the executables of go run: a temporary one, or one in the build cache.
var builtByGoRun = regexp.MustCompile(`/(go-build\d+/b\d+/exe|[0-9a-f]{64}-d)/[^/]+$`)

// findInvocation returns what starts this program again from the same directory. Where go run's
// argument is not known, its executable does, for as long as this process runs.
func findInvocation(arg0 string, build *debug.BuildInfo) string {
	if build == nil || !builtByGoRun.MatchString(arg0) {
		return quoteWord(arg0)
	}
	folder, inModule := strings.CutPrefix(build.Path, build.Main.Path)
	declares := regexp.MustCompile(`(?m)^module\s+` + regexp.QuoteMeta(build.Main.Path) + `\s`)
	if mod, err := os.ReadFile("go.mod"); err == nil && inModule && declares.Match(mod) {
		return "go run ." + folder
	}
	return quoteWord(arg0)
}

var plainWord = regexp.MustCompile(`^[\w./:@+-]+$`)

// quoteWord quotes for a POSIX shell, if needed.
func quoteWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
