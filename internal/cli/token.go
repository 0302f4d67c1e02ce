package cli

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/cli/ui"
	"anabranch.dev/internal/secretfile"
)

// newToken groups the commands for files of API tokens, which serve reads with readTokens.
func newToken(p *Program) *cobra.Command {
	return ui.NewGroup("token", "Create API tokens",
		"  anabranch token create tokens",
		newTokenCreate(p))
}

func newTokenCreate(p *Program) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "create FILE",
		Short: "Add a new token to a file, and print it",
		Long: `Appends a random token to FILE, creating the file if needed so that only its owner can
read it. Set it as http.auth.tokens_file on every node; nodes read it at startup.

The token is printed only this once. Clients send it as 'Authorization: Bearer TOKEN',
or pass a file that holds it to --token-file.

Without --roles the token has all roles, and without --locations all locations.`,
		Example: `  anabranch token create tokens
  anabranch token create tokens --for dashboard`,
		Args: cobra.ExactArgs(1),
	}
	holder := cmd.Flags().String("for", "", "who the token is for; written as a comment above it")
	cmd.Flags().String("name", "", "name of the token in refusals and in the audit")
	roles := "operate"
	if p.NewDemo != nil { // the other roles are those of a shop
		roles = "stock, orders, customers, act, operate"
		cmd.Example += "\n  anabranch token create tokens --name till-7 --roles stock,orders --locations riverside"
	}
	cmd.Flags().StringSlice("roles", nil, "what it may do: "+roles)
	cmd.Flags().StringSlice("locations", nil, "the locations that it is limited to")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if strings.ContainsFunc(*holder, func(r rune) bool { return r < ' ' }) {
			return ui.Usagef("--for %q is more than a line", *holder)
		}
		token := rand.Text()
		line, err := formatToken(token, cmd)
		if err != nil {
			return ui.Usagef("%w", err)
		}
		if err := appendToken(args[0], line, *holder); err != nil {
			return err
		}
		_, err = fmt.Fprintln(cmd.OutOrStdout(), token)
		return err
	}
	return cmd
}

// formatToken returns a token's line, with the settings that flags give it.
func formatToken(token string, cmd *cobra.Command) (string, error) {
	line := token
	if name := cmd.Flag("name"); name.Changed {
		if strings.ContainsFunc(name.Value.String(), unicode.IsSpace) {
			return "", errors.New("--name has a space")
		}
		line += " name=" + name.Value.String()
	}
	for _, setting := range []string{"roles", "locations"} {
		values, err := cmd.Flags().GetStringSlice(setting)
		if err != nil {
			return "", err
		}
		for i := range values {
			values[i] = url.PathEscape(strings.TrimSpace(values[i]))
		}
		if cmd.Flags().Changed(setting) {
			line += " " + setting + "=" + strings.Join(values, ",")
		}
	}
	_, err := parseToken(line)
	return line, err
}

func appendToken(path, token, holder string) error {
	text, err := os.ReadFile(path)
	if err == nil {
		err = secretfile.Check(path)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	lines := token + "\n"
	if holder != "" {
		lines = "# " + holder + "\n" + lines
	}
	if len(text) > 0 && text[len(text)-1] != '\n' {
		lines = "\n" + lines
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(lines)
	return errors.Join(err, f.Sync(), f.Close())
}

// minTokenLength keeps tokens hard to guess.
const minTokenLength = 16

// readTokens reads one token per line; # starts a comment. setting names the file in
// errors.
func readTokens(setting, path string) (tokens []httpapi.Token, err error) {
	if path == "" {
		return nil, nil
	}
	text, err := os.ReadFile(path)
	if err == nil {
		err = secretfile.Check(path)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", setting, err)
	}
	number := 0
	for line := range strings.Lines(string(text)) {
		number++
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		token, err := parseToken(line)
		earlier := slices.IndexFunc(tokens, func(t httpapi.Token) bool { return t.Secret == token.Secret })
		switch {
		case err != nil:
			return nil, fmt.Errorf("%s: %s:%d: %w", setting, path, number, err)
		case earlier < 0:
			tokens = append(tokens, token)
		case !reflect.DeepEqual(tokens[earlier], token):
			return nil, fmt.Errorf("%s: %s:%d: an earlier line has this token with other settings", setting, path, number)
		}
	}
	if len(tokens) == 0 {
		return nil, fmt.Errorf("%s: %s holds no token", setting, path)
	}
	return tokens, nil
}

// tokenSetting matches a line that begins with a setting. Taken for a token, it would be easy to guess and have all rights.
var tokenSetting = regexp.MustCompile(`^(name|roles?|locations?)=`)

// parseToken reads a line such as "TOKEN name=till-7 roles=stock,orders locations=riverside". Its errors quote
// nothing, since any word may be a secret.
func parseToken(line string) (httpapi.Token, error) {
	words := strings.FieldsFunc(line, func(r rune) bool { return r == ' ' || r == '\t' })
	t := httpapi.Token{Secret: words[0], Roles: httpapi.ListRoles()}
	if tokenSetting.MatchString(t.Secret) {
		return t, errors.New("settings follow their token on the same line")
	}
	if len(t.Secret) < minTokenLength {
		return t, fmt.Errorf("a token has %d or more characters and no space", minTokenLength)
	}
	seen := map[string]bool{}
	for i, word := range words[1:] {
		setting, value, _ := strings.Cut(word, "=")
		switch {
		case setting != "name" && setting != "roles" && setting != "locations":
			return t, fmt.Errorf("word %d is none of name=NAME, roles=A,B and locations=A,B", i+2)
		case seen[setting]:
			return t, fmt.Errorf("%s is given twice", setting)
		case value == "":
			return t, fmt.Errorf("%s is empty", setting)
		case setting == "name":
			t.Name = value
		case setting == "roles":
			t.Roles = nil
			for role := range strings.SplitSeq(value, ",") {
				t.Roles = append(t.Roles, httpapi.Role(role))
			}
		default:
			for escaped := range strings.SplitSeq(value, ",") {
				location, err := url.PathUnescape(escaped)
				if err != nil {
					return t, errors.New("in a location, write a percent sign as %25, a space as %20 and a comma as %2C")
				}
				t.Locations = append(t.Locations, location)
			}
		}
		seen[setting] = true
	}
	return t, t.Validate()
}

// readMetricsTokens refuses roles and locations, which would limit nothing there.
func readMetricsTokens(path string) (secrets []string, err error) {
	const setting = "http.metrics.tokens_file"
	tokens, err := readTokens(setting, path)
	for _, t := range tokens {
		if t.Locations != nil || !slices.Equal(t.Roles, httpapi.ListRoles()) {
			return nil, fmt.Errorf("%s: %s: tokens for metrics take no roles or locations", setting, path)
		}
		secrets = append(secrets, t.Secret)
	}
	return secrets, err
}
