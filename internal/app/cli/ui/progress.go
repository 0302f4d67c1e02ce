package ui

import (
	"io"
	"time"

	"github.com/schollz/progressbar/v3"
)

// Progress reports on long work: as a bar on a terminal, otherwise as a line every few
// seconds. It is not safe for concurrent use.
type Progress struct {
	w        io.Writer
	label    string
	bar      *progressbar.ProgressBar // nil unless w is a terminal
	done     int64
	total    int64
	nextLine time.Time
}

// ProgressInterval is the time between two progress lines.
const ProgressInterval = 5 * time.Second

// NewProgress starts a report on total units of work.
func NewProgress(w io.Writer, label string, total int64) *Progress {
	p := &Progress{w: w, label: label, total: total, nextLine: time.Now().Add(ProgressInterval)}
	if isTerminal(w) {
		p.bar = progressbar.NewOptions64(max(total, 1), progressbar.OptionSetWriter(unwrapStream(w)), progressbar.OptionSetDescription(escapeText(label)),
			progressbar.OptionShowCount(), progressbar.OptionClearOnFinish(), progressbar.OptionThrottle(100*time.Millisecond),
			progressbar.OptionEnableColorCodes(useColours(w)))
	}
	return p
}

// SetTotal changes the amount of work.
func (p *Progress) SetTotal(total int64) {
	if p.bar != nil && total > 0 && total != p.total {
		p.bar.ChangeMax64(total)
	}
	p.total = total
}

// SetDone records how much work is done.
func (p *Progress) SetDone(done int64) {
	p.done = done
	if p.bar != nil {
		// A bar that can't be drawn must not stop the work.
		_ = p.bar.Set64(done)
		return
	}
	if now := time.Now(); now.After(p.nextLine) {
		p.nextLine = now.Add(ProgressInterval)
		p.printLine()
	}
}

// Finish clears the bar, or prints a last line.
func (p *Progress) Finish() {
	if p.bar != nil {
		_ = p.bar.Finish()
		return
	}
	p.printLine()
}

func (p *Progress) printLine() { Printf(p.w, "%s: %d of %d\n", p.label, p.done, p.total) }

// NewProgressPrinter is for work of unknown size. Its result prints at most one line in each [ProgressInterval].
func NewProgressPrinter(w io.Writer) func(format string, args ...any) {
	lastPrinted := time.Now()
	return func(format string, args ...any) {
		if time.Since(lastPrinted) >= ProgressInterval {
			lastPrinted = time.Now()
			Printf(w, format+"\n", args...)
		}
	}
}
