// Package tokenfile reads and writes files of API tokens. A line holds a token and its settings:
//
//	# a comment
//	TOKEN name=till-7 roles=stock,orders locations=riverside
//
// A file that other users can read is refused, and no error quotes a word of it. The package does not
// know what a role allows: that is for package httpapi.
//
// Start at [Follow].
package tokenfile

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/internal/lib/secretfile"
	"anabranch.dev/internal/lib/stored"
)

// Append adds a token's line to a file, below a comment that names the holder if there is one. It creates
// the file if needed.
func Append(path, line, holder string) error {
	text, err := os.ReadFile(path)
	if err == nil {
		err = secretfile.Check(path)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	lines := line + "\n"
	if holder != "" {
		lines = "# " + holder + "\n" + lines
	}
	if len(text) > 0 && text[len(text)-1] != '\n' {
		lines = "\n" + lines
	}
	return stored.WriteFile(os.OpenFile, path, []byte(lines), os.O_APPEND, 0o600)
}

// minTokenLength keeps tokens hard to guess.
const minTokenLength = 16

var errNoToken = errors.New("contains no token")

// Parse reads one token per line; # starts a comment. path names the text in errors.
func Parse(path, text string) (tokens []access.Token, err error) {
	number := 0
	for line := range strings.Lines(text) {
		number++
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		token, err := ParseLine(line)
		earlier := slices.IndexFunc(tokens, func(t access.Token) bool { return t.Secret == token.Secret })
		switch {
		case err != nil:
			return nil, fmt.Errorf("%s:%d: %w", path, number, err)
		case earlier < 0:
			tokens = append(tokens, token)
		case !reflect.DeepEqual(tokens[earlier], token):
			return nil, fmt.Errorf("%s:%d: an earlier line has the same token with different settings; "+
				"remove one of the lines", path, number)
		}
	}
	if len(tokens) == 0 {
		return nil, fmt.Errorf("%s %w", path, errNoToken)
	}
	return tokens, nil
}

// tokenSetting matches a line that begins with a setting. Taken for a token, it would be easy to guess and have all rights.
var tokenSetting = regexp.MustCompile(`^(name|roles?|locations?|brands?|staff)=`)

// ParseLine reads a line such as "TOKEN name=till-7 roles=stock,orders locations=riverside". Its errors quote
// nothing, since any word may be a secret.
func ParseLine(line string) (_ access.Token, err error) {
	words := strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || r == '\t' })
	t := access.Token{Secret: words[0], Roles: access.ListRoles()}
	if tokenSetting.MatchString(t.Secret) {
		return t, errors.New("the line starts with a setting; put settings after their token, on the same line")
	}
	if len(t.Secret) < minTokenLength {
		return t, fmt.Errorf("a token must have %d or more characters and no spaces", minTokenLength)
	}
	seen := map[string]bool{}
	for i, word := range words[1:] {
		setting, value, _ := strings.Cut(word, "=")
		switch {
		case !slices.Contains([]string{"name", "roles", "locations", "brands", "staff"}, setting):
			return t, fmt.Errorf("word %d must be name=NAME, roles=A,B, locations=A,B, brands=A,B or staff=ID", i+2)
		case seen[setting]:
			return t, fmt.Errorf("%s is given twice", setting)
		case value == "":
			return t, fmt.Errorf("%s is empty", setting)
		case setting == "name":
			t.Name = value
		case setting == "roles":
			t.Roles = nil
			for role := range strings.SplitSeq(value, ",") {
				t.Roles = append(t.Roles, access.Role(role))
			}
		case setting == "locations":
			t.Locations, err = unescapeNames("location", value)
		case setting == "staff":
			t.Staff, err = unescapeName("staff id", value)
		default:
			t.Brands, err = unescapeNames("brand", value)
		}
		if err != nil {
			return t, err
		}
		seen[setting] = true
	}
	return t, t.Validate()
}

func unescapeNames(what, list string) (names []string, err error) {
	for escaped := range strings.SplitSeq(list, ",") {
		name, err := unescapeName(what, escaped)
		if err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

func unescapeName(what, escaped string) (string, error) {
	name, err := url.PathUnescape(escaped)
	if err != nil {
		return "", errors.New("in a " + what + ", write a percent sign as %25, a space as %20 and a comma as %2C")
	}
	return name, nil
}
