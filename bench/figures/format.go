package main

import (
	"fmt"
	"math"
	"slices"
	"strconv"
)

// formatNumber rounds to a number of significant digits, and separates thousands.
func formatNumber(v float64, digits int) string {
	if v == 0 {
		return "0"
	}
	countDecimals := func() int { return digits - 1 - int(math.Floor(math.Log10(v))) }
	scale := math.Pow10(countDecimals())
	v = math.Round(v*scale) / scale
	decimals := countDecimals() // again, because 9.96 has become 10
	if decimals > 0 {
		return strconv.FormatFloat(v, 'f', decimals, 64)
	}
	text := strconv.FormatFloat(v, 'f', 0, 64)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// formatMillis has no unit. It gives two digits below 100 ms, and three from there on.
func formatMillis(ms float64) string {
	if ms < 100 {
		return formatNumber(ms, 2)
	}
	return formatNumber(ms, 3)
}

func formatCount(v float64) string { return formatNumber(v, 3) }

func formatRatio(v float64) string { return fmt.Sprintf("%.2f", v) }

// These format the median of a series.
func formatTime(s series) string    { return formatMillis(s.median()) + " ms" }
func formatSeconds(s series) string { return formatNumber(s.median()/1000, 2) + " s" }
func formatRate(s series) string    { return formatCount(s.median()) }
func formatPercent(s series) string { return fmt.Sprintf("%.1f %%", 100*s.median()) }

// formatRange gives the range across runs, in brackets.
func formatRange(s series, format func(float64) string) string {
	return "(" + format(slices.Min(s)) + "–" + format(slices.Max(s)) + ")"
}

func (m machine) describeCPUs() string {
	kind := "CPUs"
	if m.IsVirtual {
		kind = "virtual CPUs"
	}
	return fmt.Sprintf("%d %s", m.Cores, kind)
}
