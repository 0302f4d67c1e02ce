package hosts

import (
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// silenceTimeout is how long a packet must be missing to count as dropped. Packets take microseconds.
const silenceTimeout = 300 * time.Millisecond

// connectHosts returns two UDP sockets that are connected to each other. Such sockets report ICMP errors.
func connectHosts(t *testing.T, a, b *Host) (onA, onB *net.UDPConn) {
	t.Helper()
	return dialFrom(t, a, b), dialFrom(t, b, a)
}

func dialFrom(t *testing.T, from, to *Host) (conn *net.UDPConn) {
	t.Helper()
	result := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so that no other goroutine runs in the host's namespace
		err := enterHost(from)
		if err == nil {
			conn, err = net.DialUDP("udp", addressOf(from, to), addressOf(to, from))
		}
		result <- err
	}()
	if err := <-result; err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := conn.Close(); err != nil {
			t.Error(err)
		}
	})
	return conn
}

// addressOf gives a host one port for each peer.
func addressOf(h, peer *Host) *net.UDPAddr {
	return &net.UDPAddr{IP: net.ParseIP(h.Address), Port: 7000 + int(net.ParseIP(peer.Address).To4()[3])}
}

func enterHost(h *Host) error {
	if h.Launcher == nil {
		return nil
	}
	namespace, err := os.Open(fmt.Sprintf("/proc/%s/ns/net", h.Launcher[len(h.Launcher)-1]))
	if err != nil {
		return err
	}
	return errors.Join(unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET), namespace.Close())
}

// arrives sends a packet and reports whether it is received in time. Any error at either socket fails the test.
func arrives(t *testing.T, from, to *net.UDPConn, timeout time.Duration) bool {
	t.Helper()
	_, err := from.Write([]byte{1})
	if err := errors.Join(err, to.SetReadDeadline(time.Now().Add(timeout))); err != nil {
		t.Fatal(err)
	}
	_, err = to.Read(make([]byte, 1))
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal(err)
	}
	return err == nil
}

func expectDelivery(t *testing.T, from, to *net.UDPConn) {
	t.Helper()
	if !arrives(t, from, to, 10*time.Second) {
		t.Fatalf("a packet from %v to %v is lost", from.LocalAddr(), to.LocalAddr())
	}
}

// expectSilentLoss sends twice, because the second write would report an ICMP error for the first packet.
func expectSilentLoss(t *testing.T, from, to *net.UDPConn) {
	t.Helper()
	for range 2 {
		if arrives(t, from, to, silenceTimeout) {
			t.Errorf("a packet from %v to %v arrives", from.LocalAddr(), to.LocalAddr())
		}
	}
}

func TestFaultsAreSilentAndHitOnlyTheirLink(t *testing.T) {
	Run(t, nil, func(n *Network) {
		a, b, c := n.AddHost("a"), n.AddHost("b"), n.AddHost("c")
		ab, ba := connectHosts(t, a, b)
		ac, ca := connectHosts(t, a, c)
		toClient, fromClient := connectHosts(t, a, n.Client)

		n.Drop(a, b)
		expectSilentLoss(t, ab, ba)
		expectDelivery(t, ba, ab)
		expectDelivery(t, ac, ca)
		expectDelivery(t, toClient, fromClient)
		n.Heal()
		expectDelivery(t, ab, ba)

		n.Cut(a, b)
		expectSilentLoss(t, ba, ab)
		n.Silence(a)
		expectSilentLoss(t, ac, ca)
		expectSilentLoss(t, toClient, fromClient)
		n.Heal()
		expectDelivery(t, toClient, fromClient)
	})
}

func TestDelayAddsRoundTripTime(t *testing.T) {
	const delay = 200 * time.Millisecond
	Run(t, nil, func(n *Network) {
		a := n.AddHost("a")
		for _, peer := range []*Host{n.AddHost("b"), n.Client} {
			near, far := connectHosts(t, a, peer)
			// The fastest of several round trips is the one that other processes disturbed least.
			measure := func() time.Duration {
				fastest := time.Hour
				for range 3 {
					began := time.Now()
					expectDelivery(t, near, far)
					expectDelivery(t, far, near)
					fastest = min(fastest, time.Since(began))
				}
				return fastest
			}
			n.Delay(a, peer, delay)
			if got := measure(); got < delay || got > delay*5/4 {
				t.Errorf("round trip to %s = %v; want %v", peer.Name, got, delay)
			}
			n.Heal()
			if got := measure(); got > delay/4 {
				t.Errorf("round trip to %s after Heal = %v; want no delay", peer.Name, got)
			}
		}
	})
}

func TestNetworkHasNoDeviceOfTheMachine(t *testing.T) {
	Run(t, nil, func(*Network) {
		devices, err := net.Interfaces()
		if err != nil {
			t.Fatal(err)
		}
		for _, device := range devices {
			if device.Flags&net.FlagUp != 0 && device.Flags&net.FlagLoopback == 0 {
				t.Errorf("device %s is up in a network without hosts", device.Name)
			}
		}
	})
}
