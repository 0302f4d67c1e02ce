package acceptance

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"testing"

	"anabranch.dev/internal/testing/faultproxy"
)

// network stands between the nodes of a cluster: each is reached by a gate, which
// knows by their greeting which of the others calls. There is no TLS on the way.
type network struct{ gates []*faultproxy.Gate }

func newNetwork(t *testing.T, peers []string, seed uint64) *network {
	t.Helper()
	var names []string
	for i := range peers {
		names = append(names, nodeName(i))
	}
	w := &network{}
	for i, peer := range peers {
		g, err := faultproxy.ListenGate(peer, seed+uint64(i), names, callerOf)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := g.Close(); err != nil {
				t.Error(err)
			}
		})
		w.gates = append(w.gates, g)
	}
	return w
}

func nodeName(i int) string { return fmt.Sprint("n", i+1) }

// callerOf reads the name of the node that dials from the header that begins every
// connection to a peer port; see hello.
func callerOf(greeting io.Reader) (caller string, err error) {
	var start [6]byte
	if _, err := io.ReadFull(greeting, start[:]); err != nil {
		return "", err
	}
	if binary.BigEndian.Uint32(start[:]) != peerMagic {
		return "", errors.New("not a node's greeting")
	}
	rest := make([]byte, binary.BigEndian.Uint16(start[4:]))
	if _, err := io.ReadFull(greeting, rest); err != nil {
		return "", err
	}
	rest = rest[min(1+8+8, len(rest)):] // kind, group and incarnation
	for range 2 {                       // names: the cluster's, then the caller's
		if len(rest) == 0 || len(rest) < 1+int(rest[0]) {
			return "", errors.New("a greeting that is cut off")
		}
		caller, rest = string(rest[1:1+rest[0]]), rest[1+rest[0]:]
	}
	return caller, nil
}

// lose has nothing that one node says reach another, on whoever's connection.
func (w *network) lose(from, to int) {
	w.gates[to].From(nodeName(from)).Set(faultproxy.To, faultproxy.Faults{Hold: true})
	w.gates[from].From(nodeName(to)).Set(faultproxy.From, faultproxy.Faults{Hold: true})
}

// heal lets everything through.
func (w *network) heal() {
	for _, g := range w.gates {
		for i := range w.gates {
			g.From(nodeName(i)).Heal()
		}
	}
}
