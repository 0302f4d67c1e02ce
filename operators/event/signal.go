package event

import (
	"math/bits"

	"anabranch.dev/state"
)

// Signal is how well antennas have read a tag within a short time.
type Signal struct {
	RSSI  state.Decimal `v:"rssi_dbm"` // the peak signal strength, or 0 if the reader reports none in dBm
	Reads int64         `v:"reads"`    // the number of reads
}

const (
	// WeakestDBm is the signal of level 0.
	WeakestDBm = -120
	// unreportedDBm stands for a missing RSSI, so that the number of reads alone decides.
	unreportedDBm = -60
	// mostReads ends the gain from further reads.
	mostReads = 64
)

// NewSignal drops an RSSI that is not in dBm. Some readers report a positive number on a scale of their own.
func NewSignal(rssi state.Decimal, reads int64) Signal {
	if rssi > 0 || rssi <= WeakestDBm*state.One {
		rssi = 0
	}
	return Signal{RSSI: rssi, Reads: max(reads, 1)}
}

// Add returns the signal of both sets of reads.
func (s Signal) Add(other Signal) Signal {
	if s.RSSI == 0 || other.RSSI != 0 && other.RSSI > s.RSSI {
		s.RSSI = other.RSSI
	}
	s.Reads += other.Reads
	return s
}

// Level combines strength and number of reads, in dB above -120 dBm. Twice the reads count like twice the power, which
// is 3 dB. Only the zero Signal has level 0.
func (s Signal) Level() int64 {
	if s.Reads <= 0 {
		return 0
	}
	dBm := int64(unreportedDBm)
	if s.RSSI != 0 {
		dBm = int64(s.RSSI / state.One)
	}
	reads := uint64(min(s.Reads, mostReads))
	halfDoublings := int64(bits.Len64(reads*reads) - 1)
	return dBm - WeakestDBm + 3*halfDoublings/2
}

// RoundShare returns part/whole to three decimals. whole must be positive.
func RoundShare(part, whole int64) state.Decimal {
	const thousand = 1000
	return state.Decimal((part*thousand+whole/2)/whole) * state.One / thousand
}
