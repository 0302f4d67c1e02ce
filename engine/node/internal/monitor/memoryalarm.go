package monitor

import (
	"fmt"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/config"
)

// Codes of alarms. They are a contract.
const (
	// Alarm (not critical): `limits.hot_memory` lets the node use more memory than its cgroup allows. See
	// docs/operate/runbooks.md#anabranchmemoryabovelimit.
	codeMemoryAboveLimit = "memory_above_limit"
)

// listMemoryAlarms takes the configured memory for rows, the part of it that this node's groups may fill, and the
// limit of the process, or 0 for none.
func listMemoryAlarms(hotBytes, heldBytes, limitBytes int64) []connectors.Alarm {
	needed := config.MemoryNeeded(heldBytes)
	if hotBytes > limitBytes { // it may be given the other groups at any time
		needed = config.MemoryNeeded(hotBytes)
	}
	if limitBytes == 0 || needed <= limitBytes {
		return nil
	}
	const mib = 1 << 20
	action := fmt.Sprintf("raise the memory limit of the node's container or systemd unit to %d MiB", (needed+mib-1)/mib)
	if fitting := config.HotMemoryWithin(limitBytes); fitting >= 16*mib {
		action += fmt.Sprintf(", or restart the node with limits.hot_memory: %dMiB", fitting/mib)
	}
	return []connectors.Alarm{{Code: codeMemoryAboveLimit, Action: action,
		Message: fmt.Sprintf("the node may be OOM-killed as its state grows: "+
			"with limits.hot_memory of %s it uses up to %s, but its cgroup allows %s",
			formatBytes(hotBytes), formatBytes(needed), formatBytes(limitBytes))}}
}
