// Package fitness decides which node should lead a group when network links are broken.
//
// Each node probes the other nodes and the Kafka brokers, records the responses in a [Tracker], and gives its [Report]
// to the other nodes. A leader then calls [ChooseSuccessor] to find a node that reaches more than the leader does. It
// calls [IsAsFit] before it gives a group away for any other reason.
//
// Leadership only moves to a strictly fitter node, so it stops moving when the links stop changing. A fault that all
// nodes share, such as a Kafka outage, moves no leadership, even though the nodes notice it at different times.
//
// The package has no clock and does no I/O, so the simulator runs the same code as a node. Reports contain durations
// instead of timestamps, so the clocks of the nodes need not agree.
//
// Start at [ChooseSuccessor].
package fitness

//go:generate go run anabranch.dev/internal/visitgen .
