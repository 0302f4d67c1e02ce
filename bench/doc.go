// Package bench generates load, measures and reports.
//
// Load is open loop: events follow a schedule that does not wait for answers, so a stall
// counts against every event it delays. Every run checks that nothing was oversold, lost
// or doubled, and removes the nodes, brokers and topics it created, also after an error.
// A [Report] names the commit, machine, durability, fdatasync time, GC settings and
// command.
//
// [Decide], [HotSKU], [Mix], [Chain], [Claims] and [Customers] run without a broker (memoryrun.go); their
// latency ends when a decision is replicated. [Kafka], [Failover], [Restart] and [Move]
// run on a broker (kafka.go); their latency ends when a read_committed consumer sees
// the decision. The two are never mixed. [RFID] measures throughput from a preloaded topic.
//
// Start at decide.go. Package replay loads public data sets.
package bench
