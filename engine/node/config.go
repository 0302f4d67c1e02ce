package node

import (
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/topology"
)

// Config is everything a node needs. Its fields and their defaults are described at [config.Config]:
//
//	go doc anabranch.dev/engine/node/internal/config.Config
type Config = config.Config

// Archive configures the upload of snapshots and logs.
type Archive = config.Archive

// TLSFiles are the PEM files of one kind of connection.
type TLSFiles = config.TLSFiles

// MemoryNeeded returns the bytes that a process may take with so many bytes of rows in memory.
func MemoryNeeded(hotBytes int64) int64 { return config.MemoryNeeded(hotBytes) }

// StoreOptions say which state to open.
type StoreOptions = config.StoreOptions

// SinkOptions say for whom a sink delivers.
type SinkOptions = config.SinkOptions

// BrokerProbe checks which Kafka brokers respond to a node.
type BrokerProbe = config.BrokerProbe

// Values of the named settings.
const (
	DurabilityDisk   = config.DurabilityDisk   // every log append is on disk before it counts
	DurabilityMemory = config.DurabilityMemory // the disk follows within 10 ms

	ClockWall   = config.ClockWall   // log time is the leader's clock
	ClockReplay = config.ClockReplay // log time is the merge of all inputs by event time

	ExactlyOnce = config.ExactlyOnce // outgoing records in transactions
	AtLeastOnce = config.AtLeastOnce // lowest latency, consumers deduplicate by id

	GapStop = config.GapStop // lost input records stop their partition
	GapSkip = config.GapSkip // lost input records are noted and skipped
)

// CheckStarts refuses the starts of a configuration that would depend on when they are looked up.
func CheckStarts(plan *topology.Plan, starts map[string]string) error {
	return config.CheckStarts(plan, starts)
}
