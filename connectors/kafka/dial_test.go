package kafka

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// The test runs in virtual time.
func TestSilentHostIsWaitedForOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const roundTrip = 30 * time.Millisecond
		isUp := false
		d := newHostDialer(func(ctx context.Context, network, _ string) (net.Conn, error) {
			if isUp {
				<-time.After(roundTrip)
				return nil, nil
			}
			<-ctx.Done()
			return nil, &net.OpError{Op: "dial", Net: network, Err: ctx.Err()}
		})
		expectWait := func(address string, want time.Duration) {
			t.Helper()
			start := time.Now()
			_, err := d.dialHost(t.Context(), "tcp", address)
			if got := time.Since(start); got != want {
				t.Errorf("dial of %s took %v; want %v", address, got, want)
			}
			if op, ok := errors.AsType[*net.OpError](err); !isUp && (!ok || op.Timeout()) {
				t.Errorf("dial of %s = %v; want a dial error after which franz-go looks for another broker", address, err)
			}
		}
		expectWait("a", dialTimeout)
		expectWait("a", suspectFactor*assumedDialTime)
		expectWait("b", dialTimeout)
		isUp = true
		expectWait("a", roundTrip)
		isUp = false
		expectWait("a", dialTimeout)
		expectWait("a", suspectFactor*roundTrip)
		<-time.After(suspectFor)
		expectWait("a", dialTimeout)
	})
}
