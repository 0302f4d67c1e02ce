// Package hosts gives a test several hosts on one Linux machine, and breaks or slows the links between them.
//
// Each [Host] is a network namespace. The test itself runs in one more namespace, which routes between the hosts. No
// namespace has a route to the machine's network, and none has a name: the kernel removes a namespace with its last
// process, and every process dies with its parent. So even a killed test leaves no link, rule or process behind.
//
// Faults act on IP packets in the router. Unlike with package faultproxy, the sender's kernel gets no acknowledgement,
// so TCP retransmits and backs off as on a real network.
//
// The package needs root, iproute2 and util-linux. Each delayed link has two goroutines, which [Network.Heal] waits for.
//
// Start at [Run].
package hosts
