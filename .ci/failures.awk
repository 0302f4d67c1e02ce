# Reads the output of a failed step. Prints the failed tests and packages, data races and panics, and the
# commands that repeat them. A line that begins with ">>> " is a command that the step has announced.

function report_once(line) {
  if (!is_reported[line]++) report[++lines] = line
}

# A step that is a script of its own, as .ci/run is in .ci/full, has said all this already.
/^=== failed$/ { lines = 0; has_summary = 1; next }
has_summary { report[++lines] = $0; next }

/^>>> / { command = substr($0, 5); tests = ""; is_repeated = 0 }

/^ *--- FAIL: |^panic: |^WARNING: DATA RACE/ { report_once($0) }

# Subtests are indented, and are repeated with their test.
/^--- FAIL: / { tests = tests (tests == "" ? "" : "|") $3 }

# The verdict on a package follows those on its tests.
/^FAIL\t/ && command ~ /go test / {
  report_once($0)
  report_once("  repeat with: " command " " $2 (tests == "" ? "" : " -run '^(" tests ")$'"))
  tests = ""
  is_repeated = 1
}

# The simulator names the command for its one failing seed.
/replay with: / { report_once("  " $0) }

{ last[NR % 3] = $0 }

END {
  if (command != "" && !is_repeated && !has_summary) {
    for (n = NR - 2; n <= NR; n++) {
      if (n > 0 && last[n % 3] !~ /^>>> |replay with: /) report_once(last[n % 3])
    }
    report_once("  repeat with: " command)
  }
  for (n = 1; n <= lines; n++) print report[n]
}
