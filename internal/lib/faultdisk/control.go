//go:build faults

package faultdisk

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
)

// commands are the faults that a test injects into another process. A process started
// with ANABRANCH_FAULTS=DIR attaches DIR as a [Disk] and checks the JSON file DIR.orders
// at each file access and clock reading.
type commands struct {
	// CutPower exits with the disk as a power loss leaves it. The next process sees a new boot id.
	CutPower Loss `json:"cut_power,omitempty"`
	// SlowSync delays each sync of a path that contains Of, in milliseconds.
	SlowSync int    `json:"slow_sync_ms,omitempty"`
	Of       string `json:"of,omitempty"`
	// FailSync fails the syncs of paths that contain it.
	FailSync string `json:"fail_sync,omitempty"`
	// ClockStep sets the wall clock forward, in seconds.
	ClockStep int `json:"clock_step_s,omitempty"`
}

// controller holds the process's disk and its latest commands.
type controller struct {
	mu       sync.Mutex // guards what follows
	once     bool
	folder   string
	disk     *Disk
	read     time.Time
	commands commands
}

var control controller

// pollCommands rereads the commands if their file has changed.
func pollCommands() {
	c := &control
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.once {
		c.once = true
		if c.folder = os.Getenv("ANABRANCH_FAULTS"); c.folder != "" {
			c.attachDisk()
		}
	}
	if c.disk == nil {
		return
	}
	info, err := os.Stat(c.folder + ".orders")
	if err != nil || info.ModTime().Equal(c.read) {
		return
	}
	c.read = info.ModTime()
	b, err := os.ReadFile(c.folder + ".orders")
	c.commands = commands{}
	if err = errors.Join(err, json.Unmarshal(b, &c.commands)); err != nil {
		panic(fmt.Sprintf("faultdisk: orders: %v", err))
	}
	if c.commands.CutPower != "" {
		c.cutPower()
	}
}

func (c *controller) attachDisk() {
	err := os.MkdirAll(c.folder, 0o755)
	if err == nil {
		c.disk, err = Attach(c.folder)
	}
	if err != nil {
		panic(fmt.Sprintf("faultdisk: %v", err))
	}
	c.disk.Before = func(op Op, path string) error {
		if o := currentCommands(); op == OpSync && o.FailSync != "" && strings.Contains(path, o.FailSync) {
			return syscall.EIO
		}
		return nil
	}
	c.disk.slow = func(op Op, path string) time.Duration {
		if o := currentCommands(); op == OpSync && strings.Contains(path, o.Of) {
			return time.Duration(o.SlowSync) * time.Millisecond
		}
		return 0
	}
}

func currentCommands() commands {
	control.mu.Lock()
	defer control.mu.Unlock()
	return control.commands
}

// cutPower ends the process as a power loss does.
func (c *controller) cutPower() {
	boot := fmt.Sprint(c.read.UnixNano())
	err := errors.Join(c.disk.CutPower(c.commands.CutPower, uint64(c.read.UnixNano())),
		os.WriteFile(c.folder+".boot", []byte(boot), 0o644), os.Remove(c.folder+".orders"))
	if err != nil {
		panic(fmt.Sprintf("faultdisk: cut power: %v", err))
	}
	os.Exit(137) // as after SIGKILL
}

// ClockStep is the injected offset of the wall clock.
func ClockStep() time.Duration {
	pollCommands()
	return time.Duration(currentCommands().ClockStep) * time.Second
}

// BootID returns id, or a new one after a simulated power loss.
func BootID(id string) string {
	if folder := os.Getenv("ANABRANCH_FAULTS"); folder != "" {
		if b, err := os.ReadFile(folder + ".boot"); err == nil {
			return string(b)
		}
	}
	return id
}
