// Package registry turns records in Confluent's wire format into plain JSON. Such a record is
// a zero byte, a schema's id in four bytes, and then Avro, Protobuf or JSON.
//
// Each record is read with the schema that wrote it. Fetching and decoding are separate, so
// that decoding never waits: an error of [Registry.FetchSchema] means that the record has to
// wait, and one of [Registry.AppendJSON] that it is a dead letter. Errors never quote a record,
// and a schema can't name a file or a URL to be read. A schema is checked against the limits in limits.go
// before it is compiled. The package's goroutines end with the call that starts them.
//
// Start at [New].
package registry

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/sr"
)

var (
	// ErrSchemaUnknown means that the registry has no schema with a record's id.
	ErrSchemaUnknown = errors.New("the registry does not know it")
	// ErrSchemaInvalid means that the registry has the schema, but it can't be compiled.
	ErrSchemaInvalid = errors.New("it can't be compiled")
)

// Registry is a client of a schema registry, with a cache. It is safe for concurrent use.
type Registry struct {
	cfg Config

	mu sync.Mutex // guards what follows
	// Ids without a usable schema are kept apart, so that garbage can't displace real schemas.
	schemas, faults cache
	unfinished      cache // so that each attempt at a slow registry gets further
	attempts        map[int32]*attempt
}

// attempt is the fetching and compiling of one schema. All partitions of a topic tend to need a new schema at
// once, so they share it.
type attempt struct {
	done chan struct{}
	err  error // set before done is closed
}

// decodeFunc appends the JSON of what follows a record's header.
type decodeFunc func(dst, body []byte) ([]byte, error)

const (
	headerBytes = 5
	// faultLifetime is how long an id counts as unknown, since the registry may give it out later.
	faultLifetime = 5 * time.Second
)

// New checks the configuration and its files. It does not contact the registry.
func New(cfg Config) (*Registry, error) {
	if err := errors.Join(cfg.Validate(), cfg.checkFiles()); err != nil {
		return nil, err
	}
	return &Registry{cfg: cfg, attempts: map[int32]*attempt{}}, nil
}

// IsFramed reports whether a key or value begins like Confluent's wire format.
func IsFramed(b []byte) bool { return len(b) >= headerBytes && b[0] == 0 }

// readID returns the schema's id of a record that [IsFramed]. Confluent's wire format is:
//
//	zero (1 byte) | schema's id (4, big endian, signed) | body, in the format of that schema
func readID(framed []byte) int32 { return int32(binary.BigEndian.Uint32(framed[1:])) }

// findEntry returns nil if the registry has to be asked.
func (r *Registry) findEntry(framed []byte) *entry {
	if !IsFramed(framed) {
		return &entry{err: errors.New("the record does not begin with a zero byte and a schema's id")}
	}
	id := readID(framed)
	if id < 0 { // A registry may answer "bad request", which would pause the input for good.
		return &entry{err: fmt.Errorf("schema %d: %w", id, ErrSchemaUnknown)}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if e := r.schemas.findEntry(id); e != nil {
		return e
	}
	return r.faults.findEntry(id)
}

// HasSchema reports whether [Registry.AppendJSON] can judge the record now. It does no I/O.
func (r *Registry) HasSchema(framed []byte) bool {
	e := r.findEntry(framed)
	return e != nil && (e.expires.IsZero() || time.Now().Before(e.expires))
}

// FetchSchema fetches and compiles a record's schema, unless it is cached. It also returns nil
// if the schema is unknown or can't be compiled, and asks again for such a schema at each call.
func (r *Registry) FetchSchema(ctx context.Context, framed []byte) error {
	if e := r.findEntry(framed); e != nil && e.expires.IsZero() {
		return nil
	}
	id := readID(framed)
	for {
		a, isNew := r.joinAttempt(id)
		if isNew {
			a.err = r.loadSchema(ctx, id)
			r.endAttempt(id, a)
			return a.err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for schema %d: %w", id, ctx.Err())
		case <-a.done:
		}
		if !errors.Is(a.err, context.Canceled) { // That another caller has left says nothing about the registry.
			return a.err
		}
	}
}

// joinAttempt returns the attempt that is under way, or else a new one, which the caller must make and end.
func (r *Registry) joinAttempt(id int32) (_ *attempt, isNew bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if a := r.attempts[id]; a != nil {
		return a, false
	}
	r.attempts[id] = &attempt{done: make(chan struct{})}
	return r.attempts[id], true
}

func (r *Registry) endAttempt(id int32, a *attempt) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.attempts, id)
	close(a.done)
}

// loadSchema caches a schema or its fault. No lock is held while it is fetched and compiled.
func (r *Registry) loadSchema(ctx context.Context, id int32) error {
	r.mu.Lock()
	cached := r.schemas.findEntry(id) != nil
	r.mu.Unlock()
	if cached { // by an attempt that has just ended
		return nil
	}
	e := &entry{id: id}
	files, err := r.fetchFiles(ctx, e.id)
	if err != nil && !isSchemaFault(err) {
		return fmt.Errorf("fetch schema %d: %w", e.id, err)
	}
	if err == nil {
		if e.decode, err = compileSchema(files); err != nil {
			err = fmt.Errorf("%w: %.300s", ErrSchemaInvalid, err)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if at := r.unfinished.byID[e.id]; at != nil {
		r.unfinished.removeEntry(at)
	}
	if err != nil {
		e.err, e.expires = fmt.Errorf("schema %d: %w", e.id, err), time.Now().Add(faultLifetime)
		r.faults.addEntry(e)
		return nil
	}
	e.bytes = countBytes(files)
	r.schemas.addEntry(e)
	return nil
}

func isSchemaFault(err error) bool {
	return errors.Is(err, ErrSchemaUnknown) || errors.Is(err, ErrSchemaInvalid)
}

// compileSchema compiles the last file, which may refer to the others.
func compileSchema(files []file) (_ decodeFunc, err error) {
	defer recoverAsError(&err)
	switch files[len(files)-1].format {
	case sr.TypeAvro:
		return compileAvro(files)
	case sr.TypeProtobuf:
		return compileProtobuf(files)
	default:
		return compileJSON(files)
	}
}

// AppendJSON appends a record as plain JSON: unions are unwrapped, decimals are exact numbers,
// times are in RFC 3339, dates are YYYY-MM-DD, and bytes are in base64. It does no I/O.
func (r *Registry) AppendJSON(dst, framed []byte) (out []byte, err error) {
	defer recoverAsError(&err)
	e := r.findEntry(framed)
	if e == nil {
		return dst, fmt.Errorf("schema %d: %w", readID(framed), ErrSchemaUnknown)
	}
	if e.err != nil {
		return dst, e.err
	}
	if out, err = e.decode(dst, framed[headerBytes:]); err != nil {
		return dst, fmt.Errorf("schema %d: %w", e.id, err)
	}
	return out, nil
}

// recoverAsError keeps a library's panic over one record from ending each node that reads it in turn.
func recoverAsError(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("the decoder panicked with a %T", p)
	}
}
