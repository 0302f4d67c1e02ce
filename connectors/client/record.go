package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"anabranch.dev/internal/lib/tagjson"
	"anabranch.dev/operators"
)

// Record is an output record. docs/reference/topics/output.md describes its envelope.
type Record struct {
	ID     string    `json:"id"`
	Source string    `json:"source"`
	Type   string    `json:"type"`
	Time   time.Time `json:"time"`
	Key    string    `json:"key"`
	Number uint64    `json:"number"` // the sequence number within Key
	Cause  Cause     `json:"cause"`

	// Data points to the struct of Type, such as event.AllocationDecided, or to a [Tombstone]. It is nil if this
	// release of the package does not know Type.
	Data any `json:"-"`
	// Value is the record as it came. It shares the memory of the argument of [DecodeRecord].
	Value json.RawMessage `json:"-"`
}

// Cause is the input event that led to a record. An event from Kafka has Topic, and an event from the API has Source.
type Cause struct {
	Topic     string `json:"topic"`
	Partition int64  `json:"partition"`
	Offset    int64  `json:"offset"`
	Source    string `json:"source"`
	ID        string `json:"id"`
}

// Tombstone is the Data of a record that deletes its key.
type Tombstone = operators.Tombstone

// DecodeRecord decodes the key and value of a Kafka record from any output topic. It ignores unknown fields, and an
// unknown type is no error. A record without a value is a [Tombstone], which has only its Key.
func DecodeRecord(key, value []byte) (Record, error) {
	if len(value) == 0 {
		return Record{Key: string(key), Data: new(Tombstone)}, nil
	}
	r := Record{Key: string(key), Value: value}
	if err := json.Unmarshal(value, &r); err != nil {
		return Record{}, fmt.Errorf("decode record: %w", err)
	}
	if r.ID == "" || r.Type == "" {
		return Record{}, errors.New("decode record: the value has no id or no type, so it is not an output record")
	}
	if newData := recordTypes[r.Type]; newData != nil {
		r.Data = newData()
		if err := r.Decode(r.Data); err != nil {
			return Record{}, err
		}
	}
	return r, nil
}

// Decode reads the record's value into the struct that data points to; see [Get]. Use it for the outputs of your own
// topology.
func (r *Record) Decode(data any) error {
	if err := tagjson.Unmarshal(r.Value, data); err != nil {
		return fmt.Errorf("decode record %s of type %s: %w", r.ID, r.Type, err)
	}
	return nil
}
