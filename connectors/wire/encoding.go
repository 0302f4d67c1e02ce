package wire

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"unicode/utf16"
	"unicode/utf8"

	"anabranch.dev/connectors/wire/document"
)

// unwrapValue undoes what senders put around a record's text: gzip, a schema registry's prefix,
// UTF-16 and a byte order mark. Each is known by its first bytes, with which no event begins.
func (tx *txn) unwrapValue(maxBytes int) (value []byte, code string) {
	value = tx.raw.Value
	if len(value) > 1 && value[0] == '{' && value[1] != 0 {
		return value, ""
	}
	if hasPrefix(value, "\x1f\x8b") {
		var err error
		value, err = gunzipUpTo(value, maxBytes+1)
		tx.raw.Unpacked = len(value)
		switch {
		case len(value) > maxBytes:
			return nil, tx.withHint(CodeTooLarge, "the limit applies after gzip decompression")
		case err != nil:
			return nil, tx.withHint(CodeEncoding, "corrupt or truncated gzip")
		}
	}
	if isMessagePack(tx.headers.contentType) {
		return value, ""
	}
	for _, e := range foreignEncodings {
		if hasPrefix(value, e.magic) && tx.decoder.findXMLFormat(value) == nil {
			return nil, tx.withHint(CodeEncoding, "the data looks like "+e.name)
		}
	}
	if order := detectUTF16(value); order != nil {
		if value = decodeUTF16(value, order); value == nil {
			return nil, tx.withHint(CodeEncoding, "corrupt or truncated UTF-16")
		}
	} else if len(value) > registryPrefixBytes && value[0] == 0 {
		value = value[registryPrefixBytes:]
		if c, _ := document.SkipSpace(value, 0); c != '{' && c != '[' {
			return nil, tx.withHint(CodeEncoding, "the value starts with a schema registry's magic byte and is not "+
				"JSON: Avro and Protobuf need schema_registry in the node's configuration, and a topic with a mapping")
		}
	}
	value = bytes.TrimPrefix(value, []byte(byteOrderMark))
	if _, end := document.SkipSpace(value, 0); end == len(value) {
		return nil, tx.withHint(CodeEmptyValue, "to delete, send a null value (a tombstone) instead of an empty value")
	}
	return value, ""
}

const (
	byteOrderMark       = "\ufeff"
	registryPrefixBytes = 5 // Confluent's wire format: a zero and the schema's id
)

// foreignEncodings are recognised only to be named.
var foreignEncodings = []struct{ magic, name string }{
	{"\xff\xfe\x00\x00", "UTF-32"}, {"\x00\x00\xfe\xff", "UTF-32"}, {"{\x00\x00\x00", "UTF-32"},
	{"\x28\xb5\x2f\xfd", "zstd"}, {"\x04\x22\x4d\x18", "LZ4"}, {"\x82SNAPPY", "Snappy"}, {"\xff\x06\x00\x00sNaPpY", "Snappy"},
	{"\x78\x9c", "zlib"}, {"\x78\xda", "zlib"}, {"PK\x03\x04", "ZIP"}, {"\x1f\x8b", "gzip inside gzip"},
	{"Obj\x01", "Avro"}, {"\xc3\x01", "Avro"}, {"<?xml", "XML"},
	{"\x03\x00", "a record of AWS Glue's schema registry"}, {"\x03\x05", "a record of AWS Glue's schema registry"},
}

func hasPrefix(b []byte, prefix string) bool { return bytes.HasPrefix(b, []byte(prefix)) }

func gunzipUpTo(packed []byte, limit int) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(r, int64(limit)))
}

// detectUTF16 returns the byte order of text that begins with UTF-16's mark or with two ASCII
// characters in it (RFC 4627 §3), or nil.
func detectUTF16(b []byte) binary.ByteOrder {
	switch {
	case hasPrefix(b, "\xff\xfe"), len(b) >= 4 && b[0] != 0 && b[1] == 0 && b[2] != 0 && b[3] == 0:
		return binary.LittleEndian
	case hasPrefix(b, "\xfe\xff"), len(b) >= 4 && b[0] == 0 && b[1] != 0 && b[2] == 0 && b[3] != 0:
		return binary.BigEndian
	}
	return nil
}

// decodeUTF16 converts to UTF-8. It returns nil for half a character, which libraries would
// replace without a word.
func decodeUTF16(b []byte, order binary.ByteOrder) []byte {
	text := make([]byte, 0, len(b)/2)
	for ; len(b) >= 2; b = b[2:] {
		r := rune(order.Uint16(b))
		if utf16.IsSurrogate(r) {
			if b = b[2:]; len(b) < 2 {
				return nil
			}
			if r = utf16.DecodeRune(r, rune(order.Uint16(b))); r == utf8.RuneError {
				return nil
			}
		}
		text = utf8.AppendRune(text, r)
	}
	if len(b) > 0 {
		return nil
	}
	return text
}
