package hosts

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/subprocess"
)

// Addresses come from a range that is reserved for documentation.
const (
	subnetPrefix = "192.0.2."
	// The gateway has its own address, so that faults of the client's links don't affect the hosts' ARP requests.
	gatewayAddress = subnetPrefix + "254"
	clientAddress  = subnetPrefix + "253"
)

// Priorities of the router's rules; the lowest number is tried first. The kernel's rule for local addresses is moved
// behind the faults, so that the faults also apply to packets for the client.
const (
	dropPriority  = 1000
	delayPriority = 2000
	localPriority = 3000
)

// Network is a router with hosts. It belongs to the test's goroutine, and its methods fail the test instead of
// returning errors.
type Network struct {
	// Client is the test's own process, with the commands that it starts without a launcher.
	Client *Host

	t      *testing.T
	hosts  int
	rules  []string // of the current faults, as arguments of 'ip rule add'
	delays []*delayLine
}

// Host is a network namespace with one address.
type Host struct {
	Name    string
	Address string
	// Launcher is the prefix of a command line that runs on this host. The command keeps the launcher's process id.
	Launcher []string

	device string // on which the host's packets reach the router
}

func newNetwork(t *testing.T) *Network {
	t.Helper()
	n := &Network{t: t, Client: &Host{Name: "client", Address: clientAddress, device: "lo"}}
	for name, value := range map[string]string{
		"ip_forward": "1",
		// A delayed packet enters the router again on another device, and may have the router's own source address.
		"conf/all/rp_filter": "0", "conf/default/rp_filter": "0", "conf/all/accept_local": "1",
		// Otherwise a packet for one of the client's connections would bypass the rules.
		"ip_early_demux": "0",
	} {
		if err := os.WriteFile("/proc/sys/net/ipv4/"+name, []byte(value), 0); err != nil {
			t.Fatal(err)
		}
	}
	n.runIP(nil,
		"link set lo up",
		"address add "+gatewayAddress+" dev lo",
		"address add "+clientAddress+" dev lo",
		fmt.Sprint("rule add lookup local priority ", localPriority),
		"rule delete priority 0")
	t.Cleanup(n.Heal)
	return n
}

// AddHost creates a host that reaches the client and all other hosts.
func (n *Network) AddHost(name string) *Host {
	n.t.Helper()
	n.hosts++
	pid := strconv.Itoa(n.startNamespace())
	h := &Host{Name: name, Address: fmt.Sprint(subnetPrefix, n.hosts), device: fmt.Sprint("host", n.hosts),
		Launcher: []string{"nsenter", "--net", "--target", pid}}
	n.runIP(nil,
		fmt.Sprintf("link add %s type veth peer name eth0 netns %s", h.device, pid),
		fmt.Sprintf("link set %s up", h.device),
		fmt.Sprintf("route add %s dev %s src %s", h.Address, h.device, clientAddress))
	n.runIP(h.Launcher,
		"link set lo up",
		"link set eth0 up",
		"address add "+h.Address+" dev eth0",
		fmt.Sprintf("route add %s0/24 via %s dev eth0 onlink", subnetPrefix, gatewayAddress))
	return h
}

// startNamespace returns the id of a process that keeps a new network namespace alive until the test ends.
func (n *Network) startNamespace() int {
	n.t.Helper()
	cmd := exec.Command("unshare", "--net", "sh", "-c", "echo; exec sleep infinity")
	cmd.Stderr = n.t.Output()
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		n.t.Fatal(err)
	}
	holder, err := subprocess.Start(cmd)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(holder.Kill)
	if _, err := io.ReadFull(stdout, make([]byte, 1)); err != nil { // the line proves that the namespace exists
		n.t.Fatalf("create a network namespace: %v", err)
	}
	return cmd.Process.Pid
}

// Drop discards all packets from one host to another. Neither host gets an error or a reset. The sender must not be
// the client, whose kernel would report the missing route.
func (n *Network) Drop(from, to *Host) {
	n.t.Helper()
	n.addRule(dropPriority, "iif %s to %s blackhole", from.device, to.Address)
}

// Cut discards the packets between two hosts, in both directions.
func (n *Network) Cut(a, b *Host) {
	n.t.Helper()
	n.Drop(a, b)
	n.Drop(b, a)
}

// Silence discards all packets from a host. A host whose processes are then killed is dead: it sends no reset.
func (n *Network) Silence(h *Host) {
	n.t.Helper()
	n.addRule(dropPriority, "iif %s blackhole", h.device)
}

// LimitPacketSize discards the larger packets from one host to another. As behind a firewall that blocks ICMP, no host
// learns the path's MTU.
func (n *Network) LimitPacketSize(from, to *Host, bytes int) {
	n.t.Helper()
	n.addRule(dropPriority, "iif lo ipproto icmp blackhole")
	n.runIP(nil, fmt.Sprintf("route replace %s dev %s mtu lock %d table %d", to.Address, to.device, bytes, mtuTable))
	n.addRule(dropPriority, "iif %s to %s lookup %d", from.device, to.Address, mtuTable)
}

// mtuTable is the routing table of LimitPacketSize. The lower numbers belong to delays.
const mtuTable = 200

// Delay adds to the round-trip time between two hosts, half in each direction.
func (n *Network) Delay(a, b *Host, roundTrip time.Duration) {
	n.t.Helper()
	table := len(n.delays) + 1
	device := fmt.Sprint("delay", table)
	line, err := openDelayLine(device, roundTrip/2)
	if err != nil {
		n.t.Fatal(err)
	}
	n.delays = append(n.delays, line)
	n.runIP(nil, "link set "+device+" up",
		fmt.Sprintf("route add default dev %s src %s table %d", device, clientAddress, table))
	n.addRule(delayPriority, "iif %s to %s lookup %d", a.device, b.Address, table)
	n.addRule(delayPriority, "iif %s to %s lookup %d", b.device, a.Address, table)
}

// Heal removes all faults and delays.
func (n *Network) Heal() {
	n.t.Helper()
	var commands []string
	for _, rule := range n.rules {
		commands = append(commands, "rule delete "+rule)
	}
	n.runIP(nil, commands...)
	for _, line := range n.delays {
		if err := line.close(); err != nil {
			n.t.Error(err)
		}
	}
	n.rules, n.delays = nil, nil
}

// addRule gives each rule a priority of its own. Within a priority, the kernel rejects a rule as a duplicate if a more
// specific rule exists.
func (n *Network) addRule(basePriority int, format string, args ...any) {
	n.t.Helper()
	rule := fmt.Sprintf(format, args...) + fmt.Sprint(" priority ", basePriority+len(n.rules))
	n.runIP(nil, "rule add "+rule)
	n.rules = append(n.rules, rule)
}

// runIP runs commands of ip(8) on the router or, with a launcher, on a host.
func (n *Network) runIP(launcher []string, commands ...string) {
	n.t.Helper()
	args := slices.Concat(launcher, []string{"ip", "-batch", "-"})
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdin = strings.NewReader(strings.Join(commands, "\n") + "\n")
	if out, err := cmd.CombinedOutput(); err != nil {
		n.t.Fatalf("ip %q: %v: %s", commands, err, out)
	}
}
