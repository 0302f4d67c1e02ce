package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// result is a finished measurement.
type result struct {
	Origin   origin    `json:"origin"`
	Rounds   int       `json:"rounds"`
	Commands []command `json:"commands"`
	// Runs has what the commands printed, by side. Runs with the same index belong to one round.
	Runs map[string][]json.RawMessage `json:"runs"`
}

// store keeps each measurement's result in a file.
type store struct {
	dir     string
	isSmoke bool
}

// errNotMeasured means that a measurement has no result, or one of other commands.
var errNotMeasured = errors.New("not measured with the planned commands")

// adapt returns a planned measurement as it is run for this store. The commands of a smoke run differ from the
// planned ones, so no other store accepts its results.
func (s store) adapt(m measurement) measurement {
	if s.isSmoke {
		return m.shrink()
	}
	return m
}

func (s store) pathOf(name string) string { return filepath.Join(s.dir, name+".json") }

func (s store) load(planned measurement) (*result, error) {
	m := s.adapt(planned)
	text, err := os.ReadFile(s.pathOf(m.name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: %w", m.name, errNotMeasured)
	}
	if err != nil {
		return nil, err
	}
	var r result
	if err := json.Unmarshal(text, &r); err != nil {
		return nil, fmt.Errorf("%s: %w", s.pathOf(m.name), err)
	}
	if r.Rounds != m.rounds || !slices.Equal(r.Commands, m.commands) {
		return nil, fmt.Errorf("%s: %w", m.name, errNotMeasured)
	}
	return &r, nil
}

// loadAll returns the result of every measurement by name, if all have one origin.
func (s store) loadAll(measurements []measurement) (resultSet, error) {
	all := resultSet{}
	var faults []error
	for _, m := range measurements {
		r, err := s.load(m)
		faults = append(faults, err)
		all[m.name] = r
	}
	if err := errors.Join(faults...); err != nil {
		return nil, err
	}
	first := measurements[0].name
	for _, m := range measurements {
		if a, b := all[first].Origin, all[m.name].Origin; !a.matches(b) {
			return nil, fmt.Errorf("results of different commits or machines: run the stage measure\n%s: %+v\n%s: %+v",
				first, a, m.name, b)
		}
	}
	return all, nil
}

// save replaces a result in one step, so that an interrupted run leaves no partial result.
func (s store) save(name string, r *result) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(s.dir, 0o755); err != nil {
		return err
	}
	partial := s.pathOf(name) + ".partial"
	file, err := os.Create(partial)
	if err != nil {
		return err
	}
	_, err = file.Write(append(text, '\n'))
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	return os.Rename(partial, s.pathOf(name))
}
