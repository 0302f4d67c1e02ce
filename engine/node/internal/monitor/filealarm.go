package monitor

import (
	"fmt"

	"anabranch.dev/connectors"
)

// Codes of alarms. They are a contract.
const (
	// Alarm (not critical): A file of tokens, certificates or secrets has become faulty or is missing, so its old content stays in use. See
	// docs/operate/runbooks.md#anabranchreloadfailed.
	codeReloadFailed = "reload_failed"
)

func (e *Environment) checkFiles() {
	var faults []error
	for _, check := range e.fileChecks {
		if err := check(); err != nil {
			faults = append(faults, err)
		}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.fileFaults = faults
}

func (e *Environment) listFileAlarms() (list []connectors.Alarm) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, fault := range e.fileFaults {
		list = append(list, connectors.Alarm{Code: codeReloadFailed,
			Message: fmt.Sprintf("a changed file is refused, so nothing in it is renewed or withdrawn: %v", fault),
			Action:  "mend the file, and it is read within seconds; do not restart the node before, since it may not start with it"})
	}
	return list
}
