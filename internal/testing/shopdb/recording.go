package shopdb

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"hash/crc32"
	"os"
)

// Recording is what Debezium has sent for a [History].
type Recording struct {
	Seed         uint64
	Schema       string
	Transactions int
	Records      []Record
}

// Record is one of a recording.
type Record struct {
	Topic      string
	Key, Value string // JSON; empty for null
	Written    int64  // in milliseconds since 1970
}

// Partitions is how many a table's topic has. The topic of transactions has one.
const Partitions = 3

// TransactionTopic is the topic with the ends of transactions.
const TransactionTopic = "erp.transaction"

// Partition returns the partition that the record's key chooses.
func (r *Record) Partition() int32 {
	if r.Topic == TransactionTopic {
		return 0
	}
	return int32(crc32.ChecksumIEEE([]byte(r.Key)) % Partitions)
}

// History makes the recorded history again.
func (r *Recording) History() *History { return NewHistory(r.Seed, r.Schema, r.Transactions) }

// Save writes the recording as JSON in gzip.
func (r *Recording) Save(path string) error {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if err := errors.Join(json.NewEncoder(w).Encode(r), w.Close()); err != nil {
		return err
	}
	return os.WriteFile(path, packed.Bytes(), 0o644)
}

// LoadRecording reads what [Recording.Save] has written.
func LoadRecording(path string) (*Recording, error) {
	packed, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	text, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	r := new(Recording)
	return r, json.NewDecoder(text).Decode(r)
}
