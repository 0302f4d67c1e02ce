// Package callgrind lets a program tell valgrind's tool of that name what to count. Without
// valgrind, and on other processors than amd64, its functions do nothing.
package callgrind

// The requests of valgrind/callgrind.h.
const (
	requestDump  = 'C'<<24 | 'T'<<16
	requestStart = requestDump + 4
	requestStop  = requestDump + 5
)

// Start begins the count of a run with --instr-atstart=no, which is several times faster until then.
func Start() { sendRequest(&[6]uint64{requestStart}) }

// Dump writes what was counted since Start or the last Dump to the next numbered file.
func Dump() { sendRequest(&[6]uint64{requestDump}) }

// Stop ends the count.
func Stop() { sendRequest(&[6]uint64{requestStop}) }
