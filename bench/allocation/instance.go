package main

import (
	"cmp"
	"compress/gzip"
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Costs of an instance.
const (
	parcelCost   = 1
	distanceCost = 10 // per side of the unit square
	lostCost     = 40 // of a unit that is not served
)

type instance struct {
	name            string
	start           time.Time
	history, month  []line
	places, regions []point
	stock           map[string][]int64 // by SKU and place
}

type line struct {
	at     time.Time
	sku    string
	region int
	units  int64
}

type point struct{ x, y float64 }

func (in *instance) priceParcel(region, place int) float64 {
	a, b := in.regions[region], in.places[place]
	return parcelCost + distanceCost*math.Hypot(a.x-b.x, a.y-b.y)
}

func readInstances(folder string) (all []*instance, err error) {
	var lines []line
	err = readRows(filepath.Join(folder, "demand.csv.gz"), "time,sku,region,units", func(row []string) error {
		at, errTime := time.Parse(time.DateTime, row[0])
		region, errRegion := strconv.ParseUint(row[2], 10, 16)
		units, errUnits := strconv.ParseInt(row[3], 10, 64)
		lines = append(lines, line{at, row[1], int(region), units})
		return cmp.Or(errTime, errRegion, errUnits)
	})
	files, errFiles := filepath.Glob(filepath.Join(folder, "positions-*.csv"))
	if err != nil || errFiles != nil || len(files) == 0 || len(lines) == 0 {
		return nil, cmp.Or(err, errFiles, fmt.Errorf("%s has no instance", folder))
	}
	year, month, _ := lines[len(lines)-1].at.Date()
	start := time.Date(year, month, 1, 0, 0, 0, 0, time.UTC)
	first := slices.IndexFunc(lines, func(l line) bool { return !l.at.Before(start) })
	for _, file := range files {
		in := &instance{name: strings.TrimSuffix(strings.TrimPrefix(filepath.Base(file), "positions-"), ".csv"),
			start: start, history: lines[:first], month: lines[first:], stock: map[string][]int64{}}
		if err := cmp.Or(readRows(file, "kind,number,x,y", in.addPosition), readRows(filepath.Join(folder, "stock-"+in.name+".csv"), "sku,place,units", in.addStock)); err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(lines, func(l line) bool { return l.region >= len(in.regions) }); i >= 0 {
			return nil, fmt.Errorf("%s lacks region %d", file, lines[i].region)
		}
		all = append(all, in)
	}
	return all, nil
}

func (in *instance) addPosition(row []string) error {
	list := &in.regions
	if row[0] == "place" {
		list = &in.places
	}
	if row[1] != strconv.Itoa(len(*list)) {
		return fmt.Errorf("%s %s is out of order", row[0], row[1])
	}
	x, errX := strconv.ParseFloat(row[2], 64)
	y, errY := strconv.ParseFloat(row[3], 64)
	*list = append(*list, point{x, y})
	return cmp.Or(errX, errY)
}

func (in *instance) addStock(row []string) error {
	if next := len(in.stock[row[0]]); row[1] != strconv.Itoa(next) || next == len(in.places) {
		return fmt.Errorf("place %s is unknown or out of order", row[1])
	}
	units, err := strconv.ParseInt(row[2], 10, 64)
	in.stock[row[0]] = append(in.stock[row[0]], units)
	return err
}

func readRows(path, header string, add func(row []string) error) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	var text io.Reader = file
	if strings.HasSuffix(path, ".gz") {
		if text, err = gzip.NewReader(file); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	rows, err := csv.NewReader(text).ReadAll()
	if err != nil || len(rows) == 0 || strings.Join(rows[0], ",") != header {
		return fmt.Errorf("%s: %w", path, cmp.Or(err, fmt.Errorf("want the columns %s", header)))
	}
	for i, row := range rows[1:] {
		if err := add(row); err != nil {
			return fmt.Errorf("%s:%d: %w", path, i+2, err)
		}
	}
	return nil
}
