// Package registry turns records that name a schema of a registry into plain JSON. They are in Avro,
// Protobuf or JSON, with the schema's id before the data or in a header; see frame.go.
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
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/sr"
)

var (
	// ErrSchemaUnknown means that the registry has no schema with a record's id.
	ErrSchemaUnknown = errors.New("not found in the registry")
	// ErrSchemaInvalid means that the registry has the schema, but it can't be compiled.
	ErrSchemaInvalid = errors.New("the schema can't be compiled")
)

// Registry is a client of a schema registry, with a cache. It is safe for concurrent use.
type Registry struct {
	cfg Config

	mu sync.Mutex // guards what follows
	// Ids without a usable schema are kept apart, so that garbage can't displace real schemas.
	schemas, faults cache
	unfinished      cache // so that each attempt at a slow registry gets further
	attempts        map[schemaID]*attempt
	subjects        map[string]subjectHistory
}

// attempt is the fetching and compiling of one schema. All partitions of a topic tend to need a new schema at
// once, so they share it.
type attempt struct {
	done chan struct{}
	err  error // set before done is closed

	isCompiling atomic.Bool
}

// decodeFunc appends the JSON of a payload, and returns the full name of its type.
type decodeFunc func(dst []byte, p payload) (_ []byte, name string, _ error)

// faultLifetime is how long an id counts as unknown, since the registry may give it out later.
const faultLifetime = 5 * time.Second

// New checks the configuration and its files. It does not contact the registry.
func New(cfg Config) (*Registry, error) {
	if err := errors.Join(cfg.Validate(), cfg.checkFiles()); err != nil {
		return nil, err
	}
	cfg.MaxLag = cmp.Or(cfg.MaxLag, time.Duration(defaultMaxLag)*time.Microsecond)
	return &Registry{cfg: cfg, attempts: map[schemaID]*attempt{}, subjects: map[string]subjectHistory{}}, nil
}

// findEntry returns nil if the registry has to be asked.
func (r *Registry) findEntry(f *Frame) *entry {
	if f.err != nil {
		return &entry{err: f.err}
	}
	if f.id.number < 0 { // A registry may answer "bad request", which would pause the input for good.
		return &entry{err: fmt.Errorf("schema %s: %w", f.id, ErrSchemaUnknown)}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if e := r.schemas.findEntry(f.id); e != nil {
		return e
	}
	return r.faults.findEntry(f.id)
}

// HasSchema reports whether [Registry.AppendJSON] can judge the record now. It does no I/O.
func (r *Registry) HasSchema(f Frame) bool {
	e := r.findEntry(&f)
	return e != nil && (e.expires.IsZero() || time.Now().Before(e.expires))
}

// IsCompiling reports whether a record's schema has been fetched, and is being compiled.
func (r *Registry) IsCompiling(f Frame) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	a := r.attempts[f.id]
	return a != nil && a.isCompiling.Load()
}

// FetchSchema fetches and compiles a record's schema, unless it is cached. It also returns nil
// if the schema is unknown or can't be compiled, and asks again for such a schema at each call.
// It may wait for [Config.MaxLag] before it takes a schema for unknown.
func (r *Registry) FetchSchema(ctx context.Context, f Frame) error {
	if e := r.findEntry(&f); e != nil && e.expires.IsZero() {
		return nil
	}
	for {
		a, isNew := r.joinAttempt(f.id)
		if isNew {
			a.err = r.loadSchema(ctx, f.id, a)
			r.endAttempt(f.id, a)
			return a.err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for schema %s: %w", f.id, ctx.Err())
		case <-a.done:
		}
		if !errors.Is(a.err, context.Canceled) { // That another caller has left says nothing about the registry.
			return a.err
		}
	}
}

// joinAttempt returns the attempt that is under way, or else a new one, which the caller must make and end.
func (r *Registry) joinAttempt(id schemaID) (_ *attempt, isNew bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if a := r.attempts[id]; a != nil {
		return a, false
	}
	r.attempts[id] = &attempt{done: make(chan struct{})}
	return r.attempts[id], true
}

func (r *Registry) endAttempt(id schemaID, a *attempt) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.attempts, id)
	close(a.done)
}

// loadSchema caches a schema or its fault. No lock is held while it is fetched and compiled.
func (r *Registry) loadSchema(ctx context.Context, id schemaID, a *attempt) error {
	r.mu.Lock()
	cached, wasMissing := r.schemas.findEntry(id) != nil, r.faults.findEntry(id) != nil
	r.mu.Unlock()
	if cached { // by an attempt that has just ended
		return nil
	}
	e := &entry{id: id}
	files, err := r.awaitFiles(ctx, id, wasMissing)
	if err != nil && !isSchemaFault(err) {
		return fmt.Errorf("fetch schema %s: %w", e.id, err)
	}
	if err == nil {
		a.isCompiling.Store(true)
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
		e.err, e.expires = fmt.Errorf("schema %s: %w", e.id, err), time.Now().Add(faultLifetime)
		r.faults.addEntry(e)
		return nil
	}
	e.bytes = countBytes(files)
	r.schemas.addEntry(e)
	r.subjects[id.subject] = subjectHistory{delivered: id}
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
// name is the full name of the record's type, if it has one.
func (r *Registry) AppendJSON(dst []byte, f Frame) (out []byte, name string, err error) {
	out, name, err = r.decodeFrame(dst, &f)
	// JSON with an id in a header can be read without the registry, which may not be the one that gave out the id.
	if err != nil && f.isInHeader && !errors.Is(err, errInJSON) && bytes.HasPrefix(f.body, []byte("{")) && json.Valid(f.body) {
		return append(dst, f.body...), "", nil
	}
	return out, name, err
}

func (r *Registry) decodeFrame(dst []byte, f *Frame) (out []byte, name string, err error) {
	defer recoverAsError(&err)
	e := r.findEntry(f)
	if e == nil {
		return dst, "", fmt.Errorf("schema %s: %w", f.id, ErrSchemaUnknown)
	}
	if e.err != nil {
		return dst, "", e.err
	}
	out, name, err = e.decode(dst, f.payload)
	if err != nil {
		return dst, "", fmt.Errorf("schema %s: %w", e.id, err)
	}
	return out, name, nil
}

// recoverAsError keeps a library's panic over one record from ending each node that reads it in turn.
func recoverAsError(err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("the decoder panicked with a %T", p)
	}
}
