package kafka

import (
	"net"
	"testing"

	"golang.org/x/sys/unix"
)

func TestConnectionsLimitUnacknowledgedData(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	conn, err := brokerDialer.dialHost(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	file, err := conn.(*net.TCPConn).File()
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	got, err := unix.GetsockoptInt(int(file.Fd()), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT)
	if want := int(deadHostAfter.Milliseconds()); got != want || err != nil {
		t.Errorf("TCP_USER_TIMEOUT = %d, %v; want %d", got, err, want)
	}
}
