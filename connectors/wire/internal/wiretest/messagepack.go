package wiretest

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/vmihailenco/msgpack/v5"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/document"
)

// AsMessagePack is a record with a value in MessagePack.
func AsMessagePack(value []byte) connectors.RawRecord {
	return connectors.RawRecord{Value: value, Headers: []connectors.Header{{Key: "content-type", Value: []byte("application/msgpack")}}}
}

// Pack writes a document as MessagePack, whole numbers as integers and others as
// floating-point numbers. It is false if MessagePack can't say what JSON does.
func Pack(t Failer, text string) ([]byte, bool) {
	t.Helper()
	var d document.Document
	if !d.ParseJSON([]byte(text)) {
		return nil, false
	}
	var b bytes.Buffer
	ok := packNode(t, &d, msgpack.NewEncoder(&b), 0)
	return b.Bytes(), ok
}

func packNode(t Failer, d *document.Document, e *msgpack.Encoder, i uint32) bool {
	n, err, ok := &d.Nodes[i], error(nil), true
	switch n.Kind {
	case document.KindObject:
		err = e.EncodeMapLen(int(n.Size))
	case document.KindArray:
		err = e.EncodeArrayLen(int(n.Size))
	case document.KindString:
		err = e.EncodeString(string(d.ValueText(n)))
	case document.KindNumber:
		ok, err = packNumber(e, string(d.ValueText(n)))
	case document.KindTrue, document.KindFalse:
		err = e.EncodeBool(n.Kind == document.KindTrue)
	default:
		err = e.EncodeNil()
	}
	if err != nil {
		t.Fatal(err)
	}
	child := i + 1
	for range n.Size {
		if c := &d.Nodes[child]; n.Kind == document.KindObject {
			name := d.RawName(c)
			if err := e.EncodeString(string(document.AppendUnescaped(nil, name))); err != nil {
				t.Fatal(err)
			}
		}
		ok = packNode(t, d, e, child) && ok
		child = d.Nodes[child].Next
	}
	return ok
}

func packNumber(e *msgpack.Encoder, text string) (bool, error) {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		if n%2 == 0 { // in the widest form, which others use too
			return true, e.EncodeInt64(n)
		}
		return true, e.EncodeInt(n)
	}
	x, err := strconv.ParseFloat(text, 64)
	if err != nil || strings.ContainsAny(text, "eE") {
		return false, e.EncodeNil()
	}
	return true, e.EncodeFloat64(x)
}
