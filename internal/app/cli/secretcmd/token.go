package secretcmd

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/tokenfile"
	"anabranch.dev/internal/app/cli/ui"
)

// TokenHelp is what the help of 'token create' says about roles. The zero value names only the role
// that every API has.
type TokenHelp struct {
	Roles   string // such as "stock, operate"
	Example string // the flags of a token with few rights
}

// NewToken groups the commands for files of API tokens.
func NewToken(help TokenHelp) *cobra.Command {
	return ui.NewGroup("token", "Create API tokens",
		"  anabranch token create tokens",
		newTokenCreate(help))
}

func newTokenCreate(help TokenHelp) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "create FILE",
		Short: "Add a new token to a file, and print it",
		Long: `Appends a random token to FILE. A new file is readable only by its owner. Set
http.auth.tokens_file to this file on every node; nodes reload it when it changes.

The token is printed only once. Clients send it as 'Authorization: Bearer TOKEN'.
Commands read it from the file given in --token-file.

By default the token has all roles, locations and brands. Restrict it with --roles,
--locations and --brands.`,
		Example: `  anabranch token create tokens
  anabranch token create tokens --for dashboard`,
		Args: cobra.ExactArgs(1),
	}
	if help.Example != "" {
		cmd.Example += "\n  anabranch token create tokens " + help.Example
	}
	holder := cmd.Flags().String("for", "", "who the token is for; written as a comment above it")
	cmd.Flags().String("name", "", "token name shown in access errors and the audit log")
	cmd.Flags().StringSlice("roles", nil, "roles to grant: "+cmp.Or(help.Roles, "operate"))
	cmd.Flags().StringSlice("locations", nil, "restrict the token to these locations")
	cmd.Flags().StringSlice("brands", nil, "restrict the token to these brands")
	cmd.Flags().String("staff", "", "id of the employee who uses the token")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if strings.ContainsFunc(*holder, func(r rune) bool { return r < ' ' }) {
			return ui.Usagef("--for %q must be a single line without control characters", *holder)
		}
		token := rand.Text()
		line, err := formatToken(token, cmd)
		if err != nil {
			return ui.Usagef("%w", err)
		}
		if err := tokenfile.Append(args[0], line, *holder); err != nil {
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
			return "", errors.New("--name must not contain a space")
		}
		line += " name=" + name.Value.String()
	}
	if staff := cmd.Flag("staff"); staff.Changed {
		line += " staff=" + url.PathEscape(staff.Value.String())
	}
	for _, setting := range []string{"roles", "locations", "brands"} {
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
	_, err := tokenfile.ParseLine(line)
	return line, err
}
