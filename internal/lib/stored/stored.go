// Package stored reads and writes the small JSON files beside a log and a state, which outlive
// the build that wrote them. They follow four rules:
//
//   - A file states its version; without one it is version 1.
//   - A checksum covers the stored text, not the decoded struct, so builds that know different
//     fields compute the same one.
//   - The version fixes what members mean. Members that older builds may ignore can be added
//     without a new version, and a rewrite preserves them. An unknown nested member can't be
//     preserved and is refused by name.
//   - An older version is upgraded step by step, each a [Migration]. A newer one is refused
//     with [ErrNewer]; it is not damage.
//
// Start at [Format.Read] and [Format.Write]. [WriteFile] writes and syncs a file of any format.
package stored

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Format is a kind of file.
type Format struct {
	// VersionMember names the member that holds the version.
	VersionMember string
	// Version is the one that is written, First the oldest that was ever released.
	Version, First int
	// Migrations has one step for each version from First on, below Version.
	Migrations map[int]Migration
	// ChecksumMember names the checksum member, "" for none. Sum computes it and must ignore that member.
	ChecksumMember string
	Sum            func(Object) (any, error)
	// ChecksumOptional allows a file without a checksum.
	ChecksumOptional bool
	// Rewritten files are read and written back, so unknown nested members are refused.
	Rewritten bool
}

var (
	// ErrNewer: the file is intact, but needs a later build.
	ErrNewer = errors.New("written by a later build")
	// ErrDamaged: no build could have written the file.
	ErrDamaged = errors.New("damaged")
)

// damageError is an [ErrDamaged] whose text is only the cause; callers add their own wording.
type damageError struct{ cause error }

func (d *damageError) Error() string   { return d.cause.Error() }
func (d *damageError) Unwrap() []error { return []error{ErrDamaged, d.cause} }

func damagef(format string, args ...any) error { return &damageError{fmt.Errorf(format, args...)} }

// Migration upgrades a file by one version.
type Migration func(Object) (Object, error)

// Read reads a file into a struct. later are the members that the struct has no
// field for, to be handed to [Format.Write].
func (f *Format) Read(text []byte, into any) (later Object, err error) {
	o, err := ParseObject(text)
	if err != nil {
		return nil, err
	}
	version, err := f.readVersion(o)
	if err != nil {
		return nil, err
	}
	if err := f.verifyChecksum(o); err != nil {
		return nil, err
	}
	for ; version < f.Version; version++ {
		if o, err = f.Migrations[version](o); err != nil {
			return nil, damagef("upgrade version %d to %d: %w", version, version+1, err)
		}
	}
	known, later := o.splitKnown(reflect.TypeOf(into).Elem())
	d := json.NewDecoder(bytes.NewReader(known.MarshalCompact()))
	if f.Rewritten {
		d.DisallowUnknownFields()
	}
	if err := d.Decode(into); err != nil {
		if name, unknown := strings.CutPrefix(err.Error(), "json: unknown field "); unknown {
			return nil, fmt.Errorf("%w: the file has a field %s that this build does not know: "+
				"use the build that wrote it, or a later one", ErrNewer, name)
		}
		return nil, damagef("%w", err)
	}
	return later.WithoutMember(f.ChecksumMember), nil
}

// readVersion finds a file's version, and refuses those that can't be read.
func (f *Format) readVersion(o Object) (int, error) {
	version := 1
	if raw := o.Get(f.VersionMember); raw != nil {
		if err := json.Unmarshal(raw, &version); err != nil {
			return 0, damagef("%s is %s", f.VersionMember, raw)
		}
	}
	switch {
	case version > f.Version:
		return 0, fmt.Errorf("%w: the file has %s %d, but this build supports up to %d: use the build that wrote it, "+
			"or a later one", ErrNewer, f.VersionMember, version, f.Version)
	case version < f.First:
		return 0, fmt.Errorf("the file has %s %d, which was never released; the first released version is %d",
			f.VersionMember, version, f.First)
	}
	return version, nil
}

// verifyChecksum compares the checksum.
func (f *Format) verifyChecksum(o Object) error {
	if f.ChecksumMember == "" || f.ChecksumOptional && o.Get(f.ChecksumMember) == nil {
		return nil
	}
	want, err := f.computeChecksum(o)
	if err == nil && !bytes.Equal(o.Get(f.ChecksumMember), want) {
		err = damagef("its checksum does not match")
	}
	return err
}

func (f *Format) computeChecksum(o Object) (json.RawMessage, error) {
	sum, err := f.Sum(o)
	if err != nil {
		return nil, err
	}
	return json.Marshal(sum)
}

// Write encodes a struct, followed by the unknown members from Read and the checksum. The
// struct's own checksum field is ignored.
func (f *Format) Write(v any, later Object) (Object, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	o, err := ParseObject(text)
	if err != nil {
		return nil, err
	}
	o = append(slices.DeleteFunc(o, func(m Member) bool { return m.Name == f.ChecksumMember }), later...)
	if f.ChecksumMember == "" {
		return o, nil
	}
	sum, err := f.computeChecksum(o)
	return append(o, Member{f.ChecksumMember, sum}), err
}
