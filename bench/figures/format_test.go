package main

import "testing"

func TestFormatTime(t *testing.T) {
	for want, runs := range map[string]series{
		"0.42 ms":  {0.4249},
		"1.0 ms":   {0.996},
		"10 ms":    {9.96},
		"15 ms":    {20, 10},
		"242 ms":   {1, 242.4, 900},
		"1,140 ms": {1141},
		"0 ms":     {0},
	} {
		if got := formatTime(runs); got != want {
			t.Errorf("formatTime(%v) = %q; want %q", runs, got, want)
		}
	}
}
