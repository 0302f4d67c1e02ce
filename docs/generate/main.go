// Command generate writes the machine-readable contract into docs: the OpenAPI
// document of the HTTP API, the AsyncAPI document of the topics, and the JSON
// Schema of every event, in and out. It also writes the pages of docs/reference
// that the code knows: see renderers, and those that forward old paths.
//
// With the argument "comments", it writes only the descriptions that connectors/contract embeds.
//
// Run it with 'go generate ./docs' after a type, an operation or a field's tag or
// comment has changed, or a heading to which a generated page links. A test fails
// until that is done.
package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/topology/retail"
)

// contractVersion is the version of the contract, not of the program.
const contractVersion = "1"

// schemaFolder holds the schema of one event type per file.
const schemaFolder = "schemas"

func main() {
	var err error
	if slices.Equal(os.Args[1:], []string{"comments"}) {
		err = writeContractComments("..")
	} else {
		err = writeDocuments("..", ".")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "generate:", err)
		os.Exit(1)
	}
}

// writeDocuments writes the documents of the module at root below dir, and removes the schemas and pages
// that it once wrote and that describe nothing any more.
func writeDocuments(root, dir string) error {
	files, err := renderDocuments(root)
	if err != nil {
		return err
	}
	old, err := listGenerated(dir)
	if err != nil {
		return err
	}
	for _, name := range old {
		if files[name] != nil {
			continue
		}
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return writeFiles(dir, files)
}

// listGenerated returns the paths below dir of the schemas, and of the pages that begin with generatedNotice.
func listGenerated(dir string) ([]string, error) {
	var names []string
	files := os.DirFS(dir)
	err := fs.WalkDir(files, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || d.IsDir():
			return err
		case strings.HasPrefix(name, schemaFolder+"/"):
			names = append(names, filepath.FromSlash(name))
		case strings.HasSuffix(name, ".md"):
			text, err := fs.ReadFile(files, name)
			if bytes.HasPrefix(text, []byte(generatedNotice)) {
				names = append(names, filepath.FromSlash(name))
			}
			return err
		}
		return nil
	})
	return names, err
}

func writeFiles(dir string, files map[string][]byte) error {
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

// renderDocuments returns all generated files by their path below docs.
func renderDocuments(root string) (map[string][]byte, error) {
	plan, err := retail.Plan()
	if err != nil {
		return nil, err
	}
	files, err := renderPages(source{root: root, plan: plan})
	if err != nil {
		return nil, err
	}
	files["openapi.json"], err = httpapi.OpenAPI(plan, contractVersion, retailapi.Features()...)
	if err != nil {
		return nil, fmt.Errorf("openapi.json: %w", err)
	}
	files["asyncapi.json"], err = contract.AsyncAPI(plan, retail.DefaultTopics(), contractVersion)
	if err != nil {
		return nil, fmt.Errorf("asyncapi.json: %w", err)
	}
	inputs, err := contract.Inputs(plan)
	if err != nil {
		return nil, err
	}
	for folder, events := range map[string][]contract.Event{"in": inputs, "out": contract.Outputs(plan)} {
		for _, e := range events {
			schema, err := e.Document()
			if err != nil {
				return nil, err
			}
			files[filepath.Join(schemaFolder, folder, e.Type+".json")] = schema
		}
	}
	return files, nil
}
