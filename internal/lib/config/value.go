package config

import (
	"errors"
	"fmt"
	"math"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// value binds a setting to a field of Config, like flag.Value. Its constructor stores the
// default.
type value interface {
	// parseText stores the value, or returns an error that says what is expected.
	parseText(text string) error
	// String returns the value as written in a file, or "" if there is none.
	String() string
}

// textValue is a string with an optional check.
type textValue struct {
	p     *string
	check func(string) error
}

func textVar(p *string, def string, check func(string) error) value {
	*p = def
	return textValue{p, check}
}

func (v textValue) parseText(s string) error {
	if v.check != nil {
		if err := v.check(s); err != nil {
			return err
		}
	}
	*v.p = s
	return nil
}

func (v textValue) String() string { return *v.p }

// oneOf returns a check that accepts only the given words.
func oneOf(words ...string) func(string) error {
	return func(s string) error {
		if !slices.Contains(words, s) {
			last := len(words) - 1
			return fmt.Errorf("%q is not %s or %s", s, strings.Join(words[:last], ", "), words[last])
		}
		return nil
	}
}

// numberValue is a whole number in a range.
type numberValue struct {
	p        *int
	min, max int
}

func numberVar(p *int, def, least, most int) value {
	*p = def
	return numberValue{p, least, most}
}

func (v numberValue) parseText(s string) error {
	n, err := strconv.Atoi(s)
	if err != nil || n < v.min || n > v.max {
		return fmt.Errorf("%q is not a number from %d to %d", s, v.min, v.max)
	}
	*v.p = n
	return nil
}

func (v numberValue) String() string { return strconv.Itoa(*v.p) }

// durationValue is a time with its unit, such as 500ms.
type durationValue struct {
	p        *time.Duration
	min, max time.Duration
}

func durationVar(p *time.Duration, def, least, most time.Duration) value {
	*p = def
	return durationValue{p, least, most}
}

func (v durationValue) parseText(s string) error {
	d, err := time.ParseDuration(s)
	if err != nil {
		return fmt.Errorf("%q is not a duration with a unit, such as 500ms or 10s", s)
	}
	if d < v.min || d > v.max {
		return fmt.Errorf("%q is not between %v and %v", s, v.min, v.max)
	}
	*v.p = d
	return nil
}

func (v durationValue) String() string {
	s := v.p.String()
	for _, zero := range []string{"m0s", "h0m"} { // 1h0m0s is 1h
		if strings.HasSuffix(s, zero) {
			s = s[:len(s)-2]
		}
	}
	return s
}

// sizeValue is a number of bytes with its unit, such as 64MiB.
type sizeValue struct {
	p        *int64
	min, max int64
}

var units = []struct {
	name  string
	bytes int64
}{{"TiB", 1 << 40}, {"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"B", 1}}

func sizeVar(p *int64, def, least, most int64) value {
	*p = def
	return sizeValue{p, least, most}
}

func (v sizeValue) parseText(s string) error {
	n, err := parseSize(s)
	if err != nil {
		return err
	}
	if n < v.min || n > v.max {
		return fmt.Errorf("%q is not between %s and %s", s, formatSize(v.min), formatSize(v.max))
	}
	*v.p = n
	return nil
}

func (v sizeValue) String() string { return formatSize(*v.p) }

// ParseHotMemory reads a size as limits.hot_memory takes it.
func ParseHotMemory(s string) (bytes int64, err error) {
	err = sizeValue{&bytes, minHotMemory, maxHotMemory}.parseText(s)
	return bytes, err
}

func parseSize(s string) (int64, error) {
	for _, u := range units {
		digits, ok := strings.CutSuffix(s, u.name)
		if !ok {
			continue
		}
		n, err := strconv.ParseInt(strings.TrimSpace(digits), 10, 64)
		if err != nil || n < 0 || n > math.MaxInt64/u.bytes {
			break
		}
		return n * u.bytes, nil
	}
	return 0, fmt.Errorf("%q is not a size with a unit of B, KiB, MiB, GiB or TiB, such as 64MiB", s)
}

func formatSize(n int64) string {
	for _, u := range units {
		if n >= u.bytes && n%u.bytes == 0 {
			return strconv.FormatInt(n/u.bytes, 10) + u.name
		}
	}
	return "0B"
}

// listValue is a list of distinct strings, separated by commas in the environment.
type listValue struct {
	p     *[]string
	check func(string) error
}

func listVar(p *[]string, check func(string) error) value { return &listValue{p, check} }

func (v *listValue) parseText(s string) error {
	v.clear()
	var faults []error
	for one := range strings.SplitSeq(s, ",") {
		faults = append(faults, v.addItem(strings.TrimSpace(one)))
	}
	return errors.Join(faults...)
}

func (v *listValue) clear() { *v.p = nil }

func (v *listValue) addItem(s string) error {
	if err := v.check(s); err != nil {
		return err
	}
	if slices.Contains(*v.p, s) {
		return fmt.Errorf("%s is in the list twice", s)
	}
	*v.p = append(*v.p, s)
	return nil
}

func (v *listValue) String() string {
	if len(*v.p) == 0 {
		return ""
	}
	quoted := make([]string, len(*v.p))
	for i, s := range *v.p {
		quoted[i] = quoteYAML(s)
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

// entryValue is a string in a map.
type entryValue struct {
	m     map[string]string
	key   string
	check func(string) error
}

func entryVar(m map[string]string, key, def string, check func(string) error) value {
	m[key] = def
	return entryValue{m, key, check}
}

func (v entryValue) parseText(s string) error {
	if err := v.check(s); err != nil {
		return err
	}
	v.m[v.key] = s
	return nil
}

func (v entryValue) String() string { return v.m[v.key] }

var (
	namePattern  = regexp.MustCompile(`^[a-zA-Z0-9_-][a-zA-Z0-9._-]{0,63}$`)
	topicPattern = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,249}$`)
)

// CheckName validates the name of a node or a cluster.
func CheckName(s string) error {
	if !namePattern.MatchString(s) {
		return fmt.Errorf("%q is not a name of 1 to 64 letters, digits, dots, dashes or underscores", s)
	}
	return nil
}

var identifierTypePattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,31}$`)

// CheckIdentifierType rejects a name that no decoded identifier has as its type.
func CheckIdentifierType(s string) error {
	if !identifierTypePattern.MatchString(s) {
		return fmt.Errorf("%q is not an identifier type in lower case, such as account", s)
	}
	return nil
}

func checkZone(s string) error {
	if s == "" {
		return nil // a chart may pass on a label that the machine lacks
	}
	return CheckName(s)
}

func checkFactor(s string) error {
	if n, err := strconv.Atoi(s); s != "all" && (err != nil || n < 1) {
		return fmt.Errorf("%q is neither 'all' nor a whole number of at least 1", s)
	}
	return nil
}

func checkTopicName(s string) error {
	if !topicPattern.MatchString(s) || s == "." || s == ".." {
		return fmt.Errorf("%q is not a name of 1 to 249 letters, digits, dots, dashes or underscores", s)
	}
	return nil
}

// checkAddress accepts an address to connect to.
func checkAddress(s string) error {
	host, port, err := net.SplitHostPort(s)
	if err != nil || host == "" || !isPort(port, 1) {
		return fmt.Errorf("%q is not HOST:PORT", s)
	}
	return nil
}

// checkListenAddress also accepts an empty host (all interfaces) and port 0 (any free
// port).
func checkListenAddress(s string) error {
	_, port, err := net.SplitHostPort(s)
	if err != nil || !isPort(port, 0) {
		return fmt.Errorf("%q is not HOST:PORT or :PORT", s)
	}
	return nil
}

// checkPeerAddress accepts an empty host but not port 0, which other nodes could not know.
func checkPeerAddress(s string) error {
	_, port, err := net.SplitHostPort(s)
	if err != nil || !isPort(port, 1) {
		return fmt.Errorf("%q is not HOST:PORT", s)
	}
	return nil
}

func isPort(s string, least int) bool {
	n, err := strconv.Atoi(s)
	return err == nil && n >= least && n <= 65535
}
