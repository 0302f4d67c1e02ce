// Command decoding counts the machine instructions that it takes to decode a record in each format:
//
//	go run ./bench/decoding
//
// It needs valgrind on linux/amd64. The exit code is 1 if JSON with renamed fields takes more than
// three times the instructions of the same event without a mapping.
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"anabranch.dev/bench/cost/callgrind"
	"anabranch.dev/connectors"
	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/operators"
)

const repeats = 500

func main() {
	inner := flag.Bool("decode", false, "only decode; the command runs itself like this under valgrind")
	flag.Parse()
	run := printCounts
	if *inner {
		run = decodeLoads
	}
	if err := run(context.Background()); err != nil {
		fmt.Fprintln(os.Stderr, "decoding:", err)
		os.Exit(1)
	}
}

func printCounts(ctx context.Context) (exceeded error) {
	dir, err := os.MkdirTemp("", "anabranch-decoding")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	counts := filepath.Join(dir, "counts")
	inner := exec.CommandContext(ctx, "valgrind", "--quiet", "--tool=callgrind", "--instr-atstart=no", "--fair-sched=yes", "--callgrind-out-file="+counts, os.Args[0], "--decode")
	inner.Env = append(os.Environ(), "GOMAXPROCS=1", "GODEBUG=asyncpreemptoff=1", "GOGC=off")
	if out, err := inner.CombinedOutput(); err != nil {
		return fmt.Errorf("valgrind: %w\n%s", err, out)
	}
	var total, plain float64
	for i, l := range listLoads() {
		text, err := os.ReadFile(fmt.Sprint(counts, ".", i+1))
		if err != nil {
			return err
		}
		_, last, _ := bytes.Cut(text, []byte("\ntotals:"))
		if _, err := fmt.Sscan(string(last), &total); err != nil {
			return fmt.Errorf("callgrind's total: %w", err)
		}
		if l.mapping == "" {
			plain = total
		}
		fmt.Printf("%-18s %-32s %8.0f %5.1f times\n", l.event, l.format, total/repeats, total/plain)
		if l.isLimited && total > 3*plain {
			exceeded = errors.New("renamed fields take more than three times the instructions")
		}
	}
	return exceeded
}

func decodeLoads(ctx context.Context) error {
	server := startRegistry()
	defer server.Close()
	schemas, err := registry.New(registry.Config{URLs: []string{server.URL}})
	if err != nil {
		return err
	}
	events := wire.NewKeylessDecoder(retailwire.Formats()...) // as a node has them
	var runs []func()
	var want []byte
	for _, l := range listLoads() {
		r := &connectors.RawRecord{Key: []byte(`{"no":1}`), Value: []byte(l.value), Offset: 1234567, Time: 1795158000123000}
		decode := func(emit func(operators.Event)) { events.Decode("", r, emit) }
		if l.mapping != "" {
			d, err := mapping.New(connectors.Topic{Name: "shop", Mapping: l.mapping}, events, schemas)
			if err != nil {
				return err
			}
			if err := d.Prepare(ctx, r); err != nil {
				return err
			}
			decode = func(emit func(operators.Event)) {
				if d.IsPrepared(r) { // as a node asks
					d.Decode("", r, emit)
				}
			}
		}
		var e operators.Event
		decode(func(decoded operators.Event) { e.Payload, e.Reject = decoded.Payload, decoded.Reject })
		if l.mapping == "" {
			want = wire.MarshalEvent(&e)
		}
		if got := wire.MarshalEvent(&e); e.Reject != nil || !bytes.Equal(got, want) {
			return fmt.Errorf("%s, %s: got %s, %v; want %s", l.event, l.format, got, e.Reject, want)
		}
		runs = append(runs, func() { decode(func(operators.Event) {}) })
	}
	callgrind.Start()
	defer callgrind.Stop()
	for _, run := range runs {
		for range repeats {
			run()
		}
		callgrind.Dump()
	}
	return nil
}
