// Package debezium runs other people's producers for tests: Debezium's embedded engine on a
// real PostgreSQL or MySQL, and the Java libraries of Apache Avro and Google's Protobuf. They share one
// JVM, which hands their records to the test. Every process ends with its test.
//
// A test that lacks Java, Maven or its database is skipped, and fails if CI=true.
// Start at [StartJava], [StartPostgres] and [StartMySQL].
package debezium

import (
	"bufio"
	"bytes"
	_ "embed"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/subprocess"
	"anabranch.dev/internal/testing/tier"
)

var (
	//go:embed pom.xml
	pom string
	//go:embed jars.sha256
	jarSums string
	//go:embed Producers.java
	source []byte
)

// timeout is long enough for a busy machine.
const timeout = 3 * time.Minute

// Record is what Debezium would write to Kafka.
type Record struct {
	Topic      string
	Key, Value string            // JSON; empty for null
	Headers    map[string]string `json:",omitempty"`
}

// Java is a running JVM. It is not safe for concurrent use.
type Java struct {
	requests *json.Encoder
	answers  *bufio.Reader
	output   *os.File // that answers reads
	begun    []byte   // of an answer that did not come whole in time
}

// Database is a running server.
type Database interface {
	// RunSQL runs a script. Each statement is a transaction, unless the script begins one.
	RunSQL(t testing.TB, script string)
	// listSettings returns those of a connector that reads it.
	listSettings(connector string) map[string]string
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startProcess stops the process with the test, and then logs its errors if the test has failed.
func startProcess(t testing.TB, cmd *exec.Cmd, stop os.Signal) *subprocess.Process {
	var log bytes.Buffer
	cmd.Stderr = &log
	p, err := subprocess.Start(cmd)
	must(t, err)
	t.Cleanup(func() {
		if p.Stop(stop, timeout); t.Failed() {
			t.Logf("%s:\n%s", cmd.Path, &log)
		}
	})
	return p
}

// awaitServer returns when a probe succeeds.
func awaitServer(t testing.TB, name string, server *subprocess.Process, newProbe func() *exec.Cmd) {
	t.Helper()
	for deadline := time.After(timeout); newProbe().Run() != nil; {
		select {
		case <-time.After(50 * time.Millisecond):
		case <-server.Done:
			t.Fatalf("%s has ended", name)
		case <-deadline:
			t.Fatalf("%s does not answer", name)
		}
	}
}

// StartJava starts the JVM. The first call on a machine downloads about 48 MB through Maven.
func StartJava(t testing.TB) *Java {
	t.Helper()
	var java, lib string
	tier.RequireTool(t, "Java", func() (err error) {
		java, err = exec.LookPath("java")
		return err
	})
	tier.RequireTool(t, "Debezium", func() (err error) {
		lib, err = apachekafka.Library{Name: "Debezium", Folder: "debezium-3.3.1-postgres-mysql", Variable: "ANABRANCH_DEBEZIUM_LIB", POM: pom, Sums: jarSums}.FetchJars(t.Context())
		return err
	})
	file := filepath.Join(t.TempDir(), "Producers.java")
	must(t, os.WriteFile(file, source, 0o600))
	cmd := exec.Command(java, slices.Concat(apachekafka.QuickJVM,
		[]string{"-Dfile.encoding=UTF-8", "-Dstdout.encoding=UTF-8", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", filepath.Join(lib, "*"), file})...)
	input, inputErr := cmd.StdinPipe()
	output, written, err := os.Pipe()
	must(t, errors.Join(inputErr, err))
	t.Cleanup(func() { must(t, output.Close()) })
	cmd.Stdout = written
	startProcess(t, cmd, os.Kill)
	must(t, written.Close()) // the process has its own handle
	return &Java{requests: json.NewEncoder(input), answers: bufio.NewReader(output), output: output}
}

// HaltAfter has the JVM end, as if it were killed, when its connectors have sent so many records with a text. The last is not committed.
func (j *Java) HaltAfter(t testing.TB, records int, text string) {
	t.Helper()
	must(t, j.requests.Encode(map[string]any{"halt_after": records, "text": text}))
}

// StartConnector starts Debezium's connector for a database. name is also the prefix of its topics.
func (j *Java) StartConnector(t testing.TB, db Database, name string, settings map[string]string) {
	t.Helper()
	all := map[string]string{"name": name, "topic.prefix": name, "offset.storage": "org.apache.kafka.connect.storage.MemoryOffsetBackingStore", "poll.interval.ms": "50"}
	maps.Copy(all, db.listSettings(name))
	maps.Copy(all, settings)
	must(t, j.requests.Encode(map[string]any{"connector": all}))
}

// AwaitRecords returns the next n records of the connectors.
func (j *Java) AwaitRecords(t testing.TB, n int) []Record {
	t.Helper()
	records := make([]Record, n)
	for i := range records {
		j.readAnswer(t, &records[i])
	}
	return records
}

// EncodeAvro encodes a value, given in Avro's JSON, with the last schema. That may refer to the others.
func (j *Java) EncodeAvro(t testing.TB, value string, schemas ...string) []byte {
	t.Helper()
	return j.encodeValue(t, map[string]any{"avro": schemas, "value": value})
}

// EncodeProtobuf encodes a message of the last file of a FileDescriptorSet. Both are given in Protobuf's text format.
func (j *Java) EncodeProtobuf(t testing.TB, files, message, value string) []byte {
	t.Helper()
	return j.encodeValue(t, map[string]any{"files": files, "message": message, "value": value})
}

func (j *Java) encodeValue(t testing.TB, request any) []byte {
	t.Helper()
	must(t, j.requests.Encode(request))
	var answer struct{ Encoded []byte }
	if j.readAnswer(t, &answer); answer.Encoded == nil {
		t.Fatal("a connector's record came before the encoded value")
	}
	return answer.Encoded
}

// ReadRecord returns the connectors' next record. The error is [os.ErrDeadlineExceeded] if none comes in time, and [io.EOF] if the JVM has ended.
func (j *Java) ReadRecord(wait time.Duration) (r Record, err error) {
	err = j.readLine(wait, &r)
	return r, err
}

func (j *Java) readAnswer(t testing.TB, into any) {
	t.Helper()
	if err := j.readLine(timeout, into); err != nil {
		t.Fatalf("read a record from Java: %v", err)
	}
}

func (j *Java) readLine(wait time.Duration, into any) error {
	if err := j.output.SetReadDeadline(time.Now().Add(wait)); err != nil {
		return err
	}
	rest, err := j.answers.ReadBytes('\n')
	j.begun = append(j.begun, rest...)
	if err != nil {
		return err
	}
	line := j.begun
	j.begun = nil
	return json.Unmarshal(line, into)
}
