package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"anabranch.dev/internal/config"
	"anabranch.dev/internal/secretfile"
)

// checkSecrets refuses private keys and passwords that everybody on the machine may
// read. Those that are read again for each connection are looked at here alone: what is
// changed later must not stop a node that works.
func checkSecrets(c *config.Config) error {
	type secret struct{ key, file string }
	var files []secret
	if t := c.Peer.TLS; t != nil {
		files = append(files, secret{"peer.tls.key_file", t.Key})
	}
	if t := c.Kafka.TLS; t != nil && t.Key != "" {
		files = append(files, secret{"kafka.tls.key_file", t.Key})
	}
	if a := c.Kafka.SASL; a != nil {
		files = append(files, secret{"kafka.sasl.password_file", a.PasswordFile})
	}
	for _, s := range files {
		// Who reads it says best that it is missing.
		if err := secretfile.Check(s.file); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s: %w", s.key, err)
		}
	}
	return nil
}

// minToken is the least that a token must have to be hard to guess.
const minToken = 16

// readTokens reads a file of tokens: one a line, # begins a comment.
func readTokens(setting, path string) (tokens []string, err error) {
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
		token := strings.TrimSpace(line)
		switch {
		case token == "" || strings.HasPrefix(token, "#"):
		case len(token) < minToken || strings.ContainsAny(token, " \t"):
			return nil, fmt.Errorf("%s: %s:%d: a token has %d or more characters and no space", setting, path, number, minToken)
		default:
			tokens = append(tokens, token)
		}
	}
	if len(tokens) == 0 {
		return nil, fmt.Errorf("%s: %s holds no token", setting, path)
	}
	return tokens, nil
}
