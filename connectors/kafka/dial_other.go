//go:build !linux

package kafka

import "syscall"

// limitUnacknowledged is nil, because only Linux has TCP_USER_TIMEOUT. Elsewhere, a request that a dead host has not
// acknowledged waits for its own timeout.
var limitUnacknowledged func(network, address string, conn syscall.RawConn) error
