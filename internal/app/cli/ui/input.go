package ui

import (
	"io"
	"os"

	"anabranch.dev/internal/lib/textfile"
)

// ReadFile returns the text that -f names as UTF-8, however an editor has saved it.
func ReadFile(stdin io.Reader, file string) ([]byte, error) {
	switch file {
	case "":
		return nil, Usagef("-f is missing: specify a file, or - for standard input")
	case "-":
		return io.ReadAll(textfile.NewReader(file, stdin))
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(textfile.NewReader(file, f))
}
