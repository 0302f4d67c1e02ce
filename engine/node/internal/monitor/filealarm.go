package monitor

import (
	"fmt"

	"anabranch.dev/connectors"
)

// Codes of alarms. They are a contract.
const (
	// Alarm (not critical): A token, certificate or secret file has become invalid or is missing, so its previous
	// content stays in use. See docs/operate/runbooks.md#anabranchreloadfailed.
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
			Message: fmt.Sprintf("a changed file cannot be reloaded, so its previous content stays in use: %v", fault),
			Action: "fix the file, and the node reloads it within seconds; " +
				"do not restart the node first, because it may fail to start"})
	}
	return list
}
