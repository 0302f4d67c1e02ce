package archivecmd

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// toldReport sums up the records that Kafka has, and that the restored state has not decided.
type toldReport struct {
	File    string         `json:"file"`
	Records int            `json:"records"`
	Topics  map[string]int `json:"topics"` // records by topic
	Orders  []string       `json:"orders"`
	// APIOrders are those of them that an API command has placed or changed. Kafka can't bring that again.
	APIOrders []string `json:"api_orders"`
}

// toldRecord is a line of the file.
type toldRecord struct {
	Topic     string          `json:"topic"`
	Partition int32           `json:"partition"`
	Offset    int64           `json:"offset"`
	Order     string          `json:"order,omitempty"`
	Deleted   string          `json:"deleted_key,omitempty"` // of a tombstone, whose record is null
	Record    json.RawMessage `json:"record"`
}

// toldWriter writes that file.
type toldWriter struct {
	*kafkaCheck
	cut      *restore.CutState
	aliases  map[string]string // of the output topics, by name
	lines    *json.Encoder
	orders   map[string]bool // true if an API command has caused one of its records
	types    map[string]int
	read     int
	writeErr error
}

// writeToldFile reads the output topics from the cut on, and lists the records that the restored state has not decided.
func (k *kafkaCheck) writeToldFile(ctx context.Context, cut *restore.CutState) (err error) {
	told := &toldReport{File: filepath.Join(k.workspace.Dir, "told"), Topics: map[string]int{}}
	k.report.Told = told
	file, err := os.OpenFile(told.File, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	buffered := bufio.NewWriterSize(file, 1<<16)
	w := &toldWriter{kafkaCheck: k, cut: cut, aliases: map[string]string{}, lines: json.NewEncoder(buffered),
		orders: map[string]bool{}, types: map[string]int{}}
	names := k.workspace.Node.Topics
	for _, topic := range k.file.Plan.Topics {
		if !topic.Input {
			w.aliases[names[topic.Alias]] = topic.Alias
		}
	}
	err = w.readTopics(ctx)
	if w.writeErr != nil {
		return fmt.Errorf("write the list of already published records: %w", w.writeErr)
	}
	if err != nil {
		return explainKafkaError(err)
	}
	told.Orders = append([]string{}, slices.Sorted(maps.Keys(w.orders))...)
	told.APIOrders = slices.DeleteFunc(slices.Clone(told.Orders), func(order string) bool { return !w.orders[order] })
	w.warnOfRecords()
	return errors.Join(buffered.Flush(), file.Sync())
}

// warnOfRecords says what the listed records mean for their consumers.
func (w *toldWriter) warnOfRecords() {
	for _, topic := range w.file.Plan.Topics {
		switch name := w.workspace.Node.Topics[topic.Alias]; {
		case !topic.Compacted || w.report.Told.Topics[name] == 0:
		case w.file.Plan.StateTopic(topic.Alias) != nil:
			w.warnf("compacted topic %s keeps the old cluster's values until the restored cluster has republished it, "+
				"which needs feature level %d; see 'anabranch cluster republish --status'", name, feature.StateTopics)
		default:
			w.warnf("compacted topic %s keeps the old cluster's last value for each key until the key is updated; "+
				"consumers should query the API for the keys listed in %s",
				name, w.request.BackupDir+toldSuffix)
		}
	}
	for _, recordType := range slices.Sorted(maps.Keys(w.types)) {
		if warning := w.toldWarnings[recordType]; warning != "" {
			w.warnf("the old cluster published %d %s record(s) after the restore point: %s",
				w.types[recordType], recordType, warning)
		}
	}
}

// readTopics passes over optional topics that it may not even see, since rights are granted only for those in use.
func (w *toldWriter) readTopics(ctx context.Context) error {
	err := kafka.ReadSince(ctx, w.config, slices.Sorted(maps.Keys(w.aliases)), w.cut.Since, w.addRecord)
	denied, ok := errors.AsType[*connectors.DeniedError](err)
	if !ok || w.read > 0 {
		return err
	}
	for _, topic := range w.file.Plan.Topics {
		if name := w.workspace.Node.Topics[topic.Alias]; topic.Optional && slices.Contains(denied.Topics, name) {
			w.warnf("Kafka ACLs deny access to topic %s, so its already published records are not listed", name)
			delete(w.aliases, name)
		}
	}
	return kafka.ReadSince(ctx, w.config, slices.Sorted(maps.Keys(w.aliases)), w.cut.Since, w.addRecord)
}

func (w *toldWriter) addRecord(partition connectors.PartitionID, r *connectors.RawRecord) error {
	w.read++
	if w.read%1024 == 0 {
		w.workspace.Progress("reading Kafka's output topics: %d records", w.read)
	}
	decided, err := time.Parse(time.RFC3339Nano, findHeader(r, "ce_time"))
	isOurs := err == nil && findHeader(r, "ce_source") == "anabranch/"+w.config.Cluster
	if !isOurs {
		return nil
	}
	if id := findHeader(r, "ce_id"); w.cut.HasDecided(id, state.TimeOf(decided), w.wasSentLater(r)) {
		// Without transactions, one record says nothing about those before it.
		if w.config.Delivery != kafka.AtLeastOnce {
			w.cut.MarkDelivered(id, state.TimeOf(decided))
		}
		return nil
	}
	line := toldRecord{Topic: partition.Topic, Partition: partition.Partition, Offset: r.Offset}
	if line.Record, w.writeErr = dropRecipients(r.Value); w.writeErr != nil {
		return w.writeErr
	}
	if r.Value == nil {
		line.Deleted = string(r.Key)
	}
	if w.findOrder != nil {
		line.Order = w.findOrder(w.aliases[partition.Topic], findHeader(r, "ce_type"), string(r.Key))
	}
	if line.Order != "" {
		w.orders[line.Order] = w.orders[line.Order] || !isCausedByKafka(r.Value)
	}
	w.types[findHeader(r, "ce_type")]++
	w.report.Told.Records++
	w.report.Told.Topics[partition.Topic]++
	w.writeErr = w.lines.Encode(line)
	return w.writeErr
}

// dropRecipients returns an output record without its recipients. They are in plain text, and no erasure reaches a file.
func dropRecipients(value []byte) ([]byte, error) {
	if !bytes.Contains(value, []byte(`"recipients"`)) {
		return value, nil
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(value, &fields); err != nil {
		return nil, err
	}
	delete(fields, "recipients")
	return json.Marshal(fields)
}

// isCausedByKafka reports whether an output record names a topic as its cause.
func isCausedByKafka(value []byte) bool {
	var record struct{ Cause struct{ Topic string } }
	return json.Unmarshal(value, &record) == nil && record.Cause.Topic != ""
}

// wasSentLater compares the clocks of different machines, so it is asked only if log times can't tell:
// when a later incarnation has run.
func (w *toldWriter) wasSentLater(r *connectors.RawRecord) bool {
	s := w.request.Snapshot
	hasSuccessor := max(w.lineage.Incarnation, w.catalog.HighestIncarnation()) > s.Timeline.Incarnation
	return hasSuccessor && s.Clock == node.ClockWall && r.Time > w.cut.Time+state.Second
}

func findHeader(r *connectors.RawRecord, key string) string {
	for _, h := range r.Headers {
		if h.Key == key {
			return string(h.Value)
		}
	}
	return ""
}
