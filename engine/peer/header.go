package peer

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
)

// header opens every connection, and gets an answer. Numbers are big endian:
//
//	header   headerMagic 4 | length of the rest 2 | kind 1 | group 8 | incarnation 8 | cluster | from | target
//	answer   headerMagic 4 | the reason for a refusal, as a name; an empty one accepts
//	name     length 1 | bytes
//
// It is packed by hand because it comes before anything is known of the other side, which may be another
// build or no node at all. Its first six bytes tell that, and bound what is read.
//
// It is read unbuffered, because the bytes after it belong to the connection's next owner.
type header struct {
	kind        kind
	group       uint64 // of a stream, else 0
	incarnation uint64 // of the sender's data; 0 if it has none
	cluster     string
	from        string // the node that dials
	target      string // the replica of a stream; the node that is called, empty if its name is not known
}

// kind is what a connection is for.
type kind uint8

const (
	kindStream  kind = 1 // Raft's, of one group
	kindCalls   kind = 2 // calls to this node
	kindAppends kind = 3 // entries from a group's leader, from feature.AppendStreams
)

// headerMagic begins every connection; its last byte is the header's version.
const headerMagic = 0x616e6203

const (
	maxName   = 255                         // length of a name in a header, and of a refusal
	minHeader = 1 + 8 + 8 + 3               // what follows the length, with empty names
	maxHeader = minHeader + 3*maxName       // and with the longest ones
	preamble  = 4 + 2                       // magic and length
	tlsRecord = 0x16                        // first byte of a TLS client
	anyMagic  = headerMagic &^ uint32(0xff) // any version's
)

// appendTo adds the header's bytes to b. Names are checked where they come from;
// a longer one would be refused by the other side.
func (h *header) appendTo(b []byte) []byte {
	b = binary.BigEndian.AppendUint32(b, headerMagic)
	b = binary.BigEndian.AppendUint16(b, uint16(minHeader+len(h.cluster)+len(h.from)+len(h.target)))
	b = append(b, byte(h.kind))
	b = binary.BigEndian.AppendUint64(b, h.group)
	b = binary.BigEndian.AppendUint64(b, h.incarnation)
	for _, name := range [...]string{h.cluster, h.from, h.target} {
		b = appendName(b, name)
	}
	return b
}

func appendName(b []byte, s string) []byte {
	s = s[:min(len(s), maxName)]
	return append(append(b, byte(len(s))), s...)
}

// cutName takes a name off the front of b.
func cutName(b []byte) (name string, rest []byte, ok bool) {
	if len(b) == 0 || len(b) < 1+int(b[0]) {
		return "", nil, false
	}
	n := 1 + int(b[0])
	return string(b[1:n]), b[n:], true
}

// isPrintable reports whether a name is printable ASCII without spaces.
func isPrintable(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' })
}

// readHeader reads exactly one header. A malformed one yields a refusal.
func readHeader(r io.Reader) (*header, error) {
	var pre [preamble]byte
	if _, err := io.ReadFull(r, pre[:1]); err != nil {
		return nil, err
	}
	if _, err := io.ReadFull(r, pre[1:]); err != nil {
		return nil, unexpectedEOF(err)
	}
	magic, n := binary.BigEndian.Uint32(pre[:]), int(binary.BigEndian.Uint16(pre[4:]))
	switch {
	case pre[0] == tlsRecord:
		return nil, newRefusal(ReasonTLS, "this port has no TLS")
	case magic&^0xff != anyMagic:
		return nil, newRefusal(ReasonGarbage, "the client is not an Anabranch node")
	case magic != headerMagic:
		return nil, newRefusal(ReasonVersion, "version of the protocol is %d, not %d", headerMagic&0xff, magic&0xff)
	case n < minHeader || n > maxHeader:
		return nil, newRefusal(ReasonGarbage, "header of %d bytes", n)
	}
	rest := make([]byte, n)
	if _, err := io.ReadFull(r, rest); err != nil {
		return nil, unexpectedEOF(err)
	}
	return parseHeader(rest)
}

// parseHeader reads what follows a header's length.
func parseHeader(rest []byte) (*header, error) {
	if len(rest) < minHeader {
		return nil, newRefusal(ReasonGarbage, "header of %d bytes", len(rest))
	}
	h := &header{kind: kind(rest[0]), group: binary.BigEndian.Uint64(rest[1:]), incarnation: binary.BigEndian.Uint64(rest[9:])}
	rest = rest[17:]
	for _, name := range [...]*string{&h.cluster, &h.from, &h.target} {
		var ok bool
		if *name, rest, ok = cutName(rest); !ok {
			return nil, newRefusal(ReasonGarbage, "a name in the header is truncated")
		}
		if !isPrintable(*name) {
			return nil, newRefusal(ReasonGarbage, "a name in the header is not printable")
		}
	}
	switch {
	case len(rest) != 0:
		return nil, newRefusal(ReasonGarbage, "%d bytes too many in the header", len(rest))
	case h.kind < kindStream || h.kind > kindAppends:
		return nil, newRefusal(ReasonGarbage, "kind %d of connection is not known", h.kind)
	case h.cluster == "" || h.from == "":
		return nil, newRefusal(ReasonGarbage, "a name in the header is missing")
	case h.kind == kindCalls && h.group != 0:
		return nil, newRefusal(ReasonGarbage, "calls to a group")
	}
	return h, nil
}

// writeAnswer accepts a connection (reason is empty) or refuses it.
func writeAnswer(c net.Conn, reason string) error {
	_, err := c.Write(appendName(binary.BigEndian.AppendUint32(nil, headerMagic), reason))
	return err
}

// readAnswer reads what writeAnswer wrote.
func readAnswer(c net.Conn) error {
	var head [5]byte
	if _, err := io.ReadFull(c, head[:]); err != nil {
		return fmt.Errorf("no response to the handshake: %w", err)
	}
	if binary.BigEndian.Uint32(head[:]) != headerMagic {
		return errors.New("the address is not an Anabranch peer port, or uses another protocol version")
	}
	reason := make([]byte, head[4])
	if _, err := io.ReadFull(c, reason); err != nil {
		return fmt.Errorf("handshake response: %w", unexpectedEOF(err))
	}
	if len(reason) > 0 {
		return fmt.Errorf("refused: %s", reason)
	}
	return nil
}

// unexpectedEOF converts io.EOF, for reads in the middle of a message.
func unexpectedEOF(err error) error {
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}
