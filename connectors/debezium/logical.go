package debezium

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"
)

// Names of logical types in Connect's schemas. Those of times are known to [FindTimeType].
const (
	Decimal              = "org.apache.kafka.connect.data.Decimal"
	VariableScaleDecimal = "io.debezium.data.VariableScaleDecimal"
	ISODate              = "io.debezium.time.IsoDate" // a date with a Z at its end
)

// Limits of a decimal. They admit the widest column that PostgreSQL lets one declare.
const (
	maxScale        = 1000
	maxDecimalBytes = 512
)

// AppendDecimal appends a decimal of Connect's JSON, given without quotes, as an exact JSON number.
func AppendDecimal(dst, encoded []byte, scale int) ([]byte, error) {
	unscaled, err := base64.StdEncoding.AppendDecode(nil, encoded)
	if err != nil || len(unscaled) == 0 {
		return dst, errors.New("a decimal is not in base64")
	}
	return AppendUnscaled(dst, unscaled, scale)
}

// AppendVariableDecimal appends a [VariableScaleDecimal], given as valid JSON, as an exact JSON number.
func AppendVariableDecimal(dst, value []byte) ([]byte, error) {
	o := splitObject(value)
	scale, err := strconv.Atoi(string(o.get("scale")))
	if v := o.get("value"); err == nil && len(o) == 2 && v != nil && v[0] == '"' {
		return AppendDecimal(dst, []byte(readText(v)), scale)
	}
	return dst, errors.New("a variable-scale decimal must have the fields scale and value")
}

// AppendUnscaled appends unscaled / 10^scale as an exact JSON number.
// unscaled is big-endian two's complement, as Java's BigInteger writes it.
func AppendUnscaled(dst, unscaled []byte, scale int) ([]byte, error) {
	if len(unscaled) > maxDecimalBytes || scale < -maxScale || scale > maxScale {
		return dst, errors.New("a decimal has too many digits")
	}
	n := new(big.Int).SetBytes(unscaled)
	if len(unscaled) > 0 && unscaled[0] >= 0x80 {
		n.Sub(new(big.Int).Lsh(big.NewInt(1), uint(8*len(unscaled))), n)
		dst = append(dst, '-')
	}
	digits := n.String()
	if scale > 0 {
		digits = strings.Repeat("0", max(0, scale+1-len(digits))) + digits
		digits = digits[:len(digits)-scale] + "." + digits[len(digits)-scale:]
	} else if n.Sign() != 0 {
		digits += strings.Repeat("0", -scale)
	}
	return append(dst, digits...), nil
}

// TimeType says what a number counts, since 1970 or since midnight.
type TimeType struct {
	unit        time.Duration
	isTimeOfDay bool
	isLocal     bool // it counts the time of a zone that the schema does not name
}

// LocalMark ends the JSON of a time that has no zone. It is a Z, so the text is that of a time in UTC. But it is
// escaped, so a mapping that is told the zone can see that it applies.
const LocalMark = `\u005a`

const day = 24 * time.Hour

// FindTimeType looks a logical type up by its name in Connect, Debezium or Avro.
func FindTimeType(name string) (t TimeType, ok bool) {
	const debezium, connect = "io.debezium.time.", "org.apache.kafka.connect.data."
	switch name {
	case debezium + "Date", connect + "Date", "date":
		t = TimeType{unit: day}
	case debezium + "Timestamp", connect + "Timestamp", "timestamp-millis", "local-timestamp-millis":
		t = TimeType{unit: time.Millisecond}
	case debezium + "MicroTimestamp", "timestamp-micros", "local-timestamp-micros":
		t = TimeType{unit: time.Microsecond}
	case debezium + "NanoTimestamp", "timestamp-nanos", "local-timestamp-nanos":
		t = TimeType{unit: time.Nanosecond}
	case debezium + "Time", connect + "Time", "time-millis":
		t = TimeType{unit: time.Millisecond, isTimeOfDay: true}
	case debezium + "MicroTime", "time-micros":
		t = TimeType{unit: time.Microsecond, isTimeOfDay: true}
	case debezium + "NanoTime":
		t = TimeType{unit: time.Nanosecond, isTimeOfDay: true}
	}
	t.isLocal = strings.HasPrefix(name, "local-") || strings.HasPrefix(name, debezium) && strings.HasSuffix(name, "Timestamp")
	return t, t.unit != 0
}

// AppendJSON appends a number of this type as a string: a date, a time in UTC, or a time of day.
func (t TimeType) AppendJSON(dst []byte, n int64) []byte {
	if t.unit == day {
		return AppendTime(dst, min(max(n, -1<<31), 1<<31)*86400, 0, time.DateOnly)
	}
	perSecond := int64(time.Second / t.unit)
	seconds, nanos := n/perSecond, n%perSecond*int64(t.unit)
	if !t.isTimeOfDay {
		dst = AppendTime(dst, seconds, nanos, time.RFC3339Nano)
		if begun, hasZone := bytes.CutSuffix(dst, []byte(`Z"`)); hasZone && t.isLocal {
			return append(begun, LocalMark+`"`...)
		}
		return dst
	}
	// PostgreSQL has 24:00:00, and MySQL has more hours and negative ones.
	sign := ""
	if n < 0 {
		sign, seconds, nanos = "-", -seconds, -nanos
	}
	return fmt.Appendf(dst, `"%s%02d:%s"`, sign, seconds/3600, time.Unix(seconds%3600, nanos).UTC().Format("04:05.999999999"))
}

// AppendTime appends a time since 1970 as a JSON string. Outside the years 1 to 9999 it is
// PostgreSQL's "infinity" or "-infinity", and no error, since the field may not be needed.
func AppendTime(dst []byte, seconds, nanos int64, layout string) []byte {
	const year1, year10000 = -62135596800, 253402300800
	switch {
	case seconds < year1:
		return append(dst, `"-infinity"`...)
	case seconds >= year10000:
		return append(dst, `"infinity"`...)
	}
	return append(time.Unix(seconds, nanos).UTC().AppendFormat(append(dst, '"'), layout), '"')
}
