package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const moduleRoot = "../.."

// A snippet is a fenced block of a page. The words after its language are its marker,
// which says how it is tested: see "Snippets" in docs/internals/testing.md.
type snippet struct {
	page             string
	line             int
	language, marker string
	text             string
}

func (s snippet) String() string { return fmt.Sprintf("%s:%d", s.page, s.line) }

func (s snippet) isShell() bool { return s.language == "sh" || s.language == "console" }

func (s snippet) isRun() bool {
	return s.isShell() && s.marker == "run" || s.language == "console" && s.marker == "run output"
}

func (s snippet) isOutput() bool { return s.language == "text" && s.marker == "output" }

// splitCommands separates what is typed from what is printed.
func (s snippet) splitCommands() (commands, output string) {
	if s.language != "console" {
		return s.text, ""
	}
	for line := range strings.Lines(s.text) {
		if command, ok := strings.CutPrefix(line, "$ "); ok || strings.HasSuffix(commands, "\\\n") {
			commands += command
		} else {
			output += line
		}
	}
	return commands, output
}

// listPages returns the pages that are written by hand. The first tutorials come first, since their readers have
// a shop that nobody has changed yet. The pages of the topics come last, in their own order.
func listPages(t *testing.T) []string {
	t.Helper()
	var start, others []string
	topics, files := listTopicPages(t), os.DirFS(moduleRoot)
	err := fs.WalkDir(files, "docs", func(page string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(page) != ".md" || slices.Contains(topics, page) {
			return err
		}
		text, err := fs.ReadFile(files, page)
		switch {
		case strings.HasPrefix(string(text), "<!-- Code generated"):
		case filepath.Dir(page) == "docs/start":
			start = append(start, page)
		default:
			others = append(others, page)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return slices.Concat([]string{"README.md", "CONTRIBUTING.md"}, start, others, topics)
}

// listTopicPages returns the pages in docs/reference/topics in the order of their links in topics.md,
// because some examples build on earlier ones. TestInputExamples checks that none is left out.
func listTopicPages(t *testing.T) (pages []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(moduleRoot, "docs/reference/topics.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, link := range regexp.MustCompile(`topics/[\w-]+\.md`).FindAllString(string(text), -1) {
		if !slices.Contains(pages, "docs/reference/"+link) {
			pages = append(pages, "docs/reference/"+link)
		}
	}
	return pages
}

func readSnippets(t *testing.T, page string) []snippet {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(moduleRoot, page))
	if err != nil {
		t.Fatal(err)
	}
	snippets, err := parseSnippets(page, string(text))
	if err != nil {
		t.Fatal(err)
	}
	return snippets
}

var openingFence = regexp.MustCompile("^([ \t>]*)(```+|~~~+)(\\S*) *(.*)$")

func parseSnippets(page, text string) (found []snippet, err error) {
	lines := strings.Split(text, "\n")
	for i := 0; i < len(lines); i++ {
		m := openingFence.FindStringSubmatch(lines[i])
		if m == nil {
			if i > 0 && lines[i-1] == "" && (strings.HasPrefix(lines[i], "    ") || strings.HasPrefix(lines[i], "\t")) {
				return nil, fmt.Errorf("%s:%d: an indented block can have no marker: fence it", page, i+1)
			}
			continue
		}
		s := snippet{page: page, line: i + 1, language: m[3], marker: m[4]}
		for i++; i < len(lines) && lines[i] != m[1]+m[2]; i++ {
			s.text += strings.TrimPrefix(lines[i], m[1]) + "\n"
		}
		if i == len(lines) {
			return nil, fmt.Errorf("%s: the block is not closed", s)
		}
		found = append(found, s)
	}
	return found, nil
}

// pageReaders are the tests that read all blocks of one kind from a page, or from all pages below a folder.
var pageReaders = map[string]string{
	"docs/reference/topics json input":      "TestExampleEvents",
	"docs/reference/topics json structured": "TestExampleEvents",
	"docs/reference/topics json binary":     "TestExampleEvents",
	"docs/reference/topics.md json mark":    "TestCloudEventsExamples",
	"docs/reference/topics json output":     "TestOutputExamples",
	"docs yaml policy":                      "TestPolicyExample",
	"docs yaml configuration":               "TestConfigurationExamples",
	"docs/internals/first-changes.md diff ": "TestFirstChanges",
}

// classifySnippet says how the i-th snippet of a page is tested.
func classifySnippet(page []snippet, i int, tests []string) (string, error) {
	s := page[i]
	word, reason, _ := strings.Cut(s.marker, " ")
	key, value, _ := strings.Cut(word, "=")
	requireTests := func(names string) error {
		for name := range strings.SplitSeq(names, ",") {
			if !slices.Contains(tests, name) {
				return fmt.Errorf("there is no test %q", name)
			}
		}
		return nil
	}
	usesFile := func(later snippet) bool { return later.isRun() && strings.Contains(later.text, value) }
	var reader string
	for at := s.page; reader == "" && at != "."; at = filepath.Dir(at) {
		reader = pageReaders[at+" "+s.language+" "+word]
	}
	switch {
	case s.isRun(), s.isOutput() && i > 0 && page[i-1].isRun(), key == "file" && slices.ContainsFunc(page[i:], usesFile):
		return "run", nil
	case reader != "":
		return "read by a test", requireTests(reader)
	case key == "test":
		return "name a test", requireTests(value)
	case s.language == "text" && word == "diagram":
		return "diagrams", nil
	case word == "unrun:" && reason != "":
		return "not run", nil
	}
	return "", errors.New(`nothing tests this block: see "Snippets" in docs/internals/testing.md`)
}

// listTests returns the names of the module's tests and benchmarks.
func listTests(t *testing.T) (names []string) {
	t.Helper()
	declaration := regexp.MustCompile(`\nfunc ((?:Test|Benchmark)\w+)\(`)
	err := filepath.WalkDir(moduleRoot, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := os.ReadFile(path)
		for _, m := range declaration.FindAllSubmatch(text, -1) {
			names = append(names, string(m[1]))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

var (
	programCall = regexp.MustCompile(`(?m)(?:^|^\./|\| |go run .*\./cmd/)(anabranch [^<\n]*)`)
	quotedWord  = regexp.MustCompile(`"[^"\n]*"|'[^'\n]*'`)
	sourcePath  = regexp.MustCompile(` \./(?:bench|cmd/anabranch|connectors|docs|engine|internal|operators|state|topology)\b[\w/]*(?:\.\w+)?`)
)

// checkCommands checks what needs no running: the program's commands and flags, and paths of sources.
func checkCommands(t *testing.T, s snippet) {
	commands, _ := s.splitCommands()
	commands = strings.ReplaceAll(commands, "\\\n", "")
	for _, m := range programCall.FindAllStringSubmatch(quotedWord.ReplaceAllString(commands, "word"), -1) {
		checkExample(t, m[1])
	}
	for _, path := range sourcePath.FindAllString(commands, -1) {
		if _, err := os.Stat(filepath.Join(moduleRoot, strings.TrimSpace(path))); err != nil {
			t.Errorf("%s: %v", s, err)
		}
	}
}

// Every block of the documents is tested or says why not. With -v it prints the counts.
func TestSnippetsAreCounted(t *testing.T) {
	tests, counts, total := listTests(t), map[string]int{}, 0
	for _, page := range listPages(t) {
		snippets := readSnippets(t, page)
		total += len(snippets)
		for i, s := range snippets {
			class, err := classifySnippet(snippets, i, tests)
			if err != nil {
				t.Errorf("%s: %v", s, err)
			}
			counts[class]++
			if class == "not run" {
				t.Logf("%s: %s", s, s.marker)
			}
			if s.isShell() {
				checkCommands(t, s)
			}
		}
	}
	t.Logf("%d blocks: %v", total, counts)
}

func TestSnippetsNeedMarkers(t *testing.T) {
	for _, text := range []string{
		"```\nls\n```", "  ```sh\n  ls\n  ```", "~~~sh\nls\n~~~", "> ```sh\n> ls\n> ```", "\n    ls", "```sh run\nls",
		"```go run\n```", "```sh unrun:\n```", "```sh test=TestGone\n```", "```json input\n```",
		"```text output\n```", "```js file=unused.js\n```",
	} {
		snippets, err := parseSnippets("new.md", text)
		if len(snippets) > 0 {
			_, err = classifySnippet(snippets, 0, []string{"TestExampleEvents"})
		}
		if err == nil {
			t.Errorf("%q passes; want an error", text)
		}
	}
}
