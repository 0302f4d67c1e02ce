package main

import "testing"

// parseDeclarations parses the declarations as a file of the package operators/sample.
func parseDeclarations(t *testing.T, declarations string) commentedFile {
	t.Helper()
	file, err := parseCommentedFile("operators/sample/sample.go", []byte("package sample\nimport \"anabranch.dev/state\"\n"+declarations))
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestCommentText(t *testing.T) {
	for text, want := range map[string]string{
		"the node's\nname\n":              "The node's name",
		"docs/guides/import.md says how.": "[](/docs/guides/import.md) says how.",
	} {
		if got := formatCommentText(text); got != want {
			t.Errorf("formatCommentText(%q) = %q; want %q", text, got, want)
		}
	}
}
