package statistics

import (
	"encoding/hex"
	"errors"
	"testing"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

// first is the row as feature level 1 writes it: every build can read it, and
// writes the same as long as that level is in force.
const first = "9601a76f72646572656403070ace007f2815"

func firstTotal() Total {
	return Total{Outcome: "ordered", Documents: 3, Lines: 7, Units: 10, Amount: state.Decimal(8333333).Widen()}
}

func encode(t *testing.T, level uint8, row *Total) string {
	t.Helper()
	b, err := codec.New().Append(nil, level, row)
	if err != nil {
		t.Fatal(err)
	}
	return hex.EncodeToString(b)
}

func decode(t *testing.T, text string) (row Total) {
	t.Helper()
	b, err := hex.DecodeString(text)
	if err == nil {
		err = codec.New().Decode(b, state.Visitable(&row))
	}
	if err != nil {
		t.Fatal(err)
	}
	return row
}

func TestFirstFormat(t *testing.T) {
	row := firstTotal()
	if got := encode(t, 1, &row); got != first {
		t.Errorf("row at level 1 = %s; want %s", got, first)
	}
	if got := decode(t, first); got != row {
		t.Errorf("row of level 1 is read as %+v; want %+v", got, row)
	}
}

// What came with level 2 is written at that level only; read from a row of the
// first it is not set, and the row is as it was when it is written there again.
func TestSecondFormat(t *testing.T) {
	row := firstTotal()
	row.Changed = 42
	if got := encode(t, 1, &row); got != first {
		t.Errorf("row at level 1 = %s; want %s, as builds before write it", got, first)
	}
	second := encode(t, 2, &row)
	if second == first || decode(t, second) != row {
		t.Errorf("row at level 2 = %s, read as %+v; want %+v", second, decode(t, second), row)
	}
	if old := decode(t, first); old.Changed != 0 || encode(t, 1, &old) != first {
		t.Errorf("row of level 1 = %+v, written as %s; want it as it was", old, encode(t, 1, &old))
	}
}

func TestAmountBeyondADecimal(t *testing.T) {
	const stored = "9707a76f72646572656403070ab0393330303030303030303030302e303000"
	row := firstTotal()
	row.Amount = state.One.Times(9_300_000_000_000)
	if got := encode(t, 7, &row); got != stored || decode(t, got) != row {
		t.Errorf("row = %s, read as %+v; want %s", got, decode(t, got), stored)
	}
	row.Amount = state.Decimal(-1 << 63).Times(1 << 62)
	if got := encode(t, 7, &row); decode(t, got) != row || len(got)/2 > new(state.SizeBound).Measure(7, &row) {
		t.Errorf("row = %s, read as %+v; want %+v, within its bound", got, decode(t, got), row)
	}
	// Replicas compare their bytes, so a number has one form.
	for _, text := range []string{"1.00", "9300000000000.0", "many"} {
		b := codec.FieldWriter{0x97, 7}.String("ordered").Int(3).Int(7).Int(10).String(text).Int(0)
		if err := codec.New().Decode(b, &row); !errors.Is(err, codec.ErrCorrupt) {
			t.Errorf("Decode(amount %q) = %v; want ErrCorrupt", text, err)
		}
	}
}
