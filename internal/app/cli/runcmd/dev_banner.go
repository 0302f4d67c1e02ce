package runcmd

import (
	"fmt"

	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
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
	ui.Printf(d.out, "Anabranch %s, %s, durability %s, clock %s\n", d.blueprint.Version, nodes, d.flags.durability, d.flags.clock)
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
	d.printArchive()
	ui.Printf(d.out, "%sIn another terminal, try:\n", ui.Lines(demo.Banner))
	for _, args := range append(demo.Commands, "cluster status", "tail") {
		ui.Printf(d.out, "  %s\n", d.formatCommand(args))
	}
	ui.Printf(d.out, "Ctrl-C ends it.\n\n")
}

// formatCommand returns a line that runs a command against this system in another terminal.
func (d *devSystem) formatCommand(args string) string {
	address := nodeconfig.AdvertisedAddr(d.listeners[0].Addr().String(), "127.0.0.1:0")
	return d.invocation + " " + args + " --addr " + ui.QuoteWord(address)
}
